import { describe, expect, it } from '@jest/globals'
import { noTelemetry, reject, retry, type Telemetry, type Transport } from '@litebus/core'
import type { PublishOutcome } from '@litebus/core/adapter'
import { bench } from './arrange.ts'

const never = () => reject({ code: 'NEVER' })

describe('a handoff that fails', () => {
  it.each(['rejected', 'ambiguous', 'unavailable'] as const)(
    'with %s holds the delivery, stops intake and delivers the copy as soon as it can',
    async (status) => {
      const { broker, clock, consumer, logged, order, seen, waiting } = bench()
      const subject = consumer(never)
      broker.faults.failNextPublish({ status, times: 5 })
      order('a', 'b')
      await subject.start()
      await clock.advance(1)
      expect([subject.state, seen.length, broker.count('orders').unsettled]).toEqual(['paused', 1, 1])
      await clock.advance(60_000)
      expect(waiting('orders.dead').map(({ messageId }) => messageId)).toEqual(['a', 'b'])
      expect([subject.state, subject.counts().acked_dead_letter]).toEqual(['consuming', 2])
      const line = logged.find(({ message }) => message.startsWith('handoff failed'))
      expect(line?.fields).toMatchObject({ destination: 'orders.dead', code: expect.any(String) })
      await subject.stop()
    },
  )

  it('to a missing destination returns the delivery once at the hold limit, and resubscribes only when the destination exists', async () => {
    const { broker, clock, consumer, order, seen, waiting } = bench()
    broker.deleteQueue('orders.dead')
    const subject = consumer(never, { holdLimitMs: 60_000 })
    order('a')
    await subject.start()
    await clock.advance(59_000)
    expect([subject.state, broker.count('orders').unsettled]).toEqual(['paused', 1])
    await clock.advance(1001)
    expect(subject.counts()).toMatchObject({ deliveries: 1, returned: 1, inFlight: 0 })
    expect(subject.state).toBe('suspended')
    await clock.advance(600_000)
    expect([seen.length, broker.count('orders').ready, subject.state]).toEqual([1, 1, 'suspended'])
    broker.declareQueue({ name: 'orders.dead' })
    await clock.advance(60_000)
    expect(waiting('orders.dead')).toHaveLength(1)
    expect(subject.counts()).toMatchObject({ deliveries: 2, returned: 1, acked_dead_letter: 1 })
    expect(subject.state).toBe('consuming')
    await subject.stop()
  })

  it.each([
    { allows: 90_000, goesBackAfter: 90_000 },
    { allows: Number.POSITIVE_INFINITY, goesBackAfter: 20 * 60_000 },
  ])(
    'is held by default for the maxHoldMs of its source, here $allows ms, but at most 20 minutes',
    async ({ allows, goesBackAfter }) => {
      const { broker, clock, consumer, order, transport } = bench()
      broker.deleteQueue('orders.dead')
      const capabilitiesOf = (name: string) => ({ ...transport.capabilitiesOf(name), maxHoldMs: allows })
      const subject = consumer(never, { transport: { ...transport, capabilitiesOf } })
      order('a')
      await subject.start()
      await clock.advance(goesBackAfter - 1000)
      expect(subject.counts()).toMatchObject({ returned: 0, inFlight: 1 })
      await clock.advance(1001)
      expect(subject.counts()).toMatchObject({ returned: 1, inFlight: 0 })
      await subject.stop()
    },
  )

  it('late, after another handoff was abandoned, does not end the newer subscription', async () => {
    const { clock, consumer, order, transport } = bench()
    const unavailable: PublishOutcome = {
      status: 'unavailable',
      failure: { category: 'DEPENDENCY', code: 'CONNECTION_LOST' },
    }
    const { promise: late, resolve: answerLate } = Promise.withResolvers<PublishOutcome>()
    let published = 0
    const publisher: Transport['publisher'] = {
      publish: async () => {
        published += 1
        return [published === 2 ? await late : unavailable]
      },
    }
    const subject = consumer(never, {
      transport: { ...transport, publisher },
      concurrency: 2,
      prefetch: 2,
      holdLimitMs: 1000,
    })
    order('a', 'b')
    await subject.start()
    await clock.advance(1)
    expect(published).toBe(2)
    // The hold limit, plus the time that stopping the subscription waits for the publish in progress.
    await clock.advance(6500)
    const before = subject.counts()
    expect([before.returned, subject.state]).toEqual([1, 'paused'])
    answerLate(unavailable)
    await clock.advance(1)
    expect([subject.counts().returned, subject.state]).toEqual([before.returned, 'paused'])
    await subject.stop({ budgetMs: 0 })
  })

  it('for a delayed copy probes the destination with that delay before resubscribing', async () => {
    const { broker, clock, consumer, order, transport } = bench()
    const asked: unknown[] = []
    const subject = consumer(() => retry({ code: 'LATER' }), {
      transport: {
        ...transport,
        probe(...args) {
          asked.push(args)
          return Promise.reject(new Error('full'))
        },
      },
      retry: {
        mode: 'brokerDelayed',
        backoff: { jitter: 'none' },
        retryDestination: 'orders.retry',
        deadLetterDestination: 'orders.dead',
      },
      holdLimitMs: 1000,
    })
    broker.faults.failNextPublish({ status: 'rejected', times: 100 })
    order('a')
    await subject.start()
    await clock.advance(5000)
    expect(subject.state).toBe('suspended')
    expect(asked).toContainEqual(['orders.retry', { delayMs: 1000 }])
    await subject.stop()
  })

  it('returns all held deliveries together at the hold limit, each once', async () => {
    const { broker, clock, consumer, order } = bench()
    broker.deleteQueue('orders.dead')
    const subject = consumer(never, { holdLimitMs: 60_000, concurrency: 5 })
    order('a', 'b', 'c')
    await subject.start()
    await clock.advance(60_100)
    expect(subject.counts()).toMatchObject({ deliveries: 3, returned: 3, inFlight: 0 })
    expect(broker.count('orders')).toEqual({ ready: 3, unsettled: 0, delayed: 0 })
    await subject.stop()
  })

  it('measures the hold time from the delivery, including handler time', async () => {
    const { broker, clock, consumer, order } = bench()
    broker.deleteQueue('orders.dead')
    const subject = consumer(
      async (_order, { signal }) => {
        await new Promise((resolve) => {
          signal.addEventListener('abort', resolve)
        })
        return reject({ code: 'NEVER' })
      },
      {
        holdLimitMs: 60_000,
        executionBudgetMs: 30_000,
        retry: { mode: 'none', deadLetterDestination: 'orders.dead' },
      },
    )
    order('a')
    await subject.start()
    await clock.advance(60_001)
    expect(subject.counts().returned).toBe(1)
    await subject.stop()
  })

  it('on a confirm timeout leaves the original unsettled and republishes the same hop', async () => {
    const { broker, clock, consumer, order, waiting } = bench([{ name: 'orders.dead', deduplicate: true }])
    const subject = consumer(never, { publishTimeoutMs: 1000 })
    const confirm = broker.faults.holdConfirms()
    order('a')
    await subject.start()
    await clock.advance(20_000)
    expect(broker.count('orders').unsettled).toBe(1)
    confirm()
    await clock.advance(60_000)
    expect(subject.counts()).toMatchObject({ deliveries: 1, acked_dead_letter: 1 })
    expect(waiting('orders.dead')).toHaveLength(1)
    await subject.stop()
  })

  it('records the handoff duration and the reason for the intake pause', async () => {
    const { broker, clock, consumer, order } = bench()
    const recorded: (readonly [string, boolean, unknown])[] = []
    const gauges = new Map<unknown, () => number | undefined>()
    const telemetry: Telemetry = {
      ...noTelemetry,
      record: ({ name }, value, attributes) => recorded.push([name, value > 0, attributes?.outcome]),
      observe(_instrument, read, attributes) {
        gauges.set(attributes?.reason, read)
        return () => undefined
      },
    }
    const subject = consumer(never, { telemetry })
    broker.faults.failNextPublish({ status: 'rejected' })
    order('a')
    await subject.start()
    await clock.advance(1)
    expect([gauges.get('handoff')?.(), gauges.get('store')?.()]).toEqual([1, 0])
    await clock.advance(1000)
    const handoffs = recorded.filter(([name]) => name === 'litebus.consumer.handoff.duration')
    expect(handoffs).toEqual([['litebus.consumer.handoff.duration', true, 'confirmed']])
    expect(gauges.get('handoff')?.()).toBe(0)
    await subject.stop()
  })
})

it('on a hung publish treats it as ambiguous after the timeout and republishes', async () => {
  const { clock, consumer, order, transport, waiting } = bench()
  let published = 0
  const subject = consumer(never, {
    transport: {
      ...transport,
      publisher: {
        publish(messages, options) {
          published += 1
          return published === 1
            ? new Promise(() => undefined)
            : transport.publisher.publish(messages, options)
        },
      },
    },
    publishTimeoutMs: 1000,
  })
  order('a')
  await subject.start()
  await clock.advance(5999)
  expect([published, subject.pausedBy]).toEqual([1, []])
  await clock.advance(10_000)
  expect(published).toBe(2)
  expect(waiting('orders.dead')).toHaveLength(1)
  expect(subject.counts()).toMatchObject({ acked_dead_letter: 1, inFlight: 0 })
  await subject.stop()
})
