import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { eventually, until } from '../../../../integration-tests/support/services/eventually.ts'
import { describeMysql } from '../../../../integration-tests/support/services/mysql/describe-mysql.ts'
import { queryMysql } from '../../../../integration-tests/support/services/mysql/query-mysql.ts'
import type { TestDatabase } from '../../../../integration-tests/support/services/services.ts'
import { startTcpProxy } from '../../../../integration-tests/support/services/tcp-proxy.ts'
import {
  mysqlShop,
  shipOrder,
  shopPrefix,
} from '../../../../integration-tests/support/storages/mysql-shop.ts'
import { mysqlStorage } from '../../src/index.ts'
import { namesOf } from '../../src/sql/names.ts'
import { createAccount } from '../accounts.ts'
import { recordingLogger } from '../recording-logger.ts'
import { killSessions } from '../sessions.ts'

await describeMysql('logins', (server) => {
  let database: TestDatabase
  beforeAll(async () => {
    database = await server.createDatabase()
  })
  afterAll(async () => {
    await database[Symbol.asyncDispose]()
  })
  const readable = async () => {
    const account = await createAccount(database.url)
    await account.grant('SELECT')
    return account
  }

  it('ask the password function each time, so that a new password works without a restart', async () => {
    await using account = await readable()
    let { password } = account
    await using storage = mysqlStorage({
      connection: { uri: account.url, password: () => Promise.resolve(password) },
    })
    await storage.schema.version()
    password = 'second-secret'
    await queryMysql(database.url, `ALTER USER ${account.user} IDENTIFIED BY '${password}'`)
    await killSessions(database.url)
    const version = await eventually(() => storage.schema.version(), {
      expectation: 'a login with the new password',
    })
    expect(version).toEqual({ installed: 0, expected: 4 })
  })

  it.each([
    ['has thrown', () => Promise.reject(new Error('token secret'))],
    ['has returned no string', () => ({ token: 'secret' }) as never],
    ['has not answered', () => new Promise<string>(() => undefined)],
  ])('say that the password function %s', async (cause, password) => {
    await using storage = mysqlStorage({ connection: { uri: database.url, password }, connectTimeoutMs: 300 })
    const error = await storage.schema.version().catch((thrown: unknown) => thrown)
    expect(error).toMatchObject({ code: 'STORE_UNAVAILABLE', message: expect.stringContaining(cause) })
    expect(String(error)).not.toContain('secret')
  })

  it('give concurrent callers the refusal, without making them wait for their timeout', async () => {
    await using account = await readable()
    await using storage = mysqlStorage({
      connection: { uri: account.url, password: 'wrong-secret' },
      connectTimeoutMs: 600_000,
    })
    const calls = Array.from({ length: 20 }, () => storage.schema.version().catch(String))
    for (const error of await Promise.all(calls)) {
      expect(error).toContain('check the user and the password')
      expect(error).not.toContain('secret')
    }
  })

  it('back off however many callers there are, and resume once the password is right', async () => {
    await using account = await readable()
    const asked: number[] = []
    function password(): string {
      asked.push(performance.now())
      return asked.length < 5 ? 'wrong' : account.password
    }
    await using storage = mysqlStorage({ connection: { uri: account.url, password } })
    const works = () => storage.schema.version().then(Boolean, () => false)
    await works()
    await Promise.all(Array.from({ length: 20 }, () => until(works, { intervalMs: 1 })))
    // These are lower bounds, which a slow machine cannot break.
    for (const [index, pauseMs] of [100, 200, 400, 800].entries())
      expect(Number(asked[index + 1]) - Number(asked[index])).toBeGreaterThan(0.9 * pauseMs)
  })

  it('work with ssl-mode=PREFERRED whether or not the server has TLS', async () => {
    await using storage = mysqlStorage({ connection: `${database.url}?ssl-mode=PREFERRED` })
    expect(await storage.schema.version()).toEqual({ installed: 0, expected: 4 })
  })

  it('give up on a server that does not answer, and close their sockets', async () => {
    const { hostname: host, port } = new URL(database.url)
    await using proxy = await startTcpProxy({ host, port: Number(port) })
    proxy.stall()
    await using storage = mysqlStorage({ connection: proxy.through(database.url), connectTimeoutMs: 200 })
    await expect(storage.schema.version()).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
    await storage.close()
    proxy.resume()
    await until(() => proxy.connections === 0)
  })

  it('need only the rights on the tables of LiteBus, and CREATE to migrate them', async () => {
    await using own = await server.createDatabase()
    const tables = namesOf('', shopPrefix).all
    await using migrator = await createAccount(own.url)
    await migrator.grant('CREATE, SELECT, INSERT, DELETE', tables)
    await using storage = mysqlStorage({ connection: migrator.url, tablePrefix: shopPrefix })
    await storage.schema.migrate()

    await using application = await createAccount(own.url)
    await application.grant('SELECT, INSERT, UPDATE, DELETE', tables)
    const logger = recordingLogger()
    await using shop = mysqlShop({ connection: application.url }, { logger })
    await shop.bus.start()
    await shop.bus.send(shipOrder, { id: '1' }, { orderingKey: 'k', idempotency: { key: 'first' } })
    await shop.bus.transaction((transaction) => shop.bus.send(shipOrder, { id: '2' }, { transaction }))
    await shop.bus.schedule(shipOrder, { id: '3' }, { key: '3', afterMs: 1 })
    await until(() => shop.shipped.length === 3)
    await shop.bus.stop()
    expect(logger.lines).toEqual([])
  })

  it.each(['MAX_QUERIES_PER_HOUR 40', 'MAX_UPDATES_PER_HOUR 5'])(
    'name the quota of a user with %s',
    async (limit) => {
      await using database = await server.migratedDatabase(shopPrefix)
      await using account = await createAccount(database.url, `WITH ${limit}`)
      await account.grant('SELECT, INSERT, UPDATE, DELETE')
      await using shop = mysqlShop({ connection: account.url })
      const sendAll = async () => {
        for (let id = 0; id < 40; id += 1) await shop.bus.send(shipOrder, { id: String(id) })
      }
      await expect(sendAll()).rejects.toThrow('has used up an hourly quota')
    },
  )

  it('name the rights that a migration lacks', async () => {
    await using account = await createAccount(database.url)
    await account.grant('SELECT, INSERT, UPDATE, DELETE')
    const logger = recordingLogger()
    await using shop = mysqlShop({ connection: account.url }, { logger })
    await shop.bus.start()
    await until(() => logger.lines.length > 0)
    expect(logger.lines.join()).toContain('CREATE to migrate')
  })
})
