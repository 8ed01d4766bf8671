import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { noTelemetry, silentLogger, type Transport } from '@litebus/core'
import { createDeliveryLedger, type DeliveryLedger } from '@litebus/core/internal'
import type { Delivery, TransportCapabilities } from '@litebus/core/adapter'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { createDeliveryPipeline, settleDelivery, type DeliveryPipeline } from '../src/index.ts'
import { createSettlementBudget } from '../src/settle-delivery.ts'

/** A message of the fake broker: its name and delivery count. */
interface Sent {
  readonly name: string
  readonly times?: number
  /** Whether the broker gives it an id. */
  readonly hasId?: boolean
}

interface Behaviour {
  readonly fails?: number
  readonly maxInFlight?: number
  /** The broker's answer to the first ack. */
  readonly firstAck?: Promise<'unknown'>
}

interface Bench {
  readonly pipeline: DeliveryPipeline
  /** Delivers messages of one key at once. */
  readonly deliver: (...sent: readonly Sent[]) => void
  /** Events in order: names of handled messages, and of requeued ones prefixed with `<`. */
  readonly done: string[]
  /** Drops the connection, which revokes its deliveries. */
  readonly lose: () => void
  readonly advance: (ms: number) => Promise<void>
}

/** A scripted broker, and a pipeline that requeues the first message `fails` times. */
async function bench(
  capabilities: Partial<TransportCapabilities> = {},
  { fails = 1, maxInFlight = 10, firstAck }: Behaviour = {},
): Promise<Bench> {
  const clock = manualClock()
  const done: string[] = []
  const memory = memoryTransport({ broker: memoryBroker({ clock }) })
  let ledger: DeliveryLedger<Sent> | undefined
  let lose = (): void => undefined
  const consumer: Transport['consumer'] = {
    subscribe({ onRevoked }, onDelivery) {
      lose = () => {
        ledger?.revokeAll()
      }
      const settled = Promise.resolve('settled' as const)
      ledger = createDeliveryLedger<Sent>({
        maxInFlight,
        clock,
        onDelivery,
        onRevoked,
        onFault: (fault) => {
          throw fault
        },
        driver: {
          accept: () => (done.length === 1 ? firstAck : undefined) ?? settled,
          discard: () => settled,
          returnToQueue: ({ name }) => {
            done.push(`<${name}`)
            return settled
          },
        },
      })
      return Promise.resolve({
        state: 'consuming',
        pause: () => Promise.resolve(),
        resume: () => Promise.resolve(),
        stop: () => Promise.resolve({ unsettled: 0 }),
      })
    },
  }
  const budget = createSettlementBudget(1000, clock)
  let failures = 0
  const pipeline = createDeliveryPipeline({
    transport: {
      ...memory,
      consumer,
      capabilitiesOf: (name) => ({
        ...memory.capabilitiesOf(name),
        orderedStream: true,
        pausable: false,
        ...capabilities,
      }),
    },
    source: 'orders',
    maxInFlight,
    prefetch: 10,
    settlementBudgetMs: 1000,
    restartDelayMs: 1000,
    handle: (delivery: Delivery) => {
      const { name } = JSON.parse(Buffer.from(delivery.message.body).toString()) as Sent
      if (name === 'first' && failures++ < fails) return settleDelivery(delivery, { act: 'return' }, budget)
      done.push(name)
      return settleDelivery(delivery, { act: 'accept' }, budget)
    },
    logger: silentLogger,
    telemetry: noTelemetry,
    clock,
  })
  await pipeline.start()
  return {
    pipeline,
    done,
    lose: () => {
      lose()
    },
    advance: (ms) => clock.advance(ms),
    deliver(...sent) {
      for (const one of sent) {
        const { name, times = 1, hasId = true } = one
        ledger?.add(one, {
          redelivered: times > 1,
          deliveryCount: times,
          ...(hasId ? { deliveryId: name } : {}),
          message: {
            destination: 'orders',
            orderingKey: 'key',
            body: Buffer.from(JSON.stringify({ name })),
            headers: {},
          },
        })
      }
    },
  }
}

const again = (name: string, times = 2): Sent => ({ name, times })

describe('a delivery prefetched from an ordered source behind a requeued one of its key', () => {
  it.each([
    { ids: 'with ids', hasId: true },
    { ids: 'without ids', hasId: false },
  ])('is held, $ids, and handled in order after the first is redelivered', async ({ hasId }) => {
    const { pipeline, deliver, done, advance } = await bench()
    deliver({ name: 'first', hasId }, { name: 'second', hasId })
    await advance(1)
    deliver({ name: 'third', hasId })
    await advance(1)
    expect(done).toEqual(['<first'])
    deliver({ name: 'first', times: 2, hasId }, { name: 'fourth', hasId })
    await advance(1)
    expect(done).toEqual(['<first', 'first', 'second', 'third', 'fourth'])
    await pipeline.stop()
  })

  it('is held however often the first is requeued', async () => {
    const { pipeline, deliver, done, advance } = await bench({}, { fails: 2 })
    deliver({ name: 'first' }, { name: 'second' })
    await advance(1)
    deliver(again('first'))
    await advance(1)
    deliver(again('first', 3))
    await advance(1)
    expect(done).toEqual(['<first', '<first', 'first', 'second'])
    await pipeline.stop()
  })

  it('is requeued after a second, and handled if redelivered before the first, which is presumed gone', async () => {
    const { pipeline, deliver, done, advance } = await bench()
    deliver({ name: 'first' }, { name: 'second' })
    await advance(999)
    expect(done).toEqual(['<first'])
    await advance(2)
    expect(done).toEqual(['<first', '<second'])
    deliver(again('second'), { name: 'third' })
    await advance(1)
    expect(done).toEqual(['<first', '<second', 'second', 'third'])
    await pipeline.stop()
  })

  it('is requeued at once if it would use the slot needed by the awaited redelivery', async () => {
    const { pipeline, deliver, done, advance } = await bench({}, { maxInFlight: 2 })
    deliver({ name: 'first' }, { name: 'second' }, { name: 'third' })
    await advance(1)
    expect(done).toEqual(['<first', '<third'])
    deliver(again('first'), again('third'))
    await advance(1)
    expect(done.slice(2)).toEqual(['first', 'second', 'third'])
    await pipeline.stop()
  })

  it('is handled at once after a lost connection, since another instance may have handled the first', async () => {
    const { pipeline, deliver, done, advance, lose } = await bench()
    deliver({ name: 'first' }, { name: 'second' })
    await advance(1)
    lose()
    deliver(again('second'), { name: 'third' })
    await advance(1)
    expect(done).toEqual(['<first', 'second', 'third'])
    await pipeline.stop()
  })

  it('is not taken for the awaited redelivery of another message without an id', async () => {
    const { pipeline, deliver, done, advance } = await bench()
    deliver({ name: 'first', hasId: false })
    await advance(1)
    deliver({ name: 'second', times: 2, hasId: false }, { name: 'first', times: 2, hasId: false })
    await advance(1)
    expect(done).toEqual(['<first', 'first', 'second'])
    await pipeline.stop()
  })

  it.each([
    { ids: 'with ids', hasId: true },
    { ids: 'without ids', hasId: false },
  ])('follows a redelivery that came before the unknown result of its ack, $ids', async ({ hasId }) => {
    const ack = Promise.withResolvers<'unknown'>()
    const { pipeline, deliver, done, advance } = await bench({}, { fails: 0, firstAck: ack.promise })
    deliver({ name: 'first', hasId }, { name: 'second', hasId })
    await advance(1)
    deliver({ name: 'first', times: 2, hasId }, { name: 'third', hasId })
    ack.resolve('unknown')
    await advance(5000)
    expect(done).toEqual(['first', 'first', 'second', 'third'])
    await pipeline.stop()
  })

  it('is requeued on stop', async () => {
    const { pipeline, deliver, done, advance } = await bench()
    deliver({ name: 'first' }, { name: 'second' })
    await advance(1)
    const stopping = pipeline.stop({ budgetMs: 500, graceMs: 100 })
    await advance(500)
    expect([done, (await stopping).unsettled]).toEqual([['<first', '<second'], 0])
  })

  it.each([
    { where: 'the first may be with another consumer', capabilities: { orderedStream: false } },
    {
      where: 'the transport itself keeps the position of a requeued message',
      capabilities: { pausable: true },
    },
  ])('is handled where $where', async ({ capabilities }) => {
    const { pipeline, deliver, done, advance } = await bench(capabilities)
    deliver({ name: 'first' })
    await advance(1)
    deliver({ name: 'second' })
    await advance(1)
    expect(done).toEqual(['<first', 'second'])
    await pipeline.stop()
  })

  it.each([{ deliveryLimit: 3 }, { deliveryLimit: 3, orderedStream: false }])(
    'is not requeued with a message past the delivery limit: %j',
    async (capabilities) => {
      const { pipeline, deliver, done, advance } = await bench(capabilities)
      deliver({ name: 'first', times: 4 }, { name: 'second', times: 4 })
      await advance(1)
      expect(done).toEqual(['<first', 'second'])
      await pipeline.stop()
    },
  )
})
