import events from 'node:events'
import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import {
  defineContract,
  defineHandler,
  silentLogger,
  StoreUnavailableError,
  type MessageHandler,
} from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { createBus } from '../src/index.ts'

interface Order {
  readonly id: string
}
const orderPlaced = defineContract<Order>({ name: 'order-placed', version: 1 })
const logger = silentLogger

/** A handler, and the first message that it gets. */
function firstOrder() {
  const { promise, resolve } = Promise.withResolvers<Order>()
  const handler: MessageHandler<Order> = defineHandler({ contract: orderPlaced, handle: resolve })
  return { promise, handler }
}

describe('a bus', () => {
  it('delivers sent messages to its own handlers if it has no transport', async () => {
    const storage = memoryStorage()
    const { promise, handler } = firstOrder()
    const bus = createBus({ storage, handlers: [handler], logger })
    await bus.start()
    const once = { idempotency: { key: 'order-7' } }
    expect((await bus.send(orderPlaced, { id: '7' }, once)).outcome).toBe('sent')
    expect((await bus.send(orderPlaced, { id: '7' }, once)).outcome).toBe('alreadySent')
    expect(await promise).toEqual({ id: '7' })
    expect((await bus.health()).status).toBe('up')
    expect((await bus.stop()).outcome).toBe('graceful')
  })

  it('lets a running handler use worker.graceMs when it stops', async () => {
    const clock = manualClock()
    const started = Promise.withResolvers<AbortSignal>()
    const handler = defineHandler({
      contract: orderPlaced,
      handle: async (_, { signal }) => {
        started.resolve(signal)
        await events.once(signal, 'abort')
      },
    })
    const worker = { graceMs: 40_000 }
    const bus = createBus({ storage: memoryStorage({ clock }), handlers: [handler], worker, clock, logger })
    await bus.start()
    await bus.send(orderPlaced, { id: '7' })
    const signal = await started.promise
    const stopping = bus.stop()
    await clock.advance(39_000)
    expect(signal.aborted).toBe(false)
    await clock.advance(1000)
    expect(signal.aborted).toBe(true)
    expect((await stopping).outcome).toBe('forced')
  })

  it('waits worker.abortWaitMs for an aborted handler when it stops', async () => {
    const clock = manualClock()
    const started = Promise.withResolvers<undefined>()
    const handler = defineHandler({
      contract: orderPlaced,
      handle: () => {
        started.resolve(undefined)
        return new Promise<never>(() => undefined)
      },
    })
    const worker = { graceMs: 1000, abortWaitMs: 40_000 }
    const bus = createBus({ storage: memoryStorage({ clock }), handlers: [handler], worker, clock, logger })
    await bus.start()
    await bus.send(orderPlaced, { id: '7' })
    await started.promise
    let stopped = false
    void bus.stop().then(() => (stopped = true))
    await clock.advance(40_000)
    expect(stopped).toBe(false)
    await clock.advance(1000)
    expect(stopped).toBe(true)
  })

  it('says what replaces strictPayloads', () => {
    const options = { storage: memoryStorage(), sends: [orderPlaced], strictPayloads: false }
    expect(() => createBus(options)).toThrow(
      'which has been removed: delete it, since values keep their types',
    )
  })

  it('says what replaces a wiring option', () => {
    const options = { store: memoryStorage().inbox, contracts: [orderPlaced], groupsOf: () => [] }
    expect(() => createInbox(options)).toThrow('groupsOf, which has been removed: use createBus with groups')
  })

  it('sends and receives bodies as large as maxMessageBytes allows', async () => {
    const { promise, handler } = firstOrder()
    const bus = createBus({
      storage: memoryStorage(),
      transport: memoryTransport({ broker: memoryBroker({ queues: [{ name: orderPlaced.name }] }) }),
      sends: [orderPlaced],
      source: orderPlaced.name,
      ingress: { trustTenant: true },
      handlers: [handler],
      maxMessageBytes: 6_000_000,
      logger,
    })
    await bus.start()
    await bus.send(orderPlaced, { id: 'x'.repeat(5_000_000) })
    expect((await promise).id).toHaveLength(5_000_000)
    await bus.stop()
  })

  it('sends through a broker to the handlers of another bus', async () => {
    const broker = memoryBroker({ queues: [{ name: 'billing' }] })
    const { promise, handler } = firstOrder()
    const orders = memoryStorage()
    const shop = createBus({
      storage: orders,
      transport: memoryTransport({ broker }),
      sends: [orderPlaced],
      routing: { resolve: () => ({ destination: 'billing' }) },
      requireTransaction: true,
      logger,
    })
    const storage = memoryStorage()
    const transport = memoryTransport({ broker })
    const billing = createBus({
      storage,
      transport,
      source: 'billing',
      ingress: { trustTenant: true },
      handlers: [handler],
      logger,
    })
    await Promise.all([shop.start(), billing.start()])
    await expect(shop.send(orderPlaced, { id: '7' })).rejects.toThrow('requireTransaction')
    await orders.transaction(async (transaction) => {
      await shop.send(orderPlaced, { id: '8' }, { transaction })
    })
    expect(await promise).toEqual({ id: '8' })
    const reports = await Promise.all([shop.stop(), billing.stop()])
    expect(reports.map(({ outcome }) => outcome)).toEqual(['graceful', 'graceful'])
  })

  it('is up, and says that its storage is degraded, while notifications do not arrive', async () => {
    const base = memoryStorage()
    const storage = { ...base, inbox: { ...base.inbox, isWorkSignalDegraded: () => true } }
    await using bus = createBus({ storage, handlers: [firstOrder().handler], logger })
    await bus.start()
    const { status, parts } = await bus.health()
    expect([status, parts[0]]).toEqual(['up', { name: 'storage', status: 'up', degraded: true }])
  })

  it('passes handler errors to the error listener', async () => {
    const { promise, resolve } = Promise.withResolvers<unknown>()
    const handle = (): never => {
      throw new Error('no stock')
    }
    const handlers = [defineHandler({ contract: orderPlaced, handle })]
    await using bus = createBus({ storage: memoryStorage(), handlers, onError: resolve, logger })
    await bus.start()
    await bus.send(orderPlaced, { id: '7' })
    expect(await promise).toEqual(new Error('no stock'))
  })
})

describe('the schema of a bus', () => {
  const { handler } = firstOrder()

  it('is migrated even if the database becomes available after the service starts', async () => {
    const clock = manualClock()
    const faults = [new StoreUnavailableError('no database'), new StoreUnavailableError('no database')]
    const migrated: string[] = []
    const migrate = (): Promise<void> => {
      const fault = faults.pop()
      if (fault !== undefined) return Promise.reject(fault)
      migrated.push('done')
      return Promise.resolve()
    }
    const storage = { ...memoryStorage({ clock }), schema: { migrate } }
    const bus = createBus({ storage, handlers: [handler], logger, clock })
    await bus.start()
    expect(migrated).toEqual([])
    await clock.advance(2000)
    await clock.advance(2000)
    expect(migrated).toEqual(['done'])
    await bus.stop()
  })

  it('fails the start if the migration is refused, and is not migrated with migrate: false', async () => {
    const schema = { migrate: () => Promise.reject(new Error('newer than this package')) }
    const storage = { ...memoryStorage(), schema }
    const refused = createBus({ storage, handlers: [handler], logger })
    await expect(refused.start()).rejects.toThrow('newer than this package')
    await using left = createBus({ storage, handlers: [handler], logger, migrate: false })
    await expect(left.start()).resolves.toBeUndefined()
  })
})

describe('options of a bus', () => {
  const storage = memoryStorage()
  const transport = memoryTransport({ broker: memoryBroker() })
  const { handler } = firstOrder()
  const handlers = [handler]

  it.each([
    ['nothing to do', {}, 'expected handlers or sends, found neither'],
    ['a source without a transport', { handlers, source: 'a' }, 'expected a transport for source'],
    ['handlers without a source', { handlers, transport }, 'expected source, the queue'],
    ['a source without handlers', { transport, source: 'a', sends: [orderPlaced] }, 'expected handlers for'],
    ['a misspelt name', { handler: [handler] }, 'did you mean handlers'],
  ])('are refused with %s', (_, options, fault) => {
    expect(() => createBus({ storage, logger, ...options })).toThrow(fault)
  })
})
