import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { defineHandler, defineJob, defineTransactionalHandler, silentLogger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { drizzleStorage } from '@litebus/storage-mysql/drizzle'
import { mysql2Storage } from '@litebus/storage-mysql/mysql2'
import { prismaStorage } from '@litebus/storage-mysql/prisma'
import { sequelizeStorage } from '@litebus/storage-mysql/sequelize'
import { withReplicas } from 'drizzle-orm/mysql-core'
import { drizzle } from 'drizzle-orm/mysql2'
import { createPool } from 'mysql2/promise'
import { Sequelize } from 'sequelize'
import { startApplication } from '../../../../support/mysql-libraries/application.ts'
import { mysql2 } from '../../../../support/mysql-libraries/mysql2.ts'
import { connectPrisma } from '../../../../support/mysql-libraries/prisma.ts'
import { useShopDatabase } from '../../../../support/mysql-libraries/shop-database.ts'
import { newName, ship } from '../../../../support/mysql-libraries/shop.ts'
import { libraries } from '../../../../support/mysql-libraries/tested-libraries.ts'
import { ignore, library, type TestedLibrary } from '../../../../support/mysql-libraries/tested-library.ts'
import { until } from '../../../../support/services/eventually.ts'
import { describeMysql } from '../../../../support/services/mysql/describe-mysql.ts'
import { startTcpProxy } from '../../../../support/services/tcp-proxy.ts'

const job = defineJob<null>({ name: 'job', version: 1 })
const transactional = defineTransactionalHandler({ contract: job, handle: ignore })
const ofStorage = { isolation: 'read committed' } as const

const unused = (): Promise<never> => Promise.reject(new Error('the test opens no transaction'))
const withoutTransactions = { plain: undefined, transaction: unused, insert: unused, run: unused }

const earlyPrisma = library<object>(
  { name: 'a Prisma client that has connected', entry: 'prismaStorage', savepoints: 'none' },
  async (url) => {
    const { client, adapter } = connectPrisma(url)
    await client.$executeRawUnsafe('do 0')
    return {
      ...withoutTransactions,
      storage: (storage) => prismaStorage(storage, client, adapter),
      close: () => client.$disconnect(),
    }
  },
)
const mariadbSequelize = library<object>(
  { name: "Sequelize's dialect mariadb", entry: 'sequelizeStorage', savepoints: 'none' },
  (url) => {
    const db = new Sequelize(url.replace('mysql:', 'mariadb:'), { logging: false })
    return {
      ...withoutTransactions,
      storage: (storage) => sequelizeStorage(storage, db),
      close: () => db.close(),
    }
  },
)

await describeMysql('the start of a bus', (server) => {
  const database = useShopDatabase(server)
  const start = (one: TestedLibrary, options: Parameters<typeof startApplication>[2]) =>
    startApplication(database().url, one, { ofStorage, ...options })
  const statusOf = async ({ bus }: Awaited<ReturnType<typeof start>>) => (await bus.health()).status
  async function proxyOfServer() {
    const { hostname: host, port } = new URL(database().url)
    return startTcpProxy({ host, port: Number(port) })
  }

  describe.each([earlyPrisma, mariadbSequelize])('with $name', (unusable) => {
    it('reports in a health check that its transactional handlers cannot run', async () => {
      await using application = await start(unusable, { handlers: [transactional] })
      await until(async () => (await statusOf(application)) === 'down')
      expect(application.log).toEqual([expect.stringContaining(`${unusable.entry}(storage, `)])
    })

    it('reports it when the first transactional step is refused', async () => {
      const flow = defineJob<null>({ name: newName(), version: 1 })
      const handlers = [
        defineWorkflow({
          contract: flow,
          handle: (_, { transactionalStep }) => transactionalStep('one', ignore),
        }),
      ]
      await using application = await start(unusable, { handlers })
      expect(await statusOf(application)).toBe('up')
      await application.bus.send(flow, null)
      await until(async () => (await statusOf(application)) === 'down')
    })

    it.each([
      ['has only other handlers', { handlers: [defineHandler({ contract: job, handle: ignore })] }],
      ['only sends', { handlers: [transactional], sendOnly: true }],
    ])('is healthy if it %s', async (_, options) => {
      await using application = await start(unusable, options)
      await application.bus.send(job, null)
      expect([await statusOf(application), application.log]).toEqual(['up', []])
    })
  })

  it.each(libraries)('is healthy with $name', async (usable) => {
    await using application = await start(usable, { handlers: [transactional] })
    expect([await statusOf(application), application.log]).toEqual(['up', []])
  })

  it('goes on while the pool of the application cannot connect', async () => {
    await using proxy = await proxyOfServer()
    proxy.refuse()
    await using application = await start(mysql2, {
      handlers: [transactional],
      through: proxy.through(database().url),
    })
    expect([await statusOf(application), application.log]).toEqual(['up', []])
    proxy.accept()
    const { bus } = application
    const end = await bus.jobOf(job, (await bus.send(job, null)).id).wait({ timeoutMs: 30_000 })
    expect(end.state).toBe('succeeded')
  })

  it('goes on while the database is down, and reports an unusable client afterwards', async () => {
    await using proxy = await proxyOfServer()
    proxy.refuse()
    const connection = proxy.through(database().url)
    await using application = await start(earlyPrisma, {
      handlers: [transactional],
      ofStorage: { connection },
    })
    proxy.accept()
    await until(async () => {
      await statusOf(application)
      return application.log.join().includes('no transactional handler or step can run')
    })
    expect(await statusOf(application)).toBe('down')
  })

  it('opens no connection of the pool, which would keep a script from ending', async () => {
    const { url, query } = database()
    await query('delete from litebus_inbox_queue')
    await using scope = new AsyncDisposableStack()
    const pool = scope.adopt(createPool(url), (one) => one.end())
    let connections = 0
    pool.on('connection', () => void (connections += 1))
    const storage = mysql2Storage(mysqlStorage({ connection: url, isolation: 'read committed' }), pool)
    const bus = scope.use(createBus({ storage, handlers: [transactional], logger: silentLogger }))
    await bus.start()
    await bus.drain()
    await bus.stop()
    expect(connections).toBe(0)
  })

  it("accepts the transactions of Drizzle's withReplicas, and of its primary database", async () => {
    const { url, stored } = database()
    await using scope = new AsyncDisposableStack()
    const connect = () => drizzle({ client: scope.adopt(createPool(url), (pool) => pool.end()) })
    // @ts-expect-error -- The types of Drizzle refuse its own database under exactOptionalPropertyTypes.
    const db = withReplicas(connect(), [connect()])
    const storage = drizzleStorage(mysqlStorage({ connection: url, isolation: 'read committed' }), db)
    const bus = scope.use(createBus({ storage, sends: [ship], logger: silentLogger }))
    await bus.start()
    const name = newName()
    for (const one of [db, db.$primary])
      await one.transaction((transaction) => bus.send(ship, name, { transaction }))
    await bus.transaction(() => bus.send(ship, name))
    expect((await stored(name)).messages).toBe(3)
  })
})
