import { expect, it } from '@jest/globals'
import { createOverdueShare } from '../src/overdue-share.ts'

it('frees the slot of a message that had timed out, also where it was forgotten while it ran again', () => {
  const share = createOverdueShare(4)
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
