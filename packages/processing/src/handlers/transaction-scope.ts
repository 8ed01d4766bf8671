import { AsyncLocalStorage } from 'node:async_hooks'
import { TransactionEndedError, type Clock, type Logger } from '@litebus/core'
import { createLogThrottle, processWide } from '@litebus/core/adapter'
import { announceRollbacks } from '@litebus/core/internal'
import { createRunningTime } from './running-time.ts'

/** A transaction that a `TransactionScope` tracks. */
interface ScopedTransaction<TValue> {
  /** Data that is attached to the transaction. `join` and `current` give it to code that runs in the transaction. */
  readonly value: TValue
  /** Resolves when the transaction has ended, with whether it is known to have committed. */
  readonly committed: Promise<boolean>
  /** Whether this is a savepoint inside the surrounding transaction. */
  readonly isNested?: boolean
  /**
   * The transaction object that callers pass as the option `transaction` of a write. It lets the scope tell which
   * writes a rollback has undone.
   *
   * A handler's writes are numbered, and each message id is derived from the number of its write. The numbers of
   * undone writes are freed, so a repeated write gets the same number and message id again.
   */
  readonly handle?: unknown
}

/** Tells asynchronous code which transaction it was started in, and what became of that transaction. */
export interface TransactionScope<TValue> {
  /** Runs the work of a transaction. */
  run<T>(transaction: ScopedTransaction<TValue>, work: () => T): Promise<Awaited<T>>
  /**
   * Returns `transaction.value` of the `run` call that the calling code is inside. Returns undefined if there is no
   * such call, or if its `work` function has ended.
   */
  current(): TValue | undefined
  /**
   * Returns the `value` field of the transaction that started the calling code. Unlike `current`, it does so even
   * after that transaction has ended.
   */
  origin(): TValue | undefined
  /** Whether the transaction that started the calling code, or a transaction around it, has rolled back. */
  hasRolledBack(): boolean
  /** Calls `undo` if the transaction that started the calling code, or a transaction around it, rolls back. */
  readonly onRollback: (undo: () => void) => void
  /**
   * Calls `write` with the `value` field of the surrounding transaction.
   * - While the `work` function of that transaction is running, `write` is called at once.
   * - If `work` has returned but the transaction has not ended yet, this first waits for the outcome.
   * - After a commit, or if there is no surrounding transaction, `write` gets `undefined`.
   *
   * @throws TransactionEndedError after a rollback.
   */
  join<T>(write: (value: TValue | undefined) => Promise<T>): Promise<T>
}

interface Frame<TValue> {
  readonly value: TValue
  readonly parent: Frame<TValue> | undefined
  readonly ended: Promise<void>
  /** The functions to call if this transaction rolls back. */
  readonly undos: (() => void)[]
  isWorking: boolean
  isCommitted?: boolean
  /**
   * After a rollback, the writes of code that was started in this transaction are refused until this time. The time
   * comes from `createRunningTime`, a monotonic clock that stands still while the process is frozen.
   */
  refusesUntil: number
}

/**
 * After a transaction has rolled back, code that was started in it may still be running. The writes of that code are
 * refused for this long.
 *
 * The refusal needs a limit because of intervals and sockets. If one is created inside a transaction, Node runs all
 * its later callbacks in the async context of that transaction. They look like unfinished code of the transaction,
 * and without the limit their writes would be refused forever.
 */
const refusalMs = 60_000

/** Creates a `TransactionScope`. */
export function createTransactionScope<TValue>(clock: Clock, logger: Logger): TransactionScope<TValue> {
  const frames = new AsyncLocalStorage<Frame<TValue>>()
  const throttle = createLogThrottle(clock, refusalMs)
  const once = createLogThrottle(clock, Number.POSITIVE_INFINITY)
  const time = createRunningTime(clock)
  /**
   * Starts a period of `refusalMs` after a rollback, in which writes from code that was started in the transaction are
   * refused. Such code may still be running, and its writes would otherwise commit on their own. Writes pass through
   * `join` below, which enforces the refusal.
   *
   * This is called both when the `work` function ends and when the transaction ends, so `refusalMs` counts from the
   * later of the two.
   */
  const onEnd = (frame: Frame<TValue>): void => {
    if (uncommitted(frame).some(isRolledBack)) frame.refusesUntil = time.after(refusalMs)
  }
  /**
   * The transactions and savepoints around the calling code that are not known to have committed, innermost
   * first.
   */
  const uncommitted = (innermost = frames.getStore()): Frame<TValue>[] => {
    const found = []
    for (let frame = innermost; frame !== undefined; frame = frame.parent)
      if (frame.isCommitted !== true) found.push(frame)
    return found
  }
  const join: TransactionScope<TValue>['join'] = (write) => {
    const around = uncommitted()
    const [frame] = around
    if (!around.some(isRolledBack))
      return frame?.isWorking === false ? frame.ended.then(() => join(write)) : write(frame?.value)
    if (around.some(({ isWorking, refusesUntil }) => isWorking || time.now() < refusesUntil)) {
      const count = throttle()
      if (count > 0)
        logger.warn(
          'write refused: the transaction that started its code was rolled back; if it does not belong to that transaction, use bus.transaction(work, { independent: true })',
          { count },
        )
      return Promise.reject(new TransactionEndedError())
    }
    if (once() > 0)
      logger.warn(
        'a write commits on its own long after the transaction that started its code was rolled back: create intervals and connections outside of transactions',
      )
    return write(undefined)
  }
  const onRollback = (undo: () => void, around = uncommitted()): void => {
    if (around.some(isRolledBack)) undo()
    else around[0]?.undos.push(undo)
  }
  /**
   * Arranges for `undo` to be called if a write in `transaction` is rolled back. If the caller is running in a
   * savepoint of `transaction`, `undo` is registered with that savepoint, because a rollback of the savepoint alone
   * already removes the write. Otherwise `undo` is registered with `transaction` itself.
   */
  const onRollbackOf = (transaction: Frame<TValue>, undo: () => void): void => {
    const calling = uncommitted()
    onRollback(undo, calling.includes(transaction) ? calling : uncommitted(transaction))
  }
  /**
   * Called when a transaction or savepoint has ended. If it has rolled back, runs its undo functions. If a savepoint
   * was released instead, moves its undo functions to the surrounding transaction or savepoint, because a later
   * rollback there would still undo the savepoint's writes.
   */
  const passOnUndos = (frame: Frame<TValue>): void => {
    const around = uncommitted(frame)
    const undos = frame.undos.splice(0)
    if (around.some(isRolledBack)) for (const undo of undos.reverse()) undo()
    else for (const undo of undos) around[0]?.undos.push(undo)
  }
  return {
    async run<T>(
      { value, committed, isNested, handle }: ScopedTransaction<TValue>,
      work: () => T,
    ): Promise<Awaited<T>> {
      const frame: Frame<TValue> = {
        value,
        parent: isNested === true ? frames.getStore() : undefined,
        undos: [],
        isWorking: true,
        refusesUntil: Number.NEGATIVE_INFINITY,
        ended: committed.then((isCommitted) => {
          frame.isCommitted = isCommitted
          passOnUndos(frame)
          onEnd(frame)
        }),
      }
      if (isNested !== true && Object(handle) === handle)
        announceRollbacks(handle as object, 'bus', onRollbackOf.bind(undefined, frame))
      try {
        return await frames.run(frame, work)
      } finally {
        frame.isWorking = false
        onEnd(frame)
      }
    },
    current() {
      const around = uncommitted()
      return around[0]?.isWorking === true && !around.some(isRolledBack) ? around[0].value : undefined
    },
    origin: () => frames.getStore()?.value,
    hasRolledBack: () => uncommitted().some(isRolledBack),
    onRollback,
    join,
  }
}

function isRolledBack({ isCommitted }: Frame<unknown>): boolean {
  return isCommitted === false
}

const commits = processWide('commits', () => new WeakMap<object, Promise<boolean>>())

/**
 * Stores a promise of whether a handler's transaction commits. The transaction ends only after the handler has
 * returned, so code that wraps the handler cannot see the outcome itself. It gets this promise from {@link commitOf}.
 */
export function announceCommit(transaction: unknown, committed: Promise<boolean>): void {
  if (Object(transaction) === transaction) commits.set(transaction as object, committed)
}

/** The outcome that {@link announceCommit} has announced for the transaction of a handler. */
export function commitOf(transaction: unknown): Promise<boolean> | undefined {
  return commits.get(transaction as object)
}
