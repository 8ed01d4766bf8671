/*
 * TypeORM refuses statements after the end of a transaction, but not after that of a savepoint. A savepoint gets the
 * same manager as its transaction, so the scope of a call depends on its asynchronous context.
 */
import type { Handle } from '../foreign-handles.ts'
import { before, isTracked, once, untracked, wrap, wrapBegin } from '../hooks.ts'
import { openScope, setScope } from '../scope.ts'
import { TrackedScope, trackedScopeOf } from '../tracked-scope.ts'

/** Tracks all managers of the class that has this prototype. */
export function trackTypeOrm(prototype: object): void {
  once(prototype, (target) => {
    wrapBegin(target, 'transaction', {
      outerOf: ({ queryRunner }) => (queryRunner === undefined ? undefined : scopeOfRunner(queryRunner)),
      attach: ({ queryRunner }, savepoint) => savepoint ?? scopeOfRunner(queryRunner),
    })
  })
}

/** The scope of a manager that has a query runner. @throws InvalidOperationError if its class is not tracked. */
export function scopeOfTypeOrm(manager: object): TrackedScope {
  if (!isTracked(manager)) throw untracked('TypeORM', 'trackTransactions(new DataSource(…))')
  const runner = (manager as Handle).queryRunner as Handle
  const scope = scopeOfRunner(runner)
  // The application can begin and end several transactions on one query runner, without a callback.
  const isOutermost = (): boolean => runner.transactionDepth === 1
  once(runner, () => {
    before(runner, 'rollbackTransaction', () => {
      if (isOutermost()) scope.undoWrites()
    })
    wrap(runner, 'commitTransaction', (commit) => async (...values) => {
      const isWhole = isOutermost()
      await commit.apply(runner, values)
      if (isWhole) scope.undos.length = 0
    })
  })
  return scope
}

function scopeOfRunner(runner: unknown): TrackedScope {
  return trackedScopeOf(runner) ?? setScope(runner as object, new TrackedScope({ reported: openScope }))
}
