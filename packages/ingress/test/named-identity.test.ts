import { expect, it } from '@jest/globals'
import type { ForeignMessage, Transport } from '@litebus/core'
import { memoryTransport } from '@litebus/transport-memory'
import { bench, orderPlaced } from './arrange.ts'

it.each([
  ['the id from contractOf, even if the message has the same one', 'a', 1],
  ['the position of a delivery if contractOf returns a null id', null, 2],
  ['the position of a delivery if contractOf returns an empty id', '', 2],
])('deduplicates by %s', async (_, messageId, stored) => {
  const { broker, clock, ingress, put, rows } = bench()
  const memory = memoryTransport({ broker })
  let offset = 0
  /** Identifies each record by its position, as Kafka does. */
  const log: Transport = {
    ...memory,
    consumer: {
      subscribe: (request, onDelivery) =>
        memory.consumer.subscribe(request, (delivery) => {
          onDelivery({ ...delivery, deliveryId: `billing-0-${String(offset++)}` })
        }),
    },
  }
  const subject = ingress({
    transport: log,
    contractOf: () => ({ contract: orderPlaced, messageId }) as ForeignMessage,
  })
  put({ messageId: 'a', headers: {} }, { messageId: 'a', headers: {} })
  await subject.start()
  await clock.advance(1)
  expect([subject.counts().acked, (await rows()).length]).toEqual([2, stored])
  await subject.stop()
})

it('requeues instead of discarding when contractOf returns a parsed body', async () => {
  const { clock, ingress, put } = bench()
  const answer: unknown = { contract: orderPlaced, body: { id: '1' } }
  const subject = ingress({ contractOf: () => answer as ForeignMessage })
  put({ messageId: 'a', headers: {} })
  await subject.start()
  await clock.advance(1)
  expect(subject.counts()).toMatchObject({ discarded: 0, returned: 1 })
  await subject.stop()
})
