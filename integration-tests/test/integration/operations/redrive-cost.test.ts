import { expect, it } from '@jest/globals'
import { silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { postgres } from '../../../support/services/index.ts'

it('plans a redrive with a bounded number of rows for each dead letter', async () => {
  const count = 6000
  await using database = await (await postgres()).migratedDatabase()
  await using scope = new AsyncDisposableStack()
  // With one connection, the session that reads the statistics is the one that has to report them.
  const pool = scope.adopt(
    new pg.Pool({ connectionString: database.url, max: 1, idleTimeoutMillis: 0 }),
    (one) => one.end(),
  )
  const storage = scope.use(postgresStorage({ pool, listen: false, logger }))
  await pool.query(`insert into litebus.inbox_message (seq, created_at, contract_version, id, tenant, contract_name, ordering_key, body)
      select n, now(), 1, gen_random_uuid(), '', 'ship', 'order-' || n, '1' from generate_series(1, ${String(count)}) n;
    insert into litebus.inbox_dead (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
      select seq, now(), 1, true, ordering_key, 'REJECTED', 'NO', now(), '[]' from litebus.inbox_message;
    analyze`)
  const rowsRead = async (): Promise<number> => {
    await pool.query('select pg_stat_force_next_flush()')
    const { rows } = await pool.query<{ sum: string }>(
      'select sum(seq_tup_read + coalesce(idx_tup_fetch, 0)) from pg_stat_user_tables',
    )
    return Number(rows[0]?.sum)
  }
  const before = await rowsRead()
  expect((await createOperations({ storage }).deadLetters.plan({ contracts: ['ship'] })).count).toBe(count)
  expect(((await rowsRead()) - before) / count).toBeLessThan(50)
})
