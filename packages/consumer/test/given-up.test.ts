import { describe, expect, it } from '@jest/globals'
import { reject, retry, type Transport } from '@litebus/core'
import { bench } from './arrange.ts'

const never = () => reject({ code: 'NEVER' })
const parked = { name: 'orders', deadLetter: 'orders.dead' } as const
const refused = { category: 'REJECTED', code: 'NEVER', messageId: 'a', place: 'orders', count: 1 }

/** A transport whose reported dead-letter capability the test controls. */
function unbound(transport: Transport, place: { isThere: boolean }): Transport {
  return {
    ...transport,
    capabilitiesOf: (name) => ({ ...transport.capabilitiesOf(name), nativeDeadLetter: place.isThere }),
  }
}

describe('a native dead letter', () => {
  it('is logged with id, place, category and code, which its headers cannot carry', async () => {
    const { clock, consumer, logged, order, waiting } = bench([parked])
    const subject = consumer(never, { retry: {} })
    order('a')
    await subject.start()
    await clock.advance(1)
    expect(waiting('orders.dead')).toHaveLength(1)
    expect(logged).toContainEqual({
      message: 'messages became dead letters',
      fields: { ...refused, terminal: 'discarded' },
    })
    await subject.stop()
  })

  it('fails the start if the dead-letter queue does not exist', async () => {
    const { broker, consumer, order, transport } = bench([parked])
    const place = { isThere: true }
    const subject = consumer(never, { retry: {}, transport: unbound(transport, place) })
    place.isThere = false
    order('a')
    await expect(subject.start()).rejects.toMatchObject({
      code: 'TOPOLOGY_MISMATCH',
      message: expect.stringMatching(/dead-letter queue of orders.*retry\.deadLetterDestination/) as unknown,
    })
    expect([subject.state, broker.count('orders').ready]).toEqual(['stopped', 1])
  })

  it('stays in the source, with intake suspended, until the dead-letter queue exists again', async () => {
    const { broker, clock, consumer, logged, order, transport, waiting } = bench([parked])
    const place = { isThere: true }
    const subject = consumer(never, { retry: {}, transport: unbound(transport, place) })
    await subject.start()
    place.isThere = false
    order('a', 'b')
    await clock.advance(10_000)
    expect([subject.state, broker.count('orders').ready, subject.counts().discarded]).toEqual([
      'suspended',
      2,
      0,
    ])
    expect(logged.filter(({ message }) => message.includes('has no destination'))).toHaveLength(1)
    place.isThere = true
    await clock.advance(60_000)
    expect([subject.state, waiting('orders.dead').length]).toEqual(['consuming', 2])
    await subject.stop()
  })

  it('is copied to deadLetterDestination if the broker has no dead-letter queue, even with onPermanent reject', async () => {
    const { clock, consumer, order, waiting } = bench()
    const retry = { onPermanent: 'reject', deadLetterDestination: 'orders.dead' } as const
    const subject = consumer(never, { retry })
    order('a')
    await subject.start()
    await clock.advance(1)
    expect(waiting('orders.dead')).toMatchObject([{ headers: { 'msg.failure-code': 'NEVER' } }])
    expect(subject.counts()).toMatchObject({ acked_dead_letter: 1, discarded: 0 })
    await subject.stop()
  })
})

describe('a given-up message', () => {
  it('is logged with its destination once its copy is confirmed', async () => {
    const { clock, consumer, logged, order } = bench()
    const subject = consumer(never)
    order('a')
    await subject.start()
    await clock.advance(1)
    expect(logged).toContainEqual({
      message: 'messages became dead letters',
      fields: { ...refused, terminal: 'acked_dead_letter', destination: 'orders.dead' },
    })
    await subject.stop()
  })

  it('is logged as unresolved if its original could not be acknowledged', async () => {
    const { broker, clock, consumer, logged, order } = bench()
    const subject = consumer(never)
    broker.faults.failNextSettlement({ result: 'unknown' })
    order('a')
    await subject.start()
    await clock.advance(1)
    expect(subject.counts()).toMatchObject({ unresolved: 1 })
    expect(logged).toContainEqual({
      message: 'message unresolved: it may be redelivered, even if its copy was published',
      fields: { ...refused, terminal: 'unresolved', destination: 'orders.dead' },
    })
    await subject.stop()
  })

  it('is logged when a return exceeds the delivery limit of its source', async () => {
    const { broker, clock, consumer, logged, order } = bench([{ name: 'orders', deliveryLimit: 1 }])
    const again = { mode: 'pausePartition', deadLetterDestination: 'orders.dead' } as const
    const subject = consumer(() => retry({ code: 'LATER' }), { allowLossyLimit: true, retry: again })
    order('a')
    await subject.start()
    await clock.advance(10_000)
    expect(broker.count('orders').ready).toBe(0)
    expect(logged.map(({ fields }) => fields)).toContainEqual({
      messageId: 'a',
      place: 'orders',
      category: 'UNKNOWN',
      code: 'DELIVERY_LIMIT_EXCEEDED',
      count: 1,
      terminal: 'returned',
      deliveryLimit: 1,
    })
    await subject.stop()
  })
})
