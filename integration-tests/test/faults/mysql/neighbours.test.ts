/* What the other users of a server notice of LiteBus. The server's own counters judge that, so the tests have their own. */
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import {
  defineContract,
  defineTransactionalHandler,
  silentLogger,
  type TransactionalContext,
} from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { mysql2Storage } from '@litebus/storage-mysql/mysql2'
import { createConnection, createPool, type Connection, type PoolConnection } from 'mysql2/promise'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until, type ServiceNode } from '../../../support/services/index.ts'
import { mysqlShop, shipOrder, shopPrefix } from '../../../support/storages/mysql-shop.ts'

const bill = defineContract<string>({ name: 'bill', version: 1 })
const secret = 'secret-of-the-user'
/** As stated under "Connections" in the manual. */
const mostSessions = 18
const patiently = { expectation: 'progress', timeoutMs: 60_000, intervalMs: 100 }
const range = (length: number): number[] => Array.from({ length }, (_, index) => index)

interface Site {
  /** Opens a session of an administrator, which ends with the fault. */
  readonly connect: () => Promise<Connection>
  readonly undo: AsyncDisposableStack
  readonly tokens: { issue: () => Promise<string> }
  readonly killSessions: () => Promise<void>
}

interface Fault {
  readonly title: string
  /** What the errors of the callers say. */
  readonly cause: RegExp
  readonly begin: (site: Site) => Promise<unknown>
}

const queue = `${shopPrefix}inbox_queue`

async function replaceTokens({ tokens, undo, killSessions }: Site, issue: () => Promise<string>) {
  const before = tokens.issue
  undo.defer(() => void (tokens.issue = before))
  tokens.issue = issue
  await killSessions()
}

const faults: readonly Fault[] = [
  {
    title: 'a table is locked',
    cause: /LOCK TABLES|locked a table/u,
    begin: async ({ connect }) => (await connect()).query(`LOCK TABLES ${queue} WRITE`),
  },
  {
    title: 'an ALTER TABLE waits for a transaction that stays open',
    cause: /waiting ALTER TABLE|locked a table/u,
    async begin({ connect, undo }) {
      const [reader, migration] = [await connect(), await connect()]
      await reader.query('BEGIN')
      await reader.query(`SELECT 1 FROM ${queue} LIMIT 1`)
      const altering = migration.query(`ALTER TABLE ${queue} COMMENT 'LiteBus'`)
      undo.defer(async () => {
        await Promise.all([reader.query('COMMIT'), altering])
      })
    },
  },
  {
    title: 'the server is full',
    cause: /raise max_connections/u,
    async begin({ connect, undo, killSessions }) {
      const admin = await connect()
      await Promise.all(range(10).map(connect))
      await admin.query('SET GLOBAL max_connections = 10')
      undo.defer(async () => {
        await admin.query('SET GLOBAL max_connections = DEFAULT')
      })
      await killSessions()
    },
  },
  {
    title: 'the password function fails',
    cause: /the password function has thrown/u,
    begin: (site) => replaceTokens(site, () => Promise.reject(new Error(`no token for ${secret}`))),
  },
  {
    title: 'the password function hangs',
    cause: /the password function has not answered/u,
    begin: (site) => replaceTokens(site, () => new Promise(() => undefined)),
  },
]

await describeWithServices('the neighbours of an instance', ['startMysqlNode'], ({ startMysqlNode }) => {
  describe.each(['MySQL', 'MariaDB'] as const)('on %s', (flavour) => {
    const resources = new AsyncDisposableStack()
    let node: ServiceNode
    let url: string
    let observer: Connection
    const connectIn = async (scope: AsyncDisposableStack): Promise<Connection> =>
      scope.adopt(await createConnection(url), (connection) => connection.end())
    const ask = async (sql: string) => (await observer.query(sql))[0] as Record<string, unknown>[]
    const sessions = () => ask("SELECT id AS id FROM information_schema.processlist WHERE user = 'app'")
    beforeAll(async () => {
      node = resources.use(await startMysqlNode({ flavour }))
      await node.ctl([
        'CREATE DATABASE shop',
        `CREATE USER app@localhost IDENTIFIED BY '${secret}'`,
        'GRANT ALL ON shop.* TO app@localhost',
        'CREATE TABLE shop.account (id INT PRIMARY KEY, orders INT)',
        'CREATE TABLE shop.effect (id VARCHAR(40))',
      ])
      url = node.url.replace(/mysql$/u, 'shop')
      observer = await connectIn(resources)
    }, 120_000)
    afterAll(() => resources.disposeAsync())

    it('meet no lock wait and no deadlock, although a transaction that has sent stays open', async () => {
      await using scope = new AsyncDisposableStack()
      const [isolation] = await ask("SHOW VARIABLES LIKE 'innodb_snapshot_isolation'")
      expect(isolation?.Value).toBe(flavour === 'MariaDB' ? 'ON' : undefined)
      const pool = scope.adopt(createPool({ uri: url, connectionLimit: 30 }), (one) => one.end())
      const handler = defineTransactionalHandler({
        contract: bill,
        async handle(id, { transaction }: TransactionalContext<PoolConnection>) {
          await transaction.query('INSERT INTO effect VALUES (?)', [id])
        },
      })
      const storage = mysql2Storage(mysqlStorage({ connection: url, isolation: 'read committed' }), pool)
      const bus = scope.use(
        createBus({ service: 'billing', storage, handlers: [handler], logger: silentLogger }),
      )
      await bus.start()
      const accounts = range(7)
      await ask(`INSERT INTO account VALUES ${accounts.map((id) => `(${String(id)}, 0)`).join()}`)
      await bus.send(bill, 'first', { idempotency: { key: 'first' } })

      /** A request at REPEATABLE READ. It shares an ordering key and a duplicate with all others, and nothing else. */
      async function begin(account: number, id: string): Promise<PoolConnection> {
        const transaction = await pool.getConnection()
        await transaction.query('START TRANSACTION WITH CONSISTENT SNAPSHOT')
        await transaction.query('UPDATE account SET orders = orders + 1 WHERE id = ?', [account])
        for (const key of [id, id, 'first'])
          await bus.send(bill, key, { transaction, orderingKey: 'shared', idempotency: { key } })
        await bus.schedule(bill, 'never', { transaction, key: id, afterMs: 3_600_000 })
        await bus.cancel(bill, { transaction, key: `missing ${id}` })
        return transaction
      }
      async function end(transaction: PoolConnection, how: 'commit' | 'rollback'): Promise<void> {
        await transaction[how]()
        transaction.release()
      }
      const counters = async () => [
        ...(await ask("SHOW GLOBAL STATUS LIKE 'Innodb_row_lock_waits'")),
        ...(await ask(
          "SELECT name, count FROM information_schema.innodb_metrics WHERE name = 'lock_deadlocks'",
        )),
      ]
      const effects = async () => (await ask('SELECT id FROM effect')).map(({ id }) => String(id)).sort()

      const before = await counters()
      const open = await begin(0, 'open')
      scope.defer(() => {
        open.destroy()
      })
      const committed = ['first']
      await Promise.all(
        accounts.slice(1).map(async (account) => {
          for (const round of range(30)) {
            const id = `${String(account)} ${String(round)}`
            await end(await begin(account, id), round % 3 === 0 ? 'rollback' : 'commit')
            if (round % 3 !== 0) committed.push(id)
          }
        }),
      )
      await until(async () => (await effects()).length >= committed.length, patiently)
      await open.commit()
      await until(async () => (await effects()).includes('open'), patiently)
      expect(await effects()).toEqual([...committed, 'open'].sort())
      expect(await counters()).toEqual(before)
      expect(before).toHaveLength(2)
    })

    it.each(faults)('lose no connections to it while $title', async ({ cause, begin }) => {
      const log: string[] = []
      const note = (...line: unknown[]) => void log.push(JSON.stringify(line))
      const tokens = { issue: () => Promise.resolve(secret) }
      const uri = `${url.replace('root@', 'app@')}?allowPublicKeyRetrieval=true`
      await using shop = mysqlShop(
        { connection: { uri, password: () => tokens.issue() } },
        { logger: { ...silentLogger, warn: note, error: note } },
      )
      const { bus, shipped } = shop
      await bus.start()
      const killSessions = async (): Promise<void> => {
        for (const { id } of await sessions()) await ask(`KILL ${String(id)}`).catch(() => undefined)
      }
      await using undo = new AsyncDisposableStack()
      await begin({ connect: () => connectIn(undo), undo, tokens, killSessions })

      // Callers keep arriving, and every tenth one has a transaction. Those may wait until the fault ends.
      const outcomes = new Map<string, unknown>()
      const calls: Promise<unknown>[] = []
      const errors = () => [...outcomes.values()].filter((outcome) => outcome !== 'sent').map(String)
      let most = 0
      while (errors().length < 40 && calls.length < 600) {
        const id = crypto.randomUUID()
        const send = () => bus.send(shipOrder, { id }, { idempotency: { key: id } })
        const call = calls.length % 10 === 0 ? bus.transaction(send) : send()
        calls.push(call.then(() => 'sent', String).then((outcome) => outcomes.set(id, outcome)))
        most = Math.max(most, (await sessions()).length)
        await delay(100)
      }
      await undo.disposeAsync()
      await Promise.all(calls)

      expect(most).toBeLessThanOrEqual(mostSessions)
      expect(errors()).toContainEqual(expect.stringMatching(cause))
      expect([...log, ...errors()].join()).not.toContain(secret)
      await until(() => bus.send(shipOrder, { id: 'last' }).then(Boolean, () => false), patiently)
      const sent = [...outcomes].filter(([, outcome]) => outcome === 'sent').map(([id]) => id)
      await until(() => [...sent, 'last'].every((id) => shipped.includes(id)), patiently)
      await bus.drain()
      // No statement of a call that has failed is still waiting, to store its message after all.
      expect(shipped.filter((id) => id !== 'last' && !sent.includes(id))).toEqual([])
      await bus.stop()
      await until(async () => (await sessions()).length === 0)
    })
  })
})
