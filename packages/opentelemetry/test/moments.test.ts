import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { createConsumer } from '@litebus/consumer'
import {
  defineContract,
  defineHandler,
  silentLogger,
  StoreUnavailableError,
  type MessageStore,
  type InboxStore,
} from '@litebus/core'
import { allInstruments } from '@litebus/core/internal'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createIngress } from '@litebus/ingress'
import { createOutbox, createOutboxProcessor, type OutboxProcessorOptions } from '@litebus/outbox'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { openTelemetry } from '../src/index.ts'
import { sdkRecorder } from '../../../integration-tests/support/telemetry/sdk-recorder.ts'
import { withDeliveries } from '../../../integration-tests/support/transports/altered-transport.ts'

const orderPlaced = defineContract<{ id: number }>({ name: 'order-placed', version: 1 })

let sdk: ReturnType<typeof sdkRecorder>

beforeEach(() => {
  sdk = sdkRecorder()
})
afterEach(() => sdk.close())

/** Every counter and histogram of the catalogue that has moved, with its sum or count. */
async function moved(): Promise<Readonly<Record<string, number>>> {
  const values: [string, number][] = []
  for (const { name, kind } of allInstruments) {
    const value = kind === 'gauge' ? undefined : await sdk.valueOf(name)
    if (value !== undefined) values.push([name, value])
  }
  return Object.fromEntries(values)
}

const routing = { resolve: () => ({ destination: 'billing' }) }

/** Outbox and broker of one service. */
function parts() {
  const clock = manualClock()
  const telemetry = openTelemetry(sdk.providers)
  const storage = memoryStorage({ clock })
  const broker = memoryBroker({ clock, queues: [{ name: 'billing' }, { name: 'billing.dead' }] })
  const transport = memoryTransport({ broker })
  const common = { clock, telemetry, logger: silentLogger }
  const outbox = createOutbox({ store: storage.outbox, contracts: [orderPlaced] })
  return { clock, storage, broker, transport, common, outbox }
}

/** The same with its relay. */
function bench(relayOptions: Partial<OutboxProcessorOptions<never>> = {}) {
  const made = parts()
  const { common, storage, transport } = made
  const relay = createOutboxProcessor({
    ...common,
    store: storage.outbox,
    transport,
    routing,
    ...relayOptions,
  })
  return { ...made, relay }
}

describe('of all counters and histograms', () => {
  it('those of its way move for a message that is published, accepted and handled', async () => {
    const { clock, storage, transport, common, outbox, relay } = bench()
    const inbox = createInbox({ store: storage.inbox, contracts: [orderPlaced] })
    const ingress = createIngress({
      ...common,
      transport,
      source: 'billing',
      allowLossyDiscards: true,
      inbox,
      contracts: [orderPlaced],
    })
    const handler = defineHandler({ contract: orderPlaced, handle: () => undefined })
    const worker = createInboxProcessor({ ...common, store: storage.inbox, handlers: [handler] })
    await ingress.start()
    await outbox.enqueue(orderPlaced, { id: 1 })
    await relay.processPending()
    await clock.advance(1)
    await worker.processPending()
    expect(await moved()).toEqual({
      'litebus.outbox.processor.passes': 1,
      'litebus.outbox.processor.leases_acquired': 1,
      'litebus.outbox.processor.published': 1,
      'litebus.outbox.processor.dispatch_duration': 1,
      'messaging.client.sent.messages': 1,
      'messaging.client.operation.duration': 1,
      'messaging.client.consumed.messages': 1,
      'messaging.process.duration': 1,
      'litebus.consumer.settlements': 1,
      'litebus.inbox.processor.passes': 1,
      'litebus.inbox.processor.leases_acquired': 1,
      'litebus.inbox.processor.succeeded': 1,
      'litebus.inbox.processor.dispatch_duration': 1,
      'litebus.inbox.group.run_duration': 1,
    })
    await Promise.all([ingress.stop(), relay.stop(), worker.stop()])
  })

  it('those of a retry and a dead letter move for a delivery that fails twice, and a duplicate is one', async () => {
    const { clock, storage, transport, common, broker } = bench()
    const consumer = createConsumer({
      ...common,
      transport,
      source: 'billing',
      dedup: { store: storage.dedup, scope: 'billing' },
      retry: {
        mode: 'retryDestination',
        ordering: 'allowReorder',
        retryDestination: 'billing',
        maxAttempts: 2,
        deadLetterDestination: 'billing.dead',
        backoff: { initialDelayMs: 1, maxDelayMs: 1 },
      },
      handlers: [
        defineHandler({
          contract: orderPlaced,
          handle({ id }) {
            if (id < 0) throw new Error('refused')
          },
        }),
      ],
    })
    await consumer.start()
    const publish = (messageId: string, id: number) =>
      transport.publisher.publish([
        {
          destination: 'billing',
          messageId,
          body: Buffer.from(JSON.stringify({ id })),
          headers: { 'litebus-contract-name': 'order-placed', 'litebus-contract-version': '1' },
        },
      ])
    await publish('a', -1)
    await clock.advance(100)
    expect(broker.peek('billing.dead')).toHaveLength(1)
    expect(await moved()).toEqual({
      'messaging.client.consumed.messages': 2,
      'messaging.process.duration': 2,
      'litebus.consumer.settlements': 2,
      'messaging.client.sent.messages': 2,
      'messaging.client.operation.duration': 2,
      'litebus.consumer.handoff.duration': 2,
      'litebus.messages.given_up': 1,
    })
    await publish('b', 1)
    await publish('b', 1)
    await clock.advance(100)
    expect(await moved()).toMatchObject({
      'messaging.client.consumed.messages': 4,
      'litebus.consumer.duplicates': 1,
    })
    await consumer.stop()
  })

  it('those of trouble move for a store that cannot be asked, and for a message that fails for good', async () => {
    const { clock, storage, common } = bench()
    const store = storage.inbox as InboxStore
    let isGone = false
    const inbox = createInbox({ store, contracts: [orderPlaced] })
    const handler = defineHandler({
      contract: orderPlaced,
      handle() {
        throw new Error('refused')
      },
    })
    const worker = createInboxProcessor({
      ...common,
      store: {
        ...store,
        lease: (request) => (isGone ? Promise.reject(new Error('gone')) : store.lease(request)),
      },
      handlers: [handler],
      maxAttempts: 1,
    })
    await inbox.accept(orderPlaced, { id: 1 }, { orderingKey: 'customer 7' })
    worker.start()
    await clock.advance(10)
    expect(await moved()).toEqual({
      'litebus.inbox.processor.passes': 1,
      'litebus.inbox.processor.leases_acquired': 1,
      'litebus.inbox.processor.dead_lettered': 1,
      'litebus.inbox.processor.dispatch_duration': 1,
      'litebus.inbox.group.run_duration': 1,
      'litebus.messages.given_up': 1,
    })
    isGone = true
    await clock.advance(1500)
    expect((await moved())['litebus.inbox.processor.loop_errors']).toBeGreaterThan(0)
    await worker.stop()
  })
})

describe('an acknowledgement that the broker does not get', () => {
  it('is counted only after the inbox has accepted', async () => {
    const { clock, storage, transport, common, outbox, relay } = bench()
    let isGone = true
    let refusals = 1
    const store = storage.inbox as InboxStore
    const ingress = createIngress({
      ...common,
      transport: withDeliveries(transport, (delivery) => ({
        ...delivery,
        accept: () => (refusals-- > 0 ? Promise.resolve('notSent') : delivery.accept()),
      })),
      source: 'billing',
      allowLossyDiscards: true,
      inbox: createInbox({
        store: {
          ...store,
          append: (...given) =>
            isGone ? Promise.reject(new StoreUnavailableError('gone')) : store.append(...given),
        },
        contracts: [orderPlaced],
      }),
      contracts: [orderPlaced],
    })
    await ingress.start()
    await outbox.enqueue(orderPlaced, { id: 1 })
    await relay.processPending()
    await clock.advance(100)
    expect(ingress.counts().deliveries).toBeGreaterThan(0)
    expect(await sdk.valueOf('ingress.ack_failed_after_accept')).toBeUndefined()
    isGone = false
    await clock.advance(60_000)
    expect(ingress.counts()).toMatchObject({ acked: 1, inFlight: 0 })
    expect(await sdk.valueOf('ingress.ack_failed_after_accept')).toBe(1)
    await Promise.all([ingress.stop(), relay.stop()])
  })
})

describe('of an outbox', () => {
  /** A relay whose store can be changed. */
  function relayWith(change: (store: MessageStore) => Partial<MessageStore>) {
    const { clock, storage, broker, transport, common, outbox } = parts()
    const store = storage.outbox as MessageStore
    const relay = createOutboxProcessor({
      ...common,
      store: { ...store, ...change(store) },
      transport,
      routing,
      maxAttempts: 2,
    })
    return { clock, broker, outbox, relay }
  }
  const valuesOf = (...names: string[]) =>
    Promise.all(names.map((name) => sdk.valueOf(`litebus.outbox.${name}`)))
  const unstored = ['lease_lost', 'persist_skipped', 'persist_rejected', 'persist_failed', 'published'].map(
    (name) => `processor.${name}`,
  )

  it('counters tell an outcome under a lost lease from one that the store could not be told', async () => {
    let isLost = true
    const { outbox, relay } = relayWith(() => ({
      settle: (outcomes) =>
        isLost
          ? Promise.resolve(outcomes.map(() => 'leaseLost' as const))
          : Promise.reject(new Error('no answer')),
    }))
    await outbox.enqueue(orderPlaced, { id: 1 })
    await relay.processPending()
    expect(await valuesOf(...unstored)).toEqual([1, 1, 1, undefined, undefined])
    isLost = false
    await outbox.enqueue(orderPlaced, { id: 2 })
    await relay.processPending()
    expect(await valuesOf(...unstored)).toEqual([1, 1, 1, 1, undefined])
    await relay.stop()
  })

  it('counters and gauges show a message that fails twice, and then a store that cannot be asked', async () => {
    let isGone = false
    const gone = () => Promise.reject(new StoreUnavailableError('gone'))
    const { clock, broker, outbox, relay } = relayWith((store) => ({
      lease: (request) => (isGone ? gone() : store.lease(request)),
      queueStatistics: () => (isGone ? gone() : store.statusCounts()),
      isWorkSignalDegraded: () => isGone,
    }))
    const shown = async () => {
      return valuesOf(
        'processor.state',
        'queue.depth',
        'queue.oldest_age',
        'keys.blocked',
        'work_signal.degraded',
      )
    }
    const trouble = () => valuesOf('processor.loop_errors', 'diagnostics.unavailable')
    // An attempt publishes once more where it gets no answer.
    broker.faults.failNextPublish({ status: 'ambiguous', times: 4 })
    await outbox.enqueue(orderPlaced, { id: 1 }, { orderingKey: 'customer 7' })
    relay.start()
    await clock.advance(60_000)
    expect(await valuesOf('processor.failed', 'processor.dead_lettered')).toEqual([1, 1])
    expect(await shown()).toEqual([0, 1, 0, 1, 0])
    expect(await trouble()).toEqual([undefined, undefined])
    isGone = true
    await clock.advance(61_000)
    expect(await shown()).toEqual([0, 1, 0, 1, 1])
    expect(await trouble()).toEqual([expect.any(Number), expect.any(Number)])
    await relay.stop()
  })
})

describe('of the gauges', () => {
  it('those of a processor show its state, its blocked keys and its work signal', async () => {
    const { clock, storage, common } = bench()
    const store = storage.inbox as InboxStore
    let isDegraded = false
    const inbox = createInbox({ store, contracts: [orderPlaced] })
    const worker = createInboxProcessor({
      ...common,
      store: { ...store, isWorkSignalDegraded: () => isDegraded },
      handlers: [
        defineHandler({
          contract: orderPlaced,
          handle() {
            throw new Error('refused')
          },
        }),
      ],
      maxAttempts: 1,
    })
    const shown = async () => {
      const names = ['processor.state', 'keys.blocked', 'work_signal.degraded', 'queue.oldest_age']
      return Promise.all(names.map((name) => sdk.valueOf(`litebus.inbox.${name}`)))
    }
    worker.start()
    expect(await shown()).toEqual([0, 0, 0, 0])
    await inbox.accept(orderPlaced, { id: 1 }, { orderingKey: 'customer 7' })
    await clock.advance(1000)
    await worker.pause()
    await inbox.accept(orderPlaced, { id: 2 })
    isDegraded = true
    await clock.advance(20_000)
    expect(await shown()).toEqual([1, 1, 1, 20_000])
    await worker.stop()
    expect(await shown()).toEqual([3, 0, 0, 0])
  })

  it('those of a source show what is held, and why it stands still', async () => {
    const { clock, common, broker, transport, outbox, relay } = bench()
    const work = Promise.withResolvers<undefined>()
    const consumer = createConsumer({
      ...common,
      transport,
      source: 'billing',
      retry: { deadLetterDestination: 'billing.dead' },
      handlers: [defineHandler({ contract: orderPlaced, handle: () => work.promise })],
    })
    const shown = () =>
      Promise.all([
        sdk.valueOf('litebus.consumer.in_flight'),
        sdk.valueOf('litebus.consumer.intake.paused', { reason: 'handoff' }),
        sdk.valueOf('litebus.consumer.intake.paused'),
      ])
    await consumer.start()
    await outbox.enqueue(orderPlaced, { id: 1 })
    await relay.processPending()
    expect(await shown()).toEqual([1, 0, 0])
    // Its dead letter cannot be published for a while.
    broker.faults.failNextPublish({ status: 'unavailable', times: 3 })
    work.reject(new Error('refused'))
    await clock.advance(1)
    expect(await shown()).toEqual([1, 1, 1])
    await clock.advance(60_000)
    expect(broker.peek('billing.dead')).toHaveLength(1)
    expect(await shown()).toEqual([0, 0, 0])
    await Promise.all([consumer.stop(), relay.stop()])
  })

  it('those of the breakers show a broker that takes nothing', async () => {
    const { clock, broker, outbox, relay } = bench({ circuitBreaker: { failureThreshold: 1 } })
    const shown = () =>
      Promise.all(
        ['open', 'failure_count'].map((name) => sdk.valueOf(`litebus.transport.circuit_breaker.${name}`)),
      )
    broker.faults.failNextPublish({ status: 'unavailable' })
    await outbox.enqueue(orderPlaced, { id: 1 })
    await relay.processPending()
    expect(await shown()).toEqual([1, 1])
    await clock.advance(60_000)
    await relay.processPending()
    expect(await shown()).toEqual([0, 0])
    await relay.stop()
  })
})
