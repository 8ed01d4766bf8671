import { afterEach, beforeEach, expect, it } from '@jest/globals'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import pg from 'pg'
import { eventually, type TestDatabase } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage, type PostgresStorage } from '../../src/index.ts'
import { messagesOf } from '../gated-lease.ts'
import { poolWith } from '../pool-with.ts'
import { migratedDatabase, migratedSchema as schema } from '../postgres-fixture.ts'

const hour = 3_600_000
const tenantLimits = { concurrency: 1, rateLimit: { max: 1, perMs: hour } }
const request = { owner: 'w', limit: 100, leaseMs: hour, maxAttempts: 5, tenantLimits }
let read = 0
let database: TestDatabase
let pool: pg.Pool
let storage: PostgresStorage

beforeEach(async () => {
  database = await migratedDatabase()
  pool = new pg.Pool({ connectionString: database.url, max: 1, options: `-c search_path=${schema}` })
  storage = postgresStorage({ pool: counting(), schema, listen: false })
})

afterEach(async () => {
  await storage.close()
  await pool.end()
  await database[Symbol.asyncDispose]()
})

const ofTenant = (tenantId: string, key?: string) => messagesOf(key, 1).map((one) => ({ ...one, tenantId }))
const tenantsOf = (envelopes: LeasedEnvelope[]) => envelopes.map(({ message }) => message.tenantId)

async function leaseAll(): Promise<LeasedEnvelope[]> {
  const { envelopes, more } = await storage.inbox.lease(request)
  return [...envelopes, ...(more ? await leaseAll() : [])]
}

/** Adds the rows that leasing reads to `read`. A session resets its counts only between transactions. */
function counting(): ReturnType<typeof poolWith> {
  const text =
    'select sum(idx_tup_fetch + seq_tup_read) as n from pg_stat_xact_user_tables where schemaname = $1'
  const counts = { text, values: [schema] }
  return poolWith(pool, async (statement, send) => {
    if (!/inbox_(lease|find_tenants)"\(\$/u.test(statement.text)) return send(statement)
    const count = async () => Number(((await send(counts)) as pg.QueryResult<{ n: string }>).rows[0]?.n)
    await send({ text: 'begin' })
    const before = await count()
    const result = await send(statement)
    read += (await count()) - before
    await send({ text: 'commit' })
    return result
  })
}

it.each([
  [1, false, false],
  [1, true, false],
  [2000, false, false],
  [1, false, true],
])(
  'reads few rows beside the backlog of %d tenants at their limit (keys: %s, open transaction: %s)',
  async (tenants, hasKeys, isOpen) => {
    await using scope = new AsyncDisposableStack()
    const other = scope.adopt(new pg.Client(database.url), (client) => client.end())
    await other.connect()
    if (isOpen) await other.query('begin; select pg_current_xact_id()')
    // Plans are made while the tables are almost empty.
    await storage.inbox.append(ofTenant('first'))
    await leaseAll()
    const backlog = Array.from({ length: 6000 }, (_, n) =>
      ofTenant(String(n % tenants), hasKeys ? String(n) : undefined),
    )
    await storage.inbox.append(backlog.flat())
    expect(await leaseAll()).toHaveLength(tenants)
    await eventually(
      async () => {
        const tenant = crypto.randomUUID()
        await storage.inbox.append(ofTenant(tenant))
        read = 0
        const leased = await leaseAll()
        await storage.inbox.settle(leased.map(({ lease }) => ({ kind: 'succeeded', lease })))
        expect(tenantsOf(leased)).toEqual([tenant])
        expect(read).toBeGreaterThan(0)
        expect(read).toBeLessThan(200)
      },
      { expectation: 'the scan positions to pass the backlog', timeoutMs: 60_000 },
    )
  },
  120_000,
)

it('finds the tenant of a transaction that commits late', async () => {
  await using sender = postgresStorage({ connection: database.url, schema, listen: false })
  await sender.transaction(async (transaction) => {
    await sender.inbox.append(ofTenant('late'), { transaction })
    for (const tenant of 'abcde') {
      await storage.inbox.append(ofTenant(tenant))
      expect(tenantsOf(await leaseAll())).toEqual([tenant])
    }
  })
  expect(tenantsOf(await leaseAll())).toEqual(['late'])
})

it('limits keyed rows as released packages write them', async () => {
  await storage.inbox.append([...ofTenant('a', '1'), ...ofTenant('a', '2'), ...ofTenant('b', '1')])
  await pool.query('update inbox_queue set line_tenant = null')
  expect(tenantsOf(await leaseAll()).sort()).toEqual(['a', 'b'])
})

it('deletes a counter once it has all its slots and tokens', async () => {
  await storage.inbox.append([...ofTenant('done'), ...ofTenant('running')])
  const done = (await leaseAll()).filter(({ message }) => message.tenantId === 'done')
  await storage.inbox.settle(done.map(({ lease }) => ({ kind: 'succeeded', lease })))
  for (const expected of [['done', 'running'], ['running']]) {
    await storage.advanceTime(0.6 * hour)
    await leaseAll()
    const { rows } = await pool.query<{ tenant: string }>('select tenant from inbox_tenant order by 1')
    expect(rows.map(({ tenant }) => tenant)).toEqual(expected)
  }
})

it('leases and charges nothing for an empty list of woken jobs, if tenants have plans', async () => {
  const planned = { ...request, tenantLimits: { ...tenantLimits, overrides: () => tenantLimits } }
  await storage.inbox.append(ofTenant('a'))
  expect(await storage.inbox.lease({ ...planned, woken: [] })).toMatchObject({ envelopes: [], more: false })
  expect(tenantsOf([...(await storage.inbox.lease(planned)).envelopes])).toEqual(['a'])
})
