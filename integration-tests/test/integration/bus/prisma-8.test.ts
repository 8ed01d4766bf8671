import { expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { prismaStorage as prismaOnMysql } from '@litebus/storage-mysql/prisma'
import { postgresStorage } from '@litebus/storage-postgres'
import { prismaStorage } from '@litebus/storage-postgres/prisma'
import {
  defineContract as defineSchema,
  postgres15,
  postgresDriver,
} from '@prisma/orm-postgres/contract-builder'
import postgres from '@prisma/orm-postgres/runtime'
import { testDatabase } from '../../../support/storages/test-database.ts'

const contract = defineSchema(
  { requiredCapabilities: [...postgres15, ...postgresDriver] },
  ({ field, model, type }) => ({
    models: {
      Order: model('Order', { fields: { id: field.column(type.String()).id() } }).sql({ table: 'orders' }),
    },
  }),
)
const ship = defineContract<string>({ name: 'ship', version: 1 })
const place = defineContract<string>({ name: 'place', version: 1 })
const pack = defineJob<string, string>({ name: 'pack', version: 1 })
const fulfil = defineJob<string, unknown>({ name: 'fulfil', version: 1 })

const fail = (): Promise<never> => Promise.reject(new RangeError('rollback'))
const ignoreRollback = (error: unknown) => {
  if (!(error instanceof RangeError)) throw error
}
const ticks = async (count: number) => {
  for (let left = count; left > 0; left--) await Promise.resolve()
}

async function openShop() {
  const scope = new AsyncDisposableStack()
  const database = scope.use(await testDatabase('PostgreSQL'))
  await database.query('create table orders (id text primary key)')
  const db = scope.use(postgres({ contract, url: database.url }))
  const storage = prismaStorage(postgresStorage({ connection: database.url }))
  const handled: string[] = []
  const bus = scope.use(
    createBus({
      storage,
      logger: silentLogger,
      handlers: [
        defineHandler({ contract: ship, handle: (id) => void handled.push(id) }),
        defineHandler({ contract: pack, handle: (id) => `packed ${id}` }),
        defineHandler({
          contract: place,
          handle: (id, context) =>
            db.transaction(async (tx) => {
              await tx.orm.public.Order.create({ id })
              await context.completeIn(tx)
            }),
        }),
        defineWorkflow({
          contract: fulfil,
          storage,
          transaction: (work) => db.transaction(work),
          handle: (id, { run }) => run('pack', pack, id),
        }),
      ],
    }),
  )
  await bus.start()
  const shipped = async () => (await bus.drain(), handled.toSorted())
  const orders = async () => (await db.orm.public.Order.all()).map(({ id }) => id)
  return { db, bus, shipped, orders, [Symbol.asyncDispose]: () => scope.disposeAsync() }
}

it('stores messages and timers if and only if their transaction commits', async () => {
  await using shop = await openShop()
  const { db, bus } = shop
  for (const id of ['undone', 'kept'])
    await db
      .transaction(async (transaction) => {
        await transaction.orm.public.Order.create({ id })
        await bus.send(ship, id, { transaction, orderingKey: "o'key", idempotency: { key: id } })
        await bus.schedule(ship, `${id} later`, { transaction, key: id, afterMs: 0 })
        if (id === 'undone') await fail()
      })
      .catch(ignoreRollback)
  expect([await shop.orders(), await shop.shipped()]).toEqual([['kept'], ['kept', 'kept later']])
})

it('completes a message, and starts a child job, in a transaction of Prisma', async () => {
  await using shop = await openShop()
  await shop.bus.send(place, 'a')
  const { id } = await shop.bus.send(fulfil, 'b')
  expect(await shop.bus.jobOf(fulfil, id).wait({ timeoutMs: 30_000 })).toMatchObject({ state: 'succeeded' })
  await shop.bus.drain()
  expect(await shop.orders()).toEqual(['a'])
})

it('refuses the client, and a transaction that has ended', async () => {
  await using shop = await openShop()
  const { db, bus } = shop
  // @ts-expect-error The client is no transaction.
  await expect(bus.send(ship, 'client', { transaction: db })).rejects.toThrow('db.transaction in Prisma 8')
  const transaction = await db.transaction((tx) => Promise.resolve(tx))
  await db.transaction(async () => {
    await expect(bus.send(ship, 'late', { transaction })).rejects.toMatchObject({ code: 'INVALID_OPERATION' })
  })
  expect(await shop.shipped()).toEqual([])
})

it('stores no unawaited send of a transaction or savepoint that rolls back', async () => {
  await using shop = await openShop()
  const { db, bus } = shop
  const sends: Promise<unknown>[] = []
  for (const statements of [0, 1, 2, 3, 4, 5]) {
    const work: Parameters<typeof db.transaction>[0] = async (transaction) => {
      sends.push(bus.send(ship, 'undone', { transaction }).catch(() => undefined))
      for (let left = statements; left > 0; left--) await transaction.orm.public.Order.all()
      await fail()
    }
    await db.transaction(work).catch(ignoreRollback)
    await db.transaction((tx) => tx.transaction(work).catch(ignoreRollback))
  }
  await Promise.all(sends)
  expect(await shop.shipped()).toEqual([])
})

it.each(['rolls back', 'is released'])(
  'stores a send once beside a savepoint that %s, whenever that opens',
  async (end) => {
    await using shop = await openShop()
    const { db, bus } = shop
    const sent: string[] = []
    for (const statements of [0, 1, 2, 3, 4])
      for (const delay of [0, 1, 3, 6, 10, 15, 25])
        await db.transaction(async (transaction) => {
          const id = `${String(statements)}-${String(delay)}`
          const sibling = async () => {
            for (let left = statements; left > 0; left--) await transaction.orm.public.Order.all()
            await ticks(delay)
            await transaction.transaction(async (inner) => {
              await inner.orm.public.Order.all()
              if (end === 'rolls back') await fail()
            })
          }
          const [receipt] = await Promise.all([
            bus.send(ship, id, { transaction }),
            sibling().catch(ignoreRollback),
          ])
          expect(receipt).toMatchObject({ outcome: 'sent' })
          sent.push(id)
        })
    expect(await shop.shipped()).toEqual(sent.toSorted())
  },
)

it('refuses the outer tx inside a nested transaction, and says what to pass', async () => {
  await using shop = await openShop()
  const { db, bus } = shop
  await db.transaction((outer) =>
    outer.transaction(async (inner) => {
      await expect(bus.send(ship, 'outer', { transaction: outer })).rejects.toThrow('pass its own tx')
      await bus.send(ship, 'inner', { transaction: inner })
    }),
  )
  expect(await shop.shipped()).toEqual(['inner'])
})

it('is refused by the adapter for MySQL', async () => {
  await using db = postgres({ contract })
  await using storage = mysqlStorage({ connection: 'mysql://127.0.0.1:1/shop' })
  expect(() => prismaOnMysql(storage, db as never, {} as never)).toThrow('Prisma 8')
})
