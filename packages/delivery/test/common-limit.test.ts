import { describe, expect, it } from '@jest/globals'
import type { Clock } from '@litebus/core'
import { createCommonLimit } from '../src/common-limit.ts'

/** A clock that the test advances manually; `timers` are the pending ones. */
function stoppedClock() {
  let now = 0
  const timers = new Set<{ readonly at: number; readonly ring: () => void }>()
  const clock: Clock = {
    now: () => now,
    monotonic: () => now,
    schedule(delayMs, ring) {
      const timer = { at: now + delayMs, ring }
      timers.add(timer)
      return { cancel: () => timers.delete(timer) }
    },
  }
  const moveTo = async (time: number): Promise<void> => {
    now = time
    for (const timer of [...timers]) {
      if (timer.at > now) continue
      timers.delete(timer)
      timer.ring()
    }
    await new Promise(setImmediate)
  }
  return { clock, timers, moveTo }
}

const never = (): Promise<never> => Promise.withResolvers<never>().promise

describe('a timeout shared by many waits', () => {
  it('resolves with the result, or with the fallback on rejection, and leaves no timer', async () => {
    const { clock, timers } = stoppedClock()
    const limit = createCommonLimit(clock, 5, 'late')
    const values = [limit.within(Promise.resolve('a')), limit.within(Promise.reject(new Error('fails')))]
    expect(timers.size).toBe(1)
    expect(await Promise.all(values)).toEqual(['a', 'late'])
    expect(timers.size).toBe(0)
  })

  it('accepts a non-promise value from untyped code', async () => {
    const { clock, timers } = stoppedClock()
    expect(await createCommonLimit(clock, 5, 'late').within('value' as never)).toBe('value')
    expect(timers.size).toBe(0)
  })

  it('times out each wait exactly at its own deadline, regardless of earlier waits', async () => {
    const { clock, timers, moveTo } = stoppedClock()
    const limit = createCommonLimit(clock, 5, 'late')
    const ended: string[] = []
    const wait = (name: string, work: Promise<string>): void => {
      void limit.within(work).then((value) => ended.push(`${name} ${value}`))
    }
    const first = Promise.withResolvers<string>()
    wait('first', first.promise)
    await moveTo(2)
    wait('second', never())
    await moveTo(4)
    wait('third', never())
    first.resolve('done')
    await moveTo(4)
    await moveTo(6)
    expect(ended).toEqual(['first done'])
    await moveTo(7)
    expect(ended).toEqual(['first done', 'second late'])
    await moveTo(8)
    expect(ended).toHaveLength(2)
    await moveTo(9)
    expect(ended).toEqual(['first done', 'second late', 'third late'])
    expect(timers.size).toBe(0)
  })

  it('ignores late results, and restarts its timer after being idle', async () => {
    const { clock, timers, moveTo } = stoppedClock()
    const limit = createCommonLimit(clock, 5, 'late')
    const late = Promise.withResolvers<string>()
    const answer = limit.within(late.promise)
    await moveTo(5)
    late.reject(new Error('too late'))
    expect(await answer).toBe('late')
    const next = limit.within(never())
    expect(timers.size).toBe(1)
    await moveTo(10)
    expect(await next).toBe('late')
  })
})
