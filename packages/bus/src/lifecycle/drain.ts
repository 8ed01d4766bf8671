import { ArgumentError, systemClock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { sqlRequests } from '@litebus/core/internal'
import { allEnded } from '../partitions/all-ended.ts'
import type { Assembly, Runtime } from '../runtime/runtime.ts'
import { countDueTimers } from './backlog.ts'
import { untilSourcesIdle } from './idle-sources.ts'
import type { StoreParts } from './store-parts.ts'
import { drainTasks } from '../background/tasks.ts'

/**
 * A due timer that does not fire is locked: briefly by another scheduler, or for long by an open transaction. Likewise, a
 * repeated request from SQL waits for its first call.
 */
const heldWork = { maxWaits: 10, waitMs: 100 }

interface Limit {
  /** Monotonic time at which to give up. */
  readonly deadline: number
  /** Whether that time has passed, or the bus is stopping. */
  readonly isOver: () => boolean
  /** Whether further drains will follow, as with `runOnce`. */
  readonly isRepeated: boolean
}

/** @throws ArgumentError unless the argument of `drain` is a duration. */
export function checkDrainTimeout(timeoutMs: unknown): void {
  if (typeof timeoutMs !== 'number' || !(timeoutMs >= 0))
    throw new ArgumentError(
      `expected milliseconds for drain, found ${typeof timeoutMs === 'number' ? String(timeoutMs) : typeof timeoutMs}; write drain(30_000)`,
    )
}

/**
 * Does all due work of a started bus, and returns the number of messages left on the broker. Housekeeping runs beside the
 * handlers, so that a backlog cannot use up its time.
 */
export async function drainStores<TTransaction>(
  { options: { clock, transport }, runtimes }: Assembly<TTransaction>,
  stores: readonly StoreParts<TTransaction>[],
  limit: Limit,
): Promise<number> {
  const [{ ingresses }] = runtimes
  const drained = stores.map(({ runtime }) => runtime)
  const [unreceived] = await Promise.all([
    untilSourcesIdle(() => runDueWork(drained, limit), {
      transport,
      ingresses,
      leftMs: limit.deadline - clock.monotonic(),
    }),
    ...stores.map(({ runtime, tasks }) =>
      drainTasks(tasks, runtime.plan, limit.isOver, limit.isRepeated ? 'runOnce' : 'drain'),
    ),
  ])
  return unreceived
}

/** Any outcome can cause a timer or a message for another processor, so the rounds repeat until one has changed nothing. */
async function runDueWork<TTransaction>(
  runtimes: readonly Runtime<TTransaction>[],
  limit: Limit,
): Promise<void> {
  const changes = (): number =>
    runtimes
      .flatMap(({ workers, relays, senders, limits }) => [
        senders.writes.count,
        limits.wakes(),
        ...[...workers, ...relays].map(({ engine }) => engine.outcomes ?? 0),
      ])
      .reduce((sum, count) => sum + count)
  for (let waits = 0; !limit.isOver();) {
    const before = changes()
    const isHeld = (await allEnded(runtimes.map((runtime) => runRound(runtime, limit)))).includes(true)
    // Steps that wait for a limit are due work too, if their turn comes in time.
    const turnInMs = limit.isOver()
      ? Infinity
      : Math.min(...(await allEnded(runtimes.map(({ limits }) => limits.pass()))))
    if (changes() !== before) waits = 0
    else if (runtimes.some(({ plan }) => plan.options.clock.monotonic() + turnInMs < limit.deadline))
      await sleep(systemClock, Math.min(turnInMs, heldWork.waitMs))
    else if (isHeld && waits++ < heldWork.maxWaits) await sleep(systemClock, heldWork.waitMs)
    else return
  }
}

/** Drains the scheduler and each processor of one store once. Returns whether due work was held back. */
async function runRound<TTransaction>(
  { plan, workers, relays, scheduler }: Runtime<TTransaction>,
  { deadline, isRepeated }: Limit,
): Promise<boolean> {
  await scheduler?.drain(deadline, isRepeated)
  const hasLockedTimers = scheduler !== undefined && (await countDueTimers(plan.storage.given, 1)) > 0
  for (const { engine } of [...workers, ...relays]) {
    const isActive = (): boolean => engine.state !== 'idle' && engine.state !== 'stopped'
    if (isActive()) await engine.drain(Math.max(0, deadline - plan.options.clock.monotonic()))
    // A drain ends with a pause.
    if (isActive()) engine.resume()
  }
  // The runs of this round may have held each other's timeouts. The scheduler wakes them in the next round.
  if (scheduler?.describe().heldWaits?.some(({ hold }) => hold === 'backlog') === true) return true
  if (hasLockedTimers || !workers.some(({ group }) => group === sqlRequests.group)) return hasLockedTimers
  const { records } = await plan.storage.given.inbox.query(
    { groups: [sqlRequests.group], states: ['awaiting'], limit: 1 },
    { skipBodies: true },
  )
  return records.length > 0
}
