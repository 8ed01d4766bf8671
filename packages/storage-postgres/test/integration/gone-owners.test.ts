import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { manualClock } from '@litebus/conformance'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage, type PostgresStorage } from '../../src/index.ts'
import { messagesOf } from '../gated-lease.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const hour = 3_600_000
const request = { owner: 'first', limit: 10, leaseMs: hour, maxAttempts: 5 }

let schema: string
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
const missLongAgo = (owner: string): Promise<unknown> =>
  pool.query(
    `insert into "${schema}".owner (owner, session, missed_at) values ($1, 1, now() - interval '1 minute')`,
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
  schema = freshSchema()
  pool = new pg.Pool({ connectionString: databaseUrl(), max: 4 })
  pool.on('error', () => undefined)
  storage = postgresStorage({ pool, schema, listen: false })
  await storage.schema.migrate()
})

afterEach(async () => {
  await storage.close()
  await pool.end()
  await dropSchema(schema)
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

  it('regains its leases if it returns before another owner has taken them', async () => {
    await storage.inbox.append(messagesOf(undefined, 1))
    const [envelope] = (await storage.inbox.lease(request)).envelopes
    await missLongAgo('first')
    const lease = envelope?.lease
    expect(lease && (await storage.inbox.renew([lease], hour))).toEqual(['renewed'])
    expect(await owners()).toEqual([])
    // Another worker finds the ended leases, so it would have found this one too.
    const [over] = messagesOf(undefined, 1)
    await storage.inbox.append(over === undefined ? [] : [over])
    await eventually(
      async () => {
        const again = await storage.inbox.lease({ ...request, owner: 'second', leaseMs: 10 })
        for (const { message } of again.envelopes) expect(message.id).toBe(over?.id)
        expect(again.envelopes).toMatchObject([{ attempt: 2 }])
      },
      { expectation: 'a lease that is over', intervalMs: 10 },
    )
    expect(lease && (await storage.inbox.settle([{ kind: 'succeeded', lease }]))).toEqual(['applied'])
  })
})

describe('an owner with a direct connection', () => {
  it('stays registered until the storage is closed, also if the server closes the connection', async () => {
    const listening = postgresStorage({ pool, schema, listen: databaseUrl() })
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

  it('is not presumed dead when its connection was closed without it noticing', async () => {
    const clock = manualClock()
    await using listening = postgresStorage({ pool, schema, listen: databaseUrl(), clock })
    await storage.inbox.append(messagesOf(undefined, 1))
    // It is idle when that happens: its next leases must not end immediately.
    const { envelopes } = await listening.inbox.lease(request)
    await listening.inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    await eventually(
      async () => {
        expect(await owners()).toHaveLength(1)
      },
      { expectation: 'the owner to be known' },
    )
    // What a sweep does after the server has closed the connection behind a firewall.
    await pool.query(`update "${schema}".owner set missed_at = now()`)
    await clock.advance(2000)
    await eventually(
      async () => {
        expect(await owners()).toEqual([])
      },
      { expectation: 'the owner to go by its leases' },
    )
  })
})
