import { describe, expect, it } from '@jest/globals'
import {
  defineBatchHandler,
  defineContract,
  defineHandler,
  defineJob,
  defineTransactionalHandler,
  noTelemetry,
} from '@litebus/core'
import type { TelemetryAttributes } from '@litebus/core/adapter'
import { memoryStorage, type MemoryTransaction } from '@litebus/storage-memory'
import { partitionedStorage } from '../src/index.ts'
import { createTestBus } from '../src/testing.ts'
import { forAll, partitionFixture, placed, storeOf, task, tenants } from './partition-fixture.ts'

const publisher = { handlers: [], publishes: [placed] }

describe('sending', () => {
  it('stores messages, batches and timers in the partition of their tenant, or else in home', async () => {
    await using f = partitionFixture()
    const bus = await f.start()
    await bus.send(task, 0)
    await bus.sendBatch(task, forAll(1))
    await bus.send(task, 2, { tenantId: 'b1', uniqueKey: 'u' })
    for (const tenantId of ['b1', 'c1']) await bus.schedule(task, 3, { key: 'k', afterMs: 1000, tenantId })
    await bus.scheduleRecurring(task, 4, { key: 'series', missed: 'once', everyMs: 4000, tenantId: 'c1' })
    expect(await bus.cancel(task, { key: 'k', tenantId: 'b1' })).toBe('cancelled')
    await f.clock.advance(6000)
    expect(f.handled.sort()).toEqual(['a - 0', 'a a1 1', 'b b1 1', 'b b1 2', 'c c1 1', 'c c1 3', 'c c1 4'])
    expect(f.logged).toEqual([])
  })

  it('follows the tenant that middleware sets', async () => {
    await using f = partitionFixture()
    const bus = await f.start({ sendMiddleware: [(_, next) => next({ tenantId: 'c1' })] })
    await bus.transaction(() => bus.send(task, 1), { tenantId: 'c1' })
    await f.clock.advance(1000)
    expect(f.handled).toEqual(['c c1 1'])
  })

  it.each([
    ['undefined', () => undefined],
    ['another name', () => 'postgres://secret'],
    ['that it threw', () => JSON.parse('') as string],
    ['a promise', (() => Promise.reject(new Error('late'))) as never],
  ])('refuses a whole batch if it finds %s for a tenant', async (found, answer) => {
    await using f = partitionFixture()
    const bus = await f.start({ partitionOf: (tenantId) => (tenantId === 'c1' ? answer() : tenantId[0]) })
    await expect(bus.sendBatch(task, forAll(1))).rejects.toThrow(
      `one of a, b, c for tenant "c1", found ${found};`,
    )
    await f.clock.advance(2000)
    expect(f.handled).toEqual([])
  })

  it('warns already in home if a message or its transaction lacks the tenant', async () => {
    await using f = partitionFixture()
    const bus = await f.start()
    const send = (ofTransaction: object, ofMessage: object) =>
      bus.transaction(() => bus.send(task, 1, ofMessage), ofTransaction)
    const tenant = { tenantId: 'a1' }
    await send({}, {})
    await bus.transaction(() => send({ independent: true }, tenant), tenant)
    await send(tenant, tenant)
    expect(f.logged).toEqual([])
    await send(tenant, {})
    await send({}, tenant)
    expect(f.logged).toEqual(
      ['message', 'transaction'].map((one) => expect.stringContaining(`a ${one} lacks its tenantId`)),
    )
  })

  it('keeps a transaction and its savepoints in one partition', async () => {
    await using f = partitionFixture()
    const bus = await f.start()
    const toC = () => bus.send(task, 2, { tenantId: 'c1' })
    const work = async () => {
      await bus.transaction(() => bus.send(task, 1, { tenantId: 'b2' }), { independent: false })
      await expect(toC()).rejects.toThrow(
        'of partition c for task with tenant "c1", found one of partition b',
      )
      await expect(bus.schedule(task, 3, { key: 'k', afterMs: 0 })).rejects.toThrow(
        'of partition a for task with no tenant',
      )
      await expect(bus.transaction(toC, { tenantId: 'c1' })).rejects.toThrow(
        'nested transaction in partition b',
      )
      await bus.transaction(toC, { tenantId: 'c1', independent: true })
      throw new Error('undo')
    }
    await expect(bus.transaction(work, { tenantId: 'b1' })).rejects.toThrow('undo')
    await f.clock.advance(2000)
    expect(f.handled).toEqual(['c c1 2'])
  })

  it('opens the transaction of a handler in its partition, and lets no send leave it', async () => {
    await using f = partitionFixture()
    const next = defineContract<number>({ name: 'next', version: 1 })
    const bus: Awaited<ReturnType<typeof f.start>> = await f.start({
      handlers: [
        defineHandler({
          contract: task,
          handle: (n, { send }) =>
            bus.transaction(async () => {
              await send(next, n)
            }),
        }),
        defineTransactionalHandler<number, MemoryTransaction>({
          contract: next,
          handle: async (n, { send }) =>
            void f.handled.push(await send(task, n, { tenantId: '' }).then(() => 'sent', String)),
        }),
      ],
    })
    await bus.send(task, 1, { tenantId: 'b1' })
    await f.clock.advance(2000)
    expect(f.handled).toEqual([
      expect.stringContaining('of partition a for task with no tenant, found one of partition b'),
    ])
  })

  it('ticks in home, and fans out once although a partition fails at first', async () => {
    await using f = partitionFixture()
    const tick = defineContract({ name: 'tick', version: 1 })
    await f.start({
      schedules: [{ contract: tick, cron: '* * * * *', missed: 'all' }],
      handlers: [
        defineHandler({
          contract: tick,
          handle: async (_, { sendBatch }) => {
            await sendBatch(task, forAll(1))
          },
        }),
        defineHandler({ contract: task, handle: (_, { partition = '' }) => void f.handled.push(partition) }),
      ],
    })
    const restore = f.interrupt('c', 'refuses')
    await f.clock.advance(62_000)
    restore()
    await f.clock.advance(40_000)
    expect(f.handled.sort()).toEqual(['a', 'b', 'c'])
  })
})

describe('receiving', () => {
  it('keeps the deliveries of an unknown tenant, and a later release handles them once, before newer ones', async () => {
    await using f = partitionFixture()
    const old = await f.start({ partitionOf: (tenantId) => (tenantId === 'c1' ? undefined : tenantId[0]) })
    const peer = await f.startPeer(publisher)
    for (const n of [1, 2]) await peer.publishBatch(placed, forAll(n), { orderingKey: 'k' })
    await f.clock.advance(120_000)
    expect(f.handled.splice(0).sort()).toEqual(['a a1 1', 'a a1 2', 'b b1 1', 'b b1 2'])
    expect(
      (await storeOf(old, 'a').inbox.query({ groups: ['litebus-unplaced'], tenants: ['c1'] })).records,
    ).toHaveLength(2)
    expect((await old.health()).parts).toContainEqual({ name: 'service:a', status: 'up', degraded: true })

    await f.finish(old.stop())
    const bus = await f.start()
    await peer.publish(placed, 3, { tenantId: 'c1', orderingKey: 'k' })
    await f.clock.advance(70_000)
    await peer.publish(placed, 4, { tenantId: 'c1', orderingKey: 'k' })
    await f.clock.advance(2000)
    expect(f.handled).toEqual(['c c1 1', 'c c1 2', 'c c1 3', 'c c1 4'])
    expect((await storeOf(bus, 'a').inbox.query({ contracts: ['litebus.unplaced'] })).records).toEqual([])
  })

  it.each([0, 100, 300])(
    'keeps the order of a key whose tenant becomes known after %i ms',
    async (afterMs) => {
      await using f = partitionFixture()
      let partition: string | undefined = undefined
      await f.start({ partitionOf: () => partition })
      const peer = await f.startPeer(publisher)
      const options = { tenantId: 't', orderingKey: 'k' }
      const restore = f.interrupt('a', 'hangs')
      await peer.publish(placed, 1, options)
      await f.clock.advance(1000)
      restore()
      await f.clock.advance(afterMs)
      partition = 'b'
      for (const n of [2, 3]) await peer.publish(placed, n, options)
      await f.clock.advance(70_000)
      expect(f.handled).toEqual(['b t 1', 'b t 2', 'b t 3'])
    },
  )

  it('stops a tenant whose mapping changes at run time, until it is restored', async () => {
    await using f = partitionFixture()
    let partition = 'b'
    const encryption = {
      keys: { i: Buffer.alloc(32, 2).toString('base64'), k: Buffer.alloc(32, 1).toString('base64') },
      currentKey: 'k',
      identityKey: 'i',
    }
    const bus = await f.start({ partitionOf: () => partition, encryption })
    const peer = await f.startPeer({ ...publisher, encryption })
    await bus.send(task, 1, { tenantId: 't', afterMs: 8000 })
    await f.clock.advance(6000)
    partition = 'c'
    await expect(bus.send(task, 0, { tenantId: 't' })).rejects.toThrow('to return b for tenant "t"')
    await peer.publish(placed, 2, { tenantId: 't' })
    await f.clock.advance(10_000)
    expect(f.handled).toEqual([])
    expect((await bus.health()).parts).toContainEqual({ name: 'layout:b', status: 'up', degraded: true })
    partition = 'b'
    await f.clock.advance(20_000)
    expect(f.handled.sort()).toEqual(['b t 1', 'b t 2'])
  })

  it('runs the rest of a batch in which one tenant is unknown', async () => {
    await using f = partitionFixture()
    const entries = ['b1', 'b2', 'b3'].map((tenantId) => ({ message: 1, options: { tenantId } }))
    await (await f.start({ sendOnly: true })).sendBatch(task, entries)
    const handler = defineBatchHandler<number, MemoryTransaction>({
      contract: task,
      handle: (items) => void f.handled.push(...items.map(({ context }) => String(context.tenantId))),
    })
    await f.start({ handlers: [handler], partitionOf: (tenantId) => (tenantId === 'b2' ? undefined : 'b') })
    await f.clock.advance(500)
    expect(f.handled.sort()).toEqual(['b1', 'b3'])
  })

  it('stores a delivery in home if its tenant is not trusted', async () => {
    await using f = partitionFixture()
    await f.start({ ingress: { trustTenant: false } })
    await (await f.startPeer(publisher)).publish(placed, 1, { tenantId: 'b1' })
    await f.clock.advance(2000)
    expect(f.handled).toEqual(['a - 1'])
  })
})

describe.each(['refuses', 'hangs'] as const)('while a database %s', (how) => {
  it('stores the rest of a mixed batch, and its own part once it is back', async () => {
    await using f = partitionFixture()
    await f.start()
    const peer = await f.startPeer(publisher)
    const restore = f.interrupt('b', how)
    await peer.publishBatch(placed, forAll(1))
    await f.clock.advance(3000)
    expect(f.handled.sort()).toEqual(['a a1 1', 'c c1 1'])
    await f.clock.advance(60_000)
    restore()
    await f.clock.advance(20_000)
    expect(f.handled.sort()).toEqual(['a a1 1', 'b b1 1', 'c c1 1'])
  })

  it.each([
    ['a', 'before'],
    ['a', 'after'],
  ])('the others handle and publish, if it is %s and fails %s the start', async (down, when) => {
    await using f = partitionFixture()
    await f.startPeer()
    await f.finish((await f.start({ sendOnly: true })).stop())
    const bus = f.create({ publishes: [placed] })
    if (when === 'after') await f.finish(bus.start())
    const restore = f.interrupt(down, how)
    await f.finish(bus.start())
    await f.clock.advance(3000)
    await bus.send(task, 1, { tenantId: 'c1' })
    await bus.publish(placed, 2, { tenantId: 'c1' })
    await f.clock.advance(4000)
    expect(f.handled.sort()).toEqual([' c1 2', 'c c1 1'])
    const { status, parts } = await f.finish(bus.health())
    // A write that hangs has not yet paused receiving.
    expect(status).toBe(how === 'hangs' && when === 'after' ? 'up' : 'down')
    expect(parts.filter((part) => part.status === 'down' && part.name.startsWith('storage'))).toMatchObject([
      { name: `storage:${down}` },
    ])
    restore()
    await f.clock.advance(20_000)
    expect(f.handled).toContain('c c1 2')
    expect((await bus.health()).parts.filter((part) => part.status === 'down')).toEqual([])
  })

  it('finds a job in another partition', async () => {
    await using f = partitionFixture()
    const double = defineJob<number, number>({ name: 'double', version: 1 })
    const bus = await f.start({ handlers: [defineHandler({ contract: double, handle: (n) => 2 * n })] })
    expect(await bus.jobOf(double, crypto.randomUUID()).status()).toEqual({ state: 'unknown' })
    f.interrupt('a', how)
    const { id } = await bus.send(double, 2, { tenantId: 'c1' })
    expect(await f.finish(bus.jobOf(double, id).wait({ timeoutMs: 5000 }))).toEqual({
      state: 'succeeded',
      result: 4,
    })
    const later = await bus.send(double, 2, { tenantId: 'b1', afterMs: 60_000 })
    expect(await bus.jobOf(double, later.id).cancel()).toBe('cancelled')
  })
})

describe('the whole bus', () => {
  it.each(['drain', 'runOnce'] as const)(
    'follows work across partitions in %s, and counts what is left',
    async (method) => {
      await using f = partitionFixture()
      const relay = defineHandler({
        contract: task,
        handle: async (n, { send }) => {
          await send(task, n - 1, { tenantId: tenants[n % 3] ?? '', afterMs: n === 0 ? 600_000 : 0 })
        },
      })
      const bus = f.create({ handlers: [relay] })
      await f.finish(bus.prepare())
      await bus.send(task, 7)
      await bus.send(task, 0, { tenantId: 'c1', afterMs: 600_000 })
      expect(await f.finish(bus[method]())).toMatchObject({ unhandled: 2 })
      expect((await storeOf(bus, 'b').inbox.query({ states: ['succeeded'] })).records).toHaveLength(3)
      expect(await f.finish(bus.stop())).toMatchObject({ outcome: 'graceful', left: { unhandled: 2 } })
    },
  )

  it('is down when no partition works', async () => {
    await using f = partitionFixture()
    const bus = await f.start()
    for (const database of ['a', 'b', 'c']) f.interrupt(database, 'refuses')
    expect(await bus.health()).toMatchObject({ status: 'down' })
  })

  it('has gauges for each partition', async () => {
    await using f = partitionFixture()
    const seen = new Set<TelemetryAttributes[string] | undefined>()
    await f.start({
      telemetry: {
        ...noTelemetry,
        observe({ scope }, _, attributes) {
          if (scope !== 'LiteBus.Transport') seen.add(attributes?.['litebus.partition'])
          return () => undefined
        },
      },
    })
    expect([...seen].sort()).toEqual(['a', 'b', 'c'])
  })

  it('runs as a test bus', async () => {
    const handled: unknown[] = []
    await using bus = await createTestBus({
      storage: partitionedStorage({
        partitions: { a: memoryStorage(), b: memoryStorage() },
        home: 'a',
        partitionOf: () => 'b',
      }),
      handlers: [
        defineHandler({ contract: task, handle: (_, { partition }) => void handled.push(partition) }),
      ],
    })
    await bus.transaction(() => bus.send(task, 1, { tenantId: 't' }), { tenantId: 't' })
    await bus.deliver(task, 2, { tenantId: 't' })
    expect(handled).toEqual(['b', 'b'])
    expect(await bus.sent(task)).toMatchObject([{ payload: 1 }])
  })
})
