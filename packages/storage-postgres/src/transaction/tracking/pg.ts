/* A pool of `pg` hands out the same client again and again, so each checkout gets a view whose scope ends with `release`. */
import type { EventEmitter } from 'node:events'
import { processWide } from '@litebus/core/adapter'
import { announceRollbacks } from '@litebus/core/internal'
import { withScope } from '../client-views.ts'
import { has, type Handle } from '../foreign-handles.ts'
import { once, untracked, wrap } from '../hooks.ts'
import { openScope, scopeOf } from '../scope.ts'

/** Whether a pool hands out views. An ORM needs none, and Kysely would mistake each view for a new connection. */
interface PoolTracking {
  /** The application has called `trackTransactions`. */
  isRequested?: boolean
  /** A storage on this pool has got the adapter of an ORM. */
  servesLibrary?: boolean
}

const trackingKey = Symbol.for('litebus.poolTracking')

/** The tracking of the pool that each storage was given. */
const ofStorages = processWide('poolTrackings', () => new WeakMap<object, PoolTracking>())

/** Whether a value is a pool of `pg`. */
export function isPoolOfPg(pool: object): boolean {
  return has(pool as Handle, 'connect') && typeof (pool as Handle).totalCount === 'number'
}

/** Tracks a pool for `trackTransactions`. */
export function trackPool(pool: object): void {
  trackingOf(pool).isRequested = true
}

/** Tracks the pool that the application has given to a storage. */
export function trackPoolOf(storage: object, pool: object): void {
  if (isPoolOfPg(pool)) ofStorages.set(storage, trackingOf(pool))
}

/** Lets the pool of a storage hand out its clients themselves again, unless the application has asked for tracking. */
export function leavePoolToLibrary(storage: object): void {
  const tracking = ofStorages.get(storage)
  if (tracking !== undefined) tracking.servesLibrary = true
}

/** `pool.query` and the storage take their clients with a callback, and get the client itself. */
function trackingOf(pool: object): PoolTracking {
  const tracking = ((pool as Handle)[trackingKey] ?? {}) as PoolTracking
  once(pool, () => {
    Reflect.set(pool, trackingKey, tracking)
    wrap(
      pool,
      'connect',
      (connect) =>
        function (...values) {
          const checkout = connect.apply(this, values)
          const isWanted = tracking.isRequested === true || tracking.servesLibrary !== true
          return values.length === 0 && isWanted ? (checkout as Promise<Handle>).then(viewOf) : checkout
        },
    )
  })
  return tracking
}

function viewOf(client: Handle): Handle {
  let isReleased = false
  // The pool gives the client a new `release` for each checkout.
  wrap(client, 'release', (release) => (...values) => {
    isReleased = true
    return release.apply(client, values)
  })
  return withScope(client, { isRolledBack: () => false, hasEnded: () => isReleased })
}

/**
 * Accepts a client on which the application may have run `BEGIN`, and reports its rollbacks from now on.
 *
 * @throws InvalidOperationError for a pooled client that does not show which checkout it stands for.
 */
export function admitClient(client: object): void {
  const scope = scopeOf(client)
  if (scope === undefined && has(client as Handle, 'release'))
    throw untracked(
      'a pool of pg, or a client other than the result of await pool.connect()',
      'trackTransactions(new pg.Pool(…))',
    )
  const { connection } = client as { readonly connection?: EventEmitter }
  if (scope !== openScope && connection !== undefined)
    announceRollbacks(client, 'storage', (undo) => {
      undosOf(connection).push(undo)
    })
}

const undosByConnection = new WeakMap<EventEmitter, (() => void)[]>()

/** The functions to call if the open transaction of a protocol connection rolls back. */
function undosOf(connection: EventEmitter): (() => void)[] {
  const known = undosByConnection.get(connection)
  if (known !== undefined) return known
  const undos: (() => void)[] = []
  undosByConnection.set(connection, undos)
  const undoAll = (): void => {
    for (const undo of undos.splice(0)) undo()
  }
  // A rollback to a savepoint has the same tag, but leaves the transaction open. A commit can fail with an error.
  let hasFailed = false
  connection.prependListener('commandComplete', ({ text }: { readonly text: string }) => {
    hasFailed = text === 'ROLLBACK'
    if (text === 'COMMIT' || text === 'PREPARE TRANSACTION') undos.length = 0
  })
  connection.prependListener('errorMessage', () => {
    hasFailed = true
  })
  connection.prependListener('readyForQuery', ({ status }: { readonly status: string }) => {
    if (hasFailed && status === 'I') undoAll()
  })
  connection.prependListener('end', undoAll)
  return undos
}
