import { describe, expect, it } from '@jest/globals'
import { sleep } from '@litebus/core/adapter'
import { memoryTransport } from '@litebus/transport-memory'
import { partitionFixture, placed, storeOf, task } from '../partition-fixture.ts'

const keep = { duringOutage: 'keepInHome' } as const

/** Instances whose partitions b and c have tenants, and a publisher. */
async function arrange(outage: { duringOutage: 'keepInHome' | 'pause'; maxKeptMessages?: number }) {
  const f = partitionFixture()
  const bus = await f.start({ outage, ingress: { maxInFlightMessages: 32 } })
  const peer = await f.startPeer({ handlers: [], publishes: [placed] })
  for (const tenantId of ['b1', 'c1'])
    await bus.schedule(task, 0, { key: 'timeout', afterMs: 30_000, tenantId })
  await f.clock.advance(100)
  return {
    ...f,
    bus,
    publish: (tenantId: string, n: number, orderingKey = 'k') =>
      peer.publish(placed, n, { tenantId, orderingKey }),
    of: (tenantId: string) =>
      f.handled.filter((one) => one.includes(tenantId)).map((one) => Number(one.split(' ')[2])),
    countWrapped: async () =>
      (await storeOf(bus, 'a').inbox.query({ groups: ['litebus-unplaced'], limit: 1000 })).records.length,
  }
}

describe.each(['refuses', 'hangs'] as const)('while a partition %s', (how) => {
  it('home keeps its deliveries, also across a restart, and stops doing so under traffic', async () => {
    await using f = await arrange(keep)
    const sent: number[] = []
    const traffic = async (count: number, everyMs: number) => {
      for (let step = 0; step < count; step += 1) {
        const n = sent.push(sent.length + 1)
        for (const tenantId of ['b1', 'c1']) await f.publish(tenantId, n)
        await f.clock.advance(everyMs)
      }
    }
    const restore = f.interrupt('b', how)
    await traffic(20, 2000)
    const next = await f.start({ outage: keep })
    await f.finish(f.bus.stopHandlers())
    await traffic(20, 2000)
    expect(f.of('c1')).toHaveLength(41)
    expect((await f.finish(next.health())).status).toBe('up')
    restore()
    await traffic(150, 100)
    // It would keep whatever is still wrapped.
    await storeOf(next, 'a').control.setDesiredState('litebus-unplaced', 'paused')
    await traffic(50, 200)
    expect(await f.countWrapped()).toBe(0)
    await f.clock.advance(3000)
    expect(f.of('b1').filter(Boolean)).toEqual(sent)
    expect(f.of('b1').indexOf(0)).toBeGreaterThanOrEqual(40)
  })

  it.each([
    ['b', { duringOutage: 'pause' }, 0],
    ['b', { ...keep, maxKeptMessages: 2 }, 2],
    ['a', keep, 0],
  ] as const)(
    'no timer of any instance overtakes a delivery, if it is %s with %j',
    async (down, outage, kept) => {
      await using f = await arrange(outage)
      await f.start({ outage })
      const restore = f.interrupt(down, how)
      for (const n of [1, 2, 3, 4]) {
        await f.publish('b1', n)
        await f.clock.advance(5000)
      }
      await f.publish('c1', 1)
      await f.clock.advance(150_000)
      expect(f.of('c1')).not.toContain(0)
      expect((await f.finish(f.bus.health())).status).toBe('down')
      expect(down === 'a' ? 0 : await f.countWrapped()).toBe(kept)
      restore()
      await f.clock.advance(40_000)
      expect([f.of('b1'), f.of('c1')]).toEqual([
        [1, 2, 3, 4, 0],
        [1, 0],
      ])
    },
  )

  it.each(['drain', 'runOnce'] as const)('%s leaves it out only if it has no tenants', async (method) => {
    await using f = partitionFixture()
    const sender = await f.start({ sendOnly: true })
    await sender.send(task, 1, { tenantId: 'b1' })
    await f.finish(sender.stop())
    const restore = f.interrupt('c', how)
    const bus = f.create()
    expect(await f.finish(bus[method]())).toMatchObject({ unhandled: 0 })
    expect(f.handled).toEqual(['b b1 1'])
    restore()
    f.interrupt('b', 'refuses')
    await expect(f.finish(bus[method]())).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
  })

  it('without tenants, a running bus drains', async () => {
    await using f = partitionFixture()
    const bus = await f.start()
    const restore = f.interrupt('c', how)
    await bus.send(task, 1, { tenantId: 'b1' })
    expect(await f.finish(bus.drain())).toEqual({ unpublished: 0, unhandled: 0 })
    restore()
  })

  it('without tenants, a new release receives, and fires its timers', async () => {
    await using f = await arrange({ duringOutage: 'pause' })
    await f.finish(f.bus.stop())
    const restore = f.interrupt('d', how)
    const next = await f.start({ databases: { a: 'a', b: 'b', c: 'c', d: 'd' } })
    await f.publish('c1', 1)
    await f.clock.advance(35_000)
    expect([f.of('c1'), (await f.finish(next.health())).status]).toEqual([[1, 0], 'up'])
    await f.publish('d1', 1)
    await f.clock.advance(15_000)
    expect((await f.finish(next.health())).status).toBe('down')
    restore()
    await f.clock.advance(20_000)
    expect(f.of('d1')).toEqual([1])
  })
})

it('holds the timers of a partition for as long as home has its deliveries', async () => {
  await using f = await arrange(keep)
  const { control } = storeOf(f.bus, 'a')
  await control.setDesiredState('litebus-unplaced', 'paused')
  const restore = f.interrupt('b', 'refuses')
  await f.publish('b1', 1)
  await f.clock.advance(15_000)
  restore()
  await f.clock.advance(150_000)
  expect(f.handled).toEqual(['c c1 0'])
  await control.setDesiredState('litebus-unplaced', 'running')
  await f.clock.advance(30_000)
  expect(f.of('b1')).toEqual([1, 0])
})

it('does not slow down the other tenants of a busy source, and keeps the order', async () => {
  await using f = await arrange(keep)
  const restore = f.interrupt('b', 'refuses')
  const keyOf = (n: number) => String(n % 400)
  const numbers = Array.from({ length: 800 }, (_, n) => n + 1)
  for (const n of numbers) await f.publish('b1', n, keyOf(n))
  await f.publish('c1', 1)
  await f.clock.advance(3000)
  expect(f.of('c1')).toEqual([1])
  restore()
  await f.publish('b1', 801, keyOf(801))
  await f.clock.advance(20_000)
  expect(Map.groupBy(f.of('b1'), keyOf)).toEqual(Map.groupBy([...numbers, 801], keyOf))
})

it('passes on a delayed delivery at once, with its due time', async () => {
  await using f = await arrange(keep)
  const transport = memoryTransport({ broker: f.broker })
  const publish: typeof transport.publisher.publish = (messages) =>
    transport.publisher.publish(
      messages.map((one) => ({ ...one, headers: { ...one.headers, 'litebus-visible-after-delay': '60' } })),
    )
  const delaying = await f.startPeer({
    handlers: [],
    publishes: [placed],
    transport: { ...transport, publisher: { ...transport.publisher, publish } },
  })
  const restore = f.interrupt('b', 'refuses')
  await delaying.publish(placed, 1, { tenantId: 'b1' })
  await f.clock.advance(20_000)
  restore()
  await f.clock.advance(35_000)
  expect([f.of('b1'), await f.countWrapped()]).toEqual([[0], 0])
  await f.clock.advance(10_000)
  expect(f.of('b1')).toEqual([0, 1])
})

it('holds timers after a pause for as long as the backlog at the broker shrinks', async () => {
  await using f = await arrange({ duringOutage: 'pause' })
  await f.finish(f.bus.stop())
  let backlog = 1000
  await f.start({
    transport: { ...memoryTransport({ broker: f.broker }), estimateDepth: () => Promise.resolve(backlog) },
  })
  const restore = f.interrupt('b', 'refuses')
  await f.clock.advance(40_000)
  restore()
  for (; backlog > 995; backlog -= 1) await f.clock.advance(20_000)
  expect(f.of('c1')).toEqual([])
  await f.clock.advance(65_000)
  expect(f.of('c1')).toEqual([0])
})

it.each([
  ['c', true],
  ['b', false],
])('a start continues early without the silent partition %s, if it has no tenants', async (name, isEarly) => {
  await using f = partitionFixture()
  await (await f.start({ sendOnly: true })).send(task, 1, { tenantId: 'b1' })
  await f.clock.advance(100)
  const restore = f.interrupt(name, 'hangs')
  const started = f
    .create()
    .start()
    .then(() => true)
  expect(await Promise.race([started, f.clock.advance(7000).then(() => false)])).toBe(isEarly)
  restore()
  await f.finish(started)
})

it.each(['b', 'c'])('a short run serves the other partitions while %s hangs', async (name) => {
  await using f = partitionFixture()
  const sender = await f.start({ sendOnly: true })
  for (const tenantId of ['a1', 'b1']) await sender.send(task, 1, { tenantId })
  await f.finish(sender.stop())
  const restore = f.interrupt(name, 'hangs')
  await f.finish(Promise.allSettled([f.create().runOnce({ timeoutMs: 9000 })]))
  expect(f.handled).toContain('a a1 1')
  restore()
})

function busWithSetup(f: ReturnType<typeof partitionFixture>, apply: () => Promise<undefined>) {
  const transport = memoryTransport({ broker: f.broker }) as Required<ReturnType<typeof memoryTransport>>
  return f.create({
    storage: f.connect('a'),
    transport: { ...transport, topologyOf: (service) => ({ ...transport.topologyOf(service), apply }) },
  })
}

it('a short run handles stored messages while the broker hangs', async () => {
  await using f = partitionFixture()
  const answer = Promise.withResolvers<undefined>()
  const bus = busWithSetup(f, () => answer.promise)
  await bus.send(task, 1)
  expect(await f.finish(bus.runOnce({ timeoutMs: 9000 }))).toMatchObject({ unhandled: 0 })
  answer.resolve(undefined)
})

it('a short run rejects if the broker refuses its topology only after the handlers have started', async () => {
  await using f = partitionFixture()
  const reason = new Error('access refused')
  const apply = async () => {
    await sleep(f.clock, 3000)
    throw reason
  }
  const bus = busWithSetup(f, apply)
  expect(await f.finish(Promise.allSettled([bus.runOnce({ timeoutMs: 9000 })]))).toEqual([
    { status: 'rejected', reason },
  ])
})
