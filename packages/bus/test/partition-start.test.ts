import { describe, expect, it } from '@jest/globals'
import { memoryStorage } from '@litebus/storage-memory'
import { partitionedStorage } from '../src/index.ts'
import { partitionFixture, storeOf, task } from './partition-fixture.ts'

describe('a start', () => {
  it.each([
    [{ databases: { a: 'a', b: 'c', c: 'b' } }, 'the database of partition b, found that of c'],
    [{ databases: { a: 'a', b: 'b', c: 'empty' } }, 'found one that is no partition'],
    [{ databases: { a: 'a', c: 'c' } }, 'found none named b'],
    [{ home: 'b' }, 'expected home to be a'],
    [
      { databases: { a: 'a', b: 'b', c: 'c', d: 'd' }, partitionOf: () => 'd' },
      'to return b for tenant "b1"',
    ],
    [{ worker: { globalConcurrency: 1 } }, 'no worker.globalConcurrency'],
    [{ groups: { default: { rateLimit: { max: 1, perMs: 1 } } } }, 'no groups.default.rateLimit'],
  ])('refuses %j, and the previous configuration still works', async (change, fault) => {
    await using f = partitionFixture()
    const sender = await f.start({ sendOnly: true })
    await sender.send(task, 1, { tenantId: 'b1' })
    await f.clock.advance(10)
    await expect(f.start(change)).rejects.toThrow(fault)
    expect(await storeOf(sender, 'a').operations.instances()).toHaveLength(1)
    await f.start()
    await f.clock.advance(1000)
    expect(f.handled).toEqual(['b b1 1'])
  })

  it('adds a partition beside a running release, under the pauses of the service', async () => {
    await using f = partitionFixture()
    const old = await f.start({ databases: { a: 'a', b: 'b' } })
    await storeOf(old, 'a').control.record({ state: 'paused', actor: 'me', reason: 'test' })
    const bus = await f.start()
    await bus.send(task, 1, { tenantId: 'c1' })
    await f.clock.advance(10_000)
    await old.send(task, 2, { tenantId: 'b1' })
    await f.clock.advance(1000)
    expect(f.handled).toEqual(['b b1 2'])
    expect(await old.health()).toMatchObject({ status: 'up' })
  })

  it.each([
    ['a', 'b1'],
    ['b', 'a1'],
  ])('leaves the single store %s usable if it has tenant %s of another partition', async (name, tenantId) => {
    await using f = partitionFixture()
    const single = await f.start({ storage: f.connect(name), sendOnly: true })
    await single.send(task, 1, { tenantId })
    await expect(f.start()).rejects.toThrow(/whose messages are stored there.*litebus partitions split/u)
    expect(await single.health()).toMatchObject({ status: 'up' })
    for (const database of ['a', 'b', 'c'].filter((other) => other !== name))
      expect(
        (await f.connect(database).forService({ service: 'shop' }).inbox.partition?.read())?.partitions ?? [],
      ).not.toContain(name)
  })

  it('of a canary leaves a single store working, and records its later tenants', async () => {
    await using f = partitionFixture()
    const single = await f.start({ storage: f.connect('a') })
    const canary = await f.start()
    await single.send(task, 1, { tenantId: 'a9' })
    await f.start({ storage: f.connect('a') })
    await canary.send(task, 1, { tenantId: 'b1' })
    await f.clock.advance(10)
    await expect(single.send(task, 2)).rejects.toThrow('found its partition a')
    expect(await storeOf(canary, 'a').inbox.partition?.tenants({ limit: 9 })).toEqual(['a9'])
  })

  it('warns without a choice for outages, and refuses a wrong one', async () => {
    await using f = partitionFixture()
    f.create({ outage: {}, databases: { a: 'a' } })
    f.create({ outage: {}, sendOnly: true })
    f.create({ outage: {} })
    expect(f.logged).toEqual([expect.stringContaining('set duringOutage')])
    expect(() => f.create({ outage: { duringOutage: 'keep' as never, maxKeptMessages: 0 } })).toThrow(
      /'keepInHome' or 'pause'.*maxKeptMessages/su,
    )
  })

  it('records no other partition if it refuses home', async () => {
    await using f = partitionFixture()
    await (await f.start({ storage: f.connect('a'), sendOnly: true })).send(task, 1, { tenantId: 'b1' })
    const bus = f.create()
    await expect(f.finish(bus.start())).rejects.toThrow('to return a for tenant "b1"')
    expect(await f.connect('b').forService({ service: 'shop' }).inbox.partition?.read()).toBeUndefined()
  })

  it('of the previous release works until the added partition has a tenant', async () => {
    await using f = partitionFixture()
    const previous = { databases: { a: 'a', b: 'b' } }
    await f.finish((await f.start(previous)).stop())
    const bus = await f.start()
    const restarted = await f.start(previous)
    await f.clock.advance(20_000)
    expect((await restarted.health()).parts.filter((part) => part.degraded)).toEqual([])

    await bus.send(task, 1, { tenantId: 'c1' })
    await f.clock.advance(10)
    await expect(f.start(previous)).rejects.toThrow('found none named c')
  })

  it('needs a partition to which only a short-lived sender has written', async () => {
    await using f = partitionFixture()
    const sender = f.create({ sendOnly: true })
    await f.finish(sender.prepare())
    await sender.send(task, 1, { tenantId: 'c1' })
    await f.finish(sender.stop())
    await expect(f.start({ databases: { a: 'a', b: 'b' } })).rejects.toThrow('found none named c')
  })

  it('is refused for code that knows no partitions', () => {
    const storage = partitionedStorage({
      partitions: { a: memoryStorage() },
      home: 'a',
      partitionOf: () => 'a',
    })
    expect(() => storage.inbox).toThrow('found a partitioned one')
  })

  it('names all faults of the layout', () => {
    const one = memoryStorage()
    expect(() =>
      partitionedStorage({ partitions: { A: one, b: one }, home: 'x', partitionOf: () => 'b' }),
    ).toThrow(/partition name.*of its own for partition b.*expected home/su)
  })
})
