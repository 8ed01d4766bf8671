import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { defineContract, defineHandler, type MessageStore } from '@litebus/core'
import { createHost } from '@litebus/host'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createOutbox, createOutboxProcessor } from '@litebus/outbox'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'

const contract = defineContract<{ readonly id: string }>({ name: 'order-placed', version: 1 })
const terms = { leaseMs: 1000, heartbeatMs: 400, backoff: { jitter: 'none' } } as const

/** A store whose next settle comes after another owner has taken the lease, and let it run out. */
function losingOneLease<T extends MessageStore>(store: T, clock: ReturnType<typeof manualClock>): T {
  let isFirst = true
  return {
    ...store,
    async settle(outcomes, options) {
      if (isFirst) {
        isFirst = false
        await clock.advance(1001)
        await store.lease({ owner: 'another', limit: 10, leaseMs: 1000, maxAttempts: 10 })
      }
      return store.settle(outcomes, options)
    },
    renew: (leases) => Promise.resolve(leases.map(() => 'skipped')),
  }
}

describe('a terminal settle that is skipped since another owner took the lease', () => {
  it('after a handler leaves the message to run again', async () => {
    const clock = manualClock()
    const storage = memoryStorage({ clock })
    let runs = 0
    const handler = defineHandler({
      contract,
      handle: () => {
        runs += 1
      },
    })
    const { id } = await createInbox({ store: storage.inbox, contracts: [contract] }).accept(contract, {
      id: '1',
    })
    const store = losingOneLease(storage.inbox, clock)
    const worker = createInboxProcessor({ store, handlers: [handler], clock, ...terms })
    expect(await worker.processPending()).toMatchObject({ leaseLost: 1, outcomeLost: 1, succeeded: 0 })
    expect((await storage.inbox.get(id))?.state).toBe('leased')
    await clock.advance(1001)
    expect(await worker.processPending()).toMatchObject({ succeeded: 1 })
    expect(runs).toBe(2)
  })

  it('after a publish has the message published again, under the same id', async () => {
    const clock = manualClock()
    const storage = memoryStorage({ clock })
    const broker = memoryBroker({ clock, queues: [{ name: 'order-placed' }] })
    const { id } = await createOutbox({ store: storage.outbox, contracts: [contract] }).enqueue(contract, {
      id: '1',
    })
    const store = losingOneLease(storage.outbox, clock)
    const relay = createOutboxProcessor({ store, transport: memoryTransport({ broker }), clock, ...terms })
    expect(await relay.processPending()).toMatchObject({ leaseLost: 1, outcomeLost: 1, succeeded: 0 })
    await clock.advance(1001)
    expect(await relay.processPending()).toMatchObject({ succeeded: 1 })
    const published = broker.internals.queue('order-placed')?.peek() ?? []
    expect(published.map(({ message }) => message.messageId)).toEqual([id, id])
  })
})

it('a stopping host waits for the running handler and for its terminal state', async () => {
  const clock = manualClock()
  const storage = memoryStorage({ clock })
  const started = Promise.withResolvers<undefined>()
  const end = Promise.withResolvers<undefined>()
  const handler = defineHandler({
    contract,
    async handle() {
      started.resolve(undefined)
      await end.promise
    },
  })
  const { id } = await createInbox({ store: storage.inbox, contracts: [contract] }).accept(contract, {
    id: '1',
  })
  const worker = createInboxProcessor({ store: storage.inbox, handlers: [handler], clock })
  const host = createHost({
    parts: [{ name: 'worker', start: worker.start, stop: (budget) => worker.stop(budget) }],
    clock,
  })
  await host.start()
  await started.promise
  let hasStopped = false
  const stopped = host.stop().then((report) => {
    hasStopped = true
    return report
  })
  await clock.advance(5000)
  expect([hasStopped, (await storage.inbox.get(id))?.state]).toEqual([false, 'leased'])
  end.resolve(undefined)
  await clock.advance(1)
  expect((await stopped).outcome).toBe('graceful')
  expect((await storage.inbox.get(id))?.state).toBe('succeeded')
})
