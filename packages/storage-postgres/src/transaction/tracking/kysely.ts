/* Kysely refuses late statements, and has no savepoints with a callback. Its scopes only report rollbacks. */
import type { Handle } from '../foreign-handles.ts'
import { before, once, wrap, wrapBegin } from '../hooks.ts'
import { hasContextEnded, type KyselyState } from '../query-builders.ts'
import { setScope } from '../scope.ts'
import { TrackedScope, trackedScopeOf } from '../tracked-scope.ts'

/** The methods that return another handle of the same transaction. */
const deriving = ['withPlugin', 'withoutPlugins', 'withSchema', 'withTables']

/** Tracks the classes `TransactionBuilder` and `Transaction`, given their prototypes. */
export function trackKysely(builder: object, transaction: object): void {
  once(builder, () => {
    wrapBegin(builder, 'execute', { outerOf: () => undefined, attach: scopeOfContext })
    for (const name of deriving)
      wrap(
        transaction,
        name,
        (derive) =>
          function (...values) {
            const derived = derive.apply(this, values) as Handle
            setScope(derived, scopeOfContext(this))
            return derived
          },
      )
  })
}

/** The scope of a transaction that knows its own end, and stays usable between its callback and its commit. */
export function scopeOfContext(context: KyselyState): TrackedScope {
  const reported = {
    isRolledBack: () => context.isRolledBack === true,
    hasEnded: () => hasContextEnded(context),
  }
  return trackedScopeOf(context) ?? setScope(context, new TrackedScope({ reported }))
}

/** The scope of a transaction in which LiteBus writes. It also sees a rollback that the application makes by hand. */
export function scopeOfKysely(transaction: KyselyState): TrackedScope {
  const scope = scopeOfContext(transaction)
  once(transaction, (target) => {
    before(target, 'rollback', (receiver) => {
      if (!hasContextEnded(receiver)) scope.undoWrites()
    })
  })
  return scope
}
