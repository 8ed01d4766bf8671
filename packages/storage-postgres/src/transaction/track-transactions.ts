/* `trackTransactions`: wraps the methods with which a library begins transactions, so that each handle gets a scope. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { ArgumentError, type Logger } from '@litebus/core'
import { processWide } from '@litebus/core/internal'
import { withScope } from './client-views.ts'
import { describeHandle, has, isDrizzle, isPostgresJs, type Handle } from './foreign-handles.ts'
import { hasContextEnded, type KyselyState } from './query-builders.ts'
import { openScope, scopeKey, scopeOf, setScope, TrackedScope, type Scope } from './scope.ts'

type Method = (this: unknown, ...values: unknown[]) => unknown

/** Marks an object whose methods are wrapped already. */
const trackedKey = Symbol.for('litebus.tracksTransactions')

/**
 * Lets LiteBus see where the transactions and savepoints of a library end. A write that comes after that end is then
 * rejected, even if its connection is in another transaction by then.
 *
 * Call it once, before the first transaction. It changes the given object and no class, and returns that object. If the
 * object cannot be tracked, as with some proxies, the storage logs a warning when it is first given a transaction.
 *
 * @param database - A database of Drizzle, the `sql` of postgres.js, a `DataSource` of TypeORM, the `orm` or `orm.em` of
 * MikroORM, or a pool of `pg` on whose clients you run `BEGIN` yourself. Kysely, Knex, Prisma and Sequelize need no tracking.
 * @throws ArgumentError for any other value.
 *
 * @example
 * ```ts
 * import { trackTransactions } from '@litebus/storage-postgres'
 * import { drizzle } from 'drizzle-orm/node-postgres'
 *
 * export const db = trackTransactions(drizzle(process.env.DATABASE_URL ?? ''))
 * ```
 */
export function trackTransactions<TDatabase extends object>(database: TDatabase): TDatabase {
  if (!track(database)) untrackable.count += 1
  return database
}

/** Returns false if the object did not take the wrappers. */
function track(found: unknown): boolean {
  const given = Object(found) as Handle
  if (isDrizzle(given) && has(given, 'transaction') && !has(given, 'rollback')) {
    // The result of `withReplicas` begins its transactions through its primary.
    const database = (given.$primary ?? given) as Handle
    // A proxy may forward only reads. It then still reveals the session, through which the database begins transactions.
    const session = Object(database.session) as Handle
    return once(database, trackCallbacks) || (has(session, 'transaction') && once(session, trackCallbacks))
  }
  if (isPostgresJs(given) && has(given, 'begin') && !has(given, 'savepoint'))
    return once(given, trackCallbacks)
  if (given['@instanceof'] === Symbol.for('DataSource')) {
    // TypeORM creates its managers through the data source itself, and not through a proxy around it.
    const manager = Object(given.manager) as Handle
    return once((manager.dataSource ?? manager.connection ?? given) as Handle, trackTypeOrm)
  }
  if (has(given, 'connect') && typeof given.totalCount === 'number') return once(given, trackPool)
  return once(connectionOfMikroOrm(given) ?? refuse(found), trackMikroOrm)
}

/** The calls of `trackTransactions` that have had no effect, and have not been logged yet. That function has no logger. */
const untrackable = processWide('untrackableDatabases', () => ({ count: 0 }))

/** Logs if `trackTransactions` has had no effect on some object. A storage calls this whenever it is given a transaction. */
export function warnOfUntrackable(logger: Logger): void {
  if (untrackable.count === 0) return
  untrackable.count = 0
  logger.warn(
    'trackTransactions cannot track a proxy that forwards only reads, or a frozen object, so a write that outlives its transaction ' +
      'can join another one: pass it the pool or sql itself, where you create that object',
  )
}

function refuse(found: unknown): never {
  throw new ArgumentError(
    'expected trackTransactions to get a database of Drizzle, the sql of postgres.js, a DataSource of TypeORM, the orm of ' +
      `MikroORM or a pool of pg, found ${describeHandle(found)}; pass the object that begins your transactions, and not ` +
      'a transaction or a promise. Kysely, Knex, Prisma and Sequelize need no tracking, and a single client of pg cannot be tracked',
  )
}

/** Wraps the methods of an object, unless they are wrapped already. Returns false if assignments to the object have no effect. */
function once(target: Handle, wrapAll: (target: Handle) => void): boolean {
  if (target[trackedKey] !== true) {
    wrapAll(target)
    Reflect.set(target, trackedKey, true)
  }
  return target[trackedKey] === true
}

/** Replaces a method on this object only. An assignment, unlike a definition, passes through the proxies of `nestjs-cls`. */
function wrap(target: Handle, name: string, around: (original: Method) => Method): void {
  const original = target[name]
  if (typeof original === 'function') Reflect.set(target, name, around(original as Method))
}

/** How the callback of one transaction or savepoint gets its scope. */
interface Tracking {
  /** The scope around a savepoint; undefined for a whole transaction. */
  readonly parent: Scope | undefined
  /** Connects the scope with the handle, and runs the callback. */
  readonly enter: (scope: Scope, handle: Handle, callback: () => unknown) => unknown
}

/** Wraps a method that runs a callback in a transaction or savepoint, so that the end of the callback ends a new scope. */
function wrapBegin(target: Handle, name: string, trackingOf: (values: readonly unknown[]) => Tracking): void {
  wrap(
    target,
    name,
    (begin) =>
      function (...values) {
        // The savepoint of postgres.js can also be a tagged template, whose values are no callbacks.
        const at = Array.isArray(values[0]) ? -1 : values.findIndex((value) => typeof value === 'function')
        if (at === -1) return begin.apply(this, values)
        const { parent, enter } = trackingOf(values)
        const scope = new TrackedScope(parent)
        const callback = values[at] as Method
        const tracked = (handle: Handle, ...rest: unknown[]): Promise<unknown> =>
          endAfter(scope, () => enter(scope, handle, () => callback(handle, ...rest)))
        const outcome = begin.apply(this, values.with(at, tracked)) as Promise<unknown>
        // postgres.js 4 returns a promise with further methods, and itself refuses statements after a failure.
        if ('cancel' in outcome) return outcome
        // A transaction can fail although its callback does not, for example if the connection is lost.
        return outcome.catch((error: unknown) => {
          scope.end('failed')
          throw error
        })
      },
  )
}

async function endAfter(scope: TrackedScope, work: () => unknown): Promise<unknown> {
  try {
    const result = await work()
    // A call in one of the next microtasks can still get ahead of the commit. The server's answer to the commit, after
    // which the connection may serve another transaction, cannot arrive before the next tick.
    process.nextTick(() => {
      scope.end('returned')
    })
    return result
  } catch (error) {
    scope.end('failed')
    throw error
  }
}

/** Drizzle and postgres.js give each transaction and savepoint a handle of its own, which begins further savepoints. */
function trackCallbacks(target: Handle): void {
  const enter: Tracking['enter'] = (scope, handle, callback) => {
    trackHandle(handle, scope)
    const result = callback()
    // postgres.js runs the queries of an array that a callback returns.
    return isPostgresJs(handle) && Array.isArray(result) ? Promise.all(result) : result
  }
  for (const name of isPostgresJs(target) ? ['begin', 'savepoint'] : ['transaction'])
    wrapBegin(target, name, () => ({ parent: scopeOf(target), enter }))
}

/** Gives a scope to a transaction of Drizzle or postgres.js, and tracks the savepoints that are begun through it. */
export function trackHandle(handle: object, scope: Scope): void {
  setScope(handle, scope)
  once(handle as Handle, trackCallbacks)
}

/** The scope of each manager of TypeORM whose `transaction` callback is running in the current asynchronous context. */
const managerScopes = new AsyncLocalStorage<ReadonlyMap<object, Scope>>()

/**
 * TypeORM refuses statements after the end of a transaction, so only its savepoints are tracked. A savepoint gets the
 * same manager as its transaction. The scope of a manager therefore depends on the asynchronous context of the call.
 */
function trackTypeOrm(dataSource: Handle): void {
  wrap(
    dataSource,
    'createEntityManager',
    (create) =>
      function (...values) {
        const manager = create.apply(this, values) as Handle
        if (manager.queryRunner === undefined) return manager
        Object.defineProperty(manager, scopeKey, {
          get: () => managerScopes.getStore()?.get(manager),
          configurable: true,
        })
        const enter: Tracking['enter'] = (scope, _, callback) =>
          managerScopes.run(new Map(managerScopes.getStore()).set(manager, scope), callback)
        wrapBegin(manager, 'transaction', () => ({ parent: scopeOf(manager) ?? openScope, enter }))
        return manager
      },
  )
}

/** The connection of the `orm` or an `em` of MikroORM. All forks of the `em` begin their transactions through it. */
function connectionOfMikroOrm(given: Handle): Handle | undefined {
  const em = Object(given.em ?? given) as Handle
  return has(em, 'getTransactionContext', 'getConnection')
    ? ((em.getConnection as Method).call(em, 'write') as Handle)
    : undefined
}

/**
 * In MikroORM, the context of a savepoint does not learn that its transaction has ended, so it gets a scope. The context
 * of a whole transaction does learn that, and has to stay usable for the hooks that run between the callback and the commit.
 */
function trackMikroOrm(connection: Handle): void {
  const scopes = new WeakMap<object, Scope>()
  const scopeAround = (outer: KyselyState): Scope => {
    const tracked = scopes.get(outer)
    const isInHook = tracked?.hasEnded() === true && scopeOf(outer) === undefined
    if (tracked !== undefined && !isInHook) return tracked
    // No running callback stands for the outer transaction: it was begun with `em.begin()`, or only its hooks are still running.
    return { isRolledBack: () => outer.isRolledBack === true, hasEnded: () => hasContextEnded(outer) }
  }
  wrapBegin(connection, 'transactional', ([, options]) => {
    const { ctx: outer } = Object(options) as { readonly ctx?: KyselyState }
    return {
      parent: outer && scopeAround(outer),
      enter(scope, context, callback) {
        scopes.set(context, scope)
        if (outer !== undefined) setScope(context, scope)
        return callback()
      },
    }
  })
}

/** The clients of tracked pools, as opposed to their views. The value says whether the log has warned of that pool. */
const bareClients = processWide('bareClients', () => new WeakMap<object, { isTold: boolean }>())

/**
 * Logs, once for each pool, that a call has come with a client of a tracked pool instead of its view. That object is the same
 * in every checkout, so it does not show which of them the call belongs to.
 */
export function warnOfBareClient(handle: object, logger: Logger): void {
  const pool = bareClients.get(handle)
  if (pool === undefined || pool.isTold) return
  pool.isTold = true
  logger.warn(
    'a client of a tracked pool was passed without its tracking, so a write that outlives its transaction can join another one: ' +
      'pass the object that await pool.connect() has returned, and not the this of one of its methods, or a client from a callback',
  )
}

/**
 * A pool hands out the same client again and again, so each checkout gets a view of it whose scope ends with `release`.
 * `pool.query` and the storage take their clients with a callback, and get the client itself.
 */
function trackPool(pool: Handle): void {
  const warning = { isTold: false }
  wrap(
    pool,
    'connect',
    (connect) =>
      function (...values) {
        const [callback] = values
        if (typeof callback === 'function')
          return connect.call(this, (error: unknown, client?: object, ...rest: unknown[]) => {
            if (client) bareClients.set(client, warning)
            return (callback as Method)(error, client, ...rest)
          })
        if (values.length > 0) return connect.apply(this, values)
        return (connect.call(this) as Promise<Handle>).then((client) => {
          const scope = new TrackedScope()
          bareClients.set(client, warning)
          // The pool gives the client a new `release` for each checkout.
          wrap(client, 'release', (release) => (...given) => {
            scope.end('returned')
            return release.apply(client, given)
          })
          return withScope(client, scope)
        })
      },
  )
}
