/* In MikroORM, the context of a savepoint does not learn that its work has ended. That of a whole transaction does. */
import { has, type Handle } from '../foreign-handles.ts'
import { before, once, untracked, wrap, wrapBegin, wrapResult, type Method } from '../hooks.ts'
import { hasContextEnded } from '../query-builders.ts'
import { setScope } from '../scope.ts'
import { TrackedScope, trackedScopeOf } from '../tracked-scope.ts'
import { beginScope, trackKysely } from './kysely.ts'

/** The connection of the `orm` or an `em`. All forks of the `em` begin their transactions through it. */
export function connectionOfMikroOrm(given: object): Handle | undefined {
  const em = Object((given as Handle).em ?? given) as Handle
  return has(em, 'getTransactionContext', 'getConnection')
    ? ((em.getConnection as Method).call(em, 'write') as Handle)
    : undefined
}

/** Tracks a connection, or all connections of the class that has this prototype. */
export function trackMikroOrm(connection: object): void {
  once(connection, (target) => {
    // From version 7 on, `em.getKysely()` returns this client, and an `em` can adopt its transactions.
    wrap(
      target,
      'getClient',
      (getClient) =>
        function (...values) {
          const client = getClient.apply(this, values) as object
          once(client, trackKysely)
          return client
        },
    )
    wrapResult(target, 'begin', (context, [options]) => {
      if (typeof context === 'function') trackKnexContext(context, outerOf(options))
      else if (outerOf(options) === undefined) beginScope(context)
    })
    wrapBegin(target, 'transactional', {
      outerOf: (_, [, options]) => outerOf(options),
      attach: (context, savepoint) => (savepoint ? setScope(context, savepoint) : beginScope(context)),
    })
  })
}

function outerOf(options: unknown): TrackedScope | undefined {
  return trackedScopeOf((Object(options) as Handle).ctx)
}

/** Before version 7, a context is a transaction of Knex. From then on, the hooks of Kysely see its savepoints and rollbacks. */
function trackKnexContext(context: Handle, parent: TrackedScope | undefined): void {
  const scope = parent === undefined ? beginScope(context) : setScope(context, new TrackedScope({ parent }))
  before(context, 'rollback', () => {
    if (!hasContextEnded(context)) scope.undoWrites()
  })
}

/** The scope of an `em` that is in a transaction. @throws InvalidOperationError if its connection is not tracked. */
export function scopeOfMikroOrm(em: { getTransactionContext(): unknown }): TrackedScope {
  const scope = trackedScopeOf(em.getTransactionContext())
  if (scope === undefined) throw untracked('MikroORM', 'trackTransactions(orm)')
  return scope
}
