import { systemClock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { allEnded } from '../all-ended.ts'
import type { Assembly, Runtime } from '../runtime.ts'
import { countDueTimers } from './backlog.ts'
import { runChores, type Chore } from './housekeeping.ts'
import { untilSourcesIdle } from './idle-sources.ts'
import type { StoreParts } from './store-parts.ts'

/** A due timer that does not fire is locked: briefly by another scheduler, or for long by an open transaction. */
const lockedTimers = { maxWaits: 10, waitMs: 100 }

interface Limit {
  /** Monotonic time at which to give up. */
  readonly deadline: number
  /** Whether that time has passed, or the bus is stopping. */
  readonly isOver: () => boolean
  /** Whether further drains will follow, as with `runOnce`. */
  readonly isRepeated: boolean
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
  const [unreceived] = await Promise.all([
    untilSourcesIdle(() => runDueWork(runtimes, limit), {
      transport,
      ingresses,
      leftMs: limit.deadline - clock.monotonic(),
    }),
    ...stores.map(({ runtime, chores }) =>
      runChores([...chores, ...choresOf(runtime)], runtime.plan, limit.isOver),
    ),
  ])
  return unreceived
}

/** The chores of the features and of the timer store. */
export function choresOf<TTransaction>({ features, scheduler, plan }: Runtime<TTransaction>): Chore[] {
  const timers = scheduler && plan.storage.timers
  return [...features.flatMap(({ chores = [] }) => chores), ...(timers ? [() => timers.prune()] : [])]
}

/** Any outcome can cause a timer or a message for another processor, so the rounds repeat until one has changed nothing. */
async function runDueWork<TTransaction>(
  runtimes: readonly Runtime<TTransaction>[],
  limit: Limit,
): Promise<void> {
  const changes = (): number =>
    runtimes
      .flatMap(({ workers, relays, senders }) => [
        senders.writes.count,
        ...[...workers, ...relays].map(({ engine }) => engine.outcomes ?? 0),
      ])
      .reduce((sum, count) => sum + count)
  for (let waits = 0; !limit.isOver();) {
    const before = changes()
    const hasLockedTimers = (await allEnded(runtimes.map((runtime) => runRound(runtime, limit)))).includes(
      true,
    )
    if (changes() !== before) waits = 0
    else if (hasLockedTimers && waits++ < lockedTimers.maxWaits) await sleep(systemClock, lockedTimers.waitMs)
    else return
  }
}

/** Drains the scheduler and each processor of one store once. Returns whether due timers were locked. */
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
  return hasLockedTimers
}
