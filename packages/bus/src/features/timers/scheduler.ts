import { isLiteBusError, type LogFields, type Logger } from '@litebus/core'
import {
  errorFields,
  sleep,
  type NewMessage,
  type ServiceInstance,
  type TimerState,
  createLogThrottle,
  inFreshContext,
  withTimeoutOr,
  type EndedElsewhere,
} from '@litebus/core/adapter'
import { copyForGroup, createKeyedQueue } from '@litebus/core/internal'
import type { StopBudget } from '@litebus/host'
import { scheduleDigest, stackFrames } from '@litebus/processing/internal'
import type { Task } from '../../background/tasks.ts'
import type { BusPlan } from '../../plan/plan.ts'
import type { Subscriptions } from '../../subscriptions/subscriptions.ts'
import { catchUpCheckMs, catchUpLimitMs, createCatchUp, type Receiving } from './catch-up.ts'
import { createHeldTimeouts, type HeldTimeouts } from './held-timeouts.ts'
import { readSchedules } from './schedules.ts'
import { createTickOf } from './series.ts'
import { createTicker } from './ticker.ts'

const pruneEveryMs = 600_000
/**
 * The delay before the next try to fire due timers, if other transactions had locked them.
 */
const lockedMs = 100

/** Moves due timers and ticks to the inbox. Every instance runs one; there is no leader. */
export interface Scheduler {
  /**
   * Returns the scheduler's part of the description of this instance:
   * - `schedules`: a digest of each schedule.
   * - `holdsTimers`: whether due timers are being held back after an outage.
   * - `heldWaits`: the workflows whose timeout is postponed, because the awaited signal or child result may still be
   *   in the backlog of an outage, or in an uncommitted transaction.
   * - `findings`: up to ten errors that occurred in running the schedules. An error is listed here only if it could
   *   not be written to the store.
   */
  readonly describe: () => Pick<ServiceInstance, 'schedules' | 'holdsTimers' | 'heldWaits' | 'findings'>
  /**
   * Runs one pass, that is, fires the timers and ticks that are due now. Returns the milliseconds until the next pass
   * is needed.
   *
   * `offsetMs` is for a test bus, whose clock can be ahead of the store's. It is added to the store's current time
   * when deciding which ticks are due.
   */
  pass(offsetMs?: number): Promise<number>
  /**
   * Runs passes until nothing is due, or until the monotonic time `deadline`.
   *
   * After an outage, due timers are held back until the broker's backlog has reached the inbox. If `isRepeated` is
   * true, this drain may return without firing them, because the caller will drain again. A serverless function does
   * so with each call of `runOnce`.
   */
  drain(deadline: number, isRepeated: boolean): Promise<void>
  readonly timeouts: Pick<HeldTimeouts, 'holds' | 'recordSender'> | undefined
  /** The periodic tasks of the scheduler. They begin to run only after `start` has finished. */
  readonly tasks: readonly Task[]
  start(): Promise<void>
  stop(budget: StopBudget): Promise<void>
}

/** Creates the scheduler of a bus that runs handlers. */
export function createScheduler<TTransaction>(
  plan: BusPlan<TTransaction>,
  subscriptions: Subscriptions,
  logger: Logger,
  { ingresses, withholds, elsewhere }: Receiving & { readonly elsewhere?: EndedElsewhere },
): Scheduler | undefined {
  const { options, storage, local } = plan
  const { clock, transport } = options
  const { timers, inbox } = storage.given
  const schedules = readSchedules(options.schedules, options.handlers, local, clock.now())
  if (options.sendOnly || options.handlers.length === 0) return undefined
  const pollMs = options.worker?.pollMs ?? 1000
  const throttle = createLogThrottle(clock, 60_000)
  const stopping = new AbortController()
  const started = Promise.withResolvers<undefined>()
  let holdsTimers = false
  let running: Promise<unknown> | undefined

  const rowsOf = (message: NewMessage): readonly NewMessage[] => {
    const groups = subscriptions.groupsOf(message.contractName)
    return groups.length === 0
      ? [message]
      : groups.map((group) =>
          copyForGroup(message, group, subscriptions.lineageOf(message.contractName, group)),
        )
  }
  const onMerge = ({ contractName, group }: NewMessage): void => {
    const count = throttle(JSON.stringify(['merged', contractName, group]))
    if (count > 0)
      logger.warn('ticks were omitted, because an earlier one has not started and stands for them', {
        contractName,
        group,
        count,
      })
  }
  const tickers = schedules.map((schedule) =>
    createTicker(schedule, plan, { timers, subscriptions, rowsOf, onMerge, logger }),
  )
  const receiving = { ingresses, withholds, transport, pollMs, clock, logger }
  const timeouts = createHeldTimeouts(inbox, receiving)
  const catchUp = transport === undefined || ingresses.size === 0 ? undefined : createCatchUp(receiving)
  const onDeadLetter = ({ id: messageId, contractName }: NewMessage, error: unknown): void => {
    const count = throttle(`timer ${contractName}`)
    if (count > 0)
      logger.error('a timer conflicts with another message, and became a dead letter', {
        messageId,
        contractName,
        count,
        ...errorFields(error),
      })
  }
  const fire = async (now: number, offsetMs: number, onlyJobs: boolean): Promise<number> => {
    await subscriptions.refresh()
    const onError = (error: unknown, contractName: string): void => void report(error, { contractName })
    const tickOf = createTickOf({ service: options.service, now, offsetMs, onError })
    const fired = await timers.fire(rowsOf, {
      isCancellable: true,
      isMerged: true,
      onlyJobs,
      onDeadLetter,
      onMerge,
      tickOf,
    })
    return fired > 0 ? 0 : onlyJobs ? catchUpCheckMs : lockedMs
  }
  const failedWhileUp = new Set<string>()
  /** Logs a failure, unless the whole store is unavailable: the worker reports that. */
  const report = async (error: unknown, subject: LogFields = {}): Promise<number> => {
    const name = JSON.stringify(subject)
    if (isLiteBusError(error, 'STORE_UNAVAILABLE')) {
      const isUp = await inbox.probe().then(
        () => true,
        () => false,
      )
      // A successful probe does not prove that only this operation is failing, because the store may have recovered
      // just after the error. So the error is logged only when the operation fails a second time while the probe
      // succeeds.
      const isRepeat = isUp && failedWhileUp.has(name)
      if (isUp) failedWhileUp.add(name)
      else failedWhileUp.clear()
      if (!isRepeat) return pollMs
    }
    const count = throttle(name)
    if (count > 0)
      logger.error('timers or schedules could not be run: trying again', {
        ...subject,
        ...stackFrames(error),
        count,
        ...errorFields(error),
      })
    return pollMs
  }
  const timersFailed = (error: unknown): Promise<number> => {
    if (isLiteBusError(error, 'STORE_UNAVAILABLE')) for (const one of [catchUp, timeouts]) one?.storeFailed()
    return report(error)
  }
  const mergedState = async (): Promise<TimerState & { readonly hasMore?: boolean }> => {
    const state = await timers.state()
    if (state.hasTriggers !== true) return state
    const hasMore = (await timers.merge().catch(timersFailed)) === true
    return { ...(await timers.state()), hasMore }
  }
  const runPass = ({
    offsetMs = 0,
    maxLateMs = Number.POSITIVE_INFINITY,
  }): Promise<{ waitMs: number; isHeld: boolean }> =>
    inFreshContext(async () => {
      const { now, nextTimerAt = Number.POSITIVE_INFINITY, schedules: rows, hasMore } = await mergedState()
      const isHeld = (await catchUp?.holds(now, nextTimerAt, maxLateMs)) === true
      holdsTimers = isHeld
      let waitMs = isHeld ? catchUpCheckMs : nextTimerAt - now
      // After an outage, timers are held so that a timeout does not overtake a message that has the same ordering key
      // and is still on the broker. Unique jobs are stored as timers too, but no message on the broker has the
      // ordering key of a unique job. So unique jobs are fired even while the other timers are held.
      if (isHeld || waitMs <= 0) waitMs = await fire(now, offsetMs, isHeld).catch(timersFailed)
      if (hasMore === true) waitMs = 0
      const holdsTimeouts = await timeouts.pass(maxLateMs)
      if (holdsTimeouts) waitMs = Math.min(waitMs, catchUpCheckMs)
      const time = now + offsetMs
      for (const ticker of tickers) {
        const tickInMs = await ticker.tick(rows, time).then(
          (nextAt) => nextAt - time,
          (error: unknown) => report(error, { schedule: ticker.name }),
        )
        waitMs = Math.max(0, Math.min(waitMs, tickInMs))
      }
      return { waitMs, isHeld: isHeld || holdsTimeouts }
    })
  const inOrder = createKeyedQueue()
  /**
   * Runs one pass at a time. If a pass of `drain` ran at the same time as a pass of the background task, it would
   * find the due timers locked, and could not fire them.
   */
  const passOnce: typeof runPass = async (how) => inOrder('pass', () => runPass(how))
  const pass = async (offsetMs = 0): Promise<number> => (await passOnce({ offsetMs })).waitMs
  const warnOfIgnoredTimers = async (): Promise<void> => {
    if ((options.ignore ?? options.ingress?.ignore ?? plan.groups[0]?.options.ignore) === undefined) return
    for (const [contractName, count] of await timers.countPending())
      if (
        plan.groups[0]?.unsubscribes(contractName) === true &&
        subscriptions.groupsOf(contractName).length === 0
      )
        logger.warn(
          'an ignored contract has pending timers, which will be dropped when they are due: keep its handler until litebus timers lists none',
          { contractName, count },
        )
  }
  const run = async (): Promise<unknown> => !stopping.signal.aborted && (running = pass().catch(timersFailed))
  const prune = (): Promise<boolean> =>
    timers
      .prune(elsewhere)
      .catch((error: unknown) => report(error, { doing: 'prune timers' }).then(() => false))
  const atStart = { after: started.promise, firstMs: 0 }
  const digests = schedules.map(scheduleDigest)
  return {
    pass,
    timeouts,
    tasks: [
      { ...atStart, name: 'firing timers', everyMs: pollMs, skipsDrain: true, run },
      { ...atStart, name: 'pruning timers', everyMs: pruneEveryMs, run: prune },
    ],
    describe: () => ({
      schedules: digests,
      holdsTimers,
      heldWaits: timeouts.report(),
      findings: tickers.flatMap((ticker) => ticker.finding() ?? []).slice(0, 10),
    }),
    async drain(deadline, isRepeated) {
      // After an outage, due timers are held back until the backlog on the broker has reached the inbox. This loop
      // waits for that until `holdUntil`, halfway to the deadline, so that the other half is left for the timers'
      // handlers. What happens after `holdUntil` depends on `isRepeated`:
      // - If no further drain will follow, the timers are fired despite the backlog.
      // - If further drains will follow, the backlog can hold the timers until the earliest timer is overdue by
      //   `catchUpLimitMs`.
      const holdUntil = (clock.monotonic() + deadline) / 2
      while (clock.monotonic() < deadline && !stopping.signal.aborted) {
        const isEarly = clock.monotonic() < holdUntil
        const maxLateMs = isRepeated ? catchUpLimitMs : 0
        const { waitMs, isHeld } = await passOnce(isEarly ? {} : { maxLateMs })
        if (isHeld)
          await sleep(
            clock,
            Math.min(waitMs, (isEarly ? holdUntil : deadline) - clock.monotonic()),
            stopping.signal,
          )
        else if (waitMs > 0) return
      }
    },
    start: () =>
      inFreshContext(async () => {
        for (const ticker of tickers) await ticker.start()
        started.resolve(undefined)
        void warnOfIgnoredTimers().catch(report)
      }),
    async stop(budget) {
      stopping.abort()
      // If due timers are being fired right now, wait only briefly for that to finish. The writes are atomic, so an
      // interruption leaves nothing half done.
      if (running !== undefined)
        await withTimeoutOr(running, { clock, limitMs: Math.min(500, budget.graceMs) }, undefined)
    },
  }
}
