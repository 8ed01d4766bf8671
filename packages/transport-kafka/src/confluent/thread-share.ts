import { processWide, untilAborted } from '@litebus/core/adapter'

/** Runs work when a permit is free, in the order of the calls. If the signal aborts first, the work never runs. */
export type Semaphore = <T>(work: () => Promise<T>, signal?: AbortSignal) => Promise<T>

/** A permit stays taken until its work has ended, even if no caller waits for it any more. */
export function createSemaphore(permits: number): Semaphore {
  const waiting = new Set<() => void>()
  let free = permits
  const release = (): void => {
    const [next] = waiting
    if (next === undefined) free += 1
    else if (waiting.delete(next)) next()
  }
  const acquire = async (signal: AbortSignal | undefined): Promise<void> => {
    const { promise, resolve } = Promise.withResolvers<void>()
    waiting.add(resolve)
    try {
      await untilAborted(promise, signal)
    } catch (error) {
      if (!waiting.delete(resolve)) release()
      throw error
    }
  }
  return async (work, signal) => {
    if (free > 0) free -= 1
    else await acquire(signal)
    try {
      signal?.throwIfAborted()
      return await work()
    } finally {
      release()
    }
  }
}

/**
 * Limits the calls that occupy a thread of Node's pool until a broker answers: connects, disconnects and
 * lookups. Files, zlib and host name lookups need that pool too, so all transports together leave one thread free. Each
 * takes at most half of the pool, so that an outage of its cluster does not stop the others.
 */
export function createThreadShare(): Semaphore {
  const threads = Number.parseInt(process.env['UV_THREADPOOL_SIZE'] ?? '4', 10) || 1
  const all = processWide('confluentThreads', () => createSemaphore(Math.max(1, threads - 1)))
  const own = createSemaphore(Math.max(1, Math.floor(threads / 2)))
  return (work, signal) => own(() => all(work, signal), signal)
}
