import { expect, it } from '@jest/globals'
import { createOverdueShare } from '../src/run/execution-budget.ts'

it('frees the slot of a timed-out message even if its record was evicted during the retry', () => {
  const share = createOverdueShare(() => 4)
  const timeOut = (id: string): void => {
    share.enter(id)
    share.leave(id, true)
  }
  timeOut('first')
  expect(share.enter('first')).toBe(true)
  for (let count = 0; count < 10_000; count += 1) timeOut(String(count))
  timeOut('last')
  expect(share.enter('last')).toBe(false)
  share.leave('first', false)
  expect(share.enter('last')).toBe(true)
})
