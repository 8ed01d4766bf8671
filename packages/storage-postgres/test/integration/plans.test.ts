import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import type { NewMessage } from '@litebus/core/adapter'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { messagesOf } from '../gated-lease.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

/** One session: its functions keep their plans until a table is analysed. */
const client = new pg.Client({ connectionString: databaseUrl() })
const storage = postgresStorage({ connection: databaseUrl(), schema, listen: false })
const queue = `"${schema}".inbox_queue`

/** Where the messages without a key begin; everything below has one, or is gone. */
const from = '6310'
const held = `update ${queue} set owner = 'worker', generation = 1, lease_expires_at = now() + interval '1 h'
  where seq between ${from} + 1 and ${from} + 10`
const gone = `insert into "${schema}".owner (owner, session, missed_at, timeout, server_started_at)
  values ('worker', 1, now() - interval '1 min', '10 s', pg_postmaster_start_time())`
const leases = `array(select generate_series(${from} + 1, ${from} + 10)), array_fill(1::bigint, '{10}'), 'worker'`

const all = `'', null, null, '{"*:a": true}', null, 'block'`
const placeOf = (rows: string): string =>
  `coalesce((select (date_part('epoch', queued_at) * 1000000)::bigint from ${queue} where ${rows}), 0)`
const unkeyed = placeOf(`seq = ${from} + 1`)
const lease = ({
  filter = all,
  limit = '10',
  start = '0',
  suspects = 'null',
  lastTenant = 'null',
} = {}): string =>
  `lease(${filter}, 'worker', 60000, 5, ${limit}, 10, null, ${start}, true, ${suspects}, ${lastTenant}, 0)`
const sweep = `sweep_line(${all}, ${unkeyed}, ${unkeyed}, null)`

/** Calls that affect ten rows, each after a setup that is not counted. */
const calls = [
  ['a lease with few keys', '', lease()],
  [
    'a lease of one message of a key whose run was given back',
    `insert into "${schema}".inbox_lane select lane, 1, min(seq), max(seq), 1, 1, 3, now()
      from ${queue} where lane = '0|rare' group by lane`,
    lease({ limit: '1', start: placeOf('seq = 5301') }),
  ],
  ['a lease without keys', '', lease({ start: unkeyed })],
  ['a lease of one tenant', '', lease({ start: unkeyed, filter: `'', '{""}', null, null, null, 'block'` })],
  ['a lease with fair shares', '', lease({ start: unkeyed, lastTenant: `''` })],
  [
    'a lease of what is due after an outage',
    `update ${queue} set due_at = now() where seq > ${from}`,
    lease({ start: unkeyed }),
  ],
  [
    'a lease of a message that may end its process, with others behind it',
    `update ${queue} set losses = 2 where seq = 2311`,
    lease({ limit: '1', suspects: `'{2311}'` }),
  ],
  ['ending the leases of a dead worker', `${gone}; ${held}`, sweep],
  ['a repair pass', '', `repair(${all}, 'epoch', '')`],
  ['settling successes', held, `settle_succeeded(${leases})`],
  [
    'settling failures',
    held,
    `settle_failed(${leases}, array_fill(1::float8, '{10}'), array_fill('UNKNOWN'::text, '{10}'), array_fill('A'::text, '{10}'))`,
  ],
  ['completing one message', held, `complete(array[${from} + 1], '{1}', 'worker', true)`],
  ['completing a batch', held, `complete(${leases}, true)`],
  ['giving back', held, `release(${leases}, 0)`],
  ['renewing', held, `renew(${leases}, 60000)`],
] as const

/** Rows that this session has read lately. */
async function rowsRead(): Promise<number> {
  const { rows } = await client.query<{ read: string }>(
    `select sum(idx_tup_fetch + seq_tup_read) as read from pg_stat_xact_user_tables
    where schemaname = $1 and relname in ('inbox_queue', 'inbox_message')`,
    [schema],
  )
  return Number(rows[0]?.read)
}

async function rowsReadBy(given: string, call: string): Promise<number> {
  await client.query('begin')
  await client.query(given)
  const before = await rowsRead()
  await client.query(`select "${schema}".inbox_${call}`)
  const after = await rowsRead()
  await client.query('rollback')
  return after - before
}

/** Makes the session plan a call before its rows exist, which a completion reports as a lost lease. */
async function plan(given: string, call: string): Promise<void> {
  try {
    await rowsReadBy(given, call)
  } catch (error) {
    if ((error as pg.DatabaseError).code !== 'LB006') throw error
    await client.query('rollback')
  }
}

beforeAll(async () => {
  await client.connect()
  // A queue that was busy and is drained: the plans of this session are from then.
  await storage.inbox.append(messagesOf('a', 2000))
  await client.query(`analyze ${queue}`)
  await client.query(`delete from ${queue}`)
  await client.query(`vacuum ${queue}`)
  for (const [, given, call] of calls) await plan(given, call)
  // The statements that read keyed rows are planned on their first call.
  await storage.inbox.append(messagesOf('a', 300))
  for (const [, given, call] of calls) await plan(given, call)
  await client.query(`delete from ${queue}`)
  for (const key of ['a', 'b', 'c']) await storage.inbox.append(messagesOf(key, 1000))
  // Each key has had a run, so it has a lane row with its position.
  const run = { owner: 'worker', limit: 600, leaseMs: 60_000, maxAttempts: 5, maxPerKey: 10 }
  const envelopes = []
  for (let call = 0; call < 4; call += 1) envelopes.push(...(await storage.inbox.lease(run)).envelopes)
  await storage.inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
  for (let part = 0; part < 10; part += 1) {
    await storage.inbox.append([...messagesOf('rare', 1), ...messagesOf('z', 100)])
  }
  await storage.inbox.append(messagesOf(undefined, 1000))
  // Keys that were busy and are idle.
  await client.query(
    `insert into "${schema}".inbox_lane select '0|a' || u, 1, 1, 1, 1, 1, 3, now() from generate_series(1, 3) u`,
  )
})

afterAll(async () => {
  await storage.close()
  await client.end()
})

describe.each([
  ['was drained when they were planned', 'select 1'],
  ['was analysed since', `analyze ${queue}, "${schema}".inbox_lane`],
  ['was cleaned up since', `vacuum analyze ${queue}, "${schema}".inbox_lane`],
])('statements for ten of several thousand rows read few rows, if the queue %s', (_, statement) => {
  beforeAll(async () => {
    await client.query(statement)
  })

  it.each(calls)('%s', async (_name, given, call) => {
    expect(await rowsReadBy(given, call)).toBeLessThan(200)
  })
})

it('the search for messages without a saga key does not read the delayed messages of other groups', async () => {
  const [timeout = { id: '' }] = messagesOf(undefined, 1)
  await storage.inbox.append([{ ...timeout, group: 'saga' } as NewMessage])
  await client.query(`update ${queue} set due_at = now() + interval '1 day' where group_name = ''`)
  await client.query(`vacuum analyze ${queue}`)
  await client.query('begin')
  const before = await rowsRead()
  await client.query(`select "${schema}".saga_all_unkeyed($1)`, [timeout.id])
  const read = (await rowsRead()) - before
  await client.query('rollback')
  expect(read).toBeLessThan(200)
})
