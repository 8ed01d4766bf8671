import { expect, it } from '@jest/globals'
import { postpone } from '@litebus/core'
import { bench } from './arrange.ts'

it('reruns a postponed delivery after the delay without counting an attempt, and requeues it at a stop', async () => {
  const { clock, consumer, order, seen, waiting } = bench()
  const subject = consumer(() => postpone({ afterMs: 1000 }), {
    retry: { deadLetterDestination: 'orders.dead', maxAttempts: 1 },
  })
  order('a')
  await subject.start()
  await clock.advance(2500)
  await subject.stop()
  expect(seen.map(({ context }) => context.attempt)).toEqual([1, 1, 1])
  expect([waiting('orders').length, waiting('orders.dead').length]).toEqual([1, 0])
})
