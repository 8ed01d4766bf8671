import { describe, expect, it, jest } from '@jest/globals'
import { createBus, type LiteBus, type BusStorage } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  reject,
  silentLogger,
} from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createOutbox } from '@litebus/outbox'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { drizzleStorage } from '@litebus/storage-postgres/drizzle'
import { prismaStorage } from '@litebus/storage-postgres/prisma'
import { PrismaPg } from '@prisma/adapter-pg'
import { drizzle } from 'drizzle-orm/node-postgres'
import { PrismaClient } from '../../../support/libraries/prisma-client.ts'
import { eventually, postgres } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const server = await postgres()
const placed = defineContract<{ fails: boolean }>({ name: 'placed', version: 1 })
const issued = defineContract<object>({ name: 'issued', version: 1 })

async function migrated(scope: AsyncDisposableStack) {
  const { url } = scope.use(await server.migratedDatabase())
  const storage = scope.use(postgresStorage({ connection: url }))
  return { url, storage }
}

describe.each([...storageKinds, 'Drizzle' as const])('with %s', (kind) => {
  async function open(scope: AsyncDisposableStack): Promise<BusStorage<unknown>> {
    if (kind === 'Drizzle')
      return drizzleStorage((await migrated(scope)).storage, (client) => drizzle({ client }))
    const storage = scope.use(await testStorage(kind)).open()
    scope.defer(async () => storage[Symbol.asyncDispose]?.())
    return storage
  }

  it('a send with from joins the transaction of its handler, and warns if it cannot', async () => {
    await using scope = new AsyncDisposableStack()
    const storage = await open(scope)
    const warn = jest.fn()
    const elsewhere = createOutbox({
      store: memoryStorage().outbox,
      contracts: [issued],
      logger: { ...silentLogger, warn },
    })
    const late = new Map<boolean, () => Promise<unknown>>()
    const bill = defineTransactionalHandler({
      contract: placed,
      async handle({ fails }, from) {
        await bus.send(issued, {}, { from })
        await elsewhere.enqueue(issued, {}, { from })
        late.set(fails, () => bus.send(issued, {}, { from }))
        return fails ? reject({ code: 'CREDIT_LIMIT' }) : undefined
      },
    })
    const bus: LiteBus<unknown> = scope.use(
      createBus({ storage, handlers: [bill, defineHandler({ contract: issued, handle: () => undefined })] }),
    )
    await bus.start()
    const sent = [await bus.send(placed, { fails: true }), await bus.send(placed, { fails: false })]
    await eventually(
      async () => {
        expect(await Promise.all(sent.map(({ id }) => storage.inbox.get(id)))).toMatchObject([
          { state: 'parked' },
          { state: 'succeeded' },
        ])
      },
      { expectation: 'both handlers to end' },
    )
    const { records } = await storage.inbox.query({ contracts: [issued.name] })
    expect(records).toMatchObject([{ message: { causationId: sent[1]?.id } }])
    expect(warn.mock.calls).toEqual([[expect.stringContaining('another storage'), expect.anything()]])
    await bus.stopHandlers()
    await expect(late.get(false)?.()).resolves.toMatchObject({ outcome: 'sent' })
    await expect(late.get(true)?.()).rejects.toMatchObject({ code: 'INVALID_OPERATION' })
  })

  it('one idempotency key for two topics is a conflict', async () => {
    await using scope = new AsyncDisposableStack()
    const outbox = createOutbox({ store: (await open(scope)).outbox, contracts: [issued] })
    const item = (topic: string, key = 'a') => ({
      contract: issued,
      message: {},
      options: { topic, idempotency: { key } },
    })
    const conflict = { code: 'IDEMPOTENCY_CONFLICT', message: expect.stringContaining('topic') }
    await outbox.enqueueBatch([item('billing')])
    expect(await outbox.enqueueBatch([item('billing')])).toMatchObject([{ outcome: 'alreadyEnqueued' }])
    await expect(outbox.enqueueBatch([item('mail')])).rejects.toMatchObject(conflict)
    await expect(outbox.enqueueBatch([item('billing', 'b'), item('mail', 'b')])).rejects.toMatchObject(
      conflict,
    )
  })

  it('instances see each other until they withdraw or expire', async () => {
    await using scope = new AsyncDisposableStack()
    const { instances } = await open(scope)
    const instance = () => ({ id: uuidV7(), sources: ["o'clock"], handles: ['a'], sends: [] })
    const [own, live] = [instance(), instance()]
    await instances.announce(live, 600_000)
    await instances.announce(instance(), 0)
    expect(await instances.announce(own, 600_000)).toEqual([live])
    await instances.withdraw(live.id)
    expect(await instances.announce(own, 600_000)).toEqual([])
  })
})

it('a write is rejected if a Prisma extension takes statements out of the transaction', async () => {
  await using scope = new AsyncDisposableStack()
  const { url, storage } = await migrated(scope)
  const base = scope.adopt(new PrismaClient({ adapter: new PrismaPg({ connectionString: url }) }), (client) =>
    client.$disconnect(),
  )
  const prisma = base as unknown as {
    $extends(extension: object): typeof base
    $transaction(queries: unknown[]): Promise<unknown[]>
  }
  const $allOperations = async ({ args, query }: { args: unknown; query: (args: unknown) => unknown }) =>
    (
      await prisma.$transaction([
        base.$queryRawUnsafe("select set_config('app.tenant', 'a', true)"),
        query(args),
      ])
    )[1]
  const outbox = createOutbox({ store: prismaStorage(storage).outbox, contracts: [issued] })
  const writing = prisma
    .$extends({ query: { $allOperations } })
    .$transaction((transaction) => outbox.enqueue(issued, {}, { transaction }))
  await expect(writing).rejects.toThrow('client extension')
  expect((await storage.outbox.query({})).records).toEqual([])
})

it('a send after the stop of a bus says that it has stopped', async () => {
  await using scope = new AsyncDisposableStack()
  const { storage } = await migrated(scope)
  const bus = createBus({ storage, handlers: [defineHandler({ contract: issued, handle: () => undefined })] })
  await bus.start()
  await bus.stop()
  await expect(bus.send(issued, {})).rejects.toThrow('The bus has stopped')
})
