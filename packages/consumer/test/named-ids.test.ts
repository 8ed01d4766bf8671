import { describe, expect, it } from '@jest/globals'
import { fromCloudEvents, retry, type Transport } from '@litebus/core'
import { publishFailures } from '@litebus/core/adapter'
import { memoryStorage } from '@litebus/storage-memory'
import { bench, done } from './arrange.ts'

const event = (source: string) => ({
  headers: { 'ce-type': 'order-placed', 'ce-source': source, 'ce-id': '1' },
})

it('detects a duplicate whose id is too long for the store', async () => {
  const { clock, consumer, put, seen } = bench()
  const subject = consumer(done, { dedup: { store: memoryStorage({ clock }).dedup, retention: false } })
  put({ messageId: 'x'.repeat(513) }, { messageId: 'x'.repeat(513) })
  await subject.start()
  await clock.advance(1)
  expect([subject.counts().acked, seen.length]).toEqual([2, 1])
  await subject.stop()
})

describe('a long id returned by contractOf', () => {
  it('is still deduplicated', async () => {
    const { clock, consumer, put, seen } = bench()
    const dedup = { store: memoryStorage({ clock }).dedup, retention: false }
    const subject = consumer(done, { contractOf: fromCloudEvents(), dedup })
    put(event('/'.repeat(600)), event('/'.repeat(600)))
    await subject.start()
    await clock.advance(1)
    expect([subject.counts().acked, seen.length]).toEqual([2, 1])
    await subject.stop()
  })

  it('does not prevent retries on a broker that limits ids to 255 bytes, as RabbitMQ does', async () => {
    const { clock, consumer, put, seen, transport } = bench()
    const narrow: Transport = {
      ...transport,
      publisher: {
        publish: (messages, options) =>
          messages.some(({ messageId }) => Buffer.byteLength(messageId) > 255)
            ? Promise.resolve([{ status: 'rejected', failure: publishFailures.headerInvalid }])
            : transport.publisher.publish(messages, options),
      },
    }
    const subject = consumer((_order, { attempt }) => (attempt < 2 ? retry({ code: 'LATER' }) : undefined), {
      transport: narrow,
      contractOf: fromCloudEvents(),
      retry: { mode: 'brokerDelayed', deadLetterDestination: 'orders.dead' },
    })
    put(event('/'.repeat(300)))
    await subject.start()
    await clock.advance(60_000)
    expect(subject.counts()).toMatchObject({ acked_retry: 1, acked: 1, acked_dead_letter: 0 })
    expect(new Set(seen.map(({ context }) => context.messageId)).size).toBe(1)
    await subject.stop()
  })
})
