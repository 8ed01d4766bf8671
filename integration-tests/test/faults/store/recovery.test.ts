import { setTimeout as delay } from 'node:timers/promises'
import { expect, it } from '@jest/globals'
import { createInbox } from '@litebus/inbox'
import { createOutbox } from '@litebus/outbox'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, until, type PostgresService } from '../../../support/services/index.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'
import { environmentOf, job, type Job, type WorkerSettings } from '../../../fixtures/workers/job.ts'
import { databaseClock } from '../../../support/services/postgres/database-clock.ts'

const isLong = process.env['LITEBUS_LONG'] === '1'
const count = 100
/** Without a crash. */
const allMs = 13_000

interface Run {
  readonly id: string
  readonly worker: string
  readonly attempt: number
  readonly ended: boolean
}

/** A database and workers with default settings, whose leases last a minute. */
async function bench(postgres: PostgresService, scope: AsyncDisposableStack) {
  const database = scope.use(await postgres.migratedDatabase())
  const pool = new pg.Pool({ connectionString: database.url, max: 2 })
  scope.defer(() => pool.end())
  const storage = scope.use(postgresStorage({ pool, listen: false }))
  await pool.query(
    'create table runs (message_id uuid, attempt int, worker text, ended boolean default false, at timestamptz default current_timestamp)',
  )
  const inbox = createInbox({ store: storage.inbox, contracts: [job] })
  const outbox = createOutbox({ store: storage.outbox, contracts: [job] })
  const runs = async (): Promise<readonly Run[]> =>
    (await pool.query<Run>('select message_id as id, worker, attempt, ended from runs order by at')).rows
  return {
    url: database.url,
    pool,
    runs,
    store: (axis: 'inbox' | 'outbox', does: Job['does'], copies: number) => {
      const batch = Array.from({ length: copies }, () => ({ contract: job, message: { does } }))
      return axis === 'inbox' ? inbox.acceptBatch(batch) : outbox.enqueueBatch(batch)
    },
    start: async (name: string, over: Partial<WorkerSettings> = {}) => {
      const settings = { url: database.url, schema: 'litebus', name, waits: false, tuning: {}, ...over }
      return scope.use(await startWorker('store-worker', environmentOf(settings)))
    },
    begun: () =>
      eventually(
        async () => {
          expect(await runs()).toHaveLength(1)
        },
        { expectation: 'the handler to run' },
      ),
  }
}

await describeWithServices('of two workers with default settings', ['postgres'], ({ postgres }) => {
  const ways = [
    { how: 'does not wait for the lease of a minute', over: {}, waitMs: 15_000 },
    {
      how: 'waits for a lease of 3 s where nobody has a direct connection',
      over: { listens: false, tuning: { leaseMs: 3000 } },
      waitMs: 3000,
    },
  ]
  const axes = isLong ? (['inbox', 'outbox'] as const) : (['inbox'] as const)
  it.each(axes.flatMap((axis) => ways.map((way) => ({ axis, ...way }))))(
    `one that is killed leaves its ${String(count)} one-second messages in the $axis to the other, which $how`,
    async ({ axis, over, waitMs }) => {
      // Only the long run measures the time.
      const mostMs = isLong ? waitMs + 1.3 * allMs : 110_000
      await using scope = new AsyncDisposableStack()
      const { store, pool, runs, start, url } = await bench(postgres, scope)
      // On a held clock, the lease of a minute cannot expire.
      const clock =
        isLong || 'tuning' in over ? undefined : scope.use(await databaseClock(url, { held: true }))
      await store(axis, 'take a second', count)
      const first = await start('first', { axis, ...over })
      const startedAt = performance.now()
      // What had ended just before the crash may run again.
      const ended = async (): Promise<number> =>
        new Set((await runs()).filter((run) => run.ended).map(({ id }) => id)).size
      await eventually(
        async () => {
          expect(await ended()).toBeGreaterThan(0)
        },
        { expectation: 'the first messages to be done' },
      )
      await first.kill()
      const killedAt = performance.now()
      const second = await start('second', { axis, ...over })
      // Process startup beyond the lease duration does not count as recovery time.
      const lateMs = Math.max(0, performance.now() - killedAt - waitMs)
      if (clock !== undefined) {
        const missed = 'select from litebus.owner group by owner having every(missed_at is not null)'
        await until(async () => (await pool.query(missed)).rowCount !== 0)
        await clock.advance(waitMs)
      }
      await eventually(
        async () => {
          expect(await ended()).toBe(count)
        },
        {
          expectation: 'everything to be done',
          timeoutMs: mostMs + lateMs - (performance.now() - startedAt),
        },
      )
      // If the first worker's messages ran sequentially, each would start at least a second after the previous one.
      const sideBySide = await pool.query(
        `select 1 from runs a join runs b on a.message_id <> b.message_id
        where a.attempt > 1 and b.attempt > 1 and b.at between a.at and a.at + interval '900 ms'`,
      )
      expect(sideBySide.rowCount).toBeGreaterThan(0)
      second.terminate()
      expect(await second.ended).toBe(0)
    },
    120_000,
  )

  it('one that loses all of its connections again and again keeps its message', async () => {
    await using scope = new AsyncDisposableStack()
    const { store, begun, pool, runs, start } = await bench(postgres, scope)
    await store('inbox', 'finish', 1)
    const first = await start('first', { waits: true })
    await begun()
    const second = await start('second')
    for (let losses = 0; losses < (isLong ? 30 : 15); losses += 1) {
      await pool.query(
        `select pg_terminate_backend(pid) from pg_stat_activity
        where datname = current_database() and pid <> pg_backend_pid() and state = 'idle'`,
      )
      await delay(1000)
    }
    first.goOn()
    await eventually(
      async () => {
        expect(await runs()).toMatchObject([{ worker: 'first', attempt: 1, ended: true }])
      },
      { expectation: 'the handler to end' },
    )
    second.terminate()
    expect(await second.ended).toBe(0)
  }, 120_000)

  it.each(isLong ? ['frozen', 'cut off'] : ['frozen'])(
    'one that is %s for a while keeps its message',
    async (how) => {
      await using scope = new AsyncDisposableStack()
      const { store, begun, runs, start, url } = await bench(postgres, scope)
      const { hostname, port } = new URL(url)
      const network = scope.use(await startTcpProxy({ host: hostname, port: Number(port || 5432) }))
      await store('inbox', 'finish', 1)
      const first = await start('first', { waits: true, url: network.through(url) })
      await begun()
      await start('second')
      if (how === 'frozen') first.freeze()
      else network.stall()
      await delay(isLong ? 30_000 : 15_000)
      if (how === 'frozen') first.thaw()
      else network.resume()
      first.goOn()
      await eventually(
        async () => {
          expect(await runs()).toMatchObject([{ worker: 'first', attempt: 1, ended: true }])
        },
        { expectation: 'the handler to end' },
      )
    },
    120_000,
  )
})
