import type { LeaseRequest } from '@litebus/core/adapter'
import { IdlePlan } from './idle-plan.ts'
import type { Listener } from './listener.ts'
import type { Sleeper } from './sleepers.ts'
import type { Wakers } from './wakers.ts'

/** The work signal of one group. */
export interface GroupSignal {
  /** Signals from within this process that work may be available. */
  raise(): void
  /** A processor is polling now, with the filter of this request. */
  looking(request: Pick<LeaseRequest, 'contracts' | 'tenants'>): void
  /** Whether the last wait ended without any sign of work, so that the next poll will probably find none. */
  isQuiet(): boolean
  /** The poll found work. */
  found(): void
  /** See `WorkSignal.waitForWork`. */
  wait(signal: AbortSignal, maxWaitMs: number): Promise<void>
  /** True while the configured listener does not work. */
  isDegraded(): boolean
  /** Withdraws the request for notifications. */
  close(): Promise<void>
}

/** Creates the signal. Without a listener, processors wake only on signals from this process and by polling. */
export function createGroupSignal(
  wakers: Wakers,
  listener: Listener | undefined,
  sleeper: Sleeper,
): GroupSignal {
  const plan = new IdlePlan()
  let asked = false
  let isQuiet = false
  return {
    isQuiet: () => isQuiet,
    raise: () => {
      isQuiet = false
      wakers.raise()
    },
    looking: (request) => {
      sleeper.seeks(request)
      wakers.seen()
    },
    found: () => {
      // The listener's connection also shows other processes that this one is alive.
      listener?.start()
      isQuiet = false
      plan.reset()
      sleeper.wake()
    },
    async wait(signal, maxWaitMs) {
      listener?.start()
      const { waitMs, asksBefore } = plan.current(maxWaitMs)
      if (listener === undefined) {
        isQuiet = await wakers.wait(signal, maxWaitMs)
        return
      }
      if (asksBefore && listener.isListening) {
        asked = true
        await sleeper.sleep()
      }
      isQuiet = await wakers.wait(signal, waitMs, maxWaitMs)
      if (isQuiet) plan.advance()
    },
    isDegraded: () => listener?.isDegraded ?? false,
    async close() {
      if (asked) await sleeper.close()
    },
  }
}
