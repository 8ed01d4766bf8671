/* Drizzle and postgres.js give each transaction and savepoint a handle of its own, which begins further savepoints. */
import { isPostgresJs, type Handle } from '../foreign-handles.ts'
import { before, once, wrapBegin } from '../hooks.ts'
import { setScope } from '../scope.ts'
import { TrackedScope, trackedScopeOf } from '../tracked-scope.ts'

/** Tracks the `sql` of postgres.js, or a database of Drizzle, its session or its class. Returns false if that has no effect. */
export function trackDatabase(database: object): boolean {
  return once(database, (target) => {
    wrapMethod(target, isPostgresJs(target) ? 'begin' : 'transaction', () => undefined)
  })
}

/** Gives a scope to a transaction, and tracks the savepoints that are begun through it. */
export function trackHandle(handle: object, scope: TrackedScope = new TrackedScope()): TrackedScope {
  if (trackedScopeOf(handle) === undefined) {
    if (isPostgresJs(handle as Handle)) trackPostgresJs(handle)
    else wrapMethod(handle, 'transaction', () => trackedScopeOf(handle))
  }
  return setScope(handle, scope)
}

/** Version 4 has added `begin`, which also opens a savepoint, and `rollback`, after which the callback can return normally. */
function trackPostgresJs(handle: object): void {
  for (const name of ['savepoint', 'begin']) wrapMethod(handle, name, () => trackedScopeOf(handle))
  before(handle, 'rollback', () => {
    const scope = trackedScopeOf(handle)
    if (scope?.hasEnded() === false) scope.end('failed')
  })
}

function wrapMethod(target: object, name: string, outerOf: () => TrackedScope | undefined): void {
  wrapBegin(target, name, {
    outerOf,
    attach: trackHandle,
    // postgres.js runs the queries of an array that a callback returns.
    workOf: (result, handle) =>
      isPostgresJs(handle) && Array.isArray(result) ? Promise.all(result) : result,
  })
}
