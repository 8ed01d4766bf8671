/*
 * Tells the waiters of this process about the jobs that this process runs, so that they need not wait for their next poll. These
 * are only hints: a waiter still reads the outcome from the store, and polls for the jobs of other processes.
 */
import { systemClock } from '@litebus/core'

/**
 * `ended` follows the commit of a success or dead letter. `left` stands for any other end of the lease, such as a retry. `signalled`
 * follows the commit of a signal that this process has sent.
 */
type JobHint = 'started' | 'ended' | 'left' | 'signalled'

/** How long a parent stays for children of which none is running here, and how long it stays at most. */
export const stayMs = { idle: 50, longest: 250 }

export interface LocalJobs {
  tell(id: string, hint: JobHint): void
  /** Calls `listener` with the hints about a job, until the returned function is called. */
  listen(id: string, listener: (hint: JobHint) => void): () => void
  /**
   * Resolves with true once this process has ended all these jobs. Resolves with false as soon as that is not to be expected
   * within a moment, or `signal` aborts.
   */
  awaitEnds(ids: readonly string[], signal: AbortSignal): Promise<boolean>
}

export function createLocalJobs(): LocalJobs {
  const listeners = new Map<string, Set<(hint: JobHint) => void>>()
  const listen: LocalJobs['listen'] = (id, listener) => {
    const own = listeners.get(id) ?? new Set()
    listeners.set(id, own.add(listener))
    return () => {
      if (own.delete(listener) && own.size === 0) listeners.delete(id)
    }
  }
  return {
    listen,
    tell(id, hint) {
      for (const listener of listeners.get(id) ?? []) listener(hint)
    },
    async awaitEnds(ids, signal) {
      const { promise, resolve } = Promise.withResolvers<boolean>()
      const giveUp = (): void => {
        resolve(false)
      }
      const [unfinished, started] = [new Set(ids), new Set<string>()]
      const stops = ids.map((id) =>
        listen(id, (hint) => {
          if (hint === 'started') started.add(id)
          else if (hint === 'left') giveUp()
          else if (hint === 'ended' && unfinished.delete(id) && unfinished.size === 0) resolve(true)
        }),
      )
      // These limits concern real work, so they also have to pass while the clock of a test stands still.
      let timer = systemClock.schedule(stayMs.idle, () => {
        if (started.isDisjointFrom(unfinished)) giveUp()
        else timer = systemClock.schedule(stayMs.longest - stayMs.idle, giveUp)
      })
      signal.addEventListener('abort', giveUp)
      try {
        return await promise
      } finally {
        timer.cancel()
        signal.removeEventListener('abort', giveUp)
        for (const stop of stops) stop()
      }
    },
  }
}
