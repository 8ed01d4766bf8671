/* `@litebus/storage-postgres/sequelize` */
import type { PostgresStorage } from '../storage-type.ts'
import type { TransactionWatch } from '../transaction/library-client.ts'
import { scopeOfSequelize } from '../transaction/tracking/sequelize.ts'
import { storageFor, type LibraryStorage } from './library.ts'
import { isSequelizeRefusal } from './refusals.ts'
import { notifyWatches, watchStatements } from './transaction-watch.ts'

/** The `transaction` of `sequelize.transaction(async (transaction) => …)`. */
export interface SequelizeTransaction {
  /** Ends it. */
  commit(): Promise<void>
  /** Ends it. */
  rollback(): Promise<void>
  /** Distinguishes it from the transactions of other libraries. */
  afterCommit(hook: never): unknown
}

/** Members that Sequelize's type declarations omit. */
interface Internals {
  /** The same for a transaction and those that are nested in it. */
  readonly id: string
  readonly finished?: string
  readonly parent?: Internals | null
  /** Private from version 7 on. */
  readonly savepoints?: readonly Internals[]
  readonly sequelize: {
    query(text: string, options: object): Promise<readonly [object[], unknown]>
    /** From version 7 on. */
    readonly hooks?: Hooks
  }
}

interface Hooks {
  addListener(
    name: 'afterQuery',
    listener: (
      options: { readonly transaction?: Internals | null },
      query: { readonly sql?: unknown },
    ) => void,
  ): unknown
}

/**
 * Overrides query defaults that an application may have set: the result format, a `SET search_path` before the
 * statement, and logging, which would expose the values.
 */
const plainQuery = { type: 'RAW', nest: false, plain: false, supportsSearchPath: false, logging: false }

/**
 * Stores that take the transactions of Sequelize. Handlers open their own and call `context.completeIn(transaction)`.
 */
export function sequelizeStorage<TTransaction extends SequelizeTransaction = SequelizeTransaction>(
  storage: PostgresStorage,
): LibraryStorage<TTransaction> {
  return storageFor<TTransaction>(storage, {
    expected: 'the transaction of sequelize.transaction(async (transaction) => …) of Sequelize',
    isTransaction: (handle) => typeof (handle as unknown as Internals).sequelize.query === 'function',
    hasEnded: (handle) => hasEnded(handle as unknown as Internals),
    isCommittedWhole(handle) {
      const { parent, savepoints } = handle as unknown as Internals
      return parent == null && savepoints?.every(({ finished }) => finished !== undefined) !== false
    },
    isRefusal: isSequelizeRefusal,
    scopeOf: scopeOfSequelize,
    watch: watchSequelize,
    clientOf: (transaction) => async (text, values) => {
      const { sequelize } = transaction as unknown as Internals
      const options = { ...plainQuery, transaction, ...(values.length === 0 ? {} : { bind: values }) }
      const [rows] = await sequelize.query(text, options)
      return rows
    },
  })
}

/** Sequelize does not end a savepoint when the savepoint around it is rolled back. */
function hasEnded(transaction: Internals): boolean {
  for (let outer = transaction.parent; outer != null; outer = outer.parent)
    if (outer.finished === 'rollback') return true
  return transaction.finished !== undefined
}

const watchedHooks = new WeakSet<Hooks>()

/** Watches statements, since a version 7 transaction does not expose whether a nested one is open. */
function watchSequelize(handle: SequelizeTransaction): TransactionWatch | undefined {
  const { id, savepoints, sequelize } = handle as unknown as Internals
  const { hooks } = sequelize
  if (savepoints !== undefined || hooks === undefined) return undefined
  if (!watchedHooks.has(hooks)) {
    watchedHooks.add(hooks)
    hooks.addListener('afterQuery', ({ transaction }, { sql }) => {
      notifyWatches(transaction?.id, sql)
    })
  }
  return watchStatements(id)
}

export type { LibraryStorage } from './library.ts'
