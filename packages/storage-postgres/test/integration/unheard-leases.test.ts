import { afterAll, beforeAll, beforeEach, expect, it } from '@jest/globals'
import pg from 'pg'
import { manualClock } from '@litebus/conformance'
import { uuidV7 } from '@litebus/core/internal'
import type { NewMessage } from '@litebus/core/adapter'
import { eventually, until } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage } from '../../src/index.ts'
import { poolWith } from '../pool-with.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const schema = freshSchema()
const storage = postgresStorage({ connection: databaseUrl(), schema, listen: false })
const admin = new pg.Pool({ connectionString: databaseUrl(), max: 2 })
/** The client measures it on `clock`, and the server in real time. */
const statementTimeoutMs = 1000
const clock = manualClock()
const request = { owner: 'w', limit: 10, leaseMs: 60_000, maxAttempts: 1 }
const message = (over: Partial<NewMessage> = {}): NewMessage => ({
  id: uuidV7(),
  contractName: 'a',
  contractVersion: 1,
  body: Buffer.from('{}'),
  ...over,
})

beforeAll(() => storage.schema.migrate())
beforeEach(() => storage.inbox.purge({}, { all: true }))

afterAll(async () => {
  await admin.end()
  await dropSchema(schema)
  await storage.close()
})

/** Waits until the server has finished a statement that its caller has abandoned. */
async function untilServerEnded(part: string): Promise<void> {
  await eventually(
    async () => {
      const { rows } = await admin.query(
        `select 1 from pg_stat_activity
        where state <> 'idle' and pid <> pg_backend_pid() and query like '%' || $1 || '%' and query like '%' || $2 || '%'`,
        [schema, part],
      )
      expect(rows).toEqual([])
    },
    { expectation: 'the server to end the statement' },
  )
}

/** Locks a table, lets the call time out, and unlocks the table. */
async function givenUpAtLock(table: string, call: () => Promise<unknown>): Promise<void> {
  const locker = await admin.connect()
  await locker.query(`begin; lock table "${schema}".${table} in access exclusive mode`)
  try {
    const waits = 'select from pg_locks where pg_backend_pid() = any (pg_blocking_pids(pid))'
    await Promise.all([
      expect(call()).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' }),
      until(async () => (await locker.query(waits)).rowCount !== 0).then(() =>
        clock.advance(statementTimeoutMs),
      ),
    ])
    // The timeout of the server starts later than that of the client, when the statement arrives.
    const recentWaits = `${waits} and not granted
      and coalesce(waitstart, 'infinity') > clock_timestamp() - interval '${String(statementTimeoutMs)} milliseconds'`
    await until(async () => (await locker.query(recentWaits)).rowCount === 0)
  } finally {
    await locker.query('rollback')
    locker.release()
  }
}

it('leases nothing for a call that timed out while it waited for a lock', async () => {
  await using impatient = postgresStorage({
    connection: databaseUrl(),
    schema,
    listen: false,
    statementTimeoutMs,
    clock,
  })
  // The first lease call sweeps first, and that sweep would be the one to wait for the lock.
  await eventually(() => impatient.inbox.lease(request), {
    expectation: 'a call within the timeout of the server',
  })
  await storage.inbox.append([message(), message({ orderingKey: 'k' })])
  await givenUpAtLock('inbox_queue', () => impatient.inbox.lease(request))
  await untilServerEnded('inbox_lease')
  const { rows } = await admin.query(`select 1 from "${schema}".inbox_queue where owner is not null`)
  expect(rows).toEqual([])
})

it('claims no key for a call that timed out while it waited for a lock', async () => {
  await using impatient = postgresStorage({
    connection: databaseUrl(),
    schema,
    listen: false,
    statementTimeoutMs,
    clock,
  })
  await impatient.dedup.probe()
  await givenUpAtLock('dedup', () => impatient.dedup.claim('k', 60_000))
  await untilServerEnded('dedup')
  expect(await storage.dedup.claim('k', 60_000)).toMatchObject({ state: 'claimed' })
})

it.each([
  { name: 'a call without keys', over: {} },
  { name: 'a call for a key', over: { orderingKey: 'k' } },
])('releases what $name leased when its response was lost, and leases it again', async ({ name, over }) => {
  let loses = false
  const pool = new pg.Pool({ connectionString: databaseUrl(), max: 2 })
  const losing = poolWith(pool, async (statement, send) => {
    const answer = await send(statement)
    if (!loses || !statement.text.includes('inbox_lease')) return answer
    loses = false
    throw new Error('Connection terminated unexpectedly')
  })
  await using unlucky = postgresStorage({ pool: losing, schema, listen: false })
  await unlucky.inbox.append([message(over), message(over)])
  loses = true
  await expect(unlucky.inbox.lease({ ...request, owner: name })).rejects.toMatchObject({
    code: 'STORE_UNAVAILABLE',
  })
  const { envelopes } = await unlucky.inbox.lease({ ...request, owner: name })
  expect(envelopes.map(({ attempt, suspect }) => ({ attempt, suspect }))).toEqual([
    { attempt: 1, suspect: false },
    { attempt: 1, suspect: false },
  ])
  await pool.end()
})
