import { clearTimeout, setTimeout } from 'node:timers'

/** Starts `second` if `first` fails, or is pending after `afterMs` of real time. Rejects with the error of `second` if both fail. */
export async function hedge<T>(first: Promise<T>, afterMs: number, second: () => Promise<T>): Promise<T> {
  const due = Promise.withResolvers<unknown>()
  const timer = setTimeout(due.resolve, afterMs)
  first.catch(due.resolve)
  const fallback = due.promise.then(second)
  try {
    return await Promise.any([first, fallback]).catch(() => fallback)
  } finally {
    clearTimeout(timer)
  }
}
