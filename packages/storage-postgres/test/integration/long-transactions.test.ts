import { randomUUID } from 'node:crypto'
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { manualClock } from '@litebus/conformance'
import type { Lease, NewMessage, NewTimer } from '@litebus/core/adapter'
import { postgresStorage, type PostgresStorage } from '../../src/index.ts'
import { migratedDatabase, migratedSchema as schema } from '../postgres-fixture.ts'

const hour = 3_600_000
const sweepMs = 2000
const request = { owner: 'w', limit: 1000, leaseMs: hour, maxAttempts: 3, lookAheadMs: 2000 }
const holders = {
  reads: 'isolation level repeatable read; select 1',
  'has written': '; select pg_current_xact_id()',
}

let scope: AsyncDisposableStack
let url: string
/** One session, so that its statistics can be flushed. */
let pool: pg.Pool
let clock: ReturnType<typeof manualClock>
let storage: PostgresStorage

beforeEach(async () => {
  scope = new AsyncDisposableStack()
  ;({ url } = scope.use(await migratedDatabase()))
  pool = scope.adopt(new pg.Pool({ connectionString: url, max: 1 }), (own) => own.end())
  clock = manualClock()
  storage = scope.use(postgresStorage({ pool, schema, listen: false, clock }))
})

afterEach(() => scope.disposeAsync())

async function begin(statement = ''): Promise<pg.Client> {
  const client = scope.adopt(new pg.Client(url), (own) => own.end())
  await client.connect()
  await client.query(`begin ${statement}`)
  return client
}

const messageOf = (): NewMessage => ({
  id: randomUUID(),
  contractName: 'a',
  contractVersion: 1,
  body: Buffer.from('1'),
})
const timerOf = (due: NewTimer['due'] = { afterMs: 0 }): NewTimer => ({
  key: randomUUID(),
  message: messageOf(),
  due,
})
const uniqueOf = (): NewTimer => ({ ...timerOf(), isUnique: true })
const many = <T>(length: number, create: () => T): T[] => Array.from({ length }, create)
const lease = async (): Promise<Lease[]> =>
  (await storage.inbox.lease(request)).envelopes.map((one) => one.lease)
const succeed = (leases: readonly Lease[]) =>
  storage.inbox.settle(leases.map((one) => ({ kind: 'succeeded', lease: one })))
const wake = (client: Pick<pg.Pool, 'query'>, ids: readonly string[]) =>
  client.query(`select "${schema}".inbox_wake_job(id, true) from unnest($1::uuid[]) id`, [ids])

/** Returns the ids of jobs that wait for an hour. */
async function waitingJobs(count: number): Promise<string[]> {
  await storage.inbox.append(many(count, messageOf))
  const leases = await lease()
  await storage.inbox.release(leases, { delayMs: hour })
  return leases.map(({ id }) => id)
}

/** Returns the ids of the messages in the order of their firing. */
async function fire(): Promise<string[]> {
  const ids = new Set<string>()
  await storage.timers.fire((message) => (ids.add(message.id), [message]))
  return [...ids]
}

async function passOfScheduler(): Promise<number> {
  await storage.timers.state()
  const { length } = await fire()
  await storage.timers.state()
  return length
}

/** Each takes this many units from their start to their end, and returns how many have arrived. */
const workloads = {
  messages: async (count: number) => {
    await storage.inbox.append(many(count, messageOf))
    const leases = await lease()
    await succeed(leases)
    return leases.length
  },
  timers: async (count: number) => {
    for (const timer of many(count, timerOf)) await storage.timers.set(timer)
    return passOfScheduler()
  },
  'unique jobs': async (count: number) => {
    await storage.timers.trigger(many(count, uniqueOf))
    return passOfScheduler()
  },
  'wake-ups': async (count: number) => {
    await wake(pool, await waitingJobs(count))
    const leases = [...(await lease()), ...(await lease())]
    await succeed(leases)
    return leases.length
  },
}

/** Unlike the counts of fetched rows, these include the index entries of dead rows. */
async function entriesRead(): Promise<number> {
  await pool.query('select pg_stat_force_next_flush()')
  const where = `where schemaname = $1 and relname in ('inbox_queue', 'inbox_wake_up', 'timer')`
  const { rows } = await pool.query<{ read: string }>(
    `select (select sum(idx_tup_read) from pg_stat_user_indexes ${where}) + (select sum(seq_tup_read) from pg_stat_user_tables ${where}) as read`,
    [schema],
  )
  return Number(rows[0]?.read)
}

describe.each(Object.entries(holders))('beside an open transaction that %s', (_, statement) => {
  it.each(Object.entries(workloads))(
    '%s cost as much after 1,500 as after 150',
    async (_name, run) => {
      await begin(statement)
      // Each round has a sweep. The cheapest counts, since a scan goes back when any transaction of the server ends.
      const costAfter = async (batches: number): Promise<number> => {
        for (let batch = 0; batch < batches; batch += 1) expect(await run(150)).toBe(150)
        const costs = []
        while (costs.length < 12) {
          await clock.advance(sweepMs)
          const before = await entriesRead()
          expect(await run(5)).toBe(5)
          costs.push((await entriesRead()) - before)
        }
        return Math.min(...costs)
      }
      const [small, large] = [await costAfter(1), await costAfter(9)]
      expect(large).toBeLessThan(2 * small)
      // Statistics show that no row is pending, so that every partial index seems equally cheap.
      await pool.query('analyze')
      expect(await costAfter(0)).toBeLessThan(2 * small)
    },
    120_000,
  )
})

describe('a commit behind the scans, while an older transaction stays open,', () => {
  let late: pg.Client
  const pass = async (run: (count: number) => Promise<number>): Promise<void> => {
    for (let round = 0; round < 6; round += 1) {
      await clock.advance(sweepMs)
      expect(await run(2)).toBe(2)
    }
  }
  const leasedIds = async (): Promise<string[]> => (await lease()).map(({ id }) => id)

  beforeEach(async () => {
    await begin(holders['has written'])
    late = await begin()
  })

  it('has its messages leased by the next polls, without a sweep', async () => {
    const messages = many(6, messageOf)
    await storage.inbox.append(messages, { transaction: late })
    await pass(workloads.messages)
    await late.query('commit')
    for (const { id } of messages)
      expect((await storage.inbox.lease({ ...request, limit: 1 })).envelopes).toMatchObject([
        { lease: { id } },
      ])
  })

  it('has its message leased after a sweep, if 30,000 others have passed it', async () => {
    const message = messageOf()
    await storage.inbox.append([message], { transaction: late })
    await pass(workloads.messages)
    await pool.query(`select setval('"${schema}".inbox_sequence', 30000)`)
    await pass(workloads.messages)
    await late.query('commit')
    await lease()
    await clock.advance(sweepMs)
    expect(await leasedIds()).toEqual([message.id])
  })

  it('wakes its workflow', async () => {
    const ids = await waitingJobs(1)
    await wake(late, ids)
    await pass(workloads['wake-ups'])
    await late.query('commit')
    expect([...(await leasedIds()), ...(await leasedIds())]).toEqual(ids)
  })

  it.each([
    ['timer', (timer: NewTimer) => storage.timers.set(timer, late)],
    ['unique job', (timer: NewTimer) => storage.timers.trigger([{ ...timer, isUnique: true }], late)],
  ])('fires its %s before a later timer', async (_, write) => {
    const [first, second] = [timerOf(), timerOf()]
    await write(first)
    await pass(workloads.timers)
    await late.query('commit')
    await storage.timers.set(second)
    expect(await fire()).toEqual([first.message.id, second.message.id])
  })
})

describe('a timer whose due time lies behind the scans', () => {
  const [moved, due] = [timerOf({ afterMs: hour }), timerOf()]
  const move = `update "${schema}".timer set due_at = now() - interval '1 day' where key = '${moved.key}'`

  beforeEach(async () => {
    for (const timer of [moved, due]) await storage.timers.set(timer)
    await storage.timers.state()
  })

  it('fires first if it is set in the past', async () => {
    const past = timerOf({ at: new Date(1000) })
    await storage.timers.set(past)
    expect(await storage.timers.state()).toMatchObject({ nextTimerAt: 1000 })
    expect(await fire()).toEqual([past.message.id, due.message.id])
  })

  it('fires first if a plain statement moves it, as in release 1.2', async () => {
    await pool.query(move)
    expect(await fire()).toEqual([moved.message.id, due.message.id])
  })

  it('fires after a minute if it is moved with triggers off', async () => {
    await pool.query(`begin; set local session_replication_role = replica; ${move}; commit`)
    await clock.advance(60_000)
    expect(await fire()).toContain(moved.message.id)
  })
})

it('a fired timer is forgotten after seven days', async () => {
  const [old, recent] = [timerOf(), timerOf()]
  for (const timer of [old, recent]) await storage.timers.set(timer)
  await fire()
  await pool.query(`update "${schema}".timer set fired_at = fired_at - interval '7 days' where key = $1`, [
    old.key,
  ])
  await storage.timers.prune()
  const cancel = ({ key }: NewTimer) => storage.timers.cancel({ key, contractName: 'a' })
  expect([await cancel(old), await cancel(recent)]).toEqual(['notFound', 'alreadyStarted'])
})
