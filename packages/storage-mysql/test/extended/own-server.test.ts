/* What needs a server of its own: its settings, its counters and its restart. The tests share one, since a start is slow. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import type { NewMessage } from '@litebus/core/adapter'
import { selfSigned, writeCertificate } from '../../../../integration-tests/support/services/certificate.ts'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { until } from '../../../../integration-tests/support/services/eventually.ts'
import { queryMysql } from '../../../../integration-tests/support/services/mysql/query-mysql.ts'
import type { ServiceNode } from '../../../../integration-tests/support/services/service-node.ts'
import {
  mysqlShop,
  shipOrder,
  shopPrefix,
} from '../../../../integration-tests/support/storages/mysql-shop.ts'
import { mysqlStorage, type MysqlStorageOptions } from '../../src/index.ts'
import { createAccount } from '../accounts.ts'
import { sessionsIn } from '../sessions.ts'

const packetBytes = 2 ** 20

/** Resolves with the cipher of a new connection, which is empty without TLS. */
async function cipherOf(connection: MysqlStorageOptions['connection']): Promise<string | undefined> {
  await using storage = mysqlStorage({ connection, isolation: 'read committed' })
  const [rows] = await storage.transaction((transaction) =>
    transaction.query("SHOW STATUS LIKE 'Ssl_cipher'"),
  )
  return (rows as { Value: string }[])[0]?.Value
}

await describeWithServices('a server of its own', ['startMysqlNode'], ({ startMysqlNode }) => {
  describe.each(['MySQL', 'MariaDB'] as const)('%s', (flavour) => {
    const resources = new AsyncDisposableStack()
    let node: ServiceNode
    let url: string
    /** The certificate of the server, which names 127.0.0.1 and is its own authority, and an unrelated one. */
    let authority: string, stranger: string
    beforeAll(async () => {
      authority = await writeCertificate(resources, await selfSigned('server'))
      stranger = await writeCertificate(resources, await selfSigned('stranger'))
      const tls = { ssl_cert: authority, ssl_key: authority, ssl_ca: stranger }
      const settings = { ...tls, log_bin: 'log', server_id: '1', max_allowed_packet: String(packetBytes) }
      node = resources.use(await startMysqlNode({ flavour, settings }))
      // MariaDB's anonymous accounts would take precedence over those of the tests.
      await node.ctl(['CREATE DATABASE shop', "DELETE FROM user WHERE user = ''", 'FLUSH PRIVILEGES'])
      url = node.url.replace(/mysql$/, 'shop')
      await using storage = mysqlStorage({ connection: url, tablePrefix: shopPrefix })
      await storage.schema.migrate()
    })
    afterAll(() => resources.disposeAsync())

    it('uses TLS as the connection string says', async () => {
      expect(await cipherOf(url)).toBe('')
      for (const settings of [
        'ssl-mode=PREFERRED',
        'ssl-mode=REQUIRED',
        `ssl-ca=${authority}`,
        `ssl-mode=VERIFY_IDENTITY&ssl-ca=${authority}`,
      ])
        expect([settings, await cipherOf(`${url}?${settings}`)]).toEqual([
          settings,
          expect.stringContaining('AES'),
        ])
    })

    it('refuses a certificate of another authority or for another host', async () => {
      for (const settings of ['ssl=true', `ssl-ca=${stranger}`])
        await expect(cipherOf(`${url}?${settings}`)).rejects.toThrow('the TLS handshake failed')
      const byName = `${url.replace('127.0.0.1', 'localhost')}?ssl-ca=${authority}`
      await expect(cipherOf(`${byName}&ssl-mode=VERIFY_IDENTITY`)).rejects.toThrow('the TLS handshake failed')
      expect(await cipherOf(`${byName}&ssl-mode=VERIFY_CA`)).toContain('AES')
    })

    it('backs off after a failed handshake, since the server blocks a host that breaks off many', async () => {
      const asked: number[] = []
      const password = () => String(asked.push(performance.now()))
      await using storage = mysqlStorage({ connection: { uri: `${url}?ssl=true`, password } })
      while (asked.length < 4) await expect(storage.schema.version()).rejects.toThrow('TLS')
      expect(Number(asked[3]) - Number(asked[2])).toBeGreaterThan(360)
    })

    it('logs in with the certificate of a client', async () => {
      await using account = await createAccount(url, 'REQUIRE X509')
      await account.grant('SELECT')
      const verified = `${account.url}&ssl-ca=${authority}`
      await expect(cipherOf(verified)).rejects.toThrow('refuses the login')
      expect(await cipherOf(`${verified}&ssl-cert=${stranger}&ssl-key=${stranger}`)).toContain('AES')
    })

    if (flavour === 'MySQL')
      it('says what the first login of an account needs without TLS', async () => {
        await using account = await createAccount(url)
        await expect(cipherOf(account.url.replace(/\?.*/, ''))).rejects.toThrow('add ssl-mode=REQUIRED')
      })

    it('refuses to start with a binary log in statement format', async () => {
      await using undo = new AsyncDisposableStack()
      undo.defer(async () => {
        await node.ctl(["SET GLOBAL binlog_format = 'MIXED'"])
      })
      await node.ctl(["SET GLOBAL binlog_format = 'STATEMENT'"])
      await using shop = mysqlShop({ connection: url })
      await expect(shop.bus.start()).rejects.toThrow('set binlog_format to ROW')
    })

    it('refuses a message past the packet size, and leaves the transaction usable', async () => {
      await using shop = mysqlShop({ connection: url })
      const { bus } = shop
      await bus.start()
      await bus.transaction(async (transaction) => {
        const send = (id: string, size: number) =>
          bus.send(shipOrder, { id, note: 'x'.repeat(size) }, { transaction })
        await expect(send('large', packetBytes / 2)).rejects.toThrow('max_allowed_packet')
        await Promise.all(['1', '2'].map((id) => send(id, packetBytes / 2 - 2000)))
      })
      await bus.drain()
      expect(shop.shipped.toSorted()).toEqual(['1', '2'])
    })

    it('reads few rows in a poll beside a blocked key with very many', async () => {
      await using storage = mysqlStorage({ connection: url, tablePrefix: shopPrefix })
      const { outbox } = storage
      const append = (length: number, over: Partial<NewMessage> = {}) => {
        const message = {
          idIsNew: true,
          contractName: 'c',
          contractVersion: 1,
          body: Buffer.from('1'),
          ...over,
        }
        return outbox.append(Array.from({ length }, () => ({ ...message, id: uuidV7() })))
      }
      const lease = (limit: number) => outbox.lease({ owner: 'w', limit, leaseMs: 600_000, maxAttempts: 5 })
      const reads = async () =>
        (await queryMysql(url, "SHOW GLOBAL STATUS LIKE 'Handler_read%'")).reduce(
          (sum, row) => sum + Number(row.Value),
          0,
        )
      await append(3000, { orderingKey: 'blocked' })
      for (const first of (await lease(1)).envelopes)
        await outbox.settle([
          { kind: 'deadLettered', lease: first.lease, category: 'VALIDATION', code: 'POISON' },
        ])
      // Each row of the key may be read once.
      await until(async () => !(await lease(100)).more)
      await append(10)
      const before = await reads()
      expect((await lease(10)).envelopes).toHaveLength(10)
      expect((await lease(10)).envelopes).toHaveLength(0)
      // Reading the counters adds to them.
      const after = await reads()
      expect(after - before - ((await reads()) - after)).toBeLessThan(300)
      await queryMysql(url, `TRUNCATE ${shopPrefix}outbox_queue`)
    })

    it('leaves the connections to a server that has become a replica', async () => {
      await using account = await createAccount(url)
      await account.grant('SELECT, INSERT, UPDATE, DELETE')
      await using storage = mysqlStorage({ connection: account.url, tablePrefix: shopPrefix })
      await storage.inbox.probe()
      await using undo = new AsyncDisposableStack()
      undo.defer(async () => {
        await node.ctl(['SET GLOBAL read_only = OFF'])
      })
      await node.ctl(['SET GLOBAL read_only = ON'])
      await expect(storage.inbox.probe()).rejects.toThrow('read-only')
      await until(async () => (await sessionsIn(url, `user = '${account.user}'`)).length === 0)
      await undo.disposeAsync()
      await storage.inbox.probe()
    })

    it('goes on after a crash of the server, and the interrupted handler commits once', async () => {
      await queryMysql(
        url,
        'CREATE TABLE shipment (id VARCHAR(9)); SET GLOBAL innodb_flush_log_at_trx_commit = 1',
      )
      let crash: Promise<void> | undefined
      await using shop = mysqlShop(
        { connection: url },
        {
          async ship(id, { transaction }) {
            await transaction.query('INSERT INTO shipment VALUES (?)', [id])
            await (crash ??= node.kill())
          },
        },
      )
      await shop.bus.start()
      await shop.bus.send(shipOrder, { id: '1' })
      await until(() => crash !== undefined)
      await crash
      await expect(shop.bus.send(shipOrder, { id: '2' })).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
      await node.start()
      await shop.bus.send(shipOrder, { id: '3' })
      const shipments = () => queryMysql(url, 'SELECT id FROM shipment ORDER BY id')
      await until(async () => (await shipments()).length >= 2)
      expect(await shipments()).toEqual([{ id: '1' }, { id: '3' }])
    })
  })
})
