import { expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { migratedDatabase, migratedSchema as schema } from '../postgres-fixture.ts'

it('the first page of a small tenant reads fewer than 1,000 rows of a long history', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await migratedDatabase())
  // One session, which counts what it reads.
  const pool = new pg.Pool({ connectionString: url, max: 1, idleTimeoutMillis: 0 })
  scope.defer(() => pool.end())
  await pool.query(
    `insert into "${schema}".inbox_message (seq, created_at, contract_version, id, tenant, contract_name)
    select n, now(), 1, lpad(n::text, 32, '0')::uuid, case when n <= 80 then 'small' else 'large' end, 'webhook'
    from generate_series(1, ${process.env['LITEBUS_LONG'] === '1' ? '1000000' : '200000'}) n;
    insert into "${schema}".inbox_done (seq, ended_at) select seq, created_at from "${schema}".inbox_message;
    analyze`,
  )
  const rowsRead = async (): Promise<number> => {
    await pool.query('select pg_stat_force_next_flush()')
    const { rows } = await pool.query<{ read: number }>(
      `select ((select sum(seq_tup_read) from pg_stat_user_tables) + sum(idx_tup_read))::integer as read from pg_stat_user_indexes`,
    )
    return rows[0]?.read ?? Number.NaN
  }
  const { jobs } = scope.use(postgresStorage({ pool, schema, listen: false })).inbox
  const states = ['waiting', 'running', 'succeeded', 'failed', 'cancelled'] as const
  for (const tenantId of ['small', 'large']) {
    const before = await rowsRead()
    const page = await jobs.list({ contractName: 'webhook', tenantId, states, limit: 50 })
    expect(await jobs.read(page.map(({ id }) => id))).toHaveLength(50)
    expect((await rowsRead()) - before).toBeLessThan(1000)
  }
}, 600_000)
