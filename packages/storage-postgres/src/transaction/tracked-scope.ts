/*
 * Follows a transaction and its savepoints, and keeps the statements of LiteBus out of the savepoints of other work.
 *
 * A connection runs one statement after another, so a savepoint contains every statement that is sent while it is open,
 * whichever handle sends it. Its rollback would undo a send of another branch, whose receipt says `sent`. Three rules
 * prevent that:
 *
 * - A statement of LiteBus waits until the savepoints of other work have closed.
 * - A savepoint begins after the statements of LiteBus that are under way. It must not wait for a whole send, which may
 *   in turn be waiting for the application, as with an asynchronous schema.
 * - Two savepoints that are open side by side can undo each other's writes. So a savepoint waits for a sibling in which
 *   LiteBus has written, and a statement is refused if its savepoint already has an open sibling.
 *
 * None of the rules delays anything in a transaction that LiteBus does not use.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { InvalidOperationError, systemClock } from '@litebus/core'
import { processWide, withTimeout } from '@litebus/core/adapter'
import { scopeOf, type Scope } from './scope.ts'

/** The savepoints in whose callbacks the current code was started, the innermost last. */
const entered = processWide('enteredSavepoints', () => new AsyncLocalStorage<readonly TrackedScope[]>())

/** How long to wait for a savepoint of other work, which may itself be waiting for the code that waits. */
const longestWaitMs = 5000

/**
 * The scope of a transaction, savepoint or checkout whose end a hook reports. It has no private members, because one
 * transaction can have scopes from two copies of this package.
 */
export class TrackedScope implements Scope {
  /** This scope and those around it, the whole transaction last. */
  readonly lineage: readonly TrackedScope[]
  /** What the library reports of the whole transaction. If it is set, the transaction outlasts its callback. */
  readonly reported: Scope | undefined
  /** The statements of LiteBus that are under way in the whole transaction. */
  readonly statements: Set<Promise<unknown>>
  /** The savepoints that are open directly in this scope, each with a promise that it has closed. */
  readonly savepoints: Map<TrackedScope, PromiseWithResolvers<void>> = new Map()
  readonly undos: (() => void)[] = []
  /** Whether LiteBus has sent a statement in this scope. */
  isUsed = false
  endedAs: 'returned' | 'failed' | undefined

  constructor({ parent, reported }: { readonly parent?: TrackedScope; readonly reported?: Scope } = {}) {
    this.lineage = [this, ...(parent?.lineage ?? [])]
    this.reported = reported
    this.statements = parent?.statements ?? new Set()
  }

  /**
   * Records the end of the work. `failed` overrides an earlier `returned`, as when the callback has returned
   * but releasing its savepoint then fails.
   */
  end(how: 'returned' | 'failed'): void {
    if (this.endedAs !== 'failed') this.endedAs = how
    if (how === 'failed') this.undoWrites()
  }

  /** Records that the server has released this savepoint, or has rolled it back. */
  close(): void {
    this.end('returned')
    for (const { savepoints } of this.lineage) {
      savepoints.get(this)?.resolve()
      savepoints.delete(this)
    }
  }

  isRolledBack(): boolean {
    return this.lineage.some(({ endedAs, reported }) => endedAs === 'failed' || reported?.isRolledBack())
  }

  hasEnded(): boolean {
    const { reported, endedAs } = this.lineage.at(-1) ?? this
    return this.isRolledBack() || (reported?.hasEnded() ?? endedAs !== undefined)
  }

  /** Calls `undo` if this work, or the work around it, fails. It may call it more than once. */
  onRollback(undo: () => void): void {
    for (const { undos } of this.lineage) undos.push(undo)
  }

  /** Calls the functions that `onRollback` has got, except the first `kept` of them. */
  undoWrites(kept = 0): void {
    for (const undo of this.undos.splice(kept)) undo()
  }

  /** Runs the callback of this savepoint. In it, an outer handle stands for this savepoint. */
  enter<T>(callback: () => T): T {
    return entered.run([...(entered.getStore() ?? []), this], callback)
  }

  /** The innermost savepoint of this scope in which the calling code was started, or else this scope. */
  innermost(): TrackedScope {
    return entered.getStore()?.findLast(({ lineage }) => lineage.includes(this)) ?? this
  }

  /** Returns the scope of a savepoint that is open in this scope from now on, until its `close`. */
  openSavepoint(): TrackedScope {
    const savepoint = new TrackedScope({ parent: this })
    this.running().savepoints.set(savepoint, Promise.withResolvers())
    return savepoint
  }

  /** Calls `begin` with the scope of a new savepoint, as soon as its rollback can undo no statement of other work. */
  nest<T>(begin: (savepoint: TrackedScope) => Promise<T>): Promise<T> {
    const used = [...this.running().savepoints].filter(([sibling]) => sibling.isUsed)
    if (used.length > 0) return whenClosed(used).then(() => this.nest(begin))
    const savepoint = this.openSavepoint()
    if (this.statements.size === 0) return begin(savepoint)
    return Promise.all(this.statements).then(() => begin(savepoint))
  }

  inTurn<T>(start: () => T, endOf: (started: T) => Promise<unknown>): T | Promise<T> {
    if (this.hasEnded()) return start()
    const { lineage, savepoints } = this.running()
    if (lineage.slice(1).some((around) => around.savepoints.size > 1)) throw besideSavepoint()
    if (savepoints.size > 0) return whenClosed([...savepoints]).then(() => this.inTurn(start, endOf))
    for (const scope of lineage) scope.isUsed = true
    const started = start()
    const leave = (): unknown => this.statements.delete(ended)
    const ended: Promise<unknown> = endOf(started).then(leave, leave)
    this.statements.add(ended)
    return started
  }

  /** The innermost scope whose work still runs. A savepoint that has ended is part of the work around it. */
  running(): TrackedScope {
    return this.lineage.find(({ endedAs }) => endedAs === undefined) ?? this.lineage.at(-1) ?? this
  }
}

/** The scope that a hook has given to an object of a library. */
export function trackedScopeOf(handle: unknown): TrackedScope | undefined {
  return scopeOf(handle) as TrackedScope | undefined
}

function whenClosed(savepoints: readonly [TrackedScope, PromiseWithResolvers<void>][]): Promise<unknown> {
  const closed = Promise.all(savepoints.map(([, { promise }]) => promise))
  return withTimeout(closed, { clock: systemClock, limitMs: longestWaitMs, onLate: besideSavepoint })
}

function besideSavepoint(): Error {
  return new InvalidOperationError(
    'Other work has a savepoint open, whose rollback could undo this write: await nested transactions ' +
      'one at a time, and inside one, pass its own transaction object. Nothing was written',
  )
}
