import { describe, expect, it } from '@jest/globals'
import type { Clock } from '../src/index.ts'
import { withTimeout, withTimeoutOr } from '../src/adapter.ts'

/** A clock whose timers run when the test says so. */
function stoppedClock(): { readonly clock: Clock; readonly pending: Set<() => void> } {
  const pending = new Set<() => void>()
  const clock: Clock = {
    now: () => 0,
    monotonic: () => 0,
    schedule(_delayMs, callback) {
      pending.add(callback)
      return { cancel: () => pending.delete(callback) }
    },
  }
  return { clock, pending }
}

const never = (): Promise<never> => Promise.withResolvers<never>().promise

describe('a wait with a timeout', () => {
  const { clock, pending } = stoppedClock()
  const waits = {
    withTimeout: <T>(work: Promise<T>) =>
      withTimeout(work, { clock, limitMs: 5, onLate: () => new Error('late') }),
    withTimeoutOr: <T>(work: Promise<T>) => withTimeoutOr(work, { clock, limitMs: 5 }, 'otherwise'),
  }

  it.each(Object.entries(waits))(
    'using %s settles with the work and leaves no timer',
    async (_name, wait) => {
      expect(await wait(Promise.resolve('value'))).toBe('value')
      await wait(Promise.reject(new Error('fails'))).catch(() => undefined)
      expect(pending.size).toBe(0)
    },
  )

  it.each(Object.entries(waits))(
    'using %s accepts a non-promise value from untyped code',
    async (_name, wait) => {
      expect(await wait('value' as never)).toBe('value')
      expect(pending.size).toBe(0)
    },
  )

  it.each([
    { work: 'work that fails', of: () => Promise.reject(new Error('fails')), rejects: 'fails' },
    { work: 'work that is late', of: never, rejects: 'late' },
  ])('rejects or returns the fallback for $work', async ({ of, rejects }) => {
    const ended = Promise.allSettled([waits.withTimeout(of()), waits.withTimeoutOr(of())])
    await new Promise(setImmediate)
    for (const ring of pending) ring()
    expect(await ended).toEqual([
      { status: 'rejected', reason: new Error(rejects) },
      { status: 'fulfilled', value: 'otherwise' },
    ])
    pending.clear()
  })
})
