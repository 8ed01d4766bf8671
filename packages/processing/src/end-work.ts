import type { Clock } from '@litebus/core'
import { withinOr } from '@litebus/core/adapter'
import type { ExecutionWatch } from './execution-watch.ts'
import type { Heartbeat } from './heartbeat.ts'
import type { HeldLeases, HeldWork } from './held-work.ts'
import type { Settler } from './settler.ts'
import type { TroubleLog } from './trouble-log.ts'

/** What a stop left behind. */
export interface ProcessorStopReport {
  /** True when every handler ended within its grace and every outcome was stored or given back. */
  readonly graceful: boolean
  /** Milliseconds that the stop took. */
  readonly elapsedMs: number
  /** Messages whose handlers did not end, or whose outcome or lease could not be given to the store: it runs out. */
  readonly unresolved: readonly { readonly messageId: string; readonly contractName: string }[]
}

/** How long a stop waits. */
export interface StopPatience {
  /** How long handlers may go on, in milliseconds. */
  readonly graceMs: number
  /** How long they may take to end after they were told to, in milliseconds. */
  readonly abortWaitMs: number
}

/** What a stop ends. */
export interface EndWorkOptions {
  /** Rows held. */
  readonly held: HeldLeases
  /** Rows that are done and that the store could not be told of since the stop began. */
  readonly untold: readonly HeldWork[]
  /** Resolves when nothing is held and nothing is being leased any more. */
  readonly finished: Promise<unknown>
  /** Tells the store of outcomes. */
  readonly settler: Settler
  /** Renews what is held. */
  readonly heartbeat: Heartbeat
  /** Ends what does not end by itself. */
  readonly watch: ExecutionWatch
  /** Where it is logged what was left behind. */
  readonly trouble: TroubleLog
  /** Time. */
  readonly clock: Clock
}

/**
 * How long rows that nobody has started are given back while the store cannot take them: their leases run out, and nothing
 * is lost but time. Outcomes of handlers are told for as long as the grace lasts.
 */
const giveBackMs = 3000

/** Waits for what is held; then tells it to end, and at last gives it up. Nothing is held afterwards. */
export async function endWork(
  { held, untold, finished, settler, heartbeat, watch, trouble, clock }: EndWorkOptions,
  { graceMs, abortWaitMs }: StopPatience,
): Promise<ProcessorStopReport> {
  const startedAt = clock.monotonic()
  const done = finished.then(() => true)
  const wait = (limitMs: number): Promise<boolean> => withinOr(done, { clock, limitMs, otherwise: false })
  const patienceMs = Math.min(graceMs, giveBackMs)
  let graceful = await wait(patienceMs)
  if (!graceful) {
    settler.giveUpReleases()
    graceful = await wait(graceMs - patienceMs)
  }
  if (!graceful) {
    // What does not end now is reported, not failed.
    watch.stop()
    const works = held.all()
    for (const work of works) work.abort()
    // Without a handler, what is left is what the store could not take.
    const isRunning = graceMs === 0 || works.some(({ stage }) => stage === 'running')
    const limitMs = isRunning ? abortWaitMs : Math.min(abortWaitMs, giveBackMs)
    graceful = (await wait(limitMs)) && graceMs === 0
  }
  settler.giveUp()
  watch.stop()
  heartbeat.stop()
  const left = held.all()
  for (const work of left) {
    // Its transaction must not keep a connection, and what it answers late settles nothing.
    const isRunning = work.stage === 'running'
    work.stage = 'done'
    held.remove(work)
    const cause = isRunning ? 'unfinished' : 'persistFailed'
    work.pass.done(cause)
    trouble.unsettled(work.envelope.message, cause)
    work.giveUp()
  }
  const unresolved = [...untold, ...left]
  return {
    graceful: graceful && unresolved.length === 0,
    elapsedMs: clock.monotonic() - startedAt,
    unresolved: unresolved.map(({ envelope: { message } }) => ({
      messageId: message.id,
      contractName: message.contractName,
    })),
  }
}
