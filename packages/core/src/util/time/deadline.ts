import type { Clock, Timer } from '../../ports/runtime/clock.ts'

/** A deadline that can be shortened but never extended. */
export interface Deadline {
  /** Aborts when the deadline expires. */
  readonly signal: AbortSignal
  /** Sets the deadline to `ms` from now, unless it is already earlier. */
  within(ms: number): void
  /** Expires the deadline now and cancels its timer. */
  end(): void
}

/** A deadline that is not set yet. */
export function createDeadline(clock: Pick<Clock, 'schedule' | 'monotonic'>): Deadline {
  const over = new AbortController()
  let timer: Timer | undefined
  let atMs = Number.POSITIVE_INFINITY
  const end = (): void => {
    timer?.cancel()
    over.abort()
  }
  return {
    signal: over.signal,
    within(ms) {
      const nextMs = clock.monotonic() + ms
      if (over.signal.aborted || nextMs >= atMs) return
      atMs = nextMs
      timer?.cancel()
      timer = clock.schedule(ms, end)
    },
    end,
  }
}
