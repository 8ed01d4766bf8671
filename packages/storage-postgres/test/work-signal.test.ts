import { expect, it } from '@jest/globals'
import { manualClock, type ManualClock } from '@litebus/conformance'
import { Wakers } from '../src/signal/wakers.ts'

/** The duration of a wait, measured by advancing the clock. */
async function lengthOf(wakers: Wakers, clock: ManualClock, maxWaitMs: number): Promise<number> {
  const startedMs = clock.monotonic()
  const state = { isOver: false }
  void wakers.wait(new AbortController().signal, maxWaitMs).then(() => {
    state.isOver = true
  })
  while (!state.isOver) await clock.advance(5)
  return clock.monotonic() - startedMs
}

it('makes a processor poll again soon if work arrived during its poll and another one polled afterwards', async () => {
  const clock = manualClock()
  const wakers = new Wakers(clock)
  wakers.seen()
  wakers.raise()
  wakers.seen()
  expect(await lengthOf(wakers, clock, 10_000)).toBeLessThan(10)
})

it('lets all processors wait their full interval once no work has arrived for a while', async () => {
  const clock = manualClock()
  const wakers = new Wakers(clock)
  wakers.raise()
  wakers.seen()
  const waits: number[] = []
  for (let wait = 0; wait < 6; wait += 1) waits.push(await lengthOf(wakers, clock, 1000))
  expect(waits).toEqual([5, 20, 80, 320, 1000, 1000])
})
