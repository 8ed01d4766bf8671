import { describe, expect, it } from '@jest/globals'
import { noTelemetry } from '@litebus/core'
import { publishFailures, sleep, type PublishOutcome } from '@litebus/core/adapter'
import { answering, bench, id, orderPlaced, type Bench } from '../arrange.ts'

const confirmed: PublishOutcome = { status: 'confirmed' }
const full: PublishOutcome = { status: 'rejected', failure: publishFailures.brokerRefused }
const invalid: PublishOutcome = { status: 'rejected', failure: publishFailures.messageTooLarge }

async function enqueue({ outbox }: Bench, count: number): Promise<void> {
  const numbers = Array.from({ length: count }, (_, index) => index + 1)
  await outbox.enqueueBatch(
    numbers.map((number) => ({
      contract: orderPlaced,
      message: { id: String(number) },
      options: { messageId: id(number) },
    })),
  )
}

describe('a destination that rejects every message', () => {
  it.each([
    ['is full', publishFailures.brokerRefused],
    ['does not exist', publishFailures.destinationMissing],
    ['routes to no queue', publishFailures.unroutable],
    ['denies access', { category: 'AUTHORIZATION', code: 'ACCESS_REFUSED' } as const],
  ])(
    'because it %s uses no attempts for an hour, and receives all messages after it recovers',
    async (_name, failure) => {
      const subject = bench()
      const { clock, logged, relay, storage, transport } = subject
      await enqueue(subject, 90)
      let refuses = true
      let calls = 0
      const relaying = relay({
        maxAttempts: 2,
        transport: answering(transport, () => {
          calls += 1
          return refuses ? { status: 'rejected', failure } : confirmed
        }),
      })
      relaying.start()
      for (let minute = 0; minute < 60; minute++) await clock.advance(60_000)
      expect(await storage.outbox.statusCounts()).toMatchObject({ awaiting: 90, parked: 0 })
      expect((await storage.outbox.get(id(1)))?.attempts).toBe(0)
      // The first batch, and then at most one message every 7.5 s.
      expect(calls).toBeLessThan(90 + 520)
      const told = logged.filter(({ message }) => message.startsWith('destination refuses'))
      expect(told[0]?.fields).toEqual({ destination: 'orders', code: failure.code, count: 1 })
      expect(told.length).toBeLessThanOrEqual(60)
      refuses = false
      await clock.advance(60_000)
      await relaying.stop()
      expect(await storage.outbox.statusCounts()).toMatchObject({
        awaiting: 0,
        leased: 0,
        retryScheduled: 0,
        parked: 0,
      })
      expect(logged.at(-1)?.message).toBe('destination takes messages again')
    },
  )

  it('receives all messages again even if each confirm arrives after the next trial has begun', async () => {
    const subject = bench()
    const { clock, relay, storage, transport } = subject
    await enqueue(subject, 90)
    const quick = answering(transport, (_, call) => (call === 1 ? full : confirmed))
    const relaying = relay({
      transport: {
        ...quick,
        publisher: {
          publish: (messages) => sleep(clock, 2000).then(() => quick.publisher.publish(messages)),
        },
      },
    })
    relaying.start()
    await clock.advance(15_000)
    expect(await storage.outbox.statusCounts()).toMatchObject({ awaiting: 0, leased: 0 })
    await relaying.stop()
  })

  it('shows in the gauge of open breakers for as long as messages wait for it', async () => {
    const subject = bench()
    const { clock, relay, storage, transport } = subject
    await enqueue(subject, 1)
    const gauges = new Map<string, () => number | undefined>()
    const relaying = relay({
      transport: answering(transport, () => full),
      telemetry: {
        ...noTelemetry,
        observe({ name }, read) {
          gauges.set(name, read)
          return () => gauges.delete(name)
        },
      },
    })
    const open = gauges.get('litebus.transport.circuit_breaker.open')
    relaying.start()
    for (let look = 0; look < 20; look++) {
      await clock.advance(7000)
      expect(open?.()).toBe(1)
    }
    await storage.outbox.purge({ ids: [id(1)] })
    await clock.advance(60_000)
    expect(open?.()).toBe(0)
    await relaying.stop()
  })

  it('blocks no other destination or routing key', async () => {
    const subject = bench()
    const { relay, transport } = subject
    await enqueue(subject, 4)
    const taken: string[] = []
    const relaying = relay({
      routing: {
        resolve: ({ id: messageId }) => ({
          destination: 'orders',
          routingKey: messageId === id(1) ? 'nobody' : 'someone',
        }),
      },
      transport: answering(transport, ({ messageId, routingKey }) => {
        if (routingKey === 'nobody') return { status: 'rejected', failure: publishFailures.unroutable }
        taken.push(messageId)
        return confirmed
      }),
    })
    expect(await relaying.processPending()).toMatchObject({ released: 1, succeeded: 3 })
    expect(taken).toEqual([id(2), id(3), id(4)])
  })

  it('because of a single message has that message retried at growing intervals, and receives the others', async () => {
    const subject = bench()
    const { clock, relay, storage, transport } = subject
    await enqueue(subject, 1)
    let refusals = 0
    const relaying = relay({
      transport: answering(transport, ({ messageId }) => {
        if (messageId !== id(1)) return confirmed
        refusals += 1
        return full
      }),
    })
    relaying.start()
    for (let number = 2; number < 200; number++) {
      await subject.outbox.enqueue(orderPlaced, { id: String(number) })
      await clock.advance(1000)
    }
    await clock.advance(20_000)
    await relaying.stop()
    expect(await storage.outbox.statusCounts()).toMatchObject({
      awaiting: 1,
      leased: 0,
      retryScheduled: 0,
      parked: 0,
    })
    expect(refusals).toBeLessThan(40)
  })

  it('or never responds gets one message at a time, and no duplicates of the others', async () => {
    const subject = bench()
    const { clock, relay, storage, transport } = subject
    await enqueue(subject, 20)
    let answers = false
    let copies = 0
    const relaying = relay({
      transport: answering(transport, () => {
        copies += 1
        return answers ? confirmed : { status: 'ambiguous', failure: publishFailures.timeout }
      }),
    })
    relaying.start()
    for (let minute = 0; minute < 10; minute++) await clock.advance(60_000)
    expect(copies).toBeLessThan(150)
    expect((await storage.outbox.statusCounts()).parked).toBeLessThanOrEqual(12)
    answers = true
    await clock.advance(600_000)
    await relaying.stop()
    expect(await storage.outbox.statusCounts()).toMatchObject({ awaiting: 0, retryScheduled: 0 })
  })

  it('is distinguished from a message that is permanently rejected', async () => {
    const subject = bench()
    const { relay, transport } = subject
    await enqueue(subject, 2)
    const relaying = relay({
      transport: answering(transport, ({ messageId }) => (messageId === id(1) ? invalid : confirmed)),
    })
    expect(await relaying.processPending()).toMatchObject({ deadLettered: 1, succeeded: 1 })
  })
})

it('logs that messages are waiting when the transport has been closed', async () => {
  const subject = bench()
  await enqueue(subject, 1)
  await subject.transport.close()
  expect(await subject.relay().processPending()).toMatchObject({ released: 1 })
  expect(subject.logged).toMatchObject([
    { message: 'message skipped', fields: { messageId: id(1), code: 'TRANSPORT_CLOSED' } },
  ])
})

describe('a destination that rejects messages with distinct routing keys', () => {
  it('is logged once a minute', async () => {
    const { clock, logged, outbox, relay, transport } = bench()
    await outbox.enqueueBatch(
      Array.from({ length: 50 }, () => ({ contract: orderPlaced, message: { id: '1' } })),
    )
    const subject = relay({
      transport: answering(transport, () => ({
        status: 'rejected',
        failure: { category: 'DEPENDENCY', code: 'NOT_FOUND' },
      })),
      routing: { resolve: (message) => ({ destination: 'events', routingKey: `order.${message.id}` }) },
    })
    subject.start()
    await clock.advance(90_000)
    await subject.stop()
    expect(logged.filter(({ message }) => message.startsWith('destination refuses'))).toHaveLength(2)
  })
})
