import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import { eventually, type TestDatabase } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage, type PostgresStorage } from '../../src/index.ts'
import { messagesOf } from '../gated-lease.ts'
import { migratedDatabase, migratedSchema as schema } from '../postgres-fixture.ts'

const hour = 3_600_000
const request = { owner: 'first', limit: 10, leaseMs: hour, maxAttempts: 5 }

let database: TestDatabase
let pool: pg.Pool
let storage: PostgresStorage

interface Owner {
  readonly owner: string
  readonly session: string
  readonly missed: boolean
}

const owners = async (): Promise<readonly Owner[]> =>
  (
    await pool.query<Owner>(
      `select owner, session, missed_at is not null as missed from "${schema}".owner order by owner`,
    )
  ).rows

/** As if it had been gone for a while. */
const missLongAgo = (owner: string, registration = `'10 s', pg_postmaster_start_time()`): Promise<unknown> =>
  pool.query(
    `insert into "${schema}".owner (owner, session, missed_at, timeout, server_started_at)
    values ($1, 1, now() - interval '1 minute', ${registration})`,
    [owner],
  )

/** Keeps leasing until a condition is met. */
async function leaseUntil(store: PostgresStorage, count: number): Promise<readonly LeasedEnvelope[]> {
  const leased: LeasedEnvelope[] = []
  await eventually(
    async () => {
      leased.push(...(await store.inbox.lease({ ...request, owner: 'second' })).envelopes)
      expect(leased).toHaveLength(count)
    },
    { expectation: 'leases that are over', timeoutMs: 30_000 },
  )
  return leased
}

beforeEach(async () => {
  database = await migratedDatabase()
  pool = new pg.Pool({ connectionString: database.url, max: 4 })
  pool.on('error', () => undefined)
  storage = postgresStorage({ pool, schema, listen: false })
})

afterEach(async () => {
  await storage.close()
  await pool.end()
  await database[Symbol.asyncDispose]()
})

describe('an owner that is gone', () => {
  it('loses its leases, with and without keys, whether or not they had failed before', async () => {
    await storage.inbox.append([...messagesOf(undefined, 4), ...messagesOf('key', 1)])
    const failed = (await storage.inbox.lease({ ...request, limit: 2 })).envelopes
    await storage.inbox.settle(
      failed.map(({ lease }) => ({ kind: 'retry', lease, delayMs: 0, category: 'TIMEOUT', code: 'SLOW' })),
    )
    const held: LeasedEnvelope[] = []
    while (held.length < 5) held.push(...(await storage.inbox.lease(request)).envelopes)
    await missLongAgo('first')
    const taken = await leaseUntil(storage, 5)
    expect(taken.every(({ suspect }) => !suspect)).toBe(true)
    const late = await storage.inbox.settle(held.map(({ lease }) => ({ kind: 'succeeded', lease })))
    expect(new Set(late)).toEqual(new Set(['leaseLost']))
  })

  it.each([
    ['its own timeout has not passed', `'1 hour', pg_postmaster_start_time()`],
    ['it registered before the server restarted', `'10 s', pg_postmaster_start_time() - interval '1 hour'`],
    ['it is an older package, which trusts its leases until they expire', 'default, default'],
  ])('keeps its leases if %s', async (_, registration) => {
    await storage.inbox.append([...messagesOf(undefined, 1), ...messagesOf('kept', 1)])
    expect((await storage.inbox.lease(request)).envelopes).toHaveLength(2)
    const lost = [...messagesOf(undefined, 1), ...messagesOf('lost', 1)]
    await storage.inbox.append(lost)
    await storage.inbox.lease({ ...request, owner: 'dead' })
    await missLongAgo('first', registration)
    await missLongAgo('dead')
    await using other = postgresStorage({ pool, schema, listen: false })
    const taken = await leaseUntil(other, 2)
    expect(new Set(taken.map(({ message }) => message.id))).toEqual(new Set(lost.map(({ id }) => id)))
  })

  it('keeps the head of a key while it is settling a later message of the run', async () => {
    await storage.inbox.append(messagesOf('key', 3))
    const held = (await storage.inbox.lease(request)).envelopes.map(({ lease }) => lease)
    await missLongAgo('first')
    const settling = await pool.connect()
    try {
      await settling.query(`begin; select from "${schema}".inbox_queue where seq = 2 for update`)
      expect((await storage.inbox.lease({ ...request, owner: 'second' })).envelopes).toEqual([])
    } finally {
      settling.release(true)
    }
    const results = await storage.inbox.settle(held.map((lease) => ({ kind: 'succeeded', lease })))
    expect(results).toEqual(['applied', 'applied', 'leaseLost'])
  })
})

describe('an owner with a direct connection', () => {
  it('stays registered until the storage is closed, also if the server closes the connection', async () => {
    const listening = postgresStorage({ pool, schema, listen: database.url })
    await storage.inbox.append(messagesOf(undefined, 1))
    await listening.inbox.lease(request)
    const known = async (not?: string): Promise<string> => {
      let session = ''
      await eventually(
        async () => {
          const [row, ...others] = await owners()
          session = row?.session ?? ''
          expect([row?.owner, row?.missed, others, session !== not]).toEqual(['first', false, [], true])
        },
        { expectation: 'the owner to be known' },
      )
      return session
    }
    const session = await known()
    const held = `select pg_terminate_backend(pid) from pg_locks where locktype = 'advisory' and objsubid = 1
      and (classid::bigint << 32) | objid::bigint = $1::bigint and granted`
    expect((await pool.query(held, [session])).rowCount).toBe(1)
    await known(session)
    await listening.close()
    expect(await owners()).toEqual([])
  })
})
