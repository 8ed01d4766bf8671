/* Functions that wait for a promise, but no longer than a timeout or an abort signal allows. */
import type { Clock } from '../../ports/runtime/clock.ts'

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
 * Awaits `work` until the timeout passes or the signal aborts. The work itself is not cancelled. If it returns a
 * resource after the wait has ended, `release` is called to close that resource.
 */
export function withTimeout<T>(
  work: Promise<T>,
  { clock, limitMs, signal, onLate }: Timeout,
  release?: (late: T) => unknown,
): Promise<T> {
  const result = new Promise<T>((resolve, reject) => {
    const fail: (error: unknown) => void = reject
    const timer = clock.schedule(limitMs, () => {
      reject(
        onLate?.() ??
          Object.assign(new Error(`no answer within ${String(limitMs)} ms`), { reason: 'unreachable' }),
      )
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

/** Stops waiting for work when the signal aborts; the work itself goes on, and its outcome stays unknown. */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return work
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void => {
      signal.removeEventListener('abort', onAbort)
      reject(error)
    }
    const onAbort = (): void => {
      fail(signal.reason as Error)
    }
    if (signal.aborted) onAbort()
    else signal.addEventListener('abort', onAbort)
    work.then((value) => {
      signal.removeEventListener('abort', onAbort)
      resolve(value)
    }, fail)
  })
}

/** Resolves when the signal aborts. */
export function whenAborted(signal: AbortSignal): Promise<void> {
  return untilAborted(new Promise<never>(() => undefined), signal).catch(() => undefined)
}

/** Resolves after `delayMs`, or as soon as the signal aborts; it leaves no listener behind and never rejects. */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted === true) return Promise.resolve()
  return new Promise((resolve) => {
    const finish = (): void => {
      timer.cancel()
      signal?.removeEventListener('abort', finish)
      resolve()
    }
    const timer = clock.schedule(delayMs, finish)
    signal?.addEventListener('abort', finish, { once: true })
  })
}
