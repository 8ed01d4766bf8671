import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { defineContract, defineHandler, defineTransactionalHandler } from '@litebus/core'
import { createHost } from '@litebus/host'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { createBus } from '../src/index.ts'

interface Order {
  readonly id: string
}
const orderPlaced = defineContract<Order>({ name: 'order-placed', version: 1 })

describe('an instance of a class, whose methods are not its own properties', () => {
  class Billing {
    readonly contract = orderPlaced
    readonly #billed: string[]
    constructor(billed: string[]) {
      this.#billed = billed
    }
    handle({ id }: Order): void {
      this.#billed.push(id)
    }
  }

  it.each([
    ['as it is', (handler: Billing) => handler],
    ['by defineHandler', (handler: Billing) => defineHandler(handler)],
    ['by defineTransactionalHandler', (handler: Billing) => defineTransactionalHandler(handler)],
  ])('handles messages, given %s', async (_, declare) => {
    const clock = manualClock()
    const billed: string[] = []
    await using bus = createBus({
      storage: memoryStorage({ clock }),
      handlers: [declare(new Billing(billed))],
      clock,
    })
    await bus.start()
    await bus.send(orderPlaced, { id: '7' })
    await clock.advance(100)
    expect(billed).toEqual(['7'])
  })

  it('routes messages', async () => {
    class Routing {
      readonly #queue = 'billing'
      resolve() {
        return { destination: this.#queue }
      }
      forTenant({ destination }: { readonly destination: string }, tenantId: string) {
        return { destination: `${tenantId}.${destination}` }
      }
    }
    const clock = manualClock()
    const broker = memoryBroker({ clock, queues: [{ name: 'order-placed' }, { name: 'acme.billing' }] })
    await using bus = createBus({
      storage: memoryStorage({ clock }),
      transport: memoryTransport({ broker }),
      sends: [orderPlaced],
      routing: new Routing(),
      clock,
    })
    await bus.start()
    await bus.send(orderPlaced, { id: '7' }, { tenantId: 'acme' })
    await clock.advance(100)
    expect([broker.count('acme.billing').ready, broker.count('order-placed').ready]).toEqual([1, 0])
  })

  it('is probed as a part of a host', async () => {
    class Cache {
      readonly name = 'cache'
      readonly #state = 'degraded'
      probe() {
        return this.#state
      }
    }
    await using host = createHost({ parts: [new Cache()] })
    await host.start()
    expect((await host.health()).parts).toEqual([{ name: 'cache', status: 'up', degraded: true }])
  })
})
