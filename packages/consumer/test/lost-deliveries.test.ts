import { describe, expect, it } from '@jest/globals'
import type { Transport } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { memoryTransport } from '@litebus/transport-memory'
import type { ConsumerOptions } from '../src/index.ts'
import { bench, done } from './arrange.ts'

/** A transport without delays, whose deliveries are lost one by one when the test says so. */
function withLocks(transport: Transport): { locking: Transport; loseLock: () => void } {
  let isLost = false
  const locking: Transport = {
    ...transport,
    capabilitiesOf: (place) => ({ ...transport.capabilitiesOf(place), delayedDelivery: false }),
    consumer: {
      subscribe: (request, onDelivery) =>
        transport.consumer.subscribe(request, (delivery) => {
          onDelivery({ ...delivery, isLost: () => isLost, returnToQueue: () => Promise.resolve('revoked') })
        }),
    },
  }
  return {
    locking,
    loseLock: () => {
      isLost = true
    },
  }
}

it('reports to onError a handler error thrown after the lock expired', async () => {
  const { clock, consumer, order, transport, waiting } = bench()
  const { locking, loseLock } = withLocks(transport)
  const told: unknown[] = []
  const error = new Error('too slow')
  const subject = consumer(
    () => {
      loseLock()
      throw error
    },
    { transport: locking, onError: (thrown, { next }) => void told.push(thrown, next) },
  )
  order('a')
  await subject.start()
  await clock.advance(1)
  expect([told, waiting('orders.dead')]).toEqual([[error, 'retry'], []])
  await Promise.all([subject.stop({ budgetMs: 0 }), clock.advance(60_000)])
})

describe('a handler whose delivery is lost with its connection', () => {
  it('has its signal aborted', async () => {
    const { broker, clock, consumer, order, seen } = bench()
    const subject = consumer((_order, { signal }) => sleep(clock, 60_000, signal))
    order('a')
    await subject.start()
    await clock.advance(1)
    expect(seen[0]?.context.signal.aborted).toBe(false)
    broker.faults.redeliver('orders')
    await clock.advance(1)
    expect(seen[0]?.context.signal.aborted).toBe(true)
    await subject.stop()
  })

  it('does not run concurrently with the redelivery, which waits and runs only after a failure', async () => {
    const { broker, clock, consumer, order, seen } = bench()
    let running = 0
    let most = 0
    const subject = consumer(
      async () => {
        most = Math.max(most, ++running)
        await sleep(clock, 100)
        running -= 1
        if (seen.length === 1) throw new Error('too late')
      },
      { concurrency: 4 },
    )
    order('a')
    await subject.start()
    await clock.advance(1)
    broker.faults.redeliver('orders')
    await clock.advance(1000)
    expect([most, seen.length]).toEqual([1, 2])
    expect(subject.counts()).toMatchObject({ pending_redelivery: 1, acked: 1, inFlight: 0 })
    await subject.stop()
  })
})

it('does not settle a different message that has the same id', async () => {
  const { broker, clock, consumer, put, seen } = bench()
  const subject = consumer(() => sleep(clock, 100), { concurrency: 4 })
  const update = (id: string) => ({ messageId: 'order-7', body: Buffer.from(JSON.stringify({ id })) })
  put(update('earlier'))
  await subject.start()
  await clock.advance(1)
  broker.faults.redeliver('orders')
  put(update('later'))
  await clock.advance(1000)
  expect(seen.map(({ order }) => order.id)).toEqual(['earlier', 'later'])
  expect(subject.counts()).toMatchObject({ acked: 2, inFlight: 0 })
  await subject.stop()
})

describe('a delivery that is lost while it waits for its next attempt', () => {
  const retry = {
    deadLetterDestination: 'orders.dead',
    backoff: { initialDelayMs: 10_000, jitter: 'none' },
  } as const
  const byCopy = {
    mode: 'retryDestination',
    ordering: 'allowReorder',
    retryDestination: 'orders.retry',
  } as const

  it.each<[string, Partial<ConsumerOptions>]>([
    ['is not tried again', { retry: { ...retry, mode: 'inline' } }],
    ['gets no retry copy', { retry: { ...retry, ...byCopy } }],
  ])('%s after another instance has handled later messages', async (_name, options) => {
    const { broker, clock, consumer, put, seen, waiting } = bench()
    const transport = memoryTransport({ broker, reconnectDelayMs: 60_000 })
    const undelayed: Transport = {
      ...transport,
      capabilitiesOf: (place) => ({ ...transport.capabilitiesOf(place), delayedDelivery: false }),
    }
    const cutOff = consumer(() => Promise.reject<undefined>(new Error('not now')), {
      ...options,
      transport: undelayed,
    })
    const other = consumer(done)
    put({ messageId: 'first', orderingKey: 'k' }, { messageId: 'second', orderingKey: 'k' })
    await cutOff.start()
    await clock.advance(1)
    broker.faults.dropConnections()
    await clock.advance(1)
    await other.start()
    await clock.advance(120_000)
    expect(seen.map(({ context }) => context.messageId)).toEqual(['first', 'first', 'second'])
    expect(waiting('orders.retry')).toEqual([])
    await Promise.all([cutOff.stop(), other.stop()])
  })

  it.each<[string, Partial<ConsumerOptions>]>([
    ['is not tried again', { retry: { ...retry, mode: 'inline' } }],
    ['gets no retry copy', { retry: { ...retry, ...byCopy } }],
    ['gets no dead-letter copy', { retry: { deadLetterDestination: 'late' } }],
  ])('%s if only this delivery was lost, as on lock expiry', async (_name, options) => {
    const { broker, clock, consumer, order, seen, transport, waiting } = bench()
    const { locking, loseLock } = withLocks(transport)
    const subject = consumer(() => Promise.reject<undefined>(new Error('not now')), {
      ...options,
      transport: locking,
    })
    order('a')
    await subject.start()
    await clock.advance(1)
    loseLock()
    broker.declareQueue({ name: 'late' })
    await clock.advance(120_000)
    expect([seen.length, ...['orders.retry', 'orders.dead', 'late'].flatMap(waiting)]).toEqual([1])
    expect(subject.counts()).toMatchObject({ pending_redelivery: 1, inFlight: 0 })
    await Promise.all([subject.stop({ budgetMs: 0 }), clock.advance(60_000)])
  })

  it('is not run after the earlier run that it waited for fails', async () => {
    const { broker, clock, consumer, order, seen } = bench()
    const subject = consumer(
      async () => {
        await sleep(clock, 100)
        if (seen.length === 1) throw new Error('too late')
      },
      { concurrency: 4 },
    )
    order('a')
    await subject.start()
    for (let losses = 0; losses < 2; losses += 1) {
      await clock.advance(20)
      broker.faults.redeliver('orders')
    }
    await clock.advance(1000)
    expect([seen.length, subject.counts().acked]).toEqual([2, 1])
    await subject.stop()
  })
})

it('publishes no more copies of a delivery that was lost while its handoff failed', async () => {
  const { broker, clock, consumer, order, seen, waiting } = bench()
  const subject = consumer(
    () => (seen.length === 1 ? Promise.reject<undefined>(new Error('once')) : undefined),
    {
      retry: { deadLetterDestination: 'late' },
    },
  )
  order('a')
  await subject.start()
  await clock.advance(1)
  expect(subject.pausedBy).toEqual(['handoff'])
  broker.faults.redeliver('orders')
  broker.declareQueue({ name: 'late' })
  await clock.advance(1000)
  expect(waiting('late')).toEqual([])
  expect(subject.counts()).toMatchObject({ pending_redelivery: 1, acked: 1, inFlight: 0 })
  await subject.stop()
})

describe('a handler that exceeds its execution budget', () => {
  it('is awaited, so that its success counts and no retry runs concurrently', async () => {
    const { clock, consumer, order, seen, waiting } = bench()
    const subject = consumer(() => sleep(clock, 5000), { executionBudgetMs: 1000 })
    order('a')
    await subject.start()
    await clock.advance(6000)
    expect([seen.length, subject.counts().acked, waiting('orders.dead').length]).toEqual([1, 1, 0])
    await subject.stop()
  })
})

it('logs at start that the dead-letter destination does not exist', async () => {
  const { clock, consumer, logged } = bench()
  const subject = consumer(() => undefined, { retry: { deadLetterDestination: 'orders.daed' } })
  await subject.start()
  await clock.advance(1)
  expect(logged).toMatchObject([
    { fields: { option: 'retry.deadLetterDestination', destination: 'orders.daed' } },
  ])
  await subject.stop()
})

it('returns a delivery queued behind an unconfirmed accept only once, without exhausting its delivery limit', async () => {
  const { broker, clock, consumer, put, seen, waiting } = bench([
    { name: 'orders', deliveryLimit: 10, deadLetter: 'orders.dead' },
  ])
  const subject = consumer(() => sleep(clock, 50), { concurrency: 3 })
  broker.faults.failNextSettlement({ result: 'unknown', arrived: true })
  put({ messageId: 'first', orderingKey: 'k' }, { messageId: 'second', orderingKey: 'k' })
  await subject.start()
  await clock.advance(1000)
  expect(waiting('orders.dead').map(({ messageId }) => messageId)).toEqual([])
  expect(seen.map(({ context }) => context.messageId)).toEqual(['first', 'second'])
  expect(subject.counts()).toMatchObject({ unresolved: 1, returned: 1, acked: 1 })
  await subject.stop()
})
