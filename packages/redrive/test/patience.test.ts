import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { brokerPlace } from '../src/index.ts'
import { bench, source } from './arrange.ts'

it('does not mistake a stall of its own process for the end of the queue', async () => {
  const manual = manualClock()
  let stalledMs = 0
  const clock = { ...manual, monotonic: () => manual.monotonic() + stalledMs }
  const { transport, park } = bench(manual)
  await park(1)
  const opening = brokerPlace({ transport, source, clock }).open(10)
  await manual.advance(50)
  // After a stall, timers run before sockets are read.
  stalledMs = 60_000
  await manual.advance(100)
  await park(2)
  await manual.advance(2000)
  const open = await opening
  expect([open.letters.length, open.hasMore]).toEqual([3, false])
  await open.close()
})
