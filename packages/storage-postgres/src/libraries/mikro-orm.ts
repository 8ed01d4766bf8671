/* `@litebus/storage-postgres/mikro-orm` */
import type { PostgresStorage } from '../postgres-storage.ts'
import { isOpenKnex, runInKnex, type KnexTransaction } from './knex.ts'
import { isOpenKysely, runInKysely, type KyselyTransaction } from './kysely.ts'
import { storageFor, type LibraryStorage } from './library.ts'

/** The `em` of `em.transactional(async (em) => …)`. */
export interface MikroOrmTransaction {
  /** True in a transaction, and after it. */
  isInTransaction(): boolean
  /** The transaction of Kysely; of Knex before version 7. */
  getTransactionContext(): unknown
}

/** Stores that take the transactions of MikroORM. Handlers open their own and call `context.completeIn(em)`. */
export function mikroOrmStorage<TTransaction extends MikroOrmTransaction = MikroOrmTransaction>(
  storage: PostgresStorage,
): LibraryStorage<TTransaction> {
  return storageFor<TTransaction>(storage, {
    expected: 'the em of em.transactional(async (em) => …) of MikroORM',
    isOpen(handle) {
      if (!handle.isInTransaction()) return false
      const context = handle.getTransactionContext()
      return isKnex(context) ? isOpenKnex(context) : isOpenKysely(context as KyselyTransaction)
    },
    // A context has an `index` once a savepoint was created in it; a savepoint's own context always has one.
    isCommittedWhole: (handle) => !('index' in (handle.getTransactionContext() as object)),
    clientOf(handle) {
      const context = handle.getTransactionContext()
      return isKnex(context) ? runInKnex(context) : runInKysely(context as KyselyTransaction)
    },
  })
}

function isKnex(context: unknown): context is KnexTransaction {
  return typeof context === 'function'
}

export type { LibraryStorage } from './library.ts'
