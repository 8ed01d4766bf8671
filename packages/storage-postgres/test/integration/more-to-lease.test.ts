import { afterAll, expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { leaseNext, messagesOf } from '../gated-lease.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const schema = freshSchema()
const storage = postgresStorage({ connection: databaseUrl(), schema, listen: false })

afterAll(async () => {
  await dropSchema(schema)
  await storage.close()
})

it('does not report the queue as drained when a sweep has moved the rows that it found', async () => {
  await storage.schema.migrate()
  const client = new pg.Client({ connectionString: databaseUrl() })
  await client.connect()
  const { rows } = await client.query<{ definition: string }>(
    `select pg_get_functiondef(p.oid) as definition from pg_proc p
    where p.proname = 'inbox_lease_ready' and p.pronamespace = $1::regnamespace`,
    [`"${schema}"`],
  )
  const definition = String(rows[0]?.definition)
  // A delay between the statement's snapshot and its first lock, as happens on a busy server.
  const beforeLocks = /and q\.due_at <= v_now\s+and q\.lease_expires_at is null and q\.losses <= v_trusted/u
  expect(definition).toMatch(beforeLocks)
  await client.query(
    definition.replace(beforeLocks, `$& and (select pg_advisory_xact_lock_shared(4711)::text) is not null`),
  )

  await storage.inbox.append(messagesOf(undefined, 10))
  await client.query(`update "${schema}".inbox_queue set due_at = now() - interval '1 s'`)
  await storage.inbox.append(messagesOf(undefined, 30))
  await client.query('begin; select pg_advisory_xact_lock(4711)')
  await client.query(`update "${schema}".inbox_queue set due_at = clock_timestamp() where due_at is not null`)
  const request = { owner: 'w', limit: 20, leaseMs: 60_000, maxAttempts: 5 }
  const meets = storage.inbox.lease(request)
  await waitsForLock(client)
  await client.query('commit')
  const { envelopes, more } = await meets
  expect([envelopes.length, more]).toEqual([10, true])
  // Everything that is left is found without a sweep.
  const left = [await storage.inbox.lease(request), await storage.inbox.lease(request)]
  expect(left.map((batch) => batch.envelopes.length)).toEqual([20, 10])
  await client.end()
})

it.each([20, 1])(
  'says that more is due where a lease of %d gives due rows a part of its limit',
  async (limit) => {
    await storage.schema.migrate()
    const client = new pg.Client({ connectionString: databaseUrl() })
    await client.connect()
    await client.query(`truncate "${schema}".inbox_queue`)
    await storage.inbox.append(messagesOf(undefined, 50))
    await client.query(`update "${schema}".inbox_queue set due_at = clock_timestamp()`)
    const request = { owner: 'w', limit, leaseMs: 60_000, maxAttempts: 5 }
    let leased = 0
    for (let more = true; more;) {
      const batch = await storage.inbox.lease(request)
      leased += batch.envelopes.length
      more = batch.more
    }
    expect(leased).toBe(50)
    await client.end()
  },
)

it('leases a failed message without those behind it, which might have to be released again', async () => {
  await storage.schema.migrate()
  await storage.inbox.append(messagesOf('k', 30))
  const request = { owner: 'w', limit: 20, leaseMs: 60_000, maxAttempts: 5 }
  const sizes: number[] = []
  for (let look = 0; look < 3; look += 1) {
    const envelopes = await leaseNext(storage.inbox, request)
    sizes.push(envelopes.length)
    const [first, ...behind] = envelopes.map(({ lease }) => lease)
    if (first === undefined) throw new Error('expected messages')
    await storage.inbox.release(behind)
    const failed = { kind: 'retry', lease: first, delayMs: 0, category: 'UNKNOWN', code: 'X' } as const
    await storage.inbox.settle([look === 0 ? failed : { kind: 'succeeded', lease: first }])
  }
  expect(sizes).toEqual([20, 1, 20])
})

/** Resolves when another session waits for an advisory lock of this database. */
async function waitsForLock(client: pg.Client): Promise<void> {
  for (;;) {
    const { rowCount } = await client.query(
      `select 1 from pg_locks where locktype = 'advisory' and not granted and objid = 4711
      and database = (select oid from pg_database where datname = current_database())`,
    )
    if (rowCount === 1) return
  }
}
