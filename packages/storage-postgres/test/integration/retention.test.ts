import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import pg from 'pg'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

const { inbox, ...storage } = postgresStorage({ connection: databaseUrl(), schema, listen: false })
const client = new pg.Client({ connectionString: databaseUrl() })

beforeAll(async () => {
  await client.connect()
})

afterAll(async () => {
  await client.end()
  await storage.close()
})

it('runs on one instance at a time, and the others do not wait', async () => {
  const ids = [uuidV7(), uuidV7()]
  await inbox.append(
    ids.map((id) => ({ id, contractName: 'a', contractVersion: 1, body: Buffer.from('{}') })),
  )
  const { envelopes } = await inbox.lease({ owner: 'w', limit: 2, leaseMs: 60_000, maxAttempts: 3 })
  await inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
  await client.query('begin')
  await client.query(`select from "${schema}".inbox_message for update`)
  const first = inbox.runRetention({ retentionMs: 0, limit: 1 })
  await eventually(
    async () => {
      const { rows } = await client.query(
        'select from pg_locks where not granted and pg_backend_pid() = any (pg_blocking_pids(pid))',
      )
      expect(rows).toHaveLength(1)
    },
    { expectation: 'the first run to wait for a message that the application has locked' },
  )
  expect(await inbox.runRetention({ retentionMs: 0 })).toEqual({ payloads: 0, identities: 0 })
  await client.query('rollback')
  expect(await first).toMatchObject({ payloads: 1 })
  expect(await inbox.runRetention({ retentionMs: 0 })).toMatchObject({ payloads: 1 })
})

it('does not read rows that are still within retention', async () => {
  await using scope = new AsyncDisposableStack()
  const pool = scope.adopt(new pg.Pool({ connectionString: databaseUrl(), max: 1 }), (own) => own.end())
  const { outbox, dedup } = scope.use(postgresStorage({ pool, schema, listen: false }))
  await pool.query(
    `insert into "${schema}".outbox_done select n, now(), n % 2 = 0 from generate_series(1, 10000) n;
     insert into "${schema}".dedup (generation, ended_at, key) select 0, now(), n from generate_series(1, 10000) n;
     analyze "${schema}".outbox_done, "${schema}".dedup`,
  )
  expect(await outbox.runRetention()).toEqual({ payloads: 0, identities: 0 })
  expect(await dedup.runRetention()).toBe(0)
  await pool.query('select pg_stat_force_next_flush()')
  const { rows } = await pool.query<{ read: number }>(
    `select sum(idx_tup_fetch + seq_tup_read)::int as read from pg_stat_user_tables
     where schemaname = $1 and relname in ('outbox_done', 'dedup')`,
    [schema],
  )
  expect(rows[0]?.read).toBeLessThan(100)
})
