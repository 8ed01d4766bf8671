import { describe, expect, test } from '@jest/globals'
import {
  defineContract,
  defineHandler,
  StoreUnavailableError,
  TopologyMismatchError,
  TransportUnavailableError,
  type Transport,
} from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import type { ServiceTopology } from '@litebus/core/adapter'
import { memoryStorage, type MemoryTransaction } from '@litebus/storage-memory'
import { memoryTransport } from '@litebus/transport-memory'
import type { BusOptions, LiteBus } from '../../src/index.ts'
import { fixture } from '../fixture.ts'

type Options = Partial<BusOptions<MemoryTransaction>>
type Service = LiteBus<MemoryTransaction>

const placed = defineContract<number>({ name: 'placed', version: 1, stream: 'orders' })

function arrange() {
  const world = fixture()
  const { broker, clock } = world
  const got: Record<string, number[]> = {}
  return {
    ...world,
    got,
    publisher: (options?: Options) => world.start([], { service: 'orders', publishes: [placed], ...options }),
    async subscriber(service: string, options?: Options, contract = placed) {
      const own = (got[service] ??= [])
      const handlers = [defineHandler({ contract, handle: (n) => void own.push(n) })]
      // A second instance waits until the first has read its subscriptions.
      return (await Promise.all([world.start([], { service, handlers, ...options }), clock.advance(3000)]))[0]
    },
    async publish(bus: Service, ...numbers: number[]) {
      for (const n of numbers) await bus.publish(placed, n, { orderingKey: 'key' })
      await clock.advance(2000)
    },
    unbind() {
      broker.declareExchange({ name: 'orders.events', bindings: [], dropUnrouted: true })
    },
    altered(alter: (topology: ServiceTopology) => Partial<ServiceTopology>): Transport {
      const transport = memoryTransport({ broker })
      return {
        ...transport,
        topologyOf(service) {
          const topology = transport.topologyOf?.(service) as ServiceTopology
          return { ...topology, ...alter(topology) }
        },
      }
    },
  }
}

const isDegraded = async (bus: Service) => (await bus.health()).parts.some(({ degraded }) => degraded)

/** What the instances have registered for `doctor`. */
async function problemsOf({ storage: { instances } }: Service): Promise<string> {
  const id = uuidV7()
  const others = await instances.announce({ id, sources: [], handles: [], sends: [] }, 1)
  await instances.withdraw(id)
  return others.flatMap(({ findings = [] }) => findings.map(({ problem }) => problem)).join()
}

describe('a stream', () => {
  test('that never had a subscriber accepts and counts events', async () => {
    await using world = arrange()
    const orders = await world.publisher()
    await world.publish(orders, 1)
    await world.clock.advance(45_000)
    expect(await orders.drain()).toEqual({ unpublished: 0, unhandled: 0 })
    expect(world.counted).toContain('litebus.messages.unrouted')
    expect(world.logged).toEqual([])
  })

  test('is held by an instance that has not seen the loss itself', async () => {
    await using world = arrange()
    await world.subscriber('billing')
    await world.subscriber('mail')
    const storage = memoryStorage({ clock: world.clock })
    const [witness, other] = [
      await world.publisher({ storage, relay: { tenants: ['a'] } }),
      await world.publisher({ storage: storage.another(), relay: { tenants: ['b'] } }),
    ]
    world.unbind()
    await witness.publish(placed, 1, { tenantId: 'a' })
    await world.clock.advance(100)
    await world.subscriber('billing')
    await other.publish(placed, 2, { tenantId: 'b' })
    await world.clock.advance(30_000)
    expect(world.got['mail']?.sort()).toEqual([1, 2])
  })

  test('that loses its subscription before its first event keeps that event', async () => {
    await using world = arrange()
    await world.subscriber('billing')
    const orders = await world.publisher()
    world.unbind()
    await world.publish(orders, 1)
    await world.clock.advance(30_000)
    expect(world.got).toEqual({ billing: [1] })
  })

  test('that loses its subscriptions keeps its events in order until the subscribers have restored them', async () => {
    await using world = arrange()
    await world.subscriber('billing')
    await world.clock.advance(7000)
    await world.subscriber('mail')
    const orders = await world.publisher()
    await world.publish(orders, 1)
    world.unbind()
    await world.publish(orders, 2, 3)
    await world.clock.advance(10_000)
    expect(await isDegraded(orders)).toBe(true)
    await world.clock.advance(20_000)
    expect(world.got).toEqual({ billing: [1, 2, 3], mail: [1, 2, 3] })
    expect(await isDegraded(orders)).toBe(false)
    expect(await problemsOf(orders)).toContain('has lost the stream orders')
  })

  test('that one subscriber restored while the publisher was stopped is held by every instance, but commands are not', async () => {
    await using world = arrange()
    const charge = defineContract<number>({ name: 'charge', version: 1, receiver: 'bank' })
    let isMarked = false
    const publisher = () =>
      world.publisher({
        sends: [charge],
        transport: world.altered(() => ({
          inspect: () => Promise.resolve({ exists: true, isMarked }),
          mark: () => Promise.resolve((isMarked = true)),
        })),
      })
    await world.stop(await publisher())
    isMarked = false
    await world.subscriber('billing')
    await publisher()
    const second = await publisher()
    await second.send(charge, 1, { orderingKey: 'other' })
    await world.publish(second, 1, 2)
    expect(await isDegraded(second)).toBe(true)
    expect(world.broker.count('bank.commands').ready).toBe(1)
    await world.clock.advance(50_000)
    await world.subscriber('mail')
    await world.clock.advance(15_000)
    expect(world.got).toEqual({ billing: [1, 2], mail: [1, 2] })
  })

  test.each(['create', 'assume'] as const)(
    'whose subscribers do not return records its unrouted events (%s)',
    async (topology) => {
      await using world = arrange()
      await world.stop(await world.subscriber('billing'))
      const orders = await world.publisher({ topology })
      await world.publish(orders, 1)
      world.unbind()
      await world.publish(orders, 2, 3)
      await world.clock.advance(50_000)
      expect(await orders.drain()).toMatchObject({ unpublished: 2 })
      await world.clock.advance(25_000)
      expect(world.logged.join()).toContain('had subscribers reach none')
      await world.stop(orders)
      const next = await world.publisher({ topology })
      await world.clock.advance(2000)
      expect(await problemsOf(next)).toContain('no subscriber since: 2')
      expect(await isDegraded(next)).toBe(true)
    },
  )

  test("whose subscription is lost under 'verify' is reported, and not changed", async () => {
    await using world = arrange()
    await world.stop(await world.subscriber('billing'))
    const billing = await world.subscriber('billing', { topology: 'verify' })
    world.unbind()
    await world.clock.advance(85_000)
    expect(await problemsOf(billing)).toContain('billing.from.orders')
    expect(world.logged).toEqual([
      expect.stringContaining('has changed'),
      expect.stringContaining('may be lost'),
    ])
  })

  test('that cannot be created yet keeps its publisher unready', async () => {
    await using world = arrange()
    const apply = () => Promise.reject(new TransportUnavailableError('no answer'))
    const orders = await world.publisher({ transport: world.altered(() => ({ apply })) })
    expect(await orders.health()).toMatchObject({ status: 'down' })
  })

  test('refuses an event that is too large for the broker', async () => {
    await using world = arrange()
    const orders = await world.publisher({
      transport: memoryTransport({ broker: world.broker, maxMessageBytes: 3 }),
    })
    await expect(orders.publish(placed, 1234)).rejects.toThrow('at most 3 bytes')
  })
})

describe('an event that moves to another stream', () => {
  const moved = defineContract<number>({ ...placed, stream: 'sales' })

  test('arrives from both with movedFrom', async () => {
    await using world = arrange()
    await world.stop(await world.subscriber('billing'))
    await world.subscriber('billing', {}, defineContract({ ...moved, movedFrom: 'orders' }))
    await world.publish(await world.publisher(), 1)
    await (await world.publisher({ publishes: [moved] })).publish(moved, 2)
    await world.clock.advance(85_000)
    expect(world.got).toEqual({ billing: [1, 2] })
    expect(world.logged).toEqual([])
  })

  test('leaves a subscription that is reported until it is deleted', async () => {
    await using world = arrange()
    await world.stop(await world.subscriber('billing'))
    const billing = await world.subscriber('billing', {}, moved)
    expect(world.logged.join()).toContain('set movedFrom')
    await world.clock.advance(45_000)
    expect(await problemsOf(billing)).toContain('to the stream orders')
    world.broker.deleteQueue('billing.from.orders')
    await world.clock.advance(25_000)
    expect(await problemsOf(billing)).toBe('')
  })
})

describe('a subscriber', () => {
  test('reports a copy of its database under its name, but not a second instance', async () => {
    await using world = arrange()
    const first = await world.subscriber('billing')
    await world.subscriber('billing')
    await world.clock.advance(85_000)
    expect(world.logged).toEqual([])
    const copy = memoryStorage({ clock: world.clock })
    const notesOf = (storage: typeof copy) => storage.forService({ service: 'billing' }).subscriptions.streams
    for (const note of await notesOf(world.storage).list()) await notesOf(copy).set(note)
    await world.subscriber('billing', { storage: copy })
    expect(world.logged.join()).toContain('another database')
    await world.clock.advance(85_000)
    expect(await isDegraded(first)).toBe(true)
  })

  test.each([
    ['leaves its subscription to another instance when it has lost its database', true, [1, 2, 3]],
    ['keeps its deliveries while its database answers and only refuses writes', false, []],
  ])('%s', async (_title, failsProbe, during) => {
    await using world = arrange()
    const storage = world.storage.forService({ service: 'billing' })
    const { inbox } = storage
    let isCut = false
    const refuse = () => Promise.reject(new StoreUnavailableError('cut off'))
    const cut: typeof inbox = {
      ...inbox,
      append: (...given) => (isCut ? refuse() : inbox.append(...given)),
      probe: () => (isCut && failsProbe ? refuse() : inbox.probe()),
    }
    const own: typeof storage = { ...storage, inbox: cut, forService: () => own }
    const first = await world.subscriber('billing', { storage: own })
    await world.subscriber('billing')
    isCut = true
    await world.publish(await world.publisher(), 1, 2, 3)
    await world.clock.advance(15_000)
    expect(world.got).toEqual({ billing: during })
    isCut = false
    await world.clock.advance(10_000)
    expect(world.got).toEqual({ billing: [1, 2, 3] })
    expect(await first.health()).toMatchObject({ status: 'up' })
  })

  test('keeps trying after a refusal that follows an outage at start', async () => {
    await using world = arrange()
    world.broker.faults.setReachable(false)
    let refusals = 2
    const transport = world.altered((topology) => ({
      async apply() {
        await topology.apply()
        if (refusals-- > 0) throw new TopologyMismatchError('no permission yet')
      },
    }))
    const billing = await world.subscriber('billing', {
      transport,
      source: 'late',
      ingress: { trustTenant: true },
    })
    world.broker.faults.setReachable(true)
    await world.clock.advance(60_000)
    expect(await billing.health()).toMatchObject({ status: 'down' })
    world.broker.declareQueue({ name: 'late' })
    await world.clock.advance(15_000)
    expect(await billing.health()).toMatchObject({ status: 'up' })
  })

  test('does not start without the client library of its transport', async () => {
    await using world = arrange()
    const transport = {
      ...world.altered(() => ({})),
      loadClient: () => Promise.reject(new Error('not installed')),
    }
    await expect(world.subscriber('billing', { transport })).rejects.toThrow('not installed')
  })

  test('reports what a drain leaves on the broker', async () => {
    await using world = arrange()
    const estimateDepth = () => Promise.resolve(2)
    const billing = await world.subscriber('billing', {
      transport: { ...world.altered(() => ({})), estimateDepth },
    })
    expect(await billing.drain(50)).toMatchObject({ unreceived: 2 })
  })
})

describe('the cost of the checks', () => {
  test('does not grow with the instances, and another one takes them over', async () => {
    await using world = arrange()
    await world.subscriber('billing')
    const storage = memoryStorage({ clock: world.clock })
    const callers: number[] = []
    const buses: Service[] = []
    const add = async (n: number) => {
      const transport = world.altered((topology) => ({
        inspect: async (stream) => (callers.push(n), topology.inspect?.(stream)),
        verify: () => (callers.push(n), topology.verify()),
      }))
      buses.push(await world.publisher({ storage: storage.another(), transport }))
      await world.clock.advance(21_000)
    }
    const callsIn = async (ms: number) => {
      callers.length = 0
      await world.clock.advance(ms)
      return [...callers]
    }
    await add(0)
    const alone = await callsIn(100_000)
    for (let n = 1; n < 8; n++) await add(n)
    expect(await callsIn(100_000)).toEqual(alone)
    await Promise.all([buses.shift()?.stop(), world.clock.advance(1000)])
    expect(new Set(await callsIn(31_000)).size).toBe(1)
  })

  test.each(['system', 'address'])('is not shared between brokers that differ in their %s', async (part) => {
    await using world = arrange()
    const storage = memoryStorage({ clock: world.clock })
    const checked = new Set<string>()
    for (const broker of ['old', 'new']) {
      const transport = world.altered((topology) => ({
        verify: () => (checked.add(broker), topology.verify()),
        ...(part === 'address' && { address: () => broker }),
      }))
      await world.publisher({
        storage: storage.another(),
        transport: { ...transport, ...(part === 'system' && { system: broker }) },
      })
      await world.clock.advance(21_000)
    }
    checked.clear()
    await world.clock.advance(45_000)
    expect(checked).toEqual(new Set(['old', 'new']))
  })

  test('is shared, but every instance reports a missing object and its return', async () => {
    await using world = arrange()
    let isMissing = false
    const storage = memoryStorage({ clock: world.clock })
    const verify = () =>
      isMissing ? Promise.reject(new TopologyMismatchError('no queue')) : Promise.resolve()
    await world.subscriber('billing')
    const start = () =>
      world.publisher({
        storage: storage.another(),
        topology: 'verify',
        transport: world.altered(() => ({ verify })),
      })
    const buses = [await start(), await start()]
    for (isMissing of [false, true, false]) {
      await world.clock.advance(45_000)
      expect(await Promise.all(buses.map(isDegraded))).toEqual([isMissing, isMissing])
    }
  })

  test('of a publish is one inspection of its own stream, for which a busy stream does not wait', async () => {
    await using world = arrange()
    await world.subscriber('billing')
    const asked = new Set<string>()
    let answered: Promise<unknown> = Promise.resolve()
    const orders = await world.publisher({
      publishes: [placed, defineContract({ name: 'other', version: 1, stream: 'others' })],
      transport: world.altered(() => ({
        mark: () => Promise.resolve(true),
        inspect: (stream) => (asked.add(stream), answered.then(() => ({ exists: true, isMarked: true }))),
      })),
    })
    asked.clear()
    await orders.publish(placed, 1)
    await world.clock.advance(800)
    const slow = Promise.withResolvers<undefined>()
    answered = slow.promise
    await orders.publish(placed, 2)
    await world.clock.advance(300)
    await orders.publish(placed, 3)
    await world.clock.advance(300)
    expect(world.got).toEqual({ billing: [1, 2] })
    slow.resolve(undefined)
    await world.clock.advance(300)
    expect(world.got).toEqual({ billing: [1, 2, 3] })
    expect([...asked]).toEqual(['orders'])
  })
})
