/*
 * Kysely refuses late statements, and has no savepoints with a callback. Its scopes only report rollbacks.
 *
 * Many methods of a transaction return another handle of it, and nothing public connects the two. So every method of the
 * classes of transactions passes its scope on to the handle that it returns.
 */
import { has, type Handle } from '../foreign-handles.ts'
import { once, untracked, wrap, wrapBegin, wrapResult, type Method } from '../hooks.ts'
import { hasContextEnded, isKyselyTransaction, type KyselyState } from '../query-builders.ts'
import { setScope } from '../scope.ts'
import { TrackedScope, trackedScopeOf } from '../tracked-scope.ts'

/** Tracks the classes `TransactionBuilder` and, from version 0.28 on, `ControlledTransactionBuilder`, given their prototypes. */
export function trackKyselyBuilders(withCallback: object, byHand: object | undefined): void {
  once(withCallback, () => {
    wrapBegin(withCallback, 'execute', { outerOf: () => undefined, attach: beginScope })
    if (byHand !== undefined) wrapResult(byHand, 'execute', beginScope)
  })
}

/** Tracks all instances of the copy of Kysely to which this one belongs. A builder begins nothing before its `execute`. */
export function trackKysely(database: object): void {
  const builderOf = (name: string): object | undefined => {
    const builder = ((database as Handle)[name] as Method | undefined)?.call(database as Handle)
    return builder === undefined ? undefined : (Object.getPrototypeOf(builder) as object)
  }
  trackKyselyBuilders(Object(builderOf('transaction')) as object, builderOf('startTransaction'))
}

/** The scope of a transaction. @throws InvalidOperationError if its copy of Kysely is not tracked. */
export function scopeOfKysely(transaction: object): TrackedScope {
  const scope = trackedScopeOf(transaction)
  if (scope === undefined) throw untracked('Kysely', 'trackTransactions(new Kysely(…))')
  return scope
}

/** Gives a scope to a transaction that has just begun. It knows its own end, and stays usable between its callback and its commit. */
export function beginScope(transaction: KyselyState): TrackedScope {
  const reported = {
    isRolledBack: () => transaction.isRolledBack === true,
    hasEnded: () => hasContextEnded(transaction),
  }
  trackClasses(transaction)
  return trackedScopeOf(transaction) ?? setScope(transaction, new TrackedScope({ reported }))
}

/** Unlike the mark of `once`, it is not inherited, since `ControlledTransaction` overrides the methods of `Transaction`. */
const trackedClass = Symbol.for('litebus.tracksKyselyClass')

function trackClasses(transaction: object): void {
  const prototype = Object.getPrototypeOf(transaction) as object
  if (!isKyselyTransaction(prototype) || Object.hasOwn(prototype, trackedClass)) return
  Object.defineProperty(prototype, trackedClass, {})
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype)))
    if (name !== 'constructor' && typeof value === 'function') trackMethod(prototype, name)
  trackClasses(prototype)
}

function trackMethod(prototype: object, name: string): void {
  wrap(
    prototype,
    name,
    (method) =>
      function (...values) {
        const result = method.apply(this, values)
        const scope = trackedScopeOf(this)
        if (scope === undefined) return result
        const passScope = (derived: Handle): void => {
          if (isKyselyTransaction(derived)) setScope(derived, scope)
        }
        const returned = Object(result) as Handle
        passScope(returned)
        // Commits, rollbacks and savepoints are commands, which do nothing before their `execute`.
        if (has(returned, 'execute')) {
          wrap(returned, 'execute', (execute) => () => {
            if (!hasContextEnded(this)) noteCommand(scope, name, values[0])
            return execute.call(returned)
          })
          wrapResult(returned, 'execute', passScope)
        }
        return result
      },
  )
}

/** The savepoints that the application has set by hand, each with the number of undos that its scope had by then. */
const savepointsOf = new WeakMap<TrackedScope, { readonly name: unknown; readonly undos: number }[]>()

function noteCommand(scope: TrackedScope, command: string, name: unknown): void {
  const savepoints = savepointsOf.get(scope) ?? []
  savepointsOf.set(scope, savepoints)
  const at = savepoints.findLastIndex((savepoint) => savepoint.name === name)
  const savepoint = savepoints[at]
  if (command === 'rollback') scope.lineage.at(-1)?.undoWrites()
  else if (command === 'savepoint') savepoints.push({ name, undos: scope.undos.length })
  else if (savepoint !== undefined && command === 'releaseSavepoint') savepoints.length = at
  else if (savepoint !== undefined && command === 'rollbackToSavepoint') {
    savepoints.length = at + 1
    scope.undoWrites(savepoint.undos)
  }
}
