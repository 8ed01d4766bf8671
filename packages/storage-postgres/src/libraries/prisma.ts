/* `@litebus/storage-postgres/prisma` */
import type { PostgresStorage } from '../postgres-storage.ts'
import { contextOfPrisma, scopeOfPrisma } from '../transaction/tracking/prisma.ts'
import { storageFor, type LibraryStorage } from './library.ts'

/** The `tx` of `prisma.$transaction(async (tx) => …)`. */
export interface PrismaTransaction {
  /** Runs SQL. */
  $queryRawUnsafe<T = unknown>(query: string, ...values: never[]): PromiseLike<T>
  /** Present on a client, absent on a transaction. */
  readonly $connect?: never
  /** Present on a client, absent on a transaction. */
  readonly $disconnect?: never
}

/**
 * Stores that take the interactive transactions of Prisma. Handlers open their own and call `context.completeIn(tx)`.
 */
export function prismaStorage<TTransaction extends PrismaTransaction = PrismaTransaction>(
  storage: PostgresStorage,
): LibraryStorage<TTransaction> {
  return storageFor<TTransaction>(storage, {
    expected: 'the tx of prisma.$transaction(async (tx) => …) of Prisma',
    isTransaction: (handle) =>
      typeof handle.$queryRawUnsafe === 'function' && typeof handle.$connect !== 'function',
    escapeCause:
      'a client extension whose $allOperations calls $transaction does this; use a client without it, and set the tenant inside the transaction',
    isCommittedWhole: (handle) => (contextOfPrisma(handle)?.scopeState.stack.length ?? 0) <= 1,
    scopeOf: scopeOfPrisma,
    clientOf: (handle) => (text, values) =>
      handle.$queryRawUnsafe<object[]>(text, ...(values as never[])).then((rows) => rows),
  })
}

export type { LibraryStorage } from './library.ts'
