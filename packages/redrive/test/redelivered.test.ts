import { expect, it } from '@jest/globals'
import type { TransportConsumer } from '@litebus/core/adapter'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import { brokerPlace } from '../src/index.ts'
import { approval, bench, source } from './arrange.ts'

useVirtualTime()

it('moves a dead letter once if it is redelivered while held, and also moves an identical one', async () => {
  const { transport, redrive, ready } = bench()
  const twin = { destination: source, messageId: 'a', body: Buffer.from('{}'), headers: {} }
  await transport.publisher.publish([twin, twin])
  let count = 0
  // As on SQS, where each message has a service-assigned id and a visibility timeout may end.
  const consumer: TransportConsumer = {
    subscribe: (request, take) =>
      transport.consumer.subscribe(request, (delivery) => {
        const deliveryId = `of the broker ${String((count += 1))}`
        take({ ...delivery, deliveryId, accept: () => Promise.resolve('unknown') })
        take({ ...delivery, deliveryId, redelivered: true })
      }),
  }
  const place = brokerPlace({
    transport: { ...transport, consumer },
    source,
    principal: 'operator',
    quietMs: 20,
  })
  const tool = redrive({ places: [place] })
  const plan = await tool.plan({ target: 'orders' })
  expect(plan.count).toBe(2)
  await tool.execute(plan, { approval: approval(), watchMs: 0, ratePerSecond: 1e6 })
  expect([ready('orders'), ready(source)]).toEqual([2, 0])
})
