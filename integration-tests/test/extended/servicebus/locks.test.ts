import { expect, it } from '@jest/globals'
import { manualClock, type ManualClock } from '@litebus/conformance'
import { defineContract, StoreUnavailableError, type MessageStore } from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { createIngress, type Ingress } from '@litebus/ingress'
import { memoryStorage, type MemoryStorage, type MemoryTransaction } from '@litebus/storage-memory'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'
import { eventually, until } from '../../../support/services/index.ts'
import { passTimeUntilClosed, passTimeWithRenewals } from '../../../support/services/servicebus/pass-time.ts'
import {
  startServiceBus,
  type ServiceBusServer,
} from '../../../support/services/servicebus/start-service-bus.ts'
import { withDeliveries } from '../../../support/transports/altered-transport.ts'

const lockDurationMs = 8000
/** Much longer than the locks of all three deliveries. */
const outageMs = 180_000
const messages = 30
const contract = defineContract<unknown>({ name: 'orders', version: 1 })

interface Arranged extends AsyncDisposable {
  /** Of the server, the transport and the ingress. */
  readonly clock: ManualClock
  readonly server: ServiceBusServer
  readonly storage: MemoryStorage
  readonly ingress: Ingress
  readonly warnings: readonly string[]
  /** Deliveries of each message. */
  readonly handed: ReadonlyMap<string, number>
  publish(count: number): Promise<void>
}

/** An ingress from a queue with short locks and three deliveries, whose writes pass `before` first. */
async function arrange(before: () => Promise<void>): Promise<Arranged> {
  const resources = new AsyncDisposableStack()
  const clock = manualClock()
  const server = resources.use(await startServiceBus({ clock }))
  server.createQueue('orders', { lockDurationMs, maxDeliveryCount: 3 })
  const storage = resources.use(memoryStorage())
  const store: MessageStore<MemoryTransaction> = {
    ...storage.inbox,
    async append(...given) {
      await before()
      return storage.inbox.append(...given)
    },
  }
  const warnings: string[] = []
  const note = (text: string): void => {
    warnings.push(text)
  }
  const logger = { debug: note, info: note, warn: note, error: note }
  const transport = resources.use(
    azureServiceBusTransport({
      connectionString: server.connectionString(),
      entities: [{ name: 'orders', lockDurationMs, maxDeliveryCount: 3 }],
      logger,
      clock,
    }),
  )
  const handed = new Map<string, number>()
  const ingress = resources.use(
    createIngress({
      transport: withDeliveries(transport, (delivery) => {
        const id = String(delivery.message.messageId)
        handed.set(id, (handed.get(id) ?? 0) + 1)
        return delivery
      }),
      source: 'orders',
      inbox: createInbox({ store, contracts: [contract] }),
      contracts: [contract],
      logger,
      clock,
    }),
  )
  return {
    clock,
    server,
    storage,
    ingress,
    warnings,
    handed,
    async publish(count) {
      const outcomes = await transport.publisher.publish(
        Array.from({ length: count }, (_, index) => ({
          destination: 'orders',
          messageId: `order-${String(index)}`,
          headers: { 'litebus-contract-name': 'orders', 'litebus-contract-version': '1' },
          body: Buffer.from(String(index)),
        })),
      )
      expect(outcomes.every(({ status }) => status === 'confirmed')).toBe(true)
    },
    [Symbol.asyncDispose]: () => passTimeUntilClosed(clock, resources.disposeAsync()),
  }
}

const untouched = { ready: 0, locked: 0, scheduled: 0 }

it('dead-letters nothing at Service Bus, and delivers nothing more than three times, while the store is down for many locks', async () => {
  let isDown = true
  await using arranged = await arrange(() =>
    isDown ? Promise.reject(new StoreUnavailableError('down by the test')) : Promise.resolve(),
  )
  const { clock, server, storage, ingress, handed } = arranged
  await arranged.publish(messages)
  await ingress.start()
  await until(() => handed.size > 0)
  const source = { clock, server, source: 'orders', lockDurationMs }
  await passTimeWithRenewals(source, outageMs)
  expect(ingress.counts()).toMatchObject({ acked: 0, discarded: 0 })
  isDown = false
  await eventually(
    async () => {
      await passTimeWithRenewals(source, 1000)
      expect(ingress.counts()).toMatchObject({ acked: messages, discarded: 0, inFlight: 0 })
    },
    { expectation: 'everything to be accepted', timeoutMs: 60_000 },
  )
  expect(server.counts('orders')).toEqual(untouched)
  expect(server.counts('orders/$DeadLetterQueue')).toEqual(untouched)
  expect((await storage.inbox.query({ limit: 100 })).records).toHaveLength(messages)
  expect(handed.size).toBe(messages)
  expect(Math.max(...handed.values())).toBeLessThanOrEqual(3)
})

it('stores a message once when its lock was lost during the write', async () => {
  const stored = Promise.withResolvers<undefined>()
  await using arranged = await arrange(() => stored.promise)
  const { clock, server, storage, ingress, handed, warnings } = arranged
  await ingress.start()
  server.faults.refuseRenewals = 1000
  await arranged.publish(1)
  await until(() => handed.size === 1)
  await clock.advance(lockDurationMs)
  await eventually(
    () => {
      expect(handed.get('order-0')).toBe(2)
    },
    { expectation: 'the message again' },
  )
  server.faults.refuseRenewals = 0
  stored.resolve(undefined)
  await eventually(
    () => {
      expect(server.counts('orders')).toEqual(untouched)
      expect(warnings.filter((text) => text.startsWith('the lock of a delivery was lost'))).toHaveLength(1)
    },
    { expectation: 'the message to be settled' },
  )
  expect((await storage.inbox.query({ limit: 10 })).records).toHaveLength(1)
  expect(server.counts('orders/$DeadLetterQueue')).toEqual(untouched)
})
