import { metrics } from '@opentelemetry/api'
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { defineContract, defineHandler, StoreUnavailableError, type InboxStore } from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { memoryStorage } from '@litebus/storage-memory'
import { openTelemetry } from '../src/index.ts'
import { sdkRecorder } from '../../../integration-tests/support/telemetry/sdk-recorder.ts'

const orderPlaced = defineContract<{ id: number }>({ name: 'order-placed', version: 1 })

let sdk: ReturnType<typeof sdkRecorder>

beforeEach(() => {
  sdk = sdkRecorder()
})
afterEach(() => sdk.close())

/** An inbox whose store can be changed. */
function inboxWith(change: (store: InboxStore) => Partial<InboxStore> = () => ({})) {
  const clock = manualClock()
  const storage = memoryStorage({ clock })
  const inbox = createInbox({ store: storage.inbox, contracts: [orderPlaced] })
  const given = storage.inbox as InboxStore
  const handled: number[] = []
  const worker = createInboxProcessor({
    store: { ...given, ...change(given) },
    clock,
    telemetry: openTelemetry(sdk.providers),
    handlers: [
      defineHandler({
        contract: orderPlaced,
        handle: ({ id }) => {
          handled.push(id)
          if (id < 0) throw new Error('refused')
        },
      }),
    ],
  })
  return { clock, inbox, worker, handled }
}

const processor = (name: string) => `litebus.inbox.processor.${name}`

/** Every counter of a processor that has moved. */
async function moved() {
  const names = [
    'passes',
    'succeeded',
    'failed',
    'dead_lettered',
    'loop_errors',
    'leases_acquired',
    'lease_lost',
    'persist_skipped',
    'persist_rejected',
    'persist_failed',
  ]
  const values = await Promise.all(names.map(async (name) => [name, await sdk.valueOf(processor(name))]))
  return Object.fromEntries(values.filter(([, value]) => value !== undefined)) as Record<string, number>
}

describe('the counters of a processor', () => {
  it('count what succeeded and what failed', async () => {
    const { inbox, worker } = inboxWith()
    await inbox.accept(orderPlaced, { id: 1 })
    await inbox.accept(orderPlaced, { id: -1 })
    await worker.processPending()
    expect(await moved()).toEqual({ passes: 1, leases_acquired: 2, succeeded: 1, failed: 1 })
    expect(await sdk.valueOf(processor('dispatch_duration'), { 'litebus.contract': orderPlaced.name })).toBe(
      2,
    )
    await worker.stop()
  })

  it('count an outcome under a lost lease as skipped and rejected', async () => {
    const { inbox, worker } = inboxWith(() => ({
      settle: (outcomes) => Promise.resolve(outcomes.map(() => 'leaseLost' as const)),
    }))
    await inbox.accept(orderPlaced, { id: 1 })
    await worker.processPending()
    expect(await moved()).toEqual({
      passes: 1,
      leases_acquired: 1,
      lease_lost: 1,
      persist_skipped: 1,
      persist_rejected: 1,
    })
    await worker.stop()
  })

  it('count an outcome that the store could not be told apart from a failure', async () => {
    const { inbox, worker } = inboxWith(() => ({
      settle: () => Promise.reject(new Error('no answer')),
    }))
    await inbox.accept(orderPlaced, { id: 1 })
    await worker.processPending()
    expect(await moved()).toMatchObject({ passes: 1, persist_failed: 1 })
    expect(await moved()).not.toHaveProperty('failed')
    await worker.stop()
  })
})

describe('the gauges of a queue', () => {
  it('have values where collections are more than a minute apart', async () => {
    const { clock, inbox, worker } = inboxWith()
    await inbox.accept(orderPlaced, { id: 1 }, { visibility: { afterMs: 3_600_000 } })
    worker.start()
    await clock.advance(60_100)
    expect(
      await sdk.valueOf('litebus.inbox.queue.depth', {
        'litebus.inbox.status': 'Delayed',
        'litebus.group': 'default',
      }),
    ).toBe(1)
    await worker.stop()
  })

  it('outlive an outage of the store, which is counted, and are up to date again after it', async () => {
    let isGone = false
    const { clock, inbox, worker } = inboxWith((store) => ({
      queueStatistics: () =>
        isGone ? Promise.reject(new StoreUnavailableError('gone')) : store.queueStatistics(),
    }))
    for (const id of [1, 2, 3])
      await inbox.accept(orderPlaced, { id }, { visibility: { afterMs: 3_600_000 } })
    const depth = () =>
      sdk.valueOf('litebus.inbox.queue.depth', {
        'litebus.inbox.status': 'Delayed',
        'litebus.group': 'default',
      })
    const unavailable = () => sdk.valueOf('litebus.inbox.diagnostics.unavailable')
    expect(await depth()).toBe(3)
    isGone = true
    await inbox.accept(orderPlaced, { id: 4 }, { visibility: { afterMs: 3_600_000 } })
    await clock.advance(61_000)
    expect(await depth()).toBe(3)
    isGone = false
    expect(await depth()).toBe(4)
    expect(await unavailable()).toBe(1)
    await worker.stop()
  })
})

it('shows the highest value of parts that have the same gauge, whichever came first', async () => {
  const telemetry = openTelemetry(sdk.providers)
  const open = { scope: 'LiteBus.Transport', name: 'open' } as const
  telemetry.observe(open, () => 1, { broker: 'amqp', side: 'publish' })
  telemetry.observe(open, () => 0, { side: 'publish', broker: 'amqp' })
  telemetry.observe(open, () => 0, { broker: 'kafka' })
  expect(await sdk.valueOf('open', { broker: 'amqp' })).toBe(1)
  expect(await sdk.valueOf('open', { broker: 'kafka' })).toBe(0)
})

describe('a gauge that was unregistered', () => {
  const paused = { scope: 'LiteBus.Transport', name: 'paused' } as const

  it('shows 0 instead of its last value, unless another one has taken its place', async () => {
    const telemetry = openTelemetry(sdk.providers)
    const stops = ['gone', 'replaced'].map((source) => telemetry.observe(paused, () => 1, { source }))
    expect(await sdk.valueOf('paused')).toBe(2)
    telemetry.observe(paused, () => 7, { source: 'replaced' })
    for (const stop of stops) stop()
    expect(await sdk.valueOf('paused', { source: 'replaced' })).toBe(7)
    expect(await sdk.valueOf('paused', { source: 'gone' })).toBe(0)
  })

  it('does not show a stopped processor as running', async () => {
    const { worker } = inboxWith()
    worker.start()
    await worker.pause()
    expect(await sdk.valueOf(processor('state'))).toBe(1)
    await worker.stop()
    expect(await sdk.valueOf(processor('state'))).toBe(3)
  })
})

it('records through a global provider that is registered later', async () => {
  const telemetry = openTelemetry()
  const counter = { scope: 'LiteBus.Inbox', name: 'later' } as const
  telemetry.count(counter, 1)
  let reads = 0
  const stop = telemetry.observe({ scope: 'LiteBus.Inbox', name: 'reads' }, () => ++reads)
  metrics.setGlobalMeterProvider(sdk.providers.meterProvider)
  try {
    telemetry.count(counter, 1)
    expect(await sdk.valueOf('later')).toBe(1)
    const read = await sdk.valueOf('reads')
    expect(read).toBe(reads)
    stop()
    expect(await sdk.valueOf('reads')).toBe(0)
    expect(reads).toBe(read)
  } finally {
    metrics.disable()
  }
})
