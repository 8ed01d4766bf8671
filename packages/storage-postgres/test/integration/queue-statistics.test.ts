import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { uuidV7 } from '@litebus/core/internal'
import { postgresStorage, type PostgresStorage } from '../../src/index.ts'
import { migratedDatabase, migratedSchema as schema } from '../postgres-fixture.ts'
import type { TestDatabase } from '../../../../integration-tests/support/services/index.ts'

let database: TestDatabase
let pool: pg.Pool
let storage: PostgresStorage

const another = () => postgresStorage({ pool, schema, listen: false })
const message = (orderingKey?: string) => ({
  id: uuidV7(),
  contractName: 'a',
  contractVersion: 1,
  body: Buffer.from('{}'),
  ...(orderingKey === undefined ? {} : { orderingKey }),
})
/** Expires the cached statistics, as happens after ten seconds. */
const expire = () => pool.query(`update "${schema}".chore set held_until = now() - interval '1 s'`)

beforeEach(async () => {
  database = await migratedDatabase()
  pool = new pg.Pool({ connectionString: database.url, max: 3 })
  storage = another()
})
afterEach(async () => {
  await storage.close()
  await pool.end()
  await database[Symbol.asyncDispose]()
})

describe('the statistics of a queue', () => {
  it('are the status counts, where every message is counted', async () => {
    const { inbox } = storage
    await inbox.append([message(), message(), message(), message('k'), message('k'), message('l')])
    const request = { owner: 'w', limit: 3, leaseMs: 60_000, maxAttempts: 3 }
    const { envelopes } = await inbox.lease(request)
    const [first, second] = envelopes.map(({ lease }) => lease)
    if (first === undefined || second === undefined) throw new Error('expected messages')
    const failure = { category: 'DEPENDENCY', code: 'LATER' } as const
    await inbox.settle([
      { kind: 'retry', lease: first, delayMs: 60_000, ...failure },
      { kind: 'deadLettered', lease: second, ...failure },
    ])
    const { oldestDueAgeMs: age = 0, ...counts } = await inbox.statusCounts()
    const { oldestDueAgeMs: told = -1, ...statistics } = (await inbox.queueStatistics()) ?? {}
    expect(statistics).toMatchObject(counts)
    expect(counts).toMatchObject({ leased: 1, retryScheduled: 1, parked: 1 })
    expect(told).toBeGreaterThanOrEqual(age)
  })

  it('of a short queue are current, and those of a long one are computed by one instance for a while', async () => {
    await using other = another()
    await storage.inbox.append([message()])
    expect(await storage.inbox.queueStatistics()).toMatchObject({ awaiting: 1 })
    await storage.inbox.append(Array.from({ length: 1000 }, () => message()))
    expect(await storage.inbox.queueStatistics()).toMatchObject({ awaiting: 1001 })
    await expire()
    expect(await storage.inbox.queueStatistics()).toMatchObject({ awaiting: 1001 })
    await storage.inbox.append([message()])
    expect(await other.inbox.queueStatistics()).toMatchObject({ awaiting: 1001 })
    await expire()
    expect(await other.inbox.queueStatistics()).toMatchObject({ awaiting: 1002 })
    expect(await storage.outbox.queueStatistics()).toMatchObject({ awaiting: 0 })
  })

  it('report the age of a message behind more than 10 000 delayed messages', async () => {
    await pool.query(
      `insert into "${schema}".inbox_queue (seq, due_at)
       select nextval('"${schema}".inbox_sequence'), now() + interval '1 day' from generate_series(1, 10100)`,
    )
    await storage.inbox.append(Array.from({ length: 200 }, () => message()))
    await pool.query(`update "${schema}".inbox_message set created_at = now() - interval '1 hour'`)
    await storage.inbox.append(Array.from({ length: 300 }, () => message()))
    expect((await storage.inbox.queueStatistics())?.oldestDueAgeMs).toBeGreaterThanOrEqual(3_600_000)
  })

  it('count a blocked key behind more than 10 000 other dead letters', async () => {
    await pool.query(
      `insert into "${schema}".inbox_dead (seq, ended_at, attempts, blocks, lane, category, code, failures)
      select n, now(), 1, true, case when n = 1 then '0|k' end, 'UNKNOWN', 'A', '[]' from generate_series(1, 10100) n`,
    )
    expect(await storage.inbox.queueStatistics()).toMatchObject({ keysBlocked: 1 })
  })

  it('are estimated beyond 10 000 messages, from what is counted at the head and the size of the table', async () => {
    await storage.inbox.append([message()])
    await pool.query(
      `insert into "${schema}".inbox_queue (seq) select n + 1000 from generate_series(1, 50000) n`,
    )
    await pool.query(`vacuum analyze "${schema}".inbox_queue`)
    await storage.inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 3 })
    const statistics = await storage.inbox.queueStatistics()
    expect(statistics?.leased).toBe(1)
    expect(statistics?.awaiting).toBeGreaterThan(45_000)
    expect(statistics?.awaiting).toBeLessThan(55_000)
  })

  it.each([
    ['ready', 'null'],
    ['delayed', "now() + interval '1 day'"],
  ])(
    'read a bounded part of each table, with 400 000 %s and 30 000 parked or cancelled',
    async (_, dueAt) => {
      await pool.query(
        `insert into "${schema}".inbox_queue (seq, due_at) select n, ${dueAt} from generate_series(60001, 460000) n;
      insert into "${schema}".inbox_dead (seq, ended_at, attempts, blocks, lane, category, code, failures)
      select n, now(), 1, true, '0|' || n % 100, 'UNKNOWN', case when n <= 45000 then 'A' else 'CANCELLED_BY_OPERATOR' end, '[]'
      from generate_series(30001, 60000) n;
      analyze "${schema}".inbox_queue, "${schema}".inbox_dead`,
      )
      // One session, which counts what it reads.
      const session = new pg.Pool({ connectionString: database.url, max: 1, idleTimeoutMillis: 0 })
      await using scope = new AsyncDisposableStack()
      scope.defer(() => session.end())
      const { inbox } = scope.use(postgresStorage({ pool: session, schema, listen: false }))
      expect(await inbox.queueStatistics()).toMatchObject({ keysBlocked: 100 })
      await session.query('select pg_stat_force_next_flush()')
      const { rows } = await session.query<{ read: number }>(
        `select (seq_tup_read + (select sum(i.idx_tup_read) from pg_stat_user_indexes i where i.relid = t.relid))::integer as read
      from pg_stat_user_tables t where schemaname = $1 and relname in ('inbox_queue', 'inbox_dead') order by relname`,
        [schema],
      )
      const [dead, queue] = rows.map(({ read }) => read)
      expect(Math.min(Number(dead), Number(queue))).toBeGreaterThan(10_000)
      expect(dead).toBeLessThan(12_500)
      expect(queue).toBeLessThan(120_000)
    },
  )
})
