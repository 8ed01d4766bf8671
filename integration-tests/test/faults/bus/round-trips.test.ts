import { AsyncLocalStorage } from 'node:async_hooks'
import { describe, expect, it } from '@jest/globals'
import { createBus, sendBatch } from '@litebus/bus'
import { defineContract, defineTransactionalHandler, silentLogger, systemClock } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, postgres } from '../../../support/services/index.ts'
import { countPackets } from '../../../support/services/postgres/packet-use.ts'

const server = await postgres()
const job = defineContract<number>({ name: 'job', version: 1 })

/** The clock of the storage stands still, so that the counts do not depend on the speed of the machine. */
async function open(scope: AsyncDisposableStack, connectionString: string, count: number, max = 10) {
  const pool = scope.adopt(new pg.Pool({ connectionString, max }), (own) => own.end())
  const clock = { ...systemClock, monotonic: () => 0 }
  const storage = postgresStorage({ pool, listen: false, clock, logger: silentLogger })
  const handler = defineTransactionalHandler<number, PostgresTransaction>({
    contract: job,
    handle: async (n, { transaction }) => {
      await transaction.query('insert into effects values ($1)', [n])
    },
  })
  const bus = scope.use(createBus({ storage, handlers: [handler], logger: silentLogger }))
  await storage.schema.migrate()
  await bus.prepare()
  await pool.query('create table effects (n int unique deferrable initially deferred)')
  await sendBatch(
    bus,
    job,
    Array.from({ length: count }, (_, message) => ({ message })),
  )
  /** Leases all messages, and returns a function that completes the next one. */
  const complete = async () => {
    const request = { owner: 'test', limit: count, leaseMs: 600_000, maxAttempts: 5 }
    const leases = (await storage.inbox.lease(request)).envelopes.map(({ lease }) => lease)
    const next = (work: (transaction: PostgresTransaction) => unknown = () => undefined) =>
      storage.inbox.completeInTransaction(leases.shift() as (typeof leases)[number], async (own) => {
        await work(own)
      })
    // The first transaction of a connection also identifies its session.
    await next()
    return next
  }
  return { bus, pool, complete }
}

await describeWithServices('consecutive transactional handlers', ['startPgbouncer'], ({ startPgbouncer }) => {
  describe.each(['directly', 'through PgBouncer'])('%s', (route) => {
    const isDirect = route === 'directly'
    async function openRoute(scope: AsyncDisposableStack, count: number, max?: number) {
      const { url } = scope.use(await server.migratedDatabase())
      return open(scope, isDirect ? url : scope.use(await startPgbouncer(url)).url, count, max)
    }

    it('use packets in a default bus only without a pooler, and leave no transaction open', async () => {
      await using scope = new AsyncDisposableStack()
      const { bus, pool } = await openRoute(scope, 400)
      using use = countPackets()
      await bus.drain()
      const packets = isDirect ? 400 : 0
      expect(use).toMatchObject({ preparedCommits: packets, plainCompletions: 400 - packets })
      expect(use.sharedBegins > 0).toBe(isDirect)
      const text = `select (select count(*)::int from effects) as effects, count(*)::int as open from pg_stat_activity
        where datname = current_database() and state like 'idle in%'`
      await eventually(
        async () => {
          expect((await pool.query(text)).rows).toEqual([{ effects: 400, open: 0 }])
        },
        { expectation: 'all transactions to end' },
      )
    })

    it('take two round trips each, or three through a pooler, as do transactions with one send', async () => {
      await using scope = new AsyncDisposableStack()
      const { bus, pool, complete } = await openRoute(scope, 20, 1)
      const next = await complete()
      const send = () => bus.transaction(() => bus.send(job, 0))
      await send()
      using use = countPackets()
      for (let n = 0; n < 10; n++) await next((own) => own.query('select 1'))
      expect(use.roundTrips).toBe(isDirect ? 20 : 30)
      for (let n = 0; n < 10; n++) await send()
      expect(use.roundTrips).toBe(isDirect ? 40 : 60)
      expect((await pool.query('table pg_prepared_statements')).rowCount).toBe(isDirect ? 2 : 0)
    })

    it('share no settings, context or failures', async () => {
      await using scope = new AsyncDisposableStack()
      const { pool, complete } = await openRoute(scope, 20)
      const next = await complete()
      const caller = new AsyncLocalStorage<string>()
      const run = (text: string) => next((own) => own.query(text))
      await next()
      await run("set local app.tenant = 'a'; insert into effects values (1)")
      await caller.run('own', () =>
        next(async (own) => {
          await own.query('set transaction isolation level repeatable read')
          const { rows } = await own.query("select current_setting('app.tenant') as tenant")
          expect([rows, caller.getStore()]).toEqual([[{ tenant: '' }], 'own'])
        }),
      )
      for (const failing of [
        'insert into effects values (1), (2)',
        'insert into effects values (3); select 1 / 0',
        'select pg_terminate_backend(pg_backend_pid())',
      ]) {
        await expect(run(failing)).rejects.toThrow()
        expect(await next()).toBe('applied')
      }
      expect((await pool.query('select n from effects')).rows).toEqual([{ n: 1 }])
    })
  })
})

await describeWithServices(
  'after a restart of the server',
  ['startPostgresNode'],
  ({ startPostgresNode }) => {
    it('the completion is prepared again, and nothing remains of an interrupted handler', async () => {
      await using scope = new AsyncDisposableStack()
      const node = scope.use(await startPostgresNode())
      const { pool, complete } = await open(scope, node.url, 5, 1)
      const next = await complete()
      using use = countPackets()
      const interrupted = next(async (own) => {
        await own.query('insert into effects values (1)')
        await node.restart()
      })
      await expect(interrupted).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
      expect(await next((own) => own.query('insert into effects values (2)'))).toBe('applied')
      expect(use).toMatchObject({ sharedBegins: 2, preparedCommits: 1 })
      expect((await pool.query('table effects')).rows).toEqual([{ n: 2 }])
    }, 120_000)
  },
)
