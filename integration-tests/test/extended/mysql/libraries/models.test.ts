import { describe, expect, it } from '@jest/globals'
import { mysqlStorage } from '@litebus/storage-mysql'
import { mysql2Storage } from '@litebus/storage-mysql/mysql2'
import { prismaStorage } from '@litebus/storage-mysql/prisma'
import { createBus } from '@litebus/bus'
import { silentLogger } from '@litebus/core'
import type { EntityManager as MikroOrmManager } from '@mikro-orm/mysql'
import type { Kysely } from 'kysely'
import { createPool } from 'mysql2'
import type { Pool } from 'mysql2/promise'
import type { Sequelize } from 'sequelize'
import type { EntityManager as TypeOrmManager } from 'typeorm'
import { kysely } from '../../../../support/mysql-libraries/kysely.ts'
import { mikroOrm, mikroOrmOrder } from '../../../../support/mysql-libraries/mikro-orm.ts'
import { mysql2 } from '../../../../support/mysql-libraries/mysql2.ts'
import { connectPrisma, prisma, type PrismaClient } from '../../../../support/mysql-libraries/prisma.ts'
import { sequelize } from '../../../../support/mysql-libraries/sequelize.ts'
import { useShopDatabase } from '../../../../support/mysql-libraries/shop-database.ts'
import { fail, newName, ship, useShop } from '../../../../support/mysql-libraries/shop.ts'
import { runTask, taskHandlers } from '../../../../support/mysql-libraries/tasks.ts'
import { ignore } from '../../../../support/mysql-libraries/tested-library.ts'
import { typeOrm, typeOrmOrder } from '../../../../support/mysql-libraries/typeorm.ts'
import { describeMysql } from '../../../../support/services/mysql/describe-mysql.ts'

const both = { orders: 1, messages: 1 }
const neither = { orders: 0, messages: 0 }

await describeMysql('what only one library has', (server) => {
  const database = useShopDatabase(server)

  it('without a library, bus.transaction lends a connection of mysql2 until it ends', async () => {
    const { url, stored } = database()
    await using bus = createBus({
      storage: mysqlStorage({ connection: url, isolation: 'read committed' }),
      logger: silentLogger,
      sends: [ship],
    })
    await bus.start()
    const name = newName()
    const connection = await bus.transaction(async (transaction) => {
      await transaction.execute('insert into orders (name) values (?)', [name])
      await bus.send(ship, name, { transaction })
      return transaction
    })
    await expect(connection.execute('insert into orders (name) values (?)', [name])).rejects.toMatchObject({
      code: 'INVALID_OPERATION',
    })
    expect(await stored(name)).toEqual(both)
  })

  describe('mysql2', () => {
    const shop = useShop(database, mysql2)

    it('refuses a connection that has begun no transaction', async () => {
      const connection = await (shop().plain as Pool).getConnection()
      const sending = shop().send(connection, newName())
      await expect(
        sending.finally(() => {
          connection.release()
        }),
      ).rejects.toThrow('begin the transaction first')
    })

    it('refuses a pool with callbacks, and says how to convert it', async () => {
      const { url } = database()
      await using scope = new AsyncDisposableStack()
      const pool = scope.adopt(createPool(url), (one) => one.promise().end())
      const storage = scope.use(mysqlStorage({ connection: url, isolation: 'read committed' }))
      expect(() => mysql2Storage(storage, pool as never)).toThrow('pool.promise()')
    })
  })

  describe('Kysely', () => {
    const shop = useShop(database, kysely)

    it('keeps a send that waits behind other statements in a transaction with settings', async () => {
      const { plain, insert, run, send, stored } = shop()
      const name = newName()
      const builder = (plain as Kysely<object>)
        .transaction()
        .setIsolationLevel('serializable')
        .setAccessMode('read write')
      await builder.execute(async (trx) => {
        await insert(trx, name)
        void Promise.all([run(trx, 'do 1'), run(trx, 'do 2'), send(trx, name)])
      })
      expect(await stored(name)).toEqual(both)
    })
  })

  describe('TypeORM', () => {
    const shop = useShop(database, typeOrm)

    it('lets a subscriber send in the transaction that save() opens', async () => {
      const { plain, send, stored } = shop()
      const { dataSource } = plain as TypeOrmManager
      const name = newName()
      dataSource.subscribers.push({ afterInsert: ({ manager }) => send(manager, name) })
      await dataSource
        .getRepository(typeOrmOrder)
        .save({ name })
        .finally(() => dataSource.subscribers.pop())
      expect(await stored(name)).toEqual(both)
    })

    it('follows each transaction of a query runner', async () => {
      const { plain, place, stored } = shop()
      const runner = (plain as TypeOrmManager).dataSource.createQueryRunner()
      const [dropped, kept] = [newName(), newName()]
      await runner.startTransaction()
      await place(runner.manager, dropped)
      await runner.rollbackTransaction()
      await runner.startTransaction('SERIALIZABLE')
      await place(runner.manager, kept)
      await runner.commitTransaction()
      await runner.release()
      expect([await stored(dropped), await stored(kept)]).toEqual([neither, both])
    })
  })

  describe('Sequelize', () => {
    const shop = useShop(database, sequelize)

    it('lets a hook send, also in the savepoint of findOrCreate', async () => {
      const { plain, send, stored } = shop()
      const db = plain as Sequelize
      const name = newName()
      const order = db.model('order')
      order.addHook('afterCreate', 'ship', async (_, { transaction }) => {
        await send(transaction, name)
      })
      const transaction = await db.transaction()
      await order.findOrCreate({ where: { name }, transaction })
      await transaction.commit()
      order.removeHook('afterCreate', 'ship')
      expect(await stored(name)).toEqual(both)
    })
  })

  describe.each([
    ['its Kysely client', {}],
    ['a Kysely client with its plugin', { convertValues: true }],
  ])('MikroORM, before an em has begun a transaction, with %s', (_, options) => {
    const shop = useShop(database, mikroOrm)

    it('lets an em adopt a transaction of that client', async () => {
      const { plain, place, stored } = shop()
      await (plain as MikroOrmManager).getConnection().connect()
      const client = (plain as MikroOrmManager).getKysely(options)
      const placeIn = (context: unknown, name: string) => {
        const em = (plain as MikroOrmManager).fork()
        em.setTransactionContext(context)
        return place(em, name)
      }
      const [committed, undone] = [newName(), newName()]
      await client.transaction().execute((context) => placeIn(context, committed))
      const byHand = await client.startTransaction().execute()
      await placeIn(byHand, undone)
      await byHand.rollback().execute()
      expect([await stored(committed), await stored(undone)]).toEqual([both, neither])
    })
  })

  describe('MikroORM', () => {
    const shop = useShop(database, mikroOrm, { handlers: taskHandlers })

    it('commits what a handler has not flushed', async () => {
      const result = await runTask(shop(), (name, { transaction }) => {
        ;(transaction as MikroOrmManager).create(mikroOrmOrder, { name })
        return shop().send(transaction, name)
      })
      expect(result).toMatchObject({ state: 'succeeded', ...both })
    })

    it('tries a handler again if the flush before its commit fails', async () => {
      const result = await runTask(shop(), (name, { transaction }) => {
        ;(transaction as MikroOrmManager).create(mikroOrmOrder, { name: name.repeat(3) })
        return shop().send(transaction, name)
      })
      expect(result).toMatchObject({ state: 'retryScheduled', ...neither })
    })

    it('lets a subscriber send in the transaction that flush() opens, and refuses a send before it', async () => {
      const { plain, send, stored } = shop()
      const em = (plain as MikroOrmManager).fork({ cloneEventManager: true })
      const name = newName()
      em.getEventManager().registerSubscriber({
        afterCreate: async (event) => {
          await send(event.em, name)
        },
      })
      em.create(mikroOrmOrder, { name })
      await expect(send(em, name)).rejects.toThrow('expected an open transaction')
      await em.flush()
      expect(await stored(name)).toEqual(both)
    })

    it('follows a transaction that is begun by hand', async () => {
      const { plain, place, stored } = shop()
      const em = (plain as MikroOrmManager).fork()
      const name = newName()
      await em.begin()
      await place(em, name)
      await em.commit()
      expect(await stored(name)).toEqual(both)
    })
  })

  describe('Prisma', () => {
    const shop = useShop(database, prisma)

    it('follows the transactions and savepoints of a client that is extended later', async () => {
      const { plain, place, stored } = shop()
      const [kept, dropped] = [newName(), newName()]
      await (plain as PrismaClient).$extends({}).$transaction(async (tx) => {
        await tx.$transaction((inner) => place(inner, dropped).then(fail)).catch(ignore)
        await place(tx, kept)
      })
      expect([await stored(kept), await stored(dropped)]).toEqual([both, neither])
    })

    async function openBus(
      scope: AsyncDisposableStack,
      prepare: (client: PrismaClient) => Promise<{ client: PrismaClient }>,
    ) {
      const { url } = database()
      const { client: plain, adapter } = connectPrisma(url)
      scope.defer(() => plain.$disconnect())
      const { client } = await prepare(plain)
      const storage = prismaStorage<PrismaClient>(
        mysqlStorage({ connection: url, isolation: 'read committed' }),
        client,
        adapter,
      )
      const bus = scope.use(createBus({ storage, logger: silentLogger, sends: [ship] }))
      await bus.start()
      return { client, bus }
    }

    it('takes an extended client', async () => {
      await using scope = new AsyncDisposableStack()
      const { client, bus } = await openBus(scope, (plain) => Promise.resolve({ client: plain.$extends({}) }))
      const name = newName()
      await bus.transaction(async (tx) => tx.order.create({ data: { name } }))
      await client.$transaction((transaction) => bus.send(ship, name, { transaction }))
      expect(await database().stored(name)).toEqual(both)
    })

    it('says what to do if the client had connected before it was handed over', async () => {
      await using scope = new AsyncDisposableStack()
      const { client, bus } = await openBus(scope, async (plain) => {
        await plain.$executeRawUnsafe('do 1')
        return { client: plain }
      })
      const sending = client.$transaction((transaction) => bus.send(ship, newName(), { transaction }))
      await expect(sending).rejects.toThrow('before the first query')
    })
  })
})
