/* Knex refuses late statements, and runs the savepoints of a transaction one after another. */
import type { Handle } from '../foreign-handles.ts'
import { before, endWith, once, untracked, wrap, type Method } from '../hooks.ts'
import { openScope, setScope } from '../scope.ts'
import { TrackedScope, trackedScopeOf } from '../tracked-scope.ts'

/** Tracks all instances of Knex that have the dialect of this client. */
export function trackKnex(client: object): void {
  once(Object.getPrototypeOf(client) as object, (dialect) => {
    wrap(
      dialect,
      'transaction',
      (create) =>
        function (...values) {
          const transaction = create.apply(this, values) as Handle
          track(transaction, trackedScopeOf(this))
          return transaction
        },
    )
  })
}

/** Knex calls `_evaluateContainer` once the previous savepoint has ended. It covers all from the begin to the end. */
function track(transaction: Handle, outer: TrackedScope | undefined): void {
  wrap(transaction, '_evaluateContainer', (evaluate) => (config, container) => {
    const start = (scope: TrackedScope): Promise<unknown> => {
      const tracked = (trx: Handle): unknown => {
        setScope(trx.client as object, scope)
        // After a rollback without an error, Knex resolves the transaction.
        before(trx, 'rollback', () => {
          if ((trx.isCompleted as Method).call(trx) !== true) scope.end('failed')
        })
        const run = (): unknown => (container as (trx: Handle) => unknown)(trx)
        return outer === undefined ? run() : scope.enter(run)
      }
      return endWith(
        () => evaluate.call(transaction, config, tracked) as Promise<unknown>,
        (how) => {
          scope.end(how)
          scope.close()
        },
      )
    }
    return outer?.nest(start) ?? start(new TrackedScope({ reported: openScope }))
  })
}

/** The scope of a transaction. @throws InvalidOperationError if it is not tracked. */
export function scopeOfKnex(trx: object): TrackedScope {
  const scope = trackedScopeOf((trx as Handle).client)
  if (scope === undefined) throw untracked('Knex', 'trackTransactions(knex(…))')
  return scope
}
