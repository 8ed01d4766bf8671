import type { Clock } from '../../ports/clock.ts'
import { untilAborted } from './until-aborted.ts'

/** Limits a wait. */
export interface Timeout {
  /** Time source. */
  readonly clock: Clock
  /** Milliseconds to wait. */
  readonly limitMs: number
  /** Ends the wait early, with the signal's reason as the error. */
  readonly signal?: AbortSignal | undefined
  /** Builds the timeout error; called once, on timeout. @defaultValue an error that names the limit */
  readonly onLate?: () => Error
}

/**
 * Awaits `work` until the timeout or the signal. The work itself is not cancelled: `release` closes a resource that it
 * returns after the wait has ended.
 */
export function withTimeout<T>(
  work: Promise<T>,
  { clock, limitMs, signal, onLate }: Timeout,
  release?: (late: T) => unknown,
): Promise<T> {
  const result = new Promise<T>((resolve, reject) => {
    const fail: (error: unknown) => void = reject
    const timer = clock.schedule(limitMs, () => {
      reject(onLate?.() ?? new Error(`no answer within ${String(limitMs)} ms`))
    })
    untilAborted(Promise.resolve(work), signal).then(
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
  if (release !== undefined) result.catch(() => work.then(release)).catch(() => undefined)
  return result
}

/** Like {@link withTimeout}, but resolves with `fallback` instead of rejecting. */
export function withTimeoutOr<T, const Fallback>(
  work: Promise<T>,
  timeout: Timeout,
  fallback: Fallback,
): Promise<T | Fallback> {
  return withTimeout(work, timeout).catch(() => fallback)
}
