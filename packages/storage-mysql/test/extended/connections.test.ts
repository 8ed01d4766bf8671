import { expect, it } from '@jest/globals'
import { eventually, until } from '../../../../integration-tests/support/services/eventually.ts'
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
import { killSessions, openSession, sessionsIn } from '../sessions.ts'

const proxyOf = (url: string, tap?: () => (bytes: Buffer) => void) =>
  startTcpProxy({ host: new URL(url).hostname, port: Number(new URL(url).port), ...(tap && { tap }) })
const ids = (count: number): string[] => Array.from({ length: count }, (_, id) => String(id))

await describeMysql('the connections of an instance', (server) => {
  /** A database with a table in which the handler records its orders. */
  async function openOrders() {
    const database = await server.migratedDatabase(shopPrefix)
    await queryMysql(database.url, 'CREATE TABLE shipment (id VARCHAR(9))')
    const shipments = async () =>
      (await queryMysql(database.url, 'SELECT id FROM shipment')).map(({ id }) => id)
    return { ...database, shipments }
  }

  /** Another session, which has locked the only row of the table. A wait for a row does not notice a closed socket. */
  async function holdShipment(url: string) {
    const holder = await openSession(url)
    for (const sql of ["INSERT INTO shipment VALUES ('0')", 'BEGIN', "UPDATE shipment SET id = 'held'"])
      await holder.query(sql)
    return holder
  }
  const waitingIn = async (url: string) => (await sessionsIn(url, "info LIKE 'UPDATE shipment%'")).length

  it('end a statement of the store on the server when it times out', async () => {
    await using database = await openOrders()
    await using undo = new AsyncDisposableStack()
    await queryMysql(
      database.url,
      `CREATE TRIGGER slow BEFORE INSERT ON ${shopPrefix}inbox_message FOR EACH ROW
      BEGIN SET innodb_lock_wait_timeout = 600; UPDATE shipment SET id = 'late'; END`,
    )
    undo.defer(async () => {
      await queryMysql(database.url, 'DROP TRIGGER slow')
    })
    undo.use(await holdShipment(database.url))
    await using shop = mysqlShop({ connection: database.url, statementTimeoutMs: 1000 })
    // On a busy machine, an earlier statement can time out instead.
    await eventually(
      () => expect(shop.bus.send(shipOrder, { id: '1' })).rejects.toThrow(/append.*nothing was written/),
      { expectation: 'the send to time out' },
    )
    await until(async () => (await waitingIn(database.url)) === 0)
  })

  it('end the waiting statement of a handler that is given up', async () => {
    await using database = await openOrders()
    using holder = await holdShipment(database.url)
    await using shop = mysqlShop(
      { connection: database.url },
      {
        shutdownBudgetMs: 1000,
        async ship(_, { transaction }) {
          await transaction.query('SET innodb_lock_wait_timeout = 600')
          await transaction.query("UPDATE shipment SET id = 'late'")
        },
      },
    )
    await shop.bus.start()
    await shop.bus.send(shipOrder, { id: '1' })
    await until(async () => (await waitingIn(database.url)) === 1)
    await shop.bus.stop()
    await until(async () => (await waitingIn(database.url)) === 0)
    await holder.query('COMMIT')
    expect(await database.shipments()).toEqual(['held'])
  })

  it('are at most connectionLimit and eight under load, and are all closed by the stop', async () => {
    await using database = await openOrders()
    let opened = 0
    await using proxy = await proxyOf(database.url, () => {
      opened = Math.max(opened, proxy.connections)
      return () => undefined
    })
    const logger = recordingLogger()
    await using shop = mysqlShop(
      { connection: { uri: proxy.through(database.url), connectionLimit: 4 }, connectTimeoutMs: 600_000 },
      { logger, ship: (id, { transaction }) => transaction.query('INSERT INTO shipment VALUES (?)', [id]) },
    )
    const { bus } = shop
    await bus.start()
    await Promise.all(
      ids(60).map((id, index) =>
        index % 2 === 0
          ? bus.send(shipOrder, { id }, { idempotency: { key: id } })
          : bus.transaction((transaction) =>
              bus.send(shipOrder, { id }, { transaction, idempotency: { key: id } }),
            ),
      ),
    )
    await until(async () => (await database.shipments()).length === 60)
    expect(opened).toBeGreaterThan(4)
    expect(opened).toBeLessThanOrEqual(4 + 8)
    await bus.stop()
    await until(() => proxy.connections === 0)
    expect(logger.lines).toEqual([])
  })

  it('go on with those that are open if the server refuses further ones', async () => {
    await using database = await openOrders()
    await using account = await createAccount(database.url, 'WITH MAX_USER_CONNECTIONS 4')
    await account.grant('SELECT, INSERT, UPDATE, DELETE')
    await using shop = mysqlShop(
      { connection: account.url },
      { ship: (id, { transaction }) => transaction.query('INSERT INTO shipment VALUES (?)', [id]) },
    )
    await shop.bus.start()
    await Promise.all(ids(30).map((id) => shop.bus.send(shipOrder, { id }, { idempotency: { key: id } })))
    await until(async () => (await database.shipments()).length >= 30)
    expect((await database.shipments()).toSorted()).toEqual(ids(30).toSorted())
  })

  it('are replaced after the server has killed them, and the interrupted handler commits once', async () => {
    await using database = await openOrders()
    let runs = 0
    await using shop = mysqlShop(
      { connection: database.url },
      {
        async ship(id, { transaction }) {
          await transaction.query('INSERT INTO shipment VALUES (?)', [id])
          if ((runs += 1) === 1) await killSessions(database.url)
        },
      },
    )
    await shop.bus.start()
    await shop.bus.send(shipOrder, { id: '1' })
    await until(async () => (await database.shipments()).length > 0)
    await shop.bus.drain()
    expect([runs, await database.shipments()]).toEqual([2, ['1']])
  })

  it('end a transaction whose connection has broken without the server noticing', async () => {
    await using database = await openOrders()
    await queryMysql(database.url, 'ALTER TABLE shipment ADD PRIMARY KEY (id)')
    await using proxy = await proxyOf(database.url)
    const logger = recordingLogger()
    let runs = 0
    await using shop = mysqlShop(
      { connection: proxy.through(database.url) },
      {
        logger,
        async ship(id, { transaction }) {
          await transaction.query('INSERT INTO shipment VALUES (?)', [id])
          if ((runs += 1) > 1) return
          proxy.refuse()
          proxy.cutClients()
        },
      },
    )
    await shop.bus.start()
    await shop.bus.send(shipOrder, { id: '1' })
    await until(() => runs > 0 && logger.lines.length > 0)
    proxy.accept()
    await until(async () => (await database.shipments()).length > 0)
    expect(runs).toBe(2)
  })
})
