import type { Clock } from '@litebus/core'

/** Callers that wait for their turn, oldest first. */
export type Waiters = Set<() => void>

/** How long a caller waits. */
export interface Patience {
  readonly clock: Clock
  readonly limitMs: number
  /** Called after half of that time. */
  readonly onSlow?: (() => void) | undefined
}

/** Calls `onTimeout` at the limit, and returns the function that cancels this. A fast call costs one timer. */
export function startTimeout({ clock, limitMs, onSlow }: Patience, onTimeout: () => void): () => void {
  let timer = clock.schedule(limitMs / 2, () => {
    timer = clock.schedule(limitMs / 2, onTimeout)
    onSlow?.()
  })
  return () => {
    timer.cancel()
  }
}

/** Resolves with true when it is admitted, or with false at the limit, unless `staysOn` then grants that time again. */
export function waitIn(waiters: Waiters, patience: Patience, staysOn?: () => boolean): Promise<boolean> {
  if (patience.limitMs <= 0) return Promise.resolve(false)
  return new Promise((resolve) => {
    const leave = (isAdmitted = true): void => {
      waiters.delete(leave)
      cancel()
      resolve(isAdmitted)
    }
    const onTimeout = (): void => {
      if (staysOn?.() === true) cancel = startTimeout(patience, onTimeout)
      else leave(false)
    }
    let cancel = startTimeout(patience, onTimeout)
    waiters.add(leave)
  })
}

/** Admits the oldest waiter. */
export function admitFirst(waiters: Waiters): void {
  waiters.values().next().value?.()
}

/** Runs work when it is its turn among that of the same name. Resolves with undefined if that does not come in time. */
export type NamedSemaphores = <T>(
  name: string,
  patience: Patience,
  work: () => Promise<T>,
) => Promise<T | undefined>

/** Creates a semaphore of the given size for each name that is in use. */
export function createNamedSemaphores(size: number): NamedSemaphores {
  const semaphores = new Map<string, { held: number; readonly waiters: Waiters }>()
  return async (name, patience, work) => {
    const semaphore = semaphores.get(name) ?? { held: 0, waiters: new Set() }
    semaphores.set(name, semaphore)
    if (semaphore.held < size) semaphore.held += 1
    else if (!(await waitIn(semaphore.waiters, patience))) return undefined
    try {
      return await work()
    } finally {
      if (semaphore.waiters.size > 0) admitFirst(semaphore.waiters)
      else if (--semaphore.held === 0) semaphores.delete(name)
    }
  }
}
