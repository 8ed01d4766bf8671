/* In MikroORM, the context of a savepoint does not learn that its work has ended. That of a whole transaction does. */
import { has, type Handle } from '../foreign-handles.ts'
import { isTracked, once, untracked, wrapBegin, type Method } from '../hooks.ts'
import { setScope } from '../scope.ts'
import type { TrackedScope } from '../tracked-scope.ts'
import { scopeOfContext, scopeOfKysely } from './kysely.ts'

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
    wrapBegin(target, 'transactional', {
      outerOf(_, [, options]) {
        const { ctx } = Object(options) as { readonly ctx?: object }
        return ctx && scopeOfContext(ctx)
      },
      attach: (context, savepoint) => (savepoint ? setScope(context, savepoint) : scopeOfContext(context)),
    })
  })
}

/** The scope of an `em` that is in a transaction. @throws InvalidOperationError if its connection is not tracked. */
export function scopeOfMikroOrm(em: { getTransactionContext(): unknown }): TrackedScope {
  if (!isTracked(connectionOfMikroOrm(em))) throw untracked('MikroORM', 'trackTransactions(orm)')
  return scopeOfKysely(em.getTransactionContext() as object)
}
