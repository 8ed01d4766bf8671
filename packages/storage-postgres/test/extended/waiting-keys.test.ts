import { expect, it } from '@jest/globals'
import pg from 'pg'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage } from '../../src/index.ts'
import { messagesOf } from '../gated-lease.ts'
import { poolWith } from '../pool-with.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const request = {
  owner: 'w',
  limit: 10,
  leaseMs: 60_000,
  maxAttempts: 5,
  handles: [{ name: 'a', versions: [1] }],
}

/** In equal parts, the keys retry, are delayed, are blocked, or have a version without a handler. */
function waitingKeys(schema: string, keys: number): string {
  const rows = `generate_series(1, ${String(keys)}) n`
  return `-- Autovacuum would make the measured call plan its statements again.
  ${['message', 'queue', 'dead'].map((table) => `alter table "${schema}".inbox_${table} set (autovacuum_enabled = off);`).join('')}
  insert into "${schema}".inbox_message (seq, created_at, contract_version, id, tenant, contract_name)
    select n, now(), case when n % 4 = 3 then 2 else 1 end, lpad(n::text, 32, '0')::uuid, '', 'a' from ${rows};
  insert into "${schema}".inbox_queue (seq, lane, attempts, due_at)
    select n, '0|' || n, (n % 4 = 0)::integer, case when n % 4 < 2 then now() + interval '1 day' end from ${rows};
  insert into "${schema}".inbox_dead (seq, ended_at, attempts, blocks, lane, category, code, failures)
    select -n, now(), 1, true, '0|' || n, 'UNKNOWN', 'X', '[]' from ${rows} where n % 4 = 2;
  select setval('"${schema}".inbox_sequence', ${String(keys)})`
}

/** The median of the buffers that the lease of one message reads, once the scan position has passed the waiting keys. */
async function buffersBeside(keys: number): Promise<number> {
  await using scope = new AsyncDisposableStack()
  const schema = scope.adopt(freshSchema(), dropSchema)
  const pool = scope.adopt(new pg.Pool({ connectionString: databaseUrl(), max: 1 }), (open) => open.end())
  let last = { text: '', values: [] as unknown[] }
  const watched = poolWith(pool, (statement, send) => {
    const { text, values } = statement as typeof last
    if (text.includes('inbox_lease')) last = { text, values: [...values] }
    return send(statement)
  })
  const { inbox, schema: manager } = scope.use(postgresStorage({ pool: watched, schema, listen: false }))
  await manager.migrate()
  await pool.query(waitingKeys(schema, keys))
  const writtenAt = Date.now()
  while ((await inbox.lease(request)).more);
  await eventually(
    async () => {
      await inbox.append(messagesOf('healthy', 1))
      const { envelopes } = await inbox.lease(request)
      await inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
      const position = last.values[12]
      expect(Number(position) / 1000).toBeGreaterThan(writtenAt)
    },
    { expectation: 'the scan position to advance', timeoutMs: 60_000 },
  )
  // DDL elsewhere on the server can reset the caches of a session, and the next call then reads the catalog.
  const samples: number[] = []
  for (const key of 'abcde') {
    await inbox.append(messagesOf(key, 1))
    const { rows } = await pool.query<{ 'QUERY PLAN': [{ Plan: Record<string, number> }] }>(
      `explain (analyze, buffers, format json) ${last.text}`,
      last.values,
    )
    const plan = rows[0]?.['QUERY PLAN'][0].Plan ?? {}
    expect(plan['Actual Rows']).toBe(2)
    samples.push(Number(plan['Shared Hit Blocks']) + Number(plan['Shared Read Blocks']))
  }
  return Number(samples.toSorted((a, b) => a - b)[2])
}

const manyKeys = process.env['LITEBUS_LONG'] === '1' ? 200_000 : 40_000

it('a lease beside many waiting keys reads at most twice the buffers that it reads beside a hundredth of them', async () => {
  const few = await buffersBeside(manyKeys / 100)
  const many = await buffersBeside(manyKeys)
  expect(many).toBeLessThanOrEqual(2 * few)
}, 240_000)
