/*
 * A gate sees connections, but not for which piece of work a call is meant. A scope is the callback of one transaction
 * or savepoint of a library. A call is refused in two cases:
 *
 * - Its scope has ended. For example, one branch of a `Promise.all` in a savepoint fails, and another sends afterwards.
 *   Without the scope, that message would join the outer transaction, although the rows of its branch were rolled back.
 * - A savepoint of other work is open. A rollback to that savepoint would undo the call without its caller's knowledge.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { InvalidOperationError, systemClock } from '@litebus/core'
import { withTimeoutOr } from '@litebus/core/adapter'
import { BesideSavepoint } from './calls.ts'
import { hook, memberOf, type Method } from './hooks.ts'
import type { JoinedTransaction } from './joined-transaction.ts'

interface Scope {
  readonly parent: Scope | undefined
  /** Whether the library runs the savepoints of one parent one after another. */
  readonly isSerial: boolean
  isOver: boolean
  openSavepoints: number
  /** Resolved when no savepoint is open any more. Undefined unless a refused call waits for that. */
  closing?: PromiseWithResolvers<undefined> | undefined
  /** Settles when the library has sent the tickets of this scope. Undefined while none is under way. */
  tickets?: Promise<unknown> | undefined
  /** The functions to call if this scope is rolled back. */
  undos?: (() => void)[]
  /** In the outermost scope, the functions of calls that have not yet reached the gate. */
  unwritten?: (() => void)[]
  /** The transaction whose outcome decides about `undos`. A handle can serve several transactions in turn. */
  joined?: JoinedTransaction
}

/** By a handle, or by an object that stands for it and can also be read through a proxy. */
const scopes = new WeakMap<object, Scope>()

/** The savepoints in whose callbacks the current code was started, the innermost last. */
const entered = new AsyncLocalStorage<readonly Scope[]>()

function isWithin(scope: Scope | undefined, outer: Scope): boolean {
  return scope !== undefined && (scope === outer || isWithin(scope.parent, outer))
}

/** Inside the callback of a savepoint, an outer handle stands for that savepoint. TypeORM has no other handle. */
function scopeOf(key: object): Scope {
  const own = scopes.get(key) ?? { parent: undefined, isSerial: false, isOver: false, openSavepoints: 0 }
  scopes.set(key, own)
  return entered.getStore()?.findLast((scope) => isWithin(scope, own)) ?? own
}

/** Calls `undo` if the scope of the calling code, or a scope around it, is rolled back. */
export function onRollback(key: object, undo: () => void): void {
  for (let scope: Scope | undefined = scopeOf(key); scope !== undefined; scope = scope.parent) {
    ;(scope.undos ??= []).push(undo)
    if (scope.parent === undefined) (scope.unwritten ??= []).push(undo)
  }
}

/** Lets the gate report the rollbacks that no callback shows: those by hand, and those after which a callback returns. */
export function followOutcome(key: object, joined: JoinedTransaction): void {
  let scope = scopeOf(key)
  while (scope.parent !== undefined) scope = scope.parent
  for (const undo of scope.unwritten?.splice(0) ?? []) joined.undos.push(undo)
  if (scope.joined === joined) return
  scope.joined = joined
  void joined.outcome.then((outcome) => {
    if (outcome === 'rolledBack') undoWrites(scope)
    else scope.undos = []
  })
}

function undoWrites(scope: Scope): void {
  for (const undo of scope.undos?.splice(0) ?? []) undo()
}

/** Sends a ticket, or throws if its scope refuses it. */
export function inScope(key: object, send: () => PromiseLike<unknown>): PromiseLike<unknown> {
  const own = scopeOf(key)
  let inner: Scope | undefined
  for (let scope: Scope | undefined = own; scope !== undefined; [inner, scope] = [scope, scope.parent]) {
    if (scope.isOver)
      throw new InvalidOperationError('the callback of the transaction or savepoint has ended')
    const allowed = inner === undefined ? 0 : inner.isSerial ? Infinity : 1
    if (scope.openSavepoints <= allowed) continue
    if (inner === undefined) return refuseOnceClosed(scope)
    throw new BesideSavepoint()
  }
  const sent = send()
  // Prisma and Sequelize defer statements, so a savepoint and the end of the callback have to wait for this one.
  const tickets = Promise.allSettled([own.tickets, sent]).then(() => {
    if (own.tickets === tickets) own.tickets = undefined
  })
  own.tickets = tickets
  return sent
}

/** The savepoint may itself be waiting for the call. */
const patience = { clock: systemClock, limitMs: 5000 }

/**
 * The refusal usually makes the caller roll back. The remaining statements of an open savepoint would then run outside
 * any transaction, and commit. So the refusal waits for that savepoint.
 */
async function refuseOnceClosed(scope: Scope): Promise<never> {
  scope.closing ??= Promise.withResolvers()
  await withTimeoutOr(scope.closing.promise, patience, undefined)
  throw new BesideSavepoint()
}

/** How a library begins transactions and savepoints with a callback. */
export interface Beginning {
  /** The key of the handle that a callback gets. */
  keyOf(handle: unknown): object
  /** The key of the outer handle, if this call of the method opens a savepoint. */
  outerOf(receiver: object, values: readonly unknown[]): unknown
  /**
   * Set if the library accepts statements after the whole transaction has ended. Otherwise the scope of a transaction
   * stays open, so that the library's hooks can still send before the commit.
   */
  readonly endsWithCallback?: boolean
  /** Set if the library runs the savepoints of one transaction one after another. */
  readonly isSerial?: boolean
  onHandle?(handle: unknown): void
}

/** Gives a scope to each callback that a method runs in a transaction or savepoint. */
export function trackCallbacks(target: unknown, name: string, how: Beginning): void {
  hook(target, name, (original, values, receiver) => {
    const at = values.findIndex((value) => typeof value === 'function')
    if (at === -1) return original(...values)
    const work = values[at] as Method
    const outer = how.outerOf(receiver, values)
    const parent = outer === undefined || outer === null ? undefined : scopeOf(outer)
    const scope: Scope = { parent, isSerial: how.isSerial === true, isOver: false, openSavepoints: 0 }
    const around = entered.getStore() ?? []
    const end = (): void => {
      scope.isOver = parent !== undefined || how.endsWithCallback === true
    }
    function callback(this: unknown, handle: unknown): unknown {
      const key = how.keyOf(handle)
      if (!scopes.has(key)) scopes.set(key, scope)
      how.onHandle?.(handle)
      const start = (): unknown => work.call(this, handle)
      const result = parent === undefined ? start() : entered.run([...around, scope], start)
      // A callback of Knex that returns no promise ends its transaction by hand.
      if (typeof memberOf(result, 'then') !== 'function') return result
      return Promise.resolve(result).finally(() => {
        end()
        return scope.tickets
      })
    }
    const begin = (): PromiseLike<unknown> => original(...values.with(at, callback)) as PromiseLike<unknown>
    // Knex keeps the order by itself, and its caller expects more than a promise.
    const outcome = (scope.isSerial ? undefined : parent?.tickets?.then(begin)) ?? begin()
    if (parent !== undefined) parent.openSavepoints += 1
    const close = (): void => {
      end()
      if (parent === undefined || (parent.openSavepoints -= 1) > 0) return
      parent.closing?.resolve(undefined)
      parent.closing = undefined
    }
    outcome.then(undefined, () => {
      undoWrites(scope)
    })
    if (outcome instanceof Promise) return outcome.finally(close)
    // Knex returns an object that also emits events, which a derived promise would not.
    outcome.then(close, close)
    return outcome
  })
}
