import type { Clock } from '@litebus/core'
import { withTimeoutOr } from '@litebus/core/adapter'
import type { ExecutionWatch } from './execution-budget.ts'
import type { Heartbeat } from '../lease/heartbeat.ts'
import type { HeldWork } from '../held-work.ts'
import type { Settler } from '../settle/settler.ts'
import type { ErrorLog } from '../observe/error-log.ts'
import type { HeldLeases } from '../held-leases.ts'

/** The result of a stop. */
export interface ProcessorStopReport {
  /** True if every handler ended within the grace period and every message was settled or released. */
  readonly graceful: boolean
  /** Milliseconds that the stop took. */
  readonly elapsedMs: number
  /** Messages whose handler did not end, or that could not be settled or released. Their leases will expire. */
  readonly unresolved: readonly { readonly messageId: string; readonly contractName: string }[]
  /** Messages whose handler was aborted, and that were released or have outlasted a short run. Absent if there are none. */
  readonly aborted?: ProcessorStopReport['unresolved']
}

/** How long a stop waits. */
export interface StopLimits {
  /** How long handlers may keep running, in milliseconds. */
  readonly graceMs: number
  /** How long handlers may take to end after their signal was aborted, in milliseconds. */
  readonly abortWaitMs: number
}

/** The parts of a processor that a stop shuts down. */
interface EndWorkOptions {
  readonly held: HeldLeases
  /** Rows whose settle or release has failed since the stop began. */
  readonly unpersisted: readonly HeldWork[]
  /** Resolves when nothing is held and nothing is being leased any more. */
  readonly finished: Promise<unknown>
  readonly settler: Settler
  readonly heartbeat: Heartbeat
  readonly watch: ExecutionWatch
  /** Logs the messages that the stop leaves unsettled. */
  readonly errorLog: ErrorLog
  readonly clock: Clock
}

/**
 * How long a stop retries failed releases. Giving up only costs time, since the leases expire. Handler outcomes are
 * retried for the whole grace period.
 */
const releaseRetryMs = 3000

/** The end of `abortWaitMs`, up to half of it, is for rolling back open transactions and releasing their messages. */
const rollBackMs = 1000

/** Waits for held work, aborts it after the grace period, and finally abandons it. Nothing is held afterwards. */
export async function endWork(
  { held, unpersisted, finished, settler, heartbeat, watch, errorLog, clock }: EndWorkOptions,
  { graceMs, abortWaitMs }: StopLimits,
): Promise<ProcessorStopReport> {
  const startedAt = clock.monotonic()
  const done = finished.then(() => true)
  const wait = (limitMs: number): Promise<boolean> => withTimeoutOr(done, { clock, limitMs }, false)
  const releaseWaitMs = Math.min(graceMs, releaseRetryMs)
  let graceful = await wait(releaseWaitMs)
  if (!graceful) {
    settler.giveUpReleases()
    graceful = await wait(graceMs - releaseWaitMs)
  }
  let running: readonly HeldWork[] = []
  if (!graceful) {
    // From here on, a dispatch that hangs is reported as unresolved instead of failing its attempt.
    watch.stop()
    const works = held.all()
    running = works.filter(({ stage }) => stage === 'running')
    for (const work of works) work.abort()
    // If no handler is running, only store writes are pending: use the shorter wait.
    const isRunning = graceMs === 0 || running.length > 0
    const limitMs = isRunning ? abortWaitMs : Math.min(abortWaitMs, releaseRetryMs)
    const reserveMs = Math.min(rollBackMs, limitMs / 2)
    if (!(await wait(limitMs - reserveMs)))
      for (const work of running) if (work.stage === 'running' && !work.isCompleting) work.giveUp()
    graceful = (await wait(reserveMs)) && graceMs === 0
  }
  settler.giveUp()
  watch.stop()
  heartbeat.stop()
  const left = held.all()
  for (const work of left) {
    // Abandon the dispatch, so that its transaction frees the connection and a late result is ignored.
    const isRunning = work.stage === 'running'
    held.remove(work)
    const cause = isRunning ? 'unfinished' : 'persistFailed'
    work.end(cause)
    errorLog.unsettled(work.envelope.message, cause)
    work.giveUp()
  }
  const unresolved = [...unpersisted, ...left]
  const aborted = running.filter(
    (work) => work.result === 'released' || (work.hasOutlastedRun && !unresolved.includes(work)),
  )
  return {
    graceful: graceful && unresolved.length === 0,
    elapsedMs: clock.monotonic() - startedAt,
    unresolved: unresolved.map(identify),
    ...(aborted.length > 0 && { aborted: aborted.map(identify) }),
  }
}

function identify({ envelope: { message } }: HeldWork): ProcessorStopReport['unresolved'][number] {
  return { messageId: message.id, contractName: message.contractName }
}
