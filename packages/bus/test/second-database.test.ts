import { describe, expect, test } from '@jest/globals'
import { defineContract, defineHandler } from '@litebus/core'
import type { ServiceDescription } from '@litebus/core/adapter'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryTransport } from '@litebus/transport-memory'
import { fixture } from './fixture.ts'

const placed = defineContract<number>({ name: 'placed', version: 1, stream: 'orders' })
const paid = defineContract<number>({ name: 'paid', version: 1, stream: 'payments' })
const charge = defineContract<number>({ name: 'charge', version: 1, receiver: 'billing' })

async function arrange() {
  const world = fixture()
  const { clock } = world
  const orders = await world.start([], { service: 'orders', publishes: [placed], sends: [charge] })
  const database = () => {
    const storage = memoryStorage({ clock })
    const got: number[] = []
    const start = async (contracts = [placed, charge], options = {}) => {
      const handlers = contracts.map((contract) =>
        defineHandler({ contract, handle: (n) => void got.push(n) }),
      )
      const starting = world.start([], {
        service: 'billing',
        storage: storage.another(),
        handlers,
        ...options,
      })
      return (await Promise.all([starting, clock.advance(3000)]))[0]
    }
    const note = async (stream: string, fact: string) => {
      await storage
        .another()
        .forService({ service: 'billing' })
        .subscriptions.streams.set({ stream, fact, value: 1 })
    }
    return { got, start, note }
  }
  const order = async (n: number) => {
    await orders.publish(placed, n)
    await orders.send(charge, n)
    await clock.advance(5000)
  }
  return Object.assign(world, { production: database(), staging: database(), order })
}

describe('a second database of a service', () => {
  test('takes no message during a deployment of the first, and its health says what to do', async () => {
    await using world = await arrange()
    const { production, staging } = world
    const old = await production.start()
    const [intruder] = await Promise.all([staging.start(), staging.start()])
    await production.start()
    await world.stop(old)
    for (const n of [1, 2]) await world.order(n)
    expect([production.got, staging.got]).toEqual([[1, 1, 2, 2], []])
    const { status, parts } = await intruder.health()
    expect(status).toBe('down')
    expect(parts.find(({ name }) => name === 'ingress')?.reason).toMatch(
      /does not subscribe.*litebus acknowledge billing.from.orders billing.commands --service billing --reason TEXT$/u,
    )
  })

  test('does not take over while the first is stopped, even after its own restart', async () => {
    await using world = await arrange()
    const { production, staging } = world
    const first = await production.start()
    const intruder = await staging.start()
    await world.clock.advance(90_000)
    await world.stop(first)
    await world.stop(intruder)
    await staging.start()
    await world.order(1)
    await production.start()
    expect([production.got, staging.got]).toEqual([[1, 1], []])
  })

  test('does not claim a queue that only its release has', async () => {
    await using world = await arrange()
    await world.production.start()
    await world.staging.start([placed, paid])
    expect((await (await world.production.start([placed, charge, paid])).health()).status).toBe('up')
  })

  test('is not let in by its own process that only sends', async () => {
    await using world = await arrange()
    await world.production.start()
    await world.staging.start(undefined, { sendOnly: true })
    expect((await (await world.staging.start()).health()).status).toBe('down')
  })

  test('takes over when an operator has acknowledged each queue', async () => {
    await using world = await arrange()
    const first = await world.production.start()
    const successor = await world.staging.start()
    await world.clock.advance(90_000)
    await world.stop(first)
    await world.staging.note('billing.from.orders', 'acknowledged')
    await world.order(1)
    expect(world.staging.got).toEqual([])
    await world.staging.note('billing.commands', 'acknowledged')
    await world.clock.advance(5000)
    expect([world.staging.got, (await successor.health()).status]).toEqual([[1, 1], 'up'])
  })

  test('does not take over if the first restarts soon after', async () => {
    await using world = await arrange()
    const { production, staging } = world
    const first = await production.start()
    await staging.start()
    await world.clock.advance(2000)
    await world.stop(first)
    await world.order(1)
    await production.start()
    expect([production.got, staging.got]).toEqual([[1, 1], []])
  })

  test('reads after a while if the other reader may have been a dead connection', async () => {
    await using world = await arrange()
    const other = await world.production.start()
    await world.staging.start()
    await world.clock.advance(40_000)
    await world.stop(other)
    await world.clock.advance(90_000)
    await world.order(1)
    expect(world.staging.got).toEqual([1, 1])
  })

  test('reads within a second if the other reader was only closing', async () => {
    await using world = await arrange()
    const real = memoryTransport({ broker: world.broker })
    const counts = [1]
    const topologyOf = (service: ServiceDescription) => ({
      ...real.topologyOf?.(service),
      countReaders: () => Promise.resolve(counts.shift() ?? 0),
    })
    const bus = await world.staging.start([charge], { transport: { ...real, topologyOf } })
    expect([counts, (await bus.health()).status]).toEqual([[], 'up'])
  })
})

describe('the database that owns the queues', () => {
  test('starts several instances together', async () => {
    await using world = await arrange()
    const instances = await Promise.all([1, 2, 3].map(() => world.production.start()))
    for (const instance of instances) expect((await instance.health()).status).toBe('up')
    expect(world.logged).toEqual([])
  })

  test('reads beside unknown readers if it has only the notes of release 1.7', async () => {
    await using world = await arrange()
    await world.staging.start()
    await world.production.note('orders', 'subscribed')
    await world.production.note('billing.commands', 'existed')
    expect((await (await world.production.start()).health()).status).toBe('up')
  })

  test('derives a queue that one of its instances names as its source', async () => {
    await using world = await arrange()
    const named = defineContract<number>({ name: 'charge', version: 1 })
    await world.production.start([named], { source: 'billing.commands' })
    expect((await (await world.production.start([charge])).health()).status).toBe('up')
  })
})
