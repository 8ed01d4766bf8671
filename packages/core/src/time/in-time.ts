import type { Clock } from '../ports/clock.ts'

/** Timeout options. */
export interface TimeLimit {
  /** Time source. */
  readonly clock: Clock
  /** Milliseconds to wait. */
  readonly limitMs: number
  /** Builds the timeout error; called once, on timeout. */
  readonly onLate: () => Error
}

/**
 * Awaits `work`, and rejects with the error from `onLate` on timeout; a late result is ignored. Uses a plain timer
 * instead of signals, since it runs for each delivery.
 */
export function inTime<T>(work: Promise<T>, { clock, limitMs, onLate }: TimeLimit): Promise<T> {
  return new Promise((resolve, reject) => {
    const fail: (error: unknown) => void = reject
    const timer = clock.schedule(limitMs, () => {
      reject(onLate())
    })
    Promise.resolve(work).then(
      (value) => {
        timer.cancel()
        resolve(value)
      },
      (error: unknown) => {
        timer.cancel()
        fail(error)
      },
    )
  })
}

/** Settles as the promise does, or rejects after a time; a later rejection of the promise is swallowed. */
export function within<T>(clock: Clock, limitMs: number, promise: Promise<T>): Promise<T> {
  const onLate = (): Error => new Error(`no answer within ${String(limitMs)} ms`)
  return inTime(promise, { clock, limitMs, onLate })
}

/** Timeout options with a fallback value. */
export interface Patience<Otherwise> extends Pick<TimeLimit, 'clock' | 'limitMs'> {
  /** The result if the work rejects or times out. */
  readonly otherwise: Otherwise
}

/** Resolves with the result of `work`, or with `otherwise` if it rejects or times out. */
export function withinOr<T, Otherwise>(
  work: Promise<T>,
  { clock, limitMs, otherwise }: Patience<Otherwise>,
): Promise<T | Otherwise> {
  return within(clock, limitMs, work).catch(() => otherwise)
}
