import type { ErrorContext } from '@litebus/core'
import { backoffDelayMs, type SettleOutcome, type LeasedEnvelope } from '@litebus/core/adapter'
import {
  hasTenantRate,
  inFreshContext,
  stackFrames,
  onNextTick,
  onNextTurn,
  markRun,
  wiringOf,
} from '@litebus/core/internal'
import { abandon, abortedByStop, createDispatch, notRun, overBudget, wasStopped } from './dispatch.ts'
import type { DispatchOutcome } from '../dispatcher.ts'
import { createFailures, timeoutBudgetOf, type Failures } from '../settle/failures.ts'
import type { HeldWork, WorkResult } from '../held-work.ts'
import { createOverdueShare } from './execution-budget.ts'
import { createPlainContracts } from '../plain-contracts.ts'
import { createRefunds } from '../settle/conclude.ts'
import type { RunnerOptions } from '../runner-options.ts'
import { formBatch, isolate, mayHaveCommitted, splitBatch, type RunningBatch } from './running-batch.ts'
import { settlementOf } from '../settle/retry-policy.ts'
import type { ReleaseCallback, SettleCallback } from '../settle/settler.ts'

/** Runs queued rows, at most `concurrency` at a time, and hands their outcomes to the settler. */
export interface Runner extends Pick<Failures, 'decideStep'> {
  /** Rows being dispatched. */
  readonly running: number
  /** Slots that no dispatch uses. */
  readonly freeSlots: number
  /** Dispatches started so far. */
  readonly starts: number
  /** Successes, failures and dead letters stored so far. */
  readonly outcomes: number
  /** Releases rows that were taken from the queue. */
  readonly release: (works: readonly HeldWork[]) => void
  /** Starts queued rows while slots are free. */
  readonly pump: () => void
  /** Releases all unstarted rows. */
  readonly releaseQueued: () => void
  /** Aborts the dispatch of a row whose lease is lost, and leaves the row to its new owner. */
  readonly leaseLost: (work: HeldWork) => void
  /** Abandons a hung dispatch: frees its slot, fails the attempt and ignores a late result. */
  readonly giveUp: (work: HeldWork) => void
}

/** Release delay for a message that timed out before, when such messages already use their share of slots. */
const overdueRestMs = 5000

/**
 * Creates an idle runner. The path of a row: `pump` takes it from the queue, `start` dispatches it, `finish` frees its
 * slot, `conclude` hands its outcome to the settler, and `done` forgets it after the store has answered. `giveBack`
 * releases a row without an outcome, and `leave` drops one whose lease was lost.
 */
export function createRunner(options: RunnerOptions): Runner {
  const { limits, slots, queue, held, settler, clock, metrics, onDone, onRoom } = options
  const timeouts = timeoutBudgetOf(options)
  const overdueShare = createOverdueShare(() => limits().concurrency)
  const { batches } = options.dispatcher
  const { isTooLateFor } = wiringOf(options.dispatcher)
  const runningBatches = new Set<RunningBatch>()
  const isolated = new Set<string>()
  const plainContracts = createPlainContracts()
  let starts = 0
  let outcomes = 0
  /** Slots in use. */
  let running = 0
  /** Rows that run in the slot of another row. */
  let joined = 0
  let pumping = false

  const freeSlots = (): number => slots?.free() ?? Math.max(0, limits().concurrency - running)
  const done = (work: HeldWork, result: WorkResult): void => {
    if (work.stage === 'done') return
    if (result === 'persistFailed') options.onPersistFailed(work)
    if (result === 'persistFailed' || result === 'leaseLost')
      options.errorLog.unsettled(work.envelope.message, result)
    // A row that was never started has no outcome that could get lost.
    if (result === 'leaseLost' && work.stage !== 'queued') work.pass.counts.outcomeLost += 1
    if (result === 'succeeded' || result === 'failed' || result === 'deadLettered') outcomes += 1
    held.remove(work)
    work.end(result)
    onDone(queue.hasFreed(work), result)
  }
  const givenBack: ReleaseCallback = (work, answer) => {
    done(work, answer === 'failed' ? 'persistFailed' : 'released')
  }
  const giveBack = (work: HeldWork, delayMs?: number): void => {
    work.markReturning()
    settler.release(work, delayMs, givenBack)
  }
  const giveBackRestOfKey = (work: HeldWork, delayMs?: number): void => {
    for (const behind of queue.cutKey(work)) giveBack(behind, delayMs)
  }
  const refunds = createRefunds(options, giveBack)
  const failures = createFailures(options, timeouts)
  /** Drops a row whose lease was lost. If this processor has leased the row again, the newer lease is released. */
  const leave = (work: HeldWork): void => {
    giveBackRestOfKey(work)
    if (work.leasedAgain && !work.lostInStore) {
      giveBack(work)
      return
    }
    // Local lease expiry only: no other owner is known and no outcome was stored, so report a persist failure.
    if (work.expiredHere && !work.lostInStore) options.onPersistFailed(work)
    done(work, 'leaseLost')
  }
  /** Handles a settle refused as `leaseLost`: repeats it if this processor has leased the message again. */
  const lostTo = (work: HeldWork, settled: SettleOutcome): void => {
    if (work.stage !== 'settling') return
    if (!work.leasedAgain) {
      done(work, 'leaseLost')
      options.onRefused()
      return
    }
    work.leasedAgain = false
    settler.settle(work, settled, onAnswer)
  }
  const onAnswer: SettleCallback = (work, settled, answer) => {
    if (answer === 'failed') done(work, 'persistFailed')
    else if (answer === 'leaseLost') {
      options.leaseCalls.afterwards(() => {
        lostTo(work, settled)
      })
    } else {
      if (settled.kind === 'deadLettered') {
        const { category, code } = settled
        const { id: messageId, contractName } = work.envelope.message
        options.onDeadLetters({
          category,
          code,
          messageId,
          fields: { contractName, ...stackFrames(work.error) },
        })
      }
      done(work, resultOf[settled.kind])
    }
  }
  const tellError = (work: HeldWork, outcome: DispatchOutcome, next: ErrorContext['next']): void => {
    if ('error' in outcome)
      failures.report(work, outcome.error, { attempt: work.envelope.attempt, failure: outcome.failure, next })
  }
  /** Handles a completion of unknown result. The last attempt is left to expire, which dead-letters it if it had failed. */
  const unconfirmed = (work: HeldWork, outcome: DispatchOutcome): void => {
    giveBackRestOfKey(work)
    const { lease, attempt } = work.envelope
    if (outcome.kind !== 'persistFailed' || outcome.isAtomic !== true || work.isLastAttempt) {
      done(work, 'persistFailed')
      return
    }
    work.markReturning()
    const delayMs = backoffDelayMs(attempt, work.policy.backoff, work.policy.random)
    settler.settle(
      work,
      { kind: 'retry', lease, delayMs, category: 'DEPENDENCY', code: 'COMMIT_FAILED' },
      () => {
        done(work, 'persistFailed')
      },
    )
  }
  /** Lets a key continue after a success that is on its way to the store. */
  const continueKey = (work: HeldWork): void => {
    plainContracts.record(work, 'processor')
    const successor = queue.successorOf(work)
    if (successor === undefined || plainContracts.has(successor)) {
      if (successor !== undefined) successor.predecessor = work
      queue.goOn(work)
      return
    }
    void work.ended.then(() => {
      if (work.result === 'succeeded') queue.goOn(work)
      else giveBackRestOfKey(work)
      pump()
    })
  }
  const conclude = (work: HeldWork, outcome: DispatchOutcome): void => {
    if (outcome.kind === 'settled' || work.isCompleting) plainContracts.record(work, 'dispatcher')
    if (outcome.kind === 'settled') {
      timeouts?.succeeded()
      queue.goOn(work)
      done(work, 'succeeded')
      return
    }
    // If the lease expired only by our clock, a success is still sent: the store refuses it if another owner has the message.
    const isOver = work.lostInStore || (work.expiredHere && outcome.kind !== 'succeeded')
    if (isOver || outcome.kind === 'leaseLost') {
      leave(work)
      return
    }
    if (outcome === abortedByStop) {
      refunds.aborted(work)
      return
    }
    const settlement = settlementOf(work.envelope, outcome, work.policy)
    if (settlement.kind === 'none') {
      unconfirmed(work, outcome)
      return
    }
    if (settlement.kind === 'extraRun') {
      refunds.extra(work, (delayMs) => announceRelease(work.envelope, outcome, delayMs))
      return
    }
    if (settlement.kind === 'release') {
      const delayMs = announceRelease(work.envelope, outcome, settlement.delayMs)
      giveBack(work, delayMs)
      // A postponed message can be woken or cancelled, and its key then continues before that time.
      giveBackRestOfKey(work, 'isPostponed' in outcome ? undefined : delayMs)
      return
    }
    const { outcome: settled } = settlement
    if (settled.kind === 'succeeded') timeouts?.succeeded()
    // Rejected messages bypass the timeout budget: a retry would not help.
    if (settled.kind === 'deadLettered' && outcome.kind === 'failed' && failures.keepsAlive(work, settled)) {
      tellError(work, outcome, 'retry')
      refunds.keptAlive(work, outcome.retryAfterMs)
      return
    }
    if (settled.kind !== 'succeeded') {
      if ('error' in outcome) work.error = outcome.error
      tellError(work, outcome, settled.kind === 'retry' ? 'retry' : 'deadLetter')
    }
    work.stage = 'settling'
    work.isReturning = settled.kind === 'retry'
    settler.settle(work, settled, onAnswer)
    if (settled.kind === 'succeeded') continueKey(work)
    else giveBackRestOfKey(work)
  }
  const run = createDispatch(options, (work, outcome) => {
    if (work.stage === 'running') finish(work, outcome)
  })
  const finish = (work: HeldWork, outcome: DispatchOutcome): void => {
    markRun(work.envelope.lease, 'endedAt')
    metrics.dispatched(clock.monotonic() - work.startedAt, work.envelope.message.contractName)
    running -= 1
    slots?.give()
    overdueShare.leave(work.envelope.message.id, work.overdue)
    conclude(work, outcome)
    pump()
  }
  const runBatch = (batch: RunningBatch): void => {
    runningBatches.add(batch)
    joined += batch.works.length - 1
    void batch.dispatch().then((outcome) => {
      finishBatch(batch, outcome)
    })
  }
  const releaseToRunAlone = (batch: RunningBatch): void => {
    isolate(batch, isolated)
    for (const head of splitBatch(batch, queue)) conclude(head, notRun)
  }
  const finishBatch = (batch: RunningBatch, outcome: DispatchOutcome | undefined): void => {
    const { first, works, runs } = batch
    if (!runningBatches.delete(batch) || first.stage !== 'running') return
    for (const { envelope } of works) markRun(envelope.lease, 'endedAt')
    metrics.dispatched(clock.monotonic() - first.startedAt, first.envelope.message.contractName)
    running -= 1
    slots?.give()
    joined -= works.length - 1
    overdueShare.leave(first.envelope.message.id, false)
    if (outcome?.kind === 'settled') {
      timeouts?.succeeded()
      for (const [head] of runs) queue.goOn(head)
      for (const work of works) done(work, 'succeeded')
    } else if (outcome !== undefined && mayHaveCommitted(outcome)) {
      const unstarted = outcome.kind === 'failed' ? outcome.unstarted : undefined
      for (const work of works) conclude(work, unstarted?.has(work.envelope) === true ? notRun : outcome)
    } else if (outcome?.kind === 'persistFailed') {
      // One message may be the cause. The release changes nothing if the batch did commit.
      releaseToRunAlone(batch)
    } else if (outcome?.kind === 'unavailable' && outcome.isPostponed !== true) {
      for (const head of splitBatch(batch, queue)) conclude(head, outcome)
    } else if (outcome !== undefined && wasStopped(first, outcome)) {
      for (const head of splitBatch(batch, queue)) conclude(head, abortedByStop)
    } else {
      if (first.overdue) isolate(batch, isolated)
      // An error that needs several messages would otherwise never show.
      if (outcome?.kind === 'failed' && outcome.error instanceof Error)
        options.errorLog.report('a batch, now retried in smaller ones,', outcome.error)
      // Only a lease takes a token of the rate limit.
      if (limits().rateLimit === undefined && !hasTenantRate(limits().tenantLimits))
        queue.putFirst(splitBatch(batch, queue))
      else releaseToRunAlone(batch)
      if (options.releasesQueued()) releaseQueued()
    }
    pump()
  }
  /** Returns the delay to apply. */
  const announceRelease = (envelope: LeasedEnvelope, outcome: DispatchOutcome, delayMs: number): number => {
    if (outcome.kind !== 'unavailable') return delayMs
    if (outcome.isPostponed === true) {
      options.errorLog.postponed(envelope.message)
      options.onPostponed(envelope, outcome.hold, delayMs)
      return delayMs
    }
    const { message } = envelope
    if (outcome.keyError !== undefined) return options.onMissingKey(message, outcome.keyError)
    if (outcome.needsOtherInstance === true) return options.onNeedsOtherInstance(message, delayMs)
    if (delayMs > 0) options.onDeferred(message, delayMs)
    return delayMs
  }
  const release: Runner['release'] = (works) => {
    for (const work of works) giveBack(work)
  }
  const releaseQueued = (): void => {
    release(queue.drain())
  }
  const hasTime = ({ isUnhandled, envelope }: HeldWork): boolean =>
    isUnhandled || isTooLateFor?.(envelope.message.contractName) !== true
  const start = (work: HeldWork): void => {
    const now = clock.monotonic()
    if (work.expiredHere) leave(work)
    else if (work.isExhausted) conclude(work, exhausted)
    else if (!overdueShare.enter(work.envelope.message.id)) {
      giveBackRestOfKey(work, overdueRestMs)
      giveBack(work, overdueRestMs)
    } else if (work.mayStore !== 'never' && hasTime(work) && work.begin(now)) {
      running += 1
      slots?.take()
      starts += 1
      work.stage = 'running'
      work.startedAt = now
      markRun(work.envelope.lease, 'startedAt')
      const batch = batches && formBatch(work, queue, batches, isolated)
      inFreshContext(() => {
        if (batch === undefined) run(work)
        else runBatch(batch)
      })
    } else {
      overdueShare.leave(work.envelope.message.id, false)
      giveBackRestOfKey(work)
      giveBack(work)
    }
  }
  const startSome = (): void => {
    let started = 0
    while (freeSlots() > 0 && started < startsAtOnce) {
      const work = queue.next()
      if (work === undefined) break
      start(work)
      started += 1
    }
    pumping = started === startsAtOnce
    if (pumping) onNextTick(startSome)
    else onRoom()
  }
  const pump = (): void => {
    if (pumping) return
    pumping = true
    startSome()
  }
  return {
    get running() {
      return running + joined
    },
    get freeSlots() {
      return freeSlots()
    },
    get starts() {
      return starts
    },
    get outcomes() {
      return outcomes
    },
    decideStep: failures.decideStep,
    pump,
    release,
    releaseQueued,
    leaseLost(work) {
      work.endsAt = clock.monotonic() + options.abortWaitMs
      work.abort()
    },
    giveUp(work) {
      work.giveUp()
      options.errorLog.report('aborting a dispatch', new DOMException('', 'TimeoutError'))
      const batch = [...runningBatches].find(({ works }) => works.includes(work))
      if (batch !== undefined) {
        // Let the store roll back first: the next runs send messages with the same ids.
        onNextTurn(() => {
          finishBatch(batch, undefined)
        })
        return
      }
      finish(work, work.isCompleting ? { kind: 'persistFailed' } : overBudget)
      void inFreshContext(() => abandon(work, options))
    },
  }
}

/**
 * Limit on dispatches started per tick. Starting a whole batch at once would keep all its parsed bodies in memory
 * together, which costs more than parsing them.
 */
const startsAtOnce = 16

const exhausted: DispatchOutcome = {
  kind: 'rejected',
  failure: { category: 'UNKNOWN', code: 'ATTEMPTS_EXHAUSTED' },
}

const resultOf = { succeeded: 'succeeded', retry: 'failed', deadLettered: 'deadLettered' } as const
