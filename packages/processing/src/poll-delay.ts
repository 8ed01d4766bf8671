import type { Clock } from '@litebus/core'

/** How much earlier other instances poll for a due message. */
const headStartMs = 250
/** How long they keep that head start after the latest release. */
const yieldForMs = 5 * 60_000

/** Decides how long an idle processor waits before it polls again. */
export interface PollDelay {
  /** The wait in milliseconds, given the time until the next delayed message is due. */
  until(nextDueInMs: number | undefined): number
  /** Records that a message was released because only another instance can process it. */
  readonly yieldToOthers: () => void
}

/**
 * All idle instances poll when a delayed message is due, and the fastest one leases it. If that one cannot process the
 * message, it would lease and release it indefinitely. So an instance that yields does not poll close to a due time.
 */
export function createPollDelay({
  clock,
  pollMs,
}: {
  readonly clock: Clock
  readonly pollMs: number
}): PollDelay {
  let yieldsUntil = Number.NEGATIVE_INFINITY
  return {
    until(nextDueInMs = Number.POSITIVE_INFINITY) {
      const marginMs = clock.monotonic() < yieldsUntil ? Math.min(headStartMs, pollMs / 4) : 0
      const afterDueMs = nextDueInMs + marginMs
      return afterDueMs <= pollMs ? afterDueMs : Math.min(pollMs, nextDueInMs - marginMs)
    },
    yieldToOthers() {
      yieldsUntil = clock.monotonic() + yieldForMs
    },
  }
}
