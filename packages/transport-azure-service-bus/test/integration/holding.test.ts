import { expect, test } from '@jest/globals'
import { arrange, outbound, untilDelivered } from '../support/arrange.ts'

const ids = Array.from({ length: 60 }, (_, index) => String(index))

test('with holdsMany, delivers as many complete messages as requested, and more as they are settled', async () => {
  await using arranged = await arrange()
  await arranged.transport.publisher.publish(ids.map((id) => outbound(id, { headers: { id } })))
  const { deliveries } = await arranged.receive('q', { maxInFlight: 50, holdsMany: true })
  await untilDelivered(deliveries, 50)
  expect(arranged.server.counts('q')).toMatchObject({ ready: 10, locked: 50 })
  const answers = await Promise.all(deliveries.slice(0, 10).map((delivery) => delivery.accept()))
  expect(new Set(answers)).toEqual(new Set(['settled']))
  await untilDelivered(deliveries, 60)
  expect(deliveries.map(({ message }) => [Buffer.from(message.body).toString(), message.headers])).toEqual(
    ids.map((id) => [id, { id }]),
  )
})

test('a browser streams messages regardless of their size, and retains none', async () => {
  await using arranged = await arrange()
  await arranged.transport.publisher.publish(ids.map((id) => outbound(id)))
  const seen: unknown[] = []
  const kept = await arranged.transport.browser?.browse('q', 50, {
    maxBytes: 1,
    onDelivery: ({ message }) => seen.push(message.messageId),
  })
  expect([kept, seen]).toEqual([[], ids.slice(0, 50)])
})
