import { expect, test } from '@jest/globals'
import { arrange, outbound, untilDelivered } from '../support/arrange.ts'

test('sessions share the prefetch if messages may be large', async () => {
  await using arranged = await arrange(
    { requiresSession: true },
    { entities: [{ name: 'q', sessions: true }], maxMessageBytes: 4 * 1024 * 1024 },
  )
  const { publisher } = arranged.transport
  await publisher.publish(
    Array.from({ length: 10 }, (_, index) => outbound(String(index), { orderingKey: 'a' })),
  )
  const { deliveries } = await arranged.receive('q', { maxInFlight: 32 })
  await untilDelivered(deliveries, 5)
  await publisher.publish([outbound('other', { orderingKey: 'b' })])
  await untilDelivered(deliveries, 6)
  expect(deliveries.at(-1)?.message.messageId).toBe('other')
  expect(arranged.warnings).toEqual([])
})
