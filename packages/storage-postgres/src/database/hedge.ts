import { clearTimeout, setTimeout } from 'node:timers'

/**
 * Waits for `first`, with `second` as a fallback. `second` is called as soon as `first` fails, or if `first` is
 * still pending after `afterMs`. Resolves with the result of whichever succeeds first. If both fail, rejects
 * with the error of `second`. The delay uses a Node timer, so a test's fake `Clock` does not affect it.
 */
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
