import { afterAll, expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { leaseNext, messagesOf, openGatedStore } from '../gated-lease.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const schema = freshSchema()
const storage = postgresStorage({ connection: databaseUrl(), schema, listen: false })

afterAll(async () => {
  await dropSchema(schema)
  await storage.close()
})

it('fills its batch when a sweep has moved the rows that it found', async () => {
  await using store = await openGatedStore()
  const { inbox } = store.storage
  await inbox.append(messagesOf(undefined, 40))
  const request = { owner: 'slow', limit: 20, leaseMs: 60_000, maxAttempts: 5 }
  const { envelopes, more } = await store.during(
    { before: /fetch v_cursor/u },
    () => inbox.lease(request),
    () =>
      store.operator.query(
        `update "${store.schema}".inbox_queue set queued_at = clock_timestamp() where seq <= 10`,
      ),
  )
  expect([envelopes.length, more]).toEqual([20, true])
  expect((await inbox.lease(request)).envelopes).toHaveLength(20)
})

it.each([20, 1])('says that more is due until leases of %d have taken all due rows', async (limit) => {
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
})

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
