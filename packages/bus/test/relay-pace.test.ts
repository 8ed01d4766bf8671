import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { defineContract } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { createBus } from '../src/index.ts'

const orderPlaced = defineContract<object>({ name: 'order-placed', version: 1 })

/** A bus whose relay finds `load.rows` new rows in each poll. A poll takes the next of `load.tookMs`, in a cycle. */
async function relayWith(firstMs = 2) {
  const clock = manualClock()
  const storage = memoryStorage({ clock })
  const broker = memoryBroker({ clock, queues: [{ name: 'order-placed' }] })
  const load = { rows: 8, tookMs: [firstMs], batch: {} }
  /** The time between the end of each poll and the start of the next. */
  const gaps: number[] = []
  let endedAt = NaN
  let isPolling = false
  const outbox: typeof storage.outbox = {
    ...storage.outbox,
    waitForWork: (signal, ms) => (load.rows > 0 ? Promise.resolve() : storage.outbox.waitForWork(signal, ms)),
    async lease(request) {
      gaps.push(clock.monotonic() - endedAt)
      isPolling = true
      for (let row = 0; row < load.rows; row += 1) await elsewhere.send(orderPlaced, {})
      await sleep(clock, load.tookMs[gaps.length % load.tookMs.length] ?? firstMs)
      endedAt = clock.monotonic()
      isPolling = false
      return { ...(await storage.outbox.lease(request)), ...load.batch }
    },
  }
  const common = { transport: memoryTransport({ broker }), sends: [orderPlaced], clock }
  const elsewhere = createBus({ ...common, storage, sendOnly: true })
  const bus = createBus({ ...common, storage: { ...storage, outbox } })
  await bus.start()
  await clock.advance(10 * firstMs)
  return {
    bus,
    clock,
    load,
    gaps,
    published: () => broker.count('order-placed').ready,
    /** Changes the load, and returns the gaps that follow from it. */
    async gapsWith(change: Partial<typeof load>) {
      Object.assign(load, change)
      await clock.advance(600)
      return [...new Set(gaps.slice(-4))]
    },
    /** Returns at the start of a cooldown of 50 ms. */
    async saturate() {
      expect(await this.gapsWith({ tookMs: [20] })).toEqual([50])
      while (isPolling || clock.monotonic() > endedAt) await clock.advance(1)
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([bus.stop(), elsewhere.stop(), clock.advance(1000)])
    },
  }
}

describe('a relay', () => {
  it('lets rows gather while all its polls are delayed, and no longer', async () => {
    await using relay = await relayWith()
    expect(await relay.gapsWith({ tookMs: [20] })).toEqual([50])
    expect(await relay.gapsWith({ tookMs: [2] })).toEqual([0])
  })

  it.each([
    ['only some polls are delayed', { tookMs: [20, 20, 2] }],
    ['its polls return few rows', { tookMs: [20], rows: 3 }],
    ['an ordering key has a backlog', { tookMs: [20], batch: { keysAreCaughtUp: false } }],
    ['a poll leaves rows behind', { tookMs: [20], batch: { more: true } }],
  ])('does not wait if %s', async (_, load) => {
    await using relay = await relayWith()
    expect(await relay.gapsWith(load)).toEqual([0])
  })

  it('does not wait for a database that is far away', async () => {
    await using relay = await relayWith(20)
    expect(await relay.gapsWith({})).toEqual([0])
  })

  it('ends its wait for an urgent message, and stays alert for its commit', async () => {
    await using relay = await relayWith()
    await relay.saturate()
    const polls = relay.gaps.length
    await relay.bus.send(orderPlaced, {}, { priority: 'high' })
    await relay.clock.advance(500)
    expect(new Set(relay.gaps.slice(polls))).toEqual(new Set([0]))
  })

  it('ends its wait for a drain', async () => {
    await using relay = await relayWith()
    await relay.saturate()
    relay.load.rows = 0
    const before = relay.published()
    await relay.bus.send(orderPlaced, {})
    const drained = relay.bus.drain()
    await relay.clock.advance(25)
    expect(relay.published()).toBe(before + 1)
    await Promise.all([drained, relay.clock.advance(1000)])
  })

  it('ends its wait for a stop', async () => {
    await using relay = await relayWith()
    await relay.saturate()
    relay.load.rows = 0
    let hasStopped = false
    void relay.bus.stop().then(() => (hasStopped = true))
    await relay.clock.advance(45)
    expect(hasStopped).toBe(true)
  })
})
