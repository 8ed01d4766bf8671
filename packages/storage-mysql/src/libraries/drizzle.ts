/* `@litebus/storage-mysql/drizzle` */
import { storageFor, type MysqlStorage } from '../mysql-storage.ts'
import { hook, invoke, memberOf } from '../transaction/hooks.ts'
import { seal, sizeOfPool, trackPool } from '../transaction/mysql2-gate.ts'
import { trackCallbacks } from '../transaction/scopes.ts'

/** The result of `drizzle({ client: pool })` from `drizzle-orm/mysql2`. */
export interface DrizzleDatabase<TTransaction> {
  /** Runs work in a transaction. */
  transaction(work: (transaction: TTransaction) => Promise<void>): Promise<void>
}

/** The key of a scope is a property of its transaction, so that it can be read through a proxy of that transaction. */
const scopeKey = Symbol('scope')

function keyOf(tx: unknown): object {
  return ((tx as Record<symbol, object | undefined>)[scopeKey] ??= {})
}

function track(outer: unknown, isTransaction: boolean): void {
  trackCallbacks(outer, 'transaction', {
    keyOf,
    outerOf: () => (isTransaction ? keyOf(outer) : undefined),
    endsWithCallback: true,
    onHandle(tx) {
      track(tx, true)
    },
  })
}

/**
 * A storage that takes the transactions of a Drizzle database on a `mysql2` pool. Handlers and `bus.transaction` get the
 * `tx` of that database.
 */
export function drizzleStorage<TTransaction extends object>(
  storage: MysqlStorage,
  db: DrizzleDatabase<TTransaction>,
): MysqlStorage<TTransaction> {
  // The result of `withReplicas` passes its transactions on to its primary database.
  const primary = memberOf(db, '$primary') ?? db
  const source = trackPool(memberOf(primary, '$client'))
  track(primary, false)
  return storageFor<TTransaction>(storage, {
    expected: 'the tx of db.transaction(async (tx) => …) of Drizzle',
    entry: 'drizzle',
    sources: new WeakSet([source]),
    pool: { key: source, size: () => sizeOfPool(source) },
    // Only a transaction that the tracked database has begun has a key.
    keyOf: (tx) => memberOf(tx, scopeKey),
    send: (tx, sql) => invoke(tx, 'execute', sql),
    transaction(work, { isolation }) {
      const sealed = (tx: TTransaction): Promise<void> => {
        const connection = memberOf(tx, 'session', 'client')
        hook(connection, 'release', (release) => {
          seal(connection)
          return release()
        })
        return work(tx)
      }
      return invoke(db, 'transaction', sealed, { isolationLevel: isolation })
    },
  })
}

export type { MysqlStorage } from '../mysql-storage.ts'
