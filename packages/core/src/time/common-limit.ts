import { createLinkedList, type ListEntry } from '../deliveries/linked-list.ts'
import type { Clock, Timer } from '../ports/clock.ts'

/** Bounds many waits of the same length by one timer, where a timer for each would cost more than what is waited for. */
export interface CommonLimit<Otherwise> {
  /** Resolves as the work does, or with the other value when it rejects or takes longer. */
  within<T>(work: Promise<T>): Promise<T | Otherwise>
  /** The same for a callback, which costs a promise less: there may be thousands of waits in a second. */
  tell<T>(work: Promise<T>, ended: (answer: T | Otherwise) => void): void
}

/** A limit in milliseconds; `otherwise` is answered for what takes longer. */
export function createCommonLimit<Otherwise>(
  clock: Clock,
  limitMs: number,
  otherwise: Otherwise,
): CommonLimit<Otherwise> {
  /** In the order of their ends, since all of them last equally long. */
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
  /** False where its time was over before. */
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
