import { describe, expect, it, jest } from '@jest/globals'
import type { Transport } from '@litebus/core'
import type { Delivery } from '@litebus/core/adapter'
import { sleep } from '@litebus/core/adapter'
import { bench, contractHeaders, done } from './arrange.ts'

describe('a body over the limit', () => {
  const big = { messageId: 'a', body: new Uint8Array(101).fill(32), headers: contractHeaders } as const

  it('is parked by the broker where it can, without a copy', async () => {
    const { broker, clock, consumer, put, waiting } = bench([
      { name: 'orders', deadLetter: 'native' },
      { name: 'native' },
    ])
    const subject = consumer(done, { maxMessageBytes: 100 })
    put(big)
    await subject.start()
    await clock.advance(1)
    expect(subject.counts()).toMatchObject({ discarded: 1, inFlight: 0 })
    expect([waiting('native').length, broker.count('orders.dead').ready]).toEqual([1, 0])
    await subject.stop()
  })

  it('is copied unchanged if the broker cannot park it', async () => {
    const { clock, consumer, put, waiting } = bench()
    const subject = consumer(done, { maxMessageBytes: 100 })
    put(big)
    await subject.start()
    await clock.advance(1)
    expect(waiting('orders.dead').map(({ body }) => body.byteLength)).toEqual([101])
    await subject.stop()
  })

  it('keeps its type headers in the dead letter, and is not passed to contractOf', async () => {
    const { clock, consumer, put, waiting } = bench()
    const contractOf = jest.fn(() => undefined)
    const subject = consumer(done, { maxMessageBytes: 100, contractOf })
    put({ ...big, headers: { 'ce-type': 'order-placed', authorization: 'secret' } })
    await subject.start()
    await clock.advance(1)
    const [dead] = waiting('orders.dead')
    expect([dead?.headers['ce-type'], dead?.headers['authorization']]).toEqual(['order-placed', undefined])
    expect(contractOf).not.toHaveBeenCalled()
    await subject.stop()
  })

  it('is parked without headers that also exceed their limits', async () => {
    const { clock, consumer, put, waiting } = bench()
    const subject = consumer(done, { maxMessageBytes: 100 })
    put({ ...big, headers: { 'ce-type': 'order-placed', long: 'x'.repeat(100_000) } })
    await subject.start()
    await clock.advance(1)
    expect(waiting('orders.dead').map(({ headers }) => 'long' in headers)).toEqual([false])
    await subject.stop()
  })

  it('excludes a body of exactly the limit, and any body when the limit is 0', async () => {
    const { clock, consumer, put, seen } = bench()
    const body = new TextEncoder().encode('{"id":"1"}'.padEnd(100))
    const subject = consumer(done, { maxMessageBytes: 100 })
    put({ messageId: 'a', body })
    await subject.start()
    await clock.advance(1)
    await subject.stop()
    const unlimited = consumer(done, { maxMessageBytes: 0 })
    put({ messageId: 'b', body: new TextEncoder().encode('{"id":"1"}'.padEnd(2_000_000)) })
    await unlimited.start()
    await clock.advance(1)
    await unlimited.stop()
    expect(seen).toHaveLength(2)
  })
})

describe('a repeatedly redelivered message', () => {
  it('is parked unhandled beyond maxDeliveries, which ends a crash loop', async () => {
    const { broker, clock, consumer, order, seen, waiting } = bench()
    const subject = consumer(
      () => {
        broker.faults.redeliver('orders')
        throw new Error('the process ends')
      },
      { maxDeliveries: 3 },
    )
    order('a')
    await subject.start()
    await clock.advance(10)
    expect(seen).toHaveLength(3)
    expect(waiting('orders.dead')).toMatchObject([
      { headers: { 'msg.failure-code': 'DELIVERY_LIMIT_EXCEEDED' } },
    ])
    expect(subject.counts()).toMatchObject({ deliveries: 4, pending_redelivery: 3, acked_dead_letter: 1 })
    await subject.stop()
  })

  it.each(['a', 'c', 'e'])('is the only one parked when it crashes its process: %s', async (poison) => {
    const { broker, clock, consumer, order, waiting } = bench()
    const subject = consumer(
      async ({ id }, { signal }) => {
        await sleep(clock, id === poison ? 10 : 50, signal)
        if (id === poison && !signal.aborted) broker.faults.redeliver('orders')
        signal.throwIfAborted()
      },
      { concurrency: 5 },
    )
    order('a', 'b', 'c', 'd', 'e')
    await subject.start()
    await clock.advance(60_000)
    expect(waiting('orders.dead').map(({ messageId }) => messageId)).toEqual([poison])
    expect(subject.counts().acked).toBe(4)
    await subject.stop()
  })

  it('does not start alongside other suspects when a stop ends their wait', async () => {
    const { broker, clock, consumer, order } = bench()
    let runs = 0
    const subject = consumer(
      async (_, { signal }) => {
        runs += 1
        await sleep(clock, 1000, signal)
        signal.throwIfAborted()
      },
      { concurrency: 3, maxDeliveries: 5 },
    )
    order('a', 'b', 'c')
    await subject.start()
    for (let deliveries = 1; deliveries < 4; deliveries += 1) {
      await clock.advance(500)
      runs = 0
      broker.faults.redeliver('orders')
    }
    await clock.advance(500)
    const stopping = subject.stop()
    await clock.advance(5000)
    await stopping
    expect(runs).toBe(1)
  })

  it('is parked beyond maxDeliveries even if contractOf throws', async () => {
    const { clock, consumer, put, waiting } = bench()
    const contractOf = (): never => {
      throw new SyntaxError('no JSON')
    }
    const subject = consumer(done, { maxDeliveries: 3, contractOf })
    put({ messageId: 'a', headers: {} })
    await subject.start()
    await clock.advance(10_000)
    expect(subject.counts()).toMatchObject({ returned: 3, acked_dead_letter: 1 })
    expect(waiting('orders.dead')).toMatchObject([
      { headers: { 'msg.failure-code': 'DELIVERY_LIMIT_EXCEEDED' } },
    ])
    await subject.stop()
  })

  it.each([['a'], [undefined]])(
    'is parked if contractOf throws and the broker has no delivery count, with the id %p',
    async (messageId) => {
      const { clock, consumer, logged, put, transport } = bench()
      const subscribe: Transport['consumer']['subscribe'] = (request, take) =>
        transport.consumer.subscribe(request, (delivery) => {
          take({ ...delivery, deliveryCount: undefined, deliveryId: messageId } as unknown as Delivery)
        })
      const subject = consumer(done, {
        transport: { ...transport, consumer: { subscribe } },
        maxDeliveries: 3,
        contractOf() {
          throw new SyntaxError('no JSON')
        },
      })
      put({ ...(messageId === undefined ? {} : { messageId }), headers: {} })
      await subject.start()
      await clock.advance(5000)
      expect(subject.counts()).toMatchObject({ returned: 3, acked_dead_letter: 1 })
      expect(logged.filter(({ fields }) => fields['error'] === 'SyntaxError')).toMatchObject([
        { fields: { messageId: expect.any(String) as unknown } },
      ])
      put({ ...(messageId === undefined ? {} : { messageId }), headers: {} })
      await clock.advance(5000)
      expect(subject.counts()).toMatchObject({ returned: 6, acked_dead_letter: 2 })
      await subject.stop()
    },
  )
})
