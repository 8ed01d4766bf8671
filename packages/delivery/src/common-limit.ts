import type { Clock } from '@litebus/core'
import { createLinkedList, type ListEntry, type Timer } from '@litebus/core/adapter'

/** Applies one timeout to many promises with a single timer, for work that is cheaper than a timer of its own. */
export interface CommonLimit<Otherwise> {
  /** Resolves with the result of `work`, or with the fallback if it rejects or times out. */
  within<T>(work: Promise<T>): Promise<T | Otherwise>
  /** Callback form of `within`; saves a promise on hot paths. */
  tell<T>(work: Promise<T>, ended: (answer: T | Otherwise) => void): void
}

/** Creates a shared timeout of `limitMs`, with `otherwise` as the fallback value. */
export function createCommonLimit<Otherwise>(
  clock: Clock,
  limitMs: number,
  otherwise: Otherwise,
): CommonLimit<Otherwise> {
  /** Sorted by deadline, since all waits have the same timeout. */
  const waits = createLinkedList<Wait<Otherwise>>()
  let timer: Timer | undefined

  const look = (): void => {
    timer = undefined
    const now = clock.monotonic()
    for (let wait = waits.first; wait !== undefined; wait = waits.first) {
      if (wait.endsAtMs > now) {
        timer = clock.schedule(wait.endsAtMs - now, look)
        return
      }
      wait.listed?.remove()
      wait.resolve(otherwise)
    }
  }
  /** Removes a wait. Returns false if it had already timed out. */
  const ended = (wait: Wait<Otherwise>): boolean => {
    const isInTime = wait.listed?.remove() === true
    if (waits.size === 0) {
      timer?.cancel()
      timer = undefined
    }
    return isInTime
  }
  const tell: CommonLimit<Otherwise>['tell'] = (work, resolve) => {
    const wait = new Wait<Otherwise>(clock.monotonic() + limitMs, resolve)
    wait.listed = waits.add(wait)
    timer ??= clock.schedule(limitMs, look)
    work.then(
      (value) => {
        if (ended(wait)) resolve(value)
      },
      () => {
        if (ended(wait)) resolve(otherwise)
      },
    )
  }
  return {
    tell,
    within: (work) =>
      new Promise((resolve) => {
        tell(Promise.resolve(work), resolve)
      }),
  }
}

class Wait<Otherwise> {
  listed: ListEntry | undefined
  readonly endsAtMs: number
  readonly resolve: (otherwise: Otherwise) => void

  constructor(endsAtMs: number, resolve: (otherwise: Otherwise) => void) {
    this.endsAtMs = endsAtMs
    this.resolve = resolve
  }
}
