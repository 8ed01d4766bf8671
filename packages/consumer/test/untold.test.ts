import { expect, it } from '@jest/globals'
import { reject } from '@litebus/core'
import { bench, done } from './arrange.ts'

it('logs the return of a first delivery where the source allows no second one', async () => {
  const { clock, consumer, logged, put, waiting } = bench([
    { name: 'orders', deliveryLimit: 0, deadLetter: 'orders.dead' },
  ])
  const subject = consumer(done, {
    contractOf() {
      throw new Error('not now')
    },
  })
  put({ messageId: 'a', headers: {} })
  await subject.start()
  await clock.advance(1)
  expect(waiting('orders.dead')).toHaveLength(1)
  expect(logged.at(-1)).toMatchObject({
    message: 'messages became dead letters',
    fields: { messageId: 'a', code: 'DELIVERY_LIMIT_EXCEEDED' },
  })
  await subject.stop()
})

it('logs a dead letter whose original is returned because its accept could not be sent', async () => {
  const { broker, clock, consumer, logged, order, seen, waiting } = bench()
  const subject = consumer(() => (seen.length === 1 ? reject({ code: 'NO_STOCK' }) : undefined), {
    settlementBudgetMs: 10,
  })
  broker.faults.failNextSettlement({ result: 'notSent' })
  order('a')
  await subject.start()
  await clock.advance(100)
  expect([waiting('orders.dead').length, subject.counts().returned]).toEqual([1, 1])
  expect(logged).toMatchObject([{ fields: { messageId: 'a', code: 'NO_STOCK', destination: 'orders.dead' } }])
  await subject.stop()
})
