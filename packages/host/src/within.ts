import type { Clock } from '@litebus/core'
import { withinOr } from '@litebus/core/adapter'

/** How something with a deadline ended. */
export type TimedResult<T> =
  | { readonly status: 'done'; readonly value: T }
  | { readonly status: 'failed'; readonly error: unknown }
  | { readonly status: 'late' }

/** Runs work with a timeout. Never rejects; a late result is ignored. */
export function within<T>(
  clock: Clock,
  limitMs: number,
  work: () => Promise<T> | T,
): Promise<TimedResult<T>> {
  const run = async (): Promise<TimedResult<T>> => {
    try {
      return { status: 'done', value: await work() }
    } catch (error) {
      return { status: 'failed', error }
    }
  }
  return withinOr(run(), { clock, limitMs, otherwise: { status: 'late' } as const })
}
