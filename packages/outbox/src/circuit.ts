import type { BackoffOptions, Clock } from '@litebus/core'
import { backoffDelayMs } from '@litebus/core/adapter'

/** The state of a circuit breaker. Its owner runs the recovery check: a probe, or a trial message. */
export interface Circuit {
  /** True from `trip` until `close`. */
  readonly open: boolean
  /** Milliseconds until the next check; negative if it is overdue. */
  dueInMs(): number
  /** Opens the circuit, or records a failed check, and schedules the next check with backoff. */
  trip(): void
  /** Schedules another check in case the current one never ends. */
  postpone(): void
  /** Closes the circuit and resets the backoff. */
  close(): void
}

/** Options of {@link createCircuit}. */
export interface CircuitOptions {
  /** Backoff between checks. */
  readonly waits: BackoffOptions
  /** Time source. */
  readonly clock: Clock
  /** Random number source, uniform in [0, 1). */
  readonly random: () => number
}

/** Starts closed. */
export function createCircuit({ waits, clock, random }: CircuitOptions): Circuit {
  let trips = 0
  let checkAt = 0
  const postpone = (): void => {
    checkAt = clock.monotonic() + backoffDelayMs(trips + 1, waits, random)
  }
  return {
    get open() {
      return trips > 0
    },
    dueInMs: () => Math.ceil(checkAt - clock.monotonic()),
    trip() {
      postpone()
      trips += 1
    },
    postpone,
    close() {
      trips = 0
    },
  }
}
