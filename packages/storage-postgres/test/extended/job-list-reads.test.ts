import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { migratedDatabase, migratedSchema as schema } from '../postgres-fixture.ts'

/** The rows that the only session of a pool has read so far. */
async function rowsRead(pool: pg.Pool): Promise<number> {
  await pool.query('select pg_stat_force_next_flush()')
  const { rows } = await pool.query<{ read: number }>(
    `select ((select sum(seq_tup_read) from pg_stat_user_tables) + sum(idx_tup_read))::integer as read from pg_stat_user_indexes`,
  )
  return rows[0]?.read ?? Number.NaN
}

it('the first page of a small tenant reads fewer than 1,000 rows of a long history', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await migratedDatabase())
  const pool = new pg.Pool({ connectionString: url, max: 1, idleTimeoutMillis: 0 })
  scope.defer(() => pool.end())
  await pool.query(
    `insert into "${schema}".inbox_message (seq, created_at, contract_version, id, tenant, contract_name)
    select n, now(), 1, lpad(n::text, 32, '0')::uuid, case when n <= 80 then 'small' else 'large' end, 'webhook'
    from generate_series(1, ${process.env['LITEBUS_LONG'] === '1' ? '1000000' : '200000'}) n;
    insert into "${schema}".inbox_done (seq, ended_at) select seq, created_at from "${schema}".inbox_message;
    analyze`,
  )
  const { jobs } = scope.use(postgresStorage({ pool, schema, listen: false })).inbox
  const states = ['waiting', 'running', 'succeeded', 'failed', 'cancelled'] as const
  for (const tenantId of ['small', 'large']) {
    const before = await rowsRead(pool)
    const page = await jobs.list({ contractName: 'webhook', tenantId, states, limit: 50 })
    expect(await jobs.read(page.map(({ id }) => id))).toHaveLength(50)
    expect((await rowsRead(pool)) - before).toBeLessThan(1000)
  }
}, 600_000)

it('the cancellation of an old job reads fewer than 100 rows of an inbox without statistics', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await migratedDatabase())
  const pool = new pg.Pool({ connectionString: url, max: 1, idleTimeoutMillis: 0 })
  scope.defer(() => pool.end())
  const { inbox } = scope.use(postgresStorage({ pool, schema, listen: false }))
  await pool.query(`alter table "${schema}".inbox_message set (autovacuum_enabled = false)`)
  const job = { idIsNew: true, contractName: 'drip', contractVersion: 1, body: Buffer.from('1') }
  const id = uuidV7()
  await inbox.append([{ ...job, id }])
  for (let batch = 0; batch < 11; batch++)
    await inbox.append(Array.from({ length: 1000 }, () => ({ ...job, id: uuidV7() })))
  const before = await rowsRead(pool)
  expect(await inbox.jobs.cancel(id)).toBe(true)
  expect((await rowsRead(pool)) - before).toBeLessThan(100)
})
