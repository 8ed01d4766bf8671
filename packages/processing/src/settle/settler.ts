import { isLiteBusError, type Clock, type MessageStore } from '@litebus/core'
import {
  shortLived,
  sleep,
  type Lease,
  type RefundedRun,
  type SettleOutcome,
  type SettleResult,
} from '@litebus/core/adapter'
import { isStoreNotReached, onNextTurn } from '@litebus/core/internal'
import type { HeldWork } from '../held-work.ts'
import type { ErrorLog, StoreOperation } from '../observe/error-log.ts'

/**
 * The result of a settle. `failed`: the outcome was not persisted, for one of two reasons. Either the store
 * refused it, or the store stayed unreachable until the lease expired or a stop ended the retries.
 */
type SettleAnswer = SettleResult | 'failed'

/** Callback for the result of a settle; shared by all messages, to avoid a closure for each. */
export type SettleCallback = (work: HeldWork, outcome: SettleOutcome, answer: SettleAnswer) => void

/** Callback for the result of a release. */
export type ReleaseCallback = (work: HeldWork, answer: 'released' | 'failed') => void

/**
 * Persists outcomes. Successes, failures and releases use separate, concurrent statements, so that a failing
 * write of one kind does not block the others. The outcomes of messages with the same ordering key are stored
 * in the order of those messages.
 */
export interface Settler {
  /** Settles one row and calls `onAnswer` with the result. */
  settle(work: HeldWork, outcome: SettleOutcome, onAnswer: SettleCallback): void
  /**
   * The number of successes whose write is deferred. If a leased batch comes with the `AbortSignal` `settleBy`, its
   * successes are collected, and written together when the store aborts that signal.
   */
  readonly deferred: number
  /** Stores the deferred successes now. */
  readonly flush: () => void
  /**
   * Releases one row, and calls `onAnswer` with the result. Without `delayMs`, the row keeps its position in the
   * store's queue.
   */
  release(work: HeldWork, delayMs: number | undefined, onAnswer: ReleaseCallback): void
  /**
   * Records in the store that the message had a run whose attempt is refunded, for example because a stop
   * aborted the run. Calls `onAnswer` with the number of the message's runs of this `kind`, or with 1 if the
   * store cannot tell.
   */
  countRun(work: HeldWork, kind: RefundedRun, onAnswer: (runs: number) => void): void
  /** Stops retrying failed releases. After this call, each release is tried only once. */
  giveUpReleases(): void
  /** Stops retrying failed settles and releases. */
  giveUp(): void
}

interface SettlerOptions {
  readonly store: Pick<MessageStore, 'settle' | 'release' | 'get' | 'countRefundedRuns'>
  readonly clock: Clock
  readonly errorLog: ErrorLog
  /**
   * Whether successes may be collected and stored later. False while a caller waits for the processor to become
   * idle.
   */
  readonly mayDefer: () => boolean
  /** Cancels settles on a stop; set if `honorShutdownTokenOnPersist` is true. */
  readonly signal?: AbortSignal
}

interface Settling {
  readonly work: HeldWork
  readonly outcome: SettleOutcome
  readonly onAnswer: SettleCallback
}

interface Releasing {
  readonly work: HeldWork
  readonly delayMs: number | undefined
  readonly onAnswer: ReleaseCallback
}

interface Counting {
  readonly work: HeldWork
  readonly onAnswer: (runs: number) => void
}

export function createSettler({ store, clock, errorLog, mayDefer, signal }: SettlerOptions): Settler {
  const ending = new AbortController()
  const releasing = new AbortController()
  const common = { clock, errorLog, ending: ending.signal }
  const settleOptions = signal === undefined ? {} : { signal }
  const settling = (operation: 'settle' | 'settle of failures'): GroupCommit<Settling> =>
    createGroupCommit<Settling, SettleResult>({
      ...common,
      operation,
      admit: (entries) => inKeyOrder(entries, add),
      commit: (entries) =>
        store.settle(
          entries.map(({ outcome }) => outcome),
          settleOptions,
        ),
      onAnswer({ work, outcome, onAnswer }, answer, isRepeated) {
        if (!isRepeated || answer !== 'leaseLost') {
          onAnswer(work, outcome, answer)
          return
        }
        void lookUp(store, work, outcome).then((found) => {
          onAnswer(work, outcome, found)
        })
      },
    })
  const successes = settling('settle')
  const failures = settling('settle of failures')
  const add = (entry: Settling): void => {
    const group = entry.outcome.kind === 'succeeded' ? successes : failures
    group.add(entry)
  }
  const deferred: Settling[] = []
  const flush = (): void => {
    for (const entry of deferred.splice(0)) add(entry)
  }
  const releases = createGroupCommit<Releasing, 'released'>({
    ...common,
    ending: releasing.signal,
    operation: 'release',
    async commit(entries) {
      for (const [delayMs, leases] of byDelay(entries))
        await store.release(leases, delayMs === undefined ? {} : { delayMs })
      return entries.map(() => 'released')
    },
    onAnswer({ work, onAnswer }, answer) {
      onAnswer(work, answer)
    },
  })
  const counting = (kind: RefundedRun): GroupCommit<Counting> =>
    createGroupCommit<Counting, number>({
      ...common,
      ending: releasing.signal,
      operation: 'count of runs',
      async commit(entries) {
        const leases = entries.map(({ work }) => work.envelope.lease)
        return store.countRefundedRuns(leases, kind)
      },
      onAnswer({ onAnswer }, runs) {
        onAnswer(runs === 'failed' ? 1 : Math.max(1, runs))
      },
    })
  const counts = { extra: counting('extra'), aborted: counting('aborted') }
  return {
    settle(work, outcome, onAnswer) {
      const entry = shortLived({ work, outcome, onAnswer })
      if (outcome.kind === 'succeeded' && work.settleBy?.aborted === false && mayDefer()) {
        deferred.push(entry)
        work.settleBy.addEventListener('abort', flush)
      } else add(entry)
    },
    get deferred() {
      return deferred.length
    },
    flush,
    release(work, delayMs, onAnswer) {
      releases.add({ work, delayMs, onAnswer })
    },
    countRun(work, kind, onAnswer) {
      counts[kind].add({ work, onAnswer })
    },
    giveUpReleases() {
      releasing.abort()
    },
    giveUp() {
      releasing.abort()
      ending.abort()
    },
  }
}

/**
 * Returns the entries whose outcomes the next statement may store without breaking key order. An entry qualifies if
 * the outcome of the previous row of its key is already stored, or is part of the same statement.
 *
 * Any other entry is passed to `add` when that previous row is done, and so is offered to a later statement. If the
 * previous row's outcome could not be stored, the entry's `onAnswer` is called with `failed` instead.
 */
function inKeyOrder(entries: readonly Settling[], add: (entry: Settling) => void): readonly Settling[] {
  if (entries.every(({ work }) => work.mayStore === 'now' && work.stage !== 'done')) return entries
  const admitted = new Set<HeldWork | undefined>()
  for (const entry of entries) {
    const { work, outcome, onAnswer } = entry
    // Report `failed` without a write if the previous row's outcome could not be stored, or if this row is already
    // `done`. Here, `done` means that the processor abandoned the row when it stopped. The previous row of its key was
    // abandoned too, so storing this outcome could break key order.
    if (work.mayStore === 'never' || work.stage === 'done') onAnswer(work, outcome, 'failed')
    else if (work.mayStore === 'now' || admitted.has(work.predecessor)) admitted.add(work)
    else
      void work.predecessor?.ended.then(() => {
        add(entry)
      })
  }
  return entries.filter(({ work }) => admitted.has(work))
}

/**
 * Finds out whether an outcome was stored, by reading its message. This is needed if a retry of `store.settle` returns
 * `leaseLost`: either the first try succeeded and its response was lost, or another worker has taken the message.
 */
async function lookUp(
  store: SettlerOptions['store'],
  { envelope }: HeldWork,
  outcome: SettleOutcome,
): Promise<SettleAnswer> {
  try {
    const record = await store.get(envelope.message.id)
    // A missing record counts as succeeded, because retention may delete a message as soon as it has succeeded.
    const { state = 'succeeded', failures = [] } = record ?? {}
    const isStored =
      outcome.kind === 'succeeded'
        ? state === 'succeeded'
        : (outcome.kind === 'retry' || state === 'parked') &&
          failures.some(({ attempt, code }) => attempt === envelope.attempt && code === outcome.code)
    return isStored ? 'applied' : 'leaseLost'
  } catch {
    return 'failed'
  }
}

function byDelay(entries: readonly Releasing[]): ReadonlyMap<number | undefined, readonly Lease[]> {
  const groups = new Map<number | undefined, Lease[]>()
  for (const { work, delayMs } of entries) {
    const { lease } = work.envelope
    const group = groups.get(delayMs)
    if (group === undefined) groups.set(delayMs, [lease])
    else group.push(lease)
  }
  return groups
}

/**
 * Writes entries to the store in batches. Entries that are added while a statement is running are sent together in the
 * next statement, so an entry waits at most one round trip to be sent.
 */
interface GroupCommit<T> {
  add(entry: T): void
}

interface GroupCommitOptions<T, A> {
  /** The name of the operation in log lines and in the health report. */
  readonly operation: StoreOperation
  /**
   * Returns the entries that may be written together now. The entries that it leaves out are removed from the queue.
   * For each of those, this function must either report a result to the entry's callback, or call `add` again later.
   * @defaultValue all
   */
  readonly admit?: (entries: readonly T[]) => readonly T[]
  /**
   * Writes the entries and returns one result each, in order. It is safe to call this function again, because
   * the store ignores a write for a lease that has ended.
   */
  readonly commit: (entries: readonly T[]) => Promise<readonly A[]>
  /**
   * Called once per entry with its result. The result is `failed` if the store has refused the write, or the
   * retries have ended. `isRepeated` is true if an earlier try to write this entry got no response, and so
   * may have been applied.
   */
  readonly onAnswer: (entry: T, answer: A | 'failed', isRepeated: boolean) => void
  readonly clock: Clock
  readonly errorLog: ErrorLog
  /** Aborts when failed writes should no longer be retried. */
  readonly ending: AbortSignal
}

const firstRetryMs = 50
const longestRetryMs = 2000

function createGroupCommit<T extends { readonly work: HeldWork }, A>(
  options: GroupCommitOptions<T, A>,
): GroupCommit<T> {
  const { operation, commit, onAnswer, clock, errorLog, ending } = options
  let waiting: T[] = []
  /** Entries whose write got no response, and may have been applied. */
  const unanswered = new WeakSet<T>()
  let busy = false

  const run = async (): Promise<void> => {
    let delayMs = firstRetryMs
    while (waiting.length > 0) {
      const entries = waiting
      waiting = []
      const left = await write(entries)
      if (left.length === 0) {
        delayMs = firstRetryMs
        continue
      }
      await sleep(clock, delayMs, ending)
      delayMs = Math.min(delayMs * 2, longestRetryMs)
      waiting = [...stillHeld(left), ...waiting]
    }
    errorLog.forget(operation)
    busy = false
  }
  /** Writes the entries; returns those to retry because the store was unavailable. */
  const write = async (offered: readonly T[]): Promise<readonly T[]> => {
    const entries = options.admit?.(offered) ?? offered
    if (entries.length === 0) return []
    let answers: readonly A[]
    try {
      answers = await commit(entries)
    } catch (error) {
      if (isLiteBusError(error, 'STORE_UNAVAILABLE')) {
        errorLog.failed(operation, error)
        if (!isStoreNotReached(error)) for (const entry of entries) unanswered.add(entry)
        return entries
      }
      errorLog.report(operation, error)
      return commitOneByOne(entries)
    }
    errorLog.recovered(operation)
    entries.forEach((entry, index) => {
      onAnswer(entry, answers[index] ?? 'failed', unanswered.delete(entry))
    })
    return []
  }
  /** Retries a refused batch entry by entry, so that one bad entry does not fail the others. */
  const commitOneByOne = async (entries: readonly T[]): Promise<readonly T[]> => {
    if (entries.length === 1) {
      failAll(entries)
      return []
    }
    const left: T[] = []
    for (const entry of entries) left.push(...(await write([entry])))
    return left
  }
  /**
   * Returns the entries whose write is to be retried. If an entry's lease has expired, or retries were stopped, the
   * entry is left out, and `onAnswer` is called for it with `failed`.
   */
  const stillHeld = (entries: readonly T[]): readonly T[] => {
    const now = clock.monotonic()
    const isHeld = ({ work }: T): boolean => !ending.aborted && work.deadline > now
    failAll(entries.filter((entry) => !isHeld(entry)))
    return entries.filter(isHeld)
  }
  const failAll = (entries: readonly T[]): void => {
    for (const entry of entries) onAnswer(entry, 'failed', unanswered.delete(entry))
  }
  return {
    add(entry) {
      waiting.push(entry)
      if (busy) return
      busy = true
      // Defer to the next turn of the event loop, to batch everything that finishes in this one.
      onNextTurn(() => void run())
    },
  }
}
