import { expect, it } from '@jest/globals'
import { describeMysql } from '../../../../integration-tests/support/services/mysql/describe-mysql.ts'
import { queryMysql } from '../../../../integration-tests/support/services/mysql/query-mysql.ts'
import { startTcpProxy } from '../../../../integration-tests/support/services/tcp-proxy.ts'
import {
  mysqlShop,
  shipOrder,
  shopPrefix,
} from '../../../../integration-tests/support/storages/mysql-shop.ts'
import { createAccount } from '../accounts.ts'
import { recordingLogger } from '../recording-logger.ts'

await describeMysql('the start of a bus', (server) => {
  it.each([
    ["'5.7.44' ", 'found version 5.7.44'],
    ["'8-TiDB' ", 'found TiDB'],
  ])('refuses a server of version %s, and creates nothing', async (version, cause) => {
    await using database = await server.createDatabase()
    const { hostname: host, port } = new URL(database.url)
    // The proxy replaces the function by a literal of the same length.
    const replace = (bytes: Buffer): void => {
      if (bytes.includes('VERSION()')) bytes.write(version, bytes.indexOf('VERSION()'))
    }
    await using proxy = await startTcpProxy({ host, port: Number(port), tap: () => replace })
    for (const migrate of [true, false]) {
      await using shop = mysqlShop({ connection: proxy.through(database.url) }, { migrate })
      await expect(shop.bus.start()).rejects.toThrow(cause)
    }
    await using sender = mysqlShop({ connection: proxy.through(database.url) }, { migrate: false })
    await expect(sender.bus.send(shipOrder, { id: '1' })).rejects.toThrow(cause)
    expect(await queryMysql(database.url, 'SHOW TABLES')).toEqual([])
  })

  it.each([
    ['UUID_SHORT(', 'UUID_SHORY'],
    ['JSON_EXTRACT(', 'JSON_EXTRACY'],
  ])('fails on a server without the function %s), and names it', async (call, unknown) => {
    await using database = await server.createDatabase()
    await using account = await createAccount(database.url)
    await account.grant('SELECT, INSERT, UPDATE, DELETE, CREATE')
    const { hostname: host, port } = new URL(database.url)
    const rename = (bytes: Buffer): void => {
      if (bytes.includes(call)) bytes.write(unknown, bytes.indexOf(call))
    }
    await using proxy = await startTcpProxy({ host, port: Number(port), tap: () => rename })
    // The server gives a user without the right EXECUTE another error.
    for (const url of [database.url, account.url]) {
      await using shop = mysqlShop({ connection: proxy.through(url) })
      await expect(shop.bus.start()).rejects.toThrow(new RegExp(`can run the statements.*${unknown}`, 'i'))
    }
  })

  it('lets a sender work through a proxy that has no named locks', async () => {
    await using database = await server.createDatabase()
    await using worker = mysqlShop({ connection: database.url })
    await worker.bus.start()
    const { hostname: host, port } = new URL(database.url)
    const rename = (bytes: Buffer): void => {
      while (bytes.includes('_LOCK(')) bytes.write('_LOCY', bytes.indexOf('_LOCK('))
    }
    await using proxy = await startTcpProxy({ host, port: Number(port), tap: () => rename })
    await using sender = mysqlShop({ connection: proxy.through(database.url) }, { migrate: false })
    await expect(sender.bus.send(shipOrder, { id: '1' })).resolves.toMatchObject({ outcome: 'sent' })
  })

  it.each([
    ["ENGINE = MyISAM COMMENT = 'LiteBus'", `found MyISAM: run ALTER TABLE ${shopPrefix}inbox_key ENGINE`],
    ['ENGINE = InnoDB', 'found another table of that name: choose another tablePrefix'],
  ])('refuses a table of its own name with %s', async (definition, cause) => {
    await using database = await server.createDatabase()
    await queryMysql(database.url, `CREATE TABLE ${shopPrefix}inbox_key (n INT) ${definition}`)
    await using shop = mysqlShop({ connection: database.url })
    await expect(shop.bus.start()).rejects.toThrow(cause)
  })

  it('waits for a missing database or missing tables as for an outage, and says what to do', async () => {
    await using database = await server.createDatabase()
    await using lost = mysqlShop({ connection: `${database.url}_missing` })
    await lost.bus.start()
    await expect(lost.bus.send(shipOrder, { id: '1' })).rejects.toThrow('the database does not exist')
    await using shop = mysqlShop({ connection: database.url }, { migrate: false })
    await shop.bus.start()
    await expect(shop.bus.send(shipOrder, { id: '1' })).rejects.toThrow(
      'found none: migrate first, with `litebus migrate`',
    )
  })

  it('warns once of MyISAM tables and of ignored settings, with the logger of the bus', async () => {
    await using database = await server.migratedDatabase(shopPrefix)
    await queryMysql(
      database.url,
      'CREATE TABLE legacy (n INT) ENGINE = MyISAM; CREATE TABLE orders (n INT); CREATE VIEW report AS SELECT 1',
    )
    const logger = recordingLogger()
    await using shop = mysqlShop({ connection: `${database.url}?pool_timeout=5` }, { logger })
    await shop.bus.start()
    expect(logger.lines).toEqual([
      expect.stringContaining('"settings":"pool_timeout"'),
      expect.stringContaining('"tables":"legacy"'),
    ])
  })
})
