import { AsyncLocalStorage } from 'node:async_hooks'
import { InvalidOperationError } from '../../api/errors/errors.ts'
import { TransactionEndedError } from '../../api/errors/transaction-ended.ts'
import type { Clock, Timer } from '../../ports/runtime/clock.ts'

/** An open savepoint. Like its creation, both methods take effect after the statements that were already sent. */
export interface Savepoint {
  /** Keeps the statements since the savepoint. */
  release(): Promise<unknown>
  /** Undoes them. */
  rollback(): Promise<unknown>
}

/** The outermost transaction, or a nested one. */
interface Level {
  readonly parent: Level | undefined
  /** Nested transactions that run or wait for their turn. */
  readonly children: Set<Promise<unknown>>
  state: 'open' | 'releasing' | 'released' | 'failed'
}

/** The level of the calling code, for each transaction in which it is nested. */
const callers = new AsyncLocalStorage<ReadonlyMap<NestedTransactions, Level>>()

/** How long one nested transaction may keep others waiting. It may itself be waiting for them. */
const longestWaitMs = 5000

/**
 * Runs the nested transactions of one transaction in savepoints. A rollback to a savepoint undoes every statement since,
 * so the statements of other levels wait while one is open. After `longestWaitMs` all levels run together instead, and the
 * failure of one fails the whole transaction. An unlimited wait could deadlock, and a
 * timeout would refuse slow but correct programs.
 */
export class NestedTransactions {
  readonly #clock: Clock
  readonly #begin: () => Promise<Savepoint>
  readonly #root: Level = { parent: undefined, children: new Set(), state: 'open' }
  /** The level whose statements may run; undefined while all run together. */
  #turn: Level | undefined = this.#root
  /** Each returns false if it has to wait further. */
  readonly #waiting: (() => boolean)[] = []
  #timer: Timer | undefined
  #failure: Error | undefined

  /** `begin` creates a savepoint. */
  constructor(clock: Clock, begin: () => Promise<Savepoint>) {
    this.#clock = clock
    this.#begin = begin
  }

  /**
   * Sends a statement when it is the turn of the calling code, synchronously if it already is.
   *
   * @throws TransactionEndedError if the caller's level has failed.
   */
  admit<T>(send: () => Promise<T>): Promise<T> {
    return this.#inTurn(this.#caller(), send)
  }

  /** Runs `work`, and undoes its statements if it throws. */
  run<T>(work: () => Promise<T>): Promise<T> {
    const parent = lineOf(this.#caller()).find(isUnreleased) ?? this.#root
    const running = this.#run({ parent, children: new Set(), state: 'open' }, parent, work)
    const line = lineOf(parent)
    const forget = (): void => {
      for (const { children } of line) children.delete(ended)
      if (this.#root.children.size === 0) this.#turn = this.#root
    }
    const ended = running.then(forget, forget)
    for (const { children } of line) children.add(ended)
    return running
  }

  /**
   * Waits for the nested transactions that the work did not await; has to precede the commit.
   *
   * @throws InvalidOperationError if the transaction must not commit.
   */
  async finish(): Promise<void> {
    while (this.#root.children.size > 0) await Promise.all(this.#root.children)
    if (this.#failure !== undefined) throw this.#failure
  }

  /** Refuses all waiting and later statements; has to precede the rollback. */
  abort(): void {
    this.#root.state = 'failed'
    this.#wake()
  }

  async #run<T>(level: Level, parent: Level, work: () => Promise<T>): Promise<T> {
    let savepoint: Savepoint | undefined
    try {
      savepoint = await this.#inTurn(parent, async () => {
        if (this.#turn === undefined) return undefined
        this.#turn = level
        return this.#begin()
      })
      const result = await callers.run(new Map(callers.getStore()).set(this, level), work)
      while (level.children.size > 0) await Promise.all(level.children)
      if (hasFailed(level)) throw new TransactionEndedError()
      level.state = 'releasing'
      if (this.#turn !== undefined) await savepoint?.release()
      level.state = 'released'
      return result
    } catch (cause) {
      level.state = 'failed'
      // Its error is then likely a refused statement, which must not end the process if nothing awaits this level.
      if (hasFailed(parent)) throw Object.assign(new TransactionEndedError(), { cause })
      if (!(await this.#rollBack(savepoint)))
        this.#failure ??= new InvalidOperationError(
          'expected to roll back a failed nested transaction alone, found that impossible, so the whole transaction was rolled back; await nested transactions one at a time, or pass { independent: true }',
          { cause },
        )
      throw cause
    } finally {
      if (lineOf(this.#turn).includes(level)) this.#turn = lineOf(parent).find(isUnreleased)
      this.#wake()
    }
  }

  /** Returns whether the statements of one level, and no others, were undone. */
  async #rollBack(savepoint: Savepoint | undefined): Promise<boolean> {
    if (savepoint === undefined || this.#turn === undefined) return false
    return savepoint.rollback().then(
      () => this.#turn !== undefined,
      () => false,
    )
  }

  #caller(): Level {
    return callers.getStore()?.get(this) ?? this.#root
  }

  #inTurn<T>(caller: Level, send: () => Promise<T>): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const attempt = (): boolean => {
      const level = lineOf(caller).find(isUnreleased)
      if (hasFailed(caller)) reject(new TransactionEndedError())
      else if (this.#turn === undefined || (this.#turn === level && level.state === 'open')) resolve(send())
      else return false
      return true
    }
    if (!attempt()) {
      this.#waiting.push(AsyncLocalStorage.bind(attempt))
      this.#limitWait()
    }
    return promise
  }

  #wake(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    for (const attempt of this.#waiting.splice(0)) if (!attempt()) this.#waiting.push(attempt)
    if (this.#waiting.length > 0) this.#limitWait()
  }

  #limitWait(): void {
    this.#timer ??= this.#clock.schedule(longestWaitMs, () => {
      this.#turn = undefined
      this.#wake()
    })
  }
}

/** A level and those around it, the innermost first. */
function lineOf(level: Level | undefined): Level[] {
  return level === undefined ? [] : [level, ...lineOf(level.parent)]
}

/** Code that outlives a released level belongs to the level around it. */
function isUnreleased({ state }: Level): boolean {
  return state !== 'released'
}

function hasFailed(level: Level): boolean {
  return lineOf(level).some(({ state }) => state === 'failed')
}
