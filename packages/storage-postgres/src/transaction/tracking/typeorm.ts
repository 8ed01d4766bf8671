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
  // The application can begin and end several transactions and savepoints on one query runner, without a callback.
  once(runner, () => {
    /** For each depth, the number of writes before it began. One that began before these hooks had none. */
    const earlierWrites = new Map<number, number>()
    const depth = (): number => Number(runner.transactionDepth)
    before(runner, 'startTransaction', () => {
      earlierWrites.set(depth() + 1, scope.innermost().undos.length)
    })
    before(runner, 'rollbackTransaction', () => {
      const around = scope.innermost()
      if (depth() === 1) scope.undoWrites()
      // A savepoint with a callback has a scope of its own, which omits the writes that wait for its end.
      else if (around.savepoints.size === 0) around.undoWrites(earlierWrites.get(depth()))
    })
    wrap(runner, 'commitTransaction', (commit) => async (...values) => {
      const isWhole = depth() === 1
      await commit.apply(runner, values)
      if (isWhole) scope.undos.length = 0
    })
  })
  return scope
}

function scopeOfRunner(runner: unknown): TrackedScope {
  return trackedScopeOf(runner) ?? setScope(runner as object, new TrackedScope({ reported: openScope }))
}
