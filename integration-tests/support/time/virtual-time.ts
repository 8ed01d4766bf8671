import { setImmediate as nextTurn } from 'node:timers/promises'
import { afterEach, beforeEach, jest } from '@jest/globals'

interface Pace {
  /** Time also passes for work that never rests, which may be spinning until a timer fires. @defaultValue 20 */
  readonly turnsPerMs?: number
}

/** Whether the event loop runs out of work within one virtual millisecond. */
async function comesToRest(turnsPerMs: number): Promise<boolean> {
  for (let turn = 0; turn < turnsPerMs; turn++) {
    await nextTurn()
    if (!process.getActiveResourcesInfo().includes('Immediate')) return true
  }
  return false
}

/**
 * Replaces the global timers and clocks with ones that jump to the next timer whenever the event loop is at rest. Waits take
 * no real time, and a stall of the process takes no virtual time. Only for code without I/O, which it does not wait for.
 */
export function startVirtualTime({ turnsPerMs = 20 }: Pace = {}): AsyncDisposable {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate', 'clearImmediate'] })
  const stopping = new AbortController()
  const running = (async () => {
    while (!stopping.signal.aborted) {
      if (await comesToRest(turnsPerMs)) jest.advanceTimersToNextTimer()
      else jest.advanceTimersByTime(1)
    }
  })()
  return {
    async [Symbol.asyncDispose]() {
      stopping.abort()
      await running.finally(() => jest.useRealTimers())
    },
  }
}

/** Runs each test of the current file or block in {@link startVirtualTime | virtual time}. */
export function useVirtualTime(pace?: Pace): void {
  let time: AsyncDisposable
  beforeEach(() => {
    time = startVirtualTime(pace)
  })
  afterEach(async () => {
    await time[Symbol.asyncDispose]()
  })
}
