import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, retry } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { by, inMemory, minute } from '../../../support/operations/in-memory.ts'
import { job } from '../../../support/operations/installation.ts'

it('cancels the first message of a key last, so that none of the others starts', async () => {
  await using service = await inMemory()
  const { bus, operations } = service
  const { id } = await bus.send(job, '', { orderingKey: 'k', visibility: { afterMs: minute } })
  for (let index = 0; index < 500; index += 1) await bus.send(job, '', { orderingKey: 'k' })
  await operations.act({ action: 'cancel', orderingKey: 'k' }, by)
  const [lastBatch] = await bus.storage.operations.work.actions(undefined, { limit: 1 })
  expect(lastBatch?.item).toMatchObject({ messageIds: [id] })
})

it('stops a run of cancelled messages at the first refused completion', async () => {
  let started = 0
  const handle = () =>
    new Promise<undefined>((resolve) => {
      started += 1
      service.clock.schedule(1000, () => {
        resolve(undefined)
      })
    })
  await using service = await inMemory({ handlers: [defineHandler({ contract: job, handle })] })
  const { bus, clock, operations } = service
  await bus.transaction(async () => {
    for (let index = 0; index < 7; index += 1) await bus.send(job, '', { orderingKey: 'k' })
  })
  await clock.advance(500)
  await operations.act({ action: 'cancel', orderingKey: 'k' }, by)
  await clock.advance(minute)
  expect(started).toBe(2)
})

it('keeps a message with many attempts for a handler that was rolled back', async () => {
  const added = defineContract<string>({ name: 'added', version: 1 })
  const handle = () => retry({ code: 'AGAIN', afterMs: 1000 })
  const [old, recent] = [job, added].map((contract) => [defineHandler({ contract, maxAttempts: 25, handle })])
  await using service = await inMemory({ handlers: old ?? [] })
  const canary = await service.another({ handlers: recent ?? [] })
  const { id } = await canary.send(added, '')
  await service.clock.advance(15_000)
  await canary.stop()
  await service.clock.advance(minute)
  expect(await service.operations.stalls()).toMatchObject([{ cause: 'noHandler', message: { id } }])
})

it('delivers the events of a misspelt stream, and stops reporting a loss after its replay', async () => {
  using broker = memoryBroker()
  const event = { name: 'placed', version: 1, stream: 'ordres' }
  const got: string[] = []
  const misspelt = defineContract<string>(event)
  await using service = await inMemory({
    service: 'shop',
    publishes: [misspelt],
    transport: memoryTransport({ broker }),
  })
  const { bus, clock, operations } = service
  await bus.publish(misspelt, 'first')
  await clock.advance(minute)
  const contract = defineContract<string>({ ...event, stream: 'orders', movedFrom: 'ordres' })
  const subscribe = () =>
    service.another({
      service: 'billing',
      handlers: [defineHandler({ contract, handle: (text) => void got.push(text) })],
      transport: memoryTransport({ broker }),
    })
  const replay = () =>
    Promise.all([operations.replay({ ...by, toAll: true, streams: ['ordres'] }), clock.advance(minute)])
  const first = await subscribe()
  await replay()
  expect(got).toEqual(['first'])

  await first.stop()
  broker.deleteQueue('billing.from.ordres')
  await clock.advance(minute)
  await using second = await subscribe()
  await clock.advance(minute)
  expect(await createOperations({ storage: second.storage, clock }).doctor()).toMatchObject([
    { problem: expect.stringContaining('billing.from.ordres was missing') },
  ])
  expect(await operations.doctor()).toHaveLength(1)
  await replay()
  expect(await operations.doctor()).toEqual([])
})

it('ends acknowledged alarms on all instances, and reports the next loss', async () => {
  const broker = memoryBroker()
  const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
  const charge = defineContract<string>({ name: 'charge', version: 1, receiver: 'bank' })
  const shop = () => ({
    service: 'shop',
    publishes: [placed],
    sends: [charge],
    transport: memoryTransport({ broker }),
  })
  await using service = await inMemory(shop())
  const { bus, clock, operations } = service
  await using replica = await service.another(shop())
  const handlers = [defineHandler({ contract: placed, handle: () => undefined })]
  await (await service.another({ service: 'debug', handlers, transport: memoryTransport({ broker }) })).stop()
  const after = async (...lost: string[]) => {
    for (const queue of lost) broker.deleteQueue(queue)
    await clock.advance(minute / 2)
    const parts = [...(await bus.health()).parts, ...(await replica.health()).parts]
    return [
      parts.filter(({ degraded }) => degraded).length,
      ...(await operations.doctor()).map(({ alarm }) => alarm?.name),
    ]
  }
  expect(await after()).toEqual([0])
  expect(await after('debug.from.orders', 'bank.commands')).toEqual([2, 'orders', 'bank.commands'])
  for (const name of ['orders', 'bank.commands']) await operations.acknowledge({ ...by, name })
  await bus.publish(placed, 'unread')
  expect(await after()).toEqual([0])
  expect(await after('bank.commands')).toEqual([0, 'bank.commands'])
  const first = await operations.auditTrail({ limit: 1 })
  const rest = await operations.auditTrail({ after: first.next })
  expect([...first.items, ...rest.items]).toMatchObject([
    { ...by, name: 'bank.commands' },
    { name: 'orders' },
  ])
})
