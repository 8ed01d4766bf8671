import { describe, expect, it } from '@jest/globals'
import { reject, retry, type Transport } from '@litebus/core'
import type { PublishOutcome } from '@litebus/core/adapter'
import { memoryTransport } from '@litebus/transport-memory'
import { bench, contractHeaders } from './arrange.ts'

const never = () => reject({ code: 'NEVER' })

const tooLarge: PublishOutcome = {
  status: 'rejected',
  failure: { category: 'VALIDATION', code: 'MESSAGE_TOO_LARGE' },
}

const badHeader: PublishOutcome = {
  status: 'rejected',
  failure: { category: 'VALIDATION', code: 'HEADER_INVALID' },
}

/** Wraps a transport to reject every message for some destinations. */
function refusing(transport: Transport, destinations: readonly string[], outcome = tooLarge): Transport {
  return {
    ...transport,
    publisher: {
      async publish(messages, options) {
        const refused = messages.some(({ destination }) => destinations.includes(destination))
        return refused ? messages.map(() => outcome) : transport.publisher.publish(messages, options)
      },
    },
  }
}

describe('a copy that can never be published', () => {
  it('because of its size leaves the original to the native dead-letter queue', async () => {
    const { clock, consumer, logged, order, transport, waiting } = bench([
      { name: 'orders', deadLetter: 'orders.parked' },
      { name: 'orders.parked' },
    ])
    const subject = consumer(never, { transport: refusing(transport, ['orders.dead']) })
    order('a', 'b')
    await subject.start()
    await clock.advance(1)
    expect(subject.counts()).toMatchObject({ deliveries: 2, discarded: 2, inFlight: 0 })
    expect(waiting('orders.parked').map(({ messageId }) => messageId)).toEqual(['a', 'b'])
    expect([subject.state, waiting('orders.dead').length]).toEqual(['consuming', 0])
    expect(logged.some(({ message }) => message.includes('can never be published'))).toBe(true)
    await subject.stop()
  })

  it('because of its destination name leaves the original unsettled', async () => {
    const { broker, clock, consumer, order, transport, waiting } = bench([
      { name: 'orders', deadLetter: 'orders.parked' },
      { name: 'orders.parked' },
    ])
    const subject = consumer(never, { transport: refusing(transport, ['orders.dead'], badHeader) })
    order('a')
    await subject.start()
    await clock.advance(1000)
    expect([subject.pausedBy, broker.count('orders').unsettled]).toEqual([['handoff'], 1])
    expect([subject.counts().discarded, waiting('orders.parked').length]).toEqual([0, 0])
    await subject.stop()
  })

  it('as a retry is parked at once', async () => {
    const { clock, consumer, order, transport, waiting } = bench()
    const subject = consumer(() => retry({ code: 'LATER' }), {
      transport: refusing(transport, ['orders.retry']),
      retry: {
        mode: 'retryDestination',
        ordering: 'allowReorder',
        retryDestination: 'orders.retry',
        deadLetterDestination: 'orders.dead',
      },
    })
    order('a')
    await subject.start()
    await clock.advance(1)
    expect(subject.counts()).toMatchObject({ deliveries: 1, acked_dead_letter: 1, acked_retry: 0 })
    expect(waiting('orders.dead')).toMatchObject([
      { messageId: 'a', headers: { 'msg.failure-code': 'LATER', 'msg.retry-attempt': '1' } },
    ])
    await subject.stop()
  })

  it('to any destination returns the original once at the hold limit, and the consumer stays suspended', async () => {
    const { broker, clock, consumer, logged, order, seen, transport } = bench()
    const subject = consumer(never, {
      transport: refusing(transport, ['orders.dead']),
      holdLimitMs: 60_000,
    })
    order('a', 'b')
    await subject.start()
    await clock.advance(59_000)
    expect([subject.pausedBy, broker.count('orders').unsettled]).toEqual([['handoff'], 1])
    await clock.advance(24 * 3_600_000)
    expect(subject.counts()).toMatchObject({ deliveries: 1, returned: 1, inFlight: 0 })
    expect([seen.length, broker.count('orders').ready, subject.state]).toEqual([1, 2, 'suspended'])
    await expect(subject.probe()).rejects.toThrow(/suspended/)
    expect(logged.find(({ message }) => message.includes('raise the size limit'))?.fields).toEqual({
      destination: 'orders.dead',
      code: 'MESSAGE_TOO_LARGE',
    })
    const { outcome } = await subject.stop()
    expect(outcome).toBe('graceful')
  })

  it('is still published if its destination later accepts it', async () => {
    const { clock, consumer, order, transport, waiting } = bench()
    const refused = ['orders.dead']
    const subject = consumer(never, { transport: refusing(transport, refused) })
    order('a')
    await subject.start()
    await clock.advance(5000)
    refused.length = 0
    await clock.advance(60_000)
    expect(subject.counts()).toMatchObject({ deliveries: 1, acked_dead_letter: 1 })
    expect(waiting('orders.dead')).toHaveLength(1)
    await subject.stop()
  })
})

it('is never stripped if it is a retry copy: the message is parked after its first attempt', async () => {
  const { broker, clock, consumer, put, seen, waiting } = bench()
  const subject = consumer(
    () => {
      throw new Error('once')
    },
    {
      transport: memoryTransport({ broker, maxMessageBytes: 1000 }),
      retry: {
        mode: 'brokerDelayed',
        maxAttempts: 3,
        backoff: { initialDelayMs: 10 },
        deadLetterDestination: 'orders.dead',
      },
    },
  )
  put({
    messageId: 'a',
    body: Buffer.from(JSON.stringify({ id: 'x'.repeat(500) })),
    headers: { ...contractHeaders, region: 'eu', note: 'n'.repeat(300) },
  })
  await subject.start()
  await clock.advance(1000)
  expect(seen.map(({ context }) => context.headers['region'])).toEqual(['eu'])
  expect(waiting('orders.dead')).toHaveLength(1)
  await subject.stop()
})
