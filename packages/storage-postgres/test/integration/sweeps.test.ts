import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { manualClock } from '@litebus/conformance'
import { postgresStorage } from '../../src/index.ts'
import { idsOf, messagesOf } from '../gated-lease.ts'
import { poolWith } from '../pool-with.ts'
import { migratedDatabase, migratedSchema as schema } from '../postgres-fixture.ts'
import type { TestDatabase } from '../../../../integration-tests/support/services/index.ts'

const request = { owner: 'first', limit: 10, leaseMs: 60_000, maxAttempts: 5 }

let database: TestDatabase
let pool: pg.Pool

const expireLeases = (): Promise<unknown> =>
  pool.query(`update "${schema}".inbox_queue set lease_expires_at = now() where lease_expires_at is not null`)

beforeEach(async () => {
  database = await migratedDatabase()
  pool = new pg.Pool({ connectionString: database.url, max: 3 })
})

afterEach(async () => {
  await pool.end()
  await database[Symbol.asyncDispose]()
})

describe('a lease that is over', () => {
  it('is found by the first call after a pause in which it was taken', async () => {
    const clock = manualClock()
    await using paused = postgresStorage({ pool, schema, listen: false, clock })
    await paused.inbox.append(messagesOf(undefined, 1))
    const { envelopes } = await paused.inbox.lease(request)
    await paused.inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    await using killed = postgresStorage({ pool, schema, listen: false })
    await killed.inbox.append(messagesOf(undefined, 1))
    const left = idsOf((await killed.inbox.lease({ ...request, owner: 'killed' })).envelopes)
    await expireLeases()
    await clock.advance(60_000)
    expect(idsOf((await paused.inbox.lease(request)).envelopes)).toEqual(left)
  })

  it('is found behind a due message that is for another processor', async () => {
    await using first = postgresStorage({ pool, schema, listen: false })
    const [own] = messagesOf(undefined, 1)
    const foreign = messagesOf(undefined, 1).map((message) => ({ ...message, contractName: 'b' }))
    await first.inbox.append([...foreign, ...(own === undefined ? [] : [own])])
    // Both get a due time, and the other processor's message is due first.
    for (const { lease } of (await first.inbox.lease(request)).envelopes) await first.inbox.release([lease])
    const filtered = { ...request, contracts: ['a'] }
    expect(idsOf((await first.inbox.lease(filtered)).envelopes)).toEqual([own?.id])
    await expireLeases()
    await using second = postgresStorage({ pool, schema, listen: false })
    expect(idsOf((await second.inbox.lease({ ...filtered, owner: 'second' })).envelopes)).toEqual([own?.id])
  })
})

describe('sweeps', () => {
  /** Seconds at which sweeps begin, where each takes the time that is given for it. */
  async function sweepsOf(durationsMs: readonly number[]): Promise<readonly number[]> {
    const clock = manualClock()
    const starts: number[] = []
    const slow = poolWith(pool, async (statement, send) => {
      if (statement.text.includes('_sweep')) {
        await clock.advance(durationsMs[starts.push(clock.monotonic() / 1000) - 1] ?? 0)
      }
      return send(statement)
    })
    await using storage = postgresStorage({ pool: slow, schema, listen: false, clock })
    while (starts.length <= durationsMs.length) {
      await storage.inbox.lease(request)
      await clock.advance(1000)
    }
    return starts
  }

  it('take no locks for processes that are long gone, which would fill the lock table of the server', async () => {
    await pool.query(`insert into "${schema}".owner (owner, session, missed_at)
      select 'gone-' || n, n, now() - interval '1 hour' from generate_series(1, 100) n`)
    const results: unknown =
      await pool.query(`select "${schema}".inbox_sweep_line('', null, null, null, null, 'block', 0, 0, null);
      select count(*)::integer as locks from pg_locks where locktype = 'advisory' and objsubid = 1 and pid = pg_backend_pid()`)
    expect(results).toMatchObject([{}, { rows: [{ locks: 0 }] }])
  })

  it('go on after one that had to wait', async () => {
    expect(await sweepsOf([0, 9000])).toEqual([0, 2, 12])
  })

  it('take a twentieth of the time while they stay slow', async () => {
    expect(await sweepsOf([1000, 1000])).toEqual([0, 2, 22])
  })
})
