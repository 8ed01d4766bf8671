import { systemClock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import type { Runtime } from '../runtime.ts'
import { countDueTimers } from './backlog.ts'
import { runChores, type Chore } from './housekeeping.ts'
import { untilSourcesIdle } from './idle-sources.ts'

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
export async function drainRuntime<TTransaction>(
  runtime: Runtime<TTransaction>,
  firstChores: readonly Chore[],
  limit: Limit,
): Promise<number> {
  const { plan, ingresses } = runtime
  const { clock, transport } = plan.options
  const [unreceived] = await Promise.all([
    untilSourcesIdle(() => runDueWork(runtime, limit), {
      transport,
      ingresses,
      leftMs: limit.deadline - clock.monotonic(),
    }),
    runChores([...firstChores, ...choresOf(runtime)], plan, limit.isOver),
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
  { plan, workers, relays, scheduler, senders }: Runtime<TTransaction>,
  { deadline, isOver, isRepeated }: Limit,
): Promise<void> {
  const { clock } = plan.options
  const processors = [...workers, ...relays].map(({ engine }) => engine)
  const changes = (): number =>
    processors.reduce((sum, { outcomes = 0 }) => sum + outcomes, senders.writes.count)
  for (let waits = 0; !isOver();) {
    const before = changes()
    await scheduler?.drain(deadline, isRepeated)
    const hasLockedTimers = scheduler !== undefined && (await countDueTimers(plan.storage.given, 1)) > 0
    for (const processor of processors) {
      const isActive = (): boolean => processor.state !== 'idle' && processor.state !== 'stopped'
      if (isActive()) await processor.drain(Math.max(0, deadline - clock.monotonic()))
      // A drain ends with a pause.
      if (isActive()) processor.resume()
    }
    if (changes() !== before) waits = 0
    else if (hasLockedTimers && waits++ < lockedTimers.maxWaits) await sleep(systemClock, lockedTimers.waitMs)
    else return
  }
}
