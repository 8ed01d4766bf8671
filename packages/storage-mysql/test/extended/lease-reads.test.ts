/*
 * Counts what a lease call reads, on a server that does nothing else. The handler counters miss the index entries that
 * InnoDB skips by itself, because they are deleted or fail a condition. So the tests count pages too.
 */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import type { LeaseRequest, NewMessage } from '@litebus/core/adapter'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { mysqlStorage } from '../../src/index.ts'
import { Line, State } from '../../src/schema/tables.ts'
import { now } from '../../src/sql/literals.ts'
import { openSession } from '../sessions.ts'

const queue = 'litebus_inbox_queue'
const hour = '3600000000'

const plain = { owner: 'w', limit: 10, leaseMs: 30_000, maxAttempts: 5 }

const messageOf = (over: Partial<NewMessage>): NewMessage => ({
  ...{ id: uuidV7(), idIsNew: true, contractName: 'c', contractVersion: 1, body: Buffer.from('1') },
  ...over,
})

const requests: Readonly<Record<string, Partial<LeaseRequest>>> = {
  plain: {},
  'limited group': { globalConcurrency: 100, rateLimit: { max: 100_000, perMs: 1000 } },
  'fair tenants': { fairTenants: true },
  'limited tenants': { fairTenants: true, tenantLimits: { concurrency: 100 } },
}

/** Inserts 200,000 rows. They belong to the tenant `b`, whose turn is between those of the tenants with due rows. */
function ballast(state: number, line: number, place: string, lane = 'NULL'): string {
  return `INSERT INTO ${queue} (id, grp, contract, version, tenant, size, lane, priority, state, line, place, due_at)
    SELECT UNHEX(LPAD(HEX(n), 32, '0')), 'default', 'c', 1, 'b', 1, ${lane}, ${String(Line.normal)},
      ${String(state)}, ${String(line)}, ${place} + n, ${place} + n
    FROM (SELECT 1000 * a.n + b.n AS n FROM litebus_inbox_mutex a, litebus_inbox_mutex b WHERE a.n < 200 AND b.n < 1000) numbers
    ORDER BY n`
}
const moveTo = (state: number, line: number): string =>
  `UPDATE ${queue} SET state = ${String(state)}, line = ${String(line)}`
const past = `${now} - ${hour}`

const cases = [
  {
    beside: 'rows behind a dead letter',
    statements: [
      ballast(State.waiting, Line.asleep, past, "UNHEX(REPEAT('ab', 16))"),
      `${moveTo(State.dead, Line.dead)} WHERE seq = 1`,
      `${moveTo(State.waiting, Line.blocked)} WHERE seq = 2`,
    ],
  },
  { beside: 'delayed rows', statements: [ballast(State.waiting, Line.normal, `${now} + ${hour}`)] },
  { beside: 'finished rows', statements: [ballast(State.done, Line.done, past)] },
  {
    beside: 'rows that an open snapshot keeps, after they were handled and deleted',
    hasSnapshot: true,
    statements: [
      ballast(State.waiting, Line.normal, past),
      moveTo(State.leased, Line.leased),
      moveTo(State.done, Line.ended),
      `DELETE FROM ${queue}`,
    ],
  },
]

await describeWithServices('a lease call', ['startMysqlNode'], ({ startMysqlNode }) => {
  describe.each(['MySQL', 'MariaDB'] as const)('on %s', (flavour) => {
    const resources = new AsyncDisposableStack()
    let url: string
    let admin: Awaited<ReturnType<typeof openSession>>
    let alone: Awaited<ReturnType<typeof measure>>

    async function counters(): Promise<{ rows: number; pages: number }> {
      const [result] = await admin.query(
        "SHOW GLOBAL STATUS WHERE variable_name LIKE 'Handler_read%' OR variable_name = 'Innodb_buffer_pool_read_requests'",
      )
      const sumOf = (prefix: string): number =>
        (result as { Variable_name: string; Value: string }[])
          .filter(({ Variable_name: name }) => name.startsWith(prefix))
          .reduce((sum, { Value }) => sum + Number(Value), 0)
      return { rows: sumOf('Handler'), pages: sumOf('Innodb') }
    }

    /**
     * For each kind of request, the least that a lease of ten rows from a backlog reads. That leaves out the
     * server's background work, the sweeps, and the first eight calls, from which the store learns that sweeps are slow.
     */
    async function measure() {
      await using storage = mysqlStorage({ connection: url, isolation: 'read committed' })
      const { inbox } = storage
      const costs = new Map<string, { rows: number; pages: number }>()
      for (const [kind, terms] of Object.entries(requests)) {
        await inbox.append(
          Array.from({ length: 160 }, (_, n) =>
            messageOf({ tenantId: n % 2 === 0 ? 'a' : 'c', ...(n % 3 === 0 && { orderingKey: String(n) }) }),
          ),
        )
        // The server can sample the table at any moment by itself. Among deleted rows, it finds almost none.
        await admin.query(`ANALYZE TABLE ${queue}`)
        const request = { ...plain, ...terms }
        const least = { rows: Infinity, pages: Infinity }
        for (let call = 0; call < 12; call += 1) {
          const before = await counters()
          const { envelopes } = await inbox.lease(request)
          const after = await counters()
          expect(envelopes).toHaveLength(10)
          for (const unit of ['rows', 'pages'] as const)
            least[unit] = Math.min(least[unit], after[unit] - before[unit])
          await inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
        }
        costs.set(kind, least)
      }
      return costs
    }

    beforeAll(async () => {
      const settings = { innodb_buffer_pool_size: '512M' }
      const node = resources.use(await startMysqlNode({ flavour, settings }))
      await node.ctl(['CREATE DATABASE shop'])
      url = node.url.replace(/mysql$/u, 'shop')
      admin = resources.use(await openSession(url))
      await admin.query('SET sql_log_bin = 0')
      await resources.use(mysqlStorage({ connection: url })).schema.migrate()
      alone = await measure()
    })
    afterAll(() => resources.disposeAsync())

    it('gives a tenant its turn behind many tenants that have only delayed rows', async () => {
      await admin.query(`TRUNCATE ${queue}`)
      await using storage = mysqlStorage({ connection: url, isolation: 'read committed' })
      const delayed = Array.from({ length: 600 }, (_, n) =>
        messageOf({ tenantId: `b${String(n % 30)}`, visibility: { afterMs: 3_600_000 } }),
      )
      const backlog = Array.from({ length: 50 }, () => messageOf({ tenantId: 'a' }))
      await storage.inbox.append([...delayed, ...backlog, messageOf({ tenantId: 'c' })])
      const { envelopes } = await storage.inbox.lease({ ...plain, fairTenants: true })
      expect(new Set(envelopes.map(({ message }) => message.tenantId))).toEqual(new Set(['a', 'c']))
    })

    it('finds a row that commits late with the next call, although the rows of others make its scans slow', async () => {
      await admin.query(`TRUNCATE ${queue}`)
      await admin.query(ballast(State.waiting, Line.normal, past))
      await using storage = mysqlStorage({ connection: url, isolation: 'read committed' })
      const { inbox } = storage
      const request = { ...plain, contracts: ['late'] }
      for (let call = 0; call < 10; call += 1) await inbox.lease(request)
      for (let round = 0; round < 3; round += 1) {
        await storage.transaction(async (transaction) => {
          await transaction.query('SET timestamp = UNIX_TIMESTAMP(SYSDATE(6)) - 2')
          await inbox.append([messageOf({ contractName: 'late' })], { transaction })
          await transaction.query('SET timestamp = DEFAULT')
        })
        expect((await inbox.lease(request)).envelopes).toHaveLength(1)
      }
    }, 300_000)

    it.each(cases)(
      'reads no more rows beside 200,000 $beside',
      async ({ statements, hasSnapshot }) => {
        await admin.query(`TRUNCATE ${queue}`)
        using report = await openSession(url)
        if (hasSnapshot === true) await report.query('START TRANSACTION WITH CONSISTENT SNAPSHOT')
        for (const sql of statements) await admin.query(sql)
        const grown = [...(await measure())].filter(([name, { rows, pages }]) => {
          const { rows: usualRows = 0, pages: usualPages = 0 } = alone.get(name) ?? {}
          // Larger indexes have another level, which each lookup reads. A scan of the rows would add 500 pages or more.
          // Beside a snapshot, the pages do grow on MariaDB, and for limits and turns, as the manual says.
          const mayGrow = hasSnapshot === true && (flavour === 'MariaDB' || name !== 'plain')
          return rows > usualRows + 50 || (!mayGrow && pages > usualPages + 400)
        })
        expect(grown).toEqual([])
      },
      300_000,
    )
  })
})
