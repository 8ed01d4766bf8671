/* `@litebus/storage-mysql/mikro-orm` */
import { storageFor, type MysqlStorage } from '../mysql-storage.ts'
import { call, hook, invoke, memberOf } from '../transaction/hooks.ts'
import { bypassQueue, sendInKysely, sendThrough, trackBuilder } from '../transaction/kysely-handles.ts'
import { sizeOfPool, trackPool } from '../transaction/mysql2-gate.ts'
import { trackCallbacks } from '../transaction/scopes.ts'

/** An `EntityManager` of MikroORM. */
export interface MikroOrmManager {
  /** The transaction in which it is, if any. */
  getTransactionContext(): unknown
  /** The connection to the database. */
  getConnection(type: 'write'): object
  /** A manager with its own unit of work. */
  fork(): object
}

/**
 * A storage that takes the transactions of MikroORM 7: an `em` inside `transactional()`, or after `begin()`. Handlers and
 * `bus.transaction` get a fork of `orm.em`, which is flushed before the commit.
 */
export function mikroOrmStorage<TManager extends MikroOrmManager>(
  storage: MysqlStorage,
  orm: { readonly em: TManager },
): MysqlStorage<TManager> {
  const connection = orm.em.getConnection('write')
  // The pool exists only once MikroORM has connected, and is replaced when it reconnects.
  const sources = poolsOf.get(connection) ?? new WeakSet()
  poolsOf.set(connection, sources)
  const trackedPool = async (): Promise<object> => {
    const pool = trackPool(await call(connection, 'getNativeClient'))
    sources.add(pool)
    return pool
  }
  // `em.getKysely()` returns this client, and an `em` can adopt its transactions.
  hook(connection, 'getClient', (getClient, values) => trackClient(getClient(...values), trackedPool))
  hook(connection, 'begin', async (begin, [options]) => {
    const outer = memberOf(options, 'ctx')
    if (outer === undefined) await trackedPool()
    const context = await begin(options)
    if (lent.has(outer as object)) {
      lent.add(context as object)
      sendThrough(outer, context)
    }
    return context
  })
  trackCallbacks(connection, 'transactional', {
    keyOf: (context) => context as object,
    outerOf: (_, [, options]) => memberOf(options, 'ctx'),
  })
  return storageFor<TManager>(storage, {
    expected: 'the em of em.transactional(async (em) => …) of MikroORM',
    entry: 'mikro-orm',
    sources,
    pool: { key: connection, size: async () => sizeOfPool(await trackedPool()) },
    defersWrites: true,
    keyOf: (em) => (em as Partial<MikroOrmManager>).getTransactionContext?.(),
    send: (em, sql) => sendInKysely(em.getTransactionContext(), sql),
    transaction: (work, { isolation }) =>
      invoke(
        orm.em.fork(),
        'transactional',
        async (em: TManager) => {
          const context = em.getTransactionContext() as object
          lent.add(context)
          await bypassQueue(context)
          await work(em)
        },
        { isolationLevel: isolation },
      ),
  })
}

/** Lets each transaction of a Kysely client, and of the clients that it derives, wait for `prepare`. */
function trackClient(client: unknown, prepare: () => Promise<unknown>): unknown {
  for (const name of ['transaction', 'startTransaction'])
    hook(client, name, (begin) => trackBuilder(begin(), prepare))
  for (const name of ['withPlugin', 'withoutPlugins', 'withSchema'])
    hook(client, name, (derive, values) => trackClient(derive(...values), prepare))
  return client
}

const poolsOf = new WeakMap<object, WeakSet<object>>()

/** The transactions that LiteBus has opened, and their savepoints. */
const lent = new WeakSet<object>()

export type { MysqlStorage } from '../mysql-storage.ts'
