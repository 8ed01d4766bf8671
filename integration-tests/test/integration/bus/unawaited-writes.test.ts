import { setImmediate } from 'node:timers/promises'
import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  type TransactionalBusContext,
} from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const job = defineContract<number>({ name: 'job', version: 1 })
const idle = defineHandler({ contract: job, handle: () => undefined })

it('a timer that is chained to a statement of a handler joins its transaction', async () => {
  await using database = await server.migratedDatabase()
  let chained: Promise<unknown> | undefined
  const handler = defineTransactionalHandler({
    contract: job,
    handle(_, { transaction, schedule }: TransactionalBusContext<PostgresTransaction>) {
      chained = transaction.query('select 1').then(() => schedule(job, 2, { key: 'k', afterMs: 3_600_000 }))
    },
  })
  await using bus = createBus({ storage: postgresStorage({ connection: database.url }), handlers: [handler] })
  await bus.prepare()
  await bus.send(job, 1)
  await bus.drain()
  await chained
  expect(await bus.cancel(job, { key: 'k' })).toBe('cancelled')
})

it('a nested transaction can wait for a late write of the outer one', async () => {
  await using bus = createBus({ storage: memoryStorage(), handlers: [idle] })
  await bus.transaction(() => {
    const late = setImmediate().then(() => bus.send(job, 1))
    void bus.transaction(() => late)
    return Promise.resolve()
  })
  expect(await bus.storage.inbox.statusCounts()).toMatchObject({ awaiting: 1 })
})

it('sends keep their order while an unstarted bus reads its subscriptions', async () => {
  const storage = memoryStorage()
  const slow = Promise.withResolvers<undefined>()
  const read = async (transaction?: unknown) => {
    if (transaction !== undefined) await slow.promise
    return { subscriptions: [] }
  }
  await using bus = createBus({
    storage: { ...storage, subscriptions: { ...storage.subscriptions, read } },
    handlers: [idle],
  })
  await bus.transaction(async () => {
    const first = [bus.send(job, 1), bus.send(job, 2)]
    await setImmediate()
    await bus.send(job, 3)
    slow.resolve(undefined)
    await Promise.all(first)
  })
  const { records } = await storage.inbox.query({})
  expect(records.map(({ message }) => Buffer.from(message.body).toString())).toEqual(['1', '2', '3'])
})
