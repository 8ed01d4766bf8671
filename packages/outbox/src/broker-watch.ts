import { backoffDelayMs, sleep, untilAborted, withTimeoutOr } from '@litebus/core/adapter'
import type { CircuitOptions } from './circuit.ts'

interface BrokerWatchOptions extends CircuitOptions {
  /** Resolves when the broker can be used. */
  readonly probe: () => Promise<void>
  /** Time limit of a probe, in milliseconds. */
  readonly limitMs: number
  readonly stopping: AbortSignal
  readonly setAvailable: (isAvailable: boolean) => void
}

/**
 * Returns a function to call when a destination is unavailable. If the whole broker is, the relay stops leasing until a
 * probe succeeds, which leaves the messages to instances that can publish them.
 */
export function createBrokerWatch(options: BrokerWatchOptions): () => void {
  const { probe, clock, waits, random, limitMs, stopping, setAvailable } = options
  let watching: Promise<void> | undefined

  const answers = (): Promise<boolean> => {
    const answer = untilAborted(probe(), stopping).then(() => true)
    return withTimeoutOr(answer, { clock, limitMs }, false)
  }
  const watch = async (): Promise<void> => {
    for (let probes = 1; !(await answers()); probes += 1) {
      setAvailable(false)
      await sleep(clock, backoffDelayMs(probes, waits, random), stopping)
      if (stopping.aborted) return
    }
    setAvailable(true)
  }
  return () => {
    if (!stopping.aborted) watching ??= watch().finally(() => (watching = undefined))
  }
}
