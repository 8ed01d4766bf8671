import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { holdingInOrder } from '../src/features/workflows/scope/timeout-order.ts'

it('holds a later timeout of a run until the earlier one has ended, or is no longer asked about', async () => {
  const clock = manualClock()
  let hasBacklog = true
  const holds = holdingInOrder(() => Promise.resolve(hasBacklog), clock)
  expect([await holds(10), await holds(20)]).toEqual([true, true])
  hasBacklog = false
  expect([await holds(30), await holds(10), await holds(30)]).toEqual([true, false, true])
  await clock.advance(5000)
  expect(await holds(30)).toBe(false)
})
