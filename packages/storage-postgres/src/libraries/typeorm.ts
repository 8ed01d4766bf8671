/* `@litebus/storage-postgres/typeorm` */
import type { PostgresStorage } from '../postgres-storage.ts'
import { storageFor, type LibraryStorage } from './library.ts'

/** The `manager` of `dataSource.transaction(async (manager) => …)`. */
export interface TypeOrmTransaction {
  /** TypeORM's type tag. */
  readonly '@instanceof': symbol
  /** Present in a transaction. */
  readonly queryRunner?:
    | {
        readonly isReleased: boolean
        readonly isTransactionActive: boolean
        query(text: string, values: never, useStructuredResult: true): Promise<{ records: object[] }>
      }
    | undefined
}

const entityManager = Symbol.for('EntityManager')

/** Stores that take the transactions of TypeORM. Handlers open their own and call `context.completeIn(manager)`. */
export function typeOrmStorage<TTransaction extends TypeOrmTransaction = TypeOrmTransaction>(
  storage: PostgresStorage,
): LibraryStorage<TTransaction> {
  return storageFor<TTransaction>(storage, {
    expected: 'the manager of dataSource.transaction(async (manager) => …) of TypeORM',
    isOpen: ({ '@instanceof': kind, queryRunner }) =>
      kind === entityManager && queryRunner?.isTransactionActive === true && !queryRunner.isReleased,
    isCommittedWhole: ({ queryRunner }) =>
      (queryRunner as { readonly transactionDepth?: number } | undefined)?.transactionDepth === 1,
    clientOf:
      ({ queryRunner }) =>
      async (text, values) => {
        const result = await queryRunner?.query(text, values as never, true)
        return result?.records ?? []
      },
  })
}

export type { LibraryStorage } from './library.ts'
