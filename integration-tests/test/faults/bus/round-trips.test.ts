import { AsyncLocalStorage } from 'node:async_hooks'
import { afterEach, describe, expect, it, jest } from '@jest/globals'
import { createBus, sendBatch } from '@litebus/bus'
import { defineContract, defineTransactionalHandler, silentLogger, systemClock } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, postgres } from '../../../support/services/index.ts'

const server = await postgres()
const job = defineContract<number>({ name: 'job', version: 1 })

afterEach(() => void jest.restoreAllMocks())

await describeWithServices('consecutive transactional handlers', ['startPgbouncer'], ({ startPgbouncer }) => {
  describe.each(['directly', 'through PgBouncer'])('%s', (route) => {
    /** The clock of the storage stands still, so that the counts do not depend on the speed of the machine. */
    async function open(scope: AsyncDisposableStack, count: number, max = 10) {
      const { url } = scope.use(await server.migratedDatabase())
      const connectionString = route === 'directly' ? url : scope.use(await startPgbouncer(url)).url
      const pool = scope.adopt(new pg.Pool({ connectionString, max }), (own) => own.end())
      const time = { ms: 0 }
      const storage = postgresStorage({
        pool,
        listen: false,
        clock: { ...systemClock, monotonic: () => time.ms },
        logger: silentLogger,
      })
      const handler = defineTransactionalHandler<number, PostgresTransaction>({
        contract: job,
        handle: async (n, { transaction }) => {
          await transaction.query('insert into effects values ($1)', [n])
        },
      })
      const bus = scope.use(createBus({ storage, handlers: [handler], logger: silentLogger }))
      await bus.prepare()
      await pool.query('create table effects (n int unique deferrable initially deferred)')
      await sendBatch(
        bus,
        job,
        Array.from({ length: count }, (_, message) => ({ message })),
      )
      const query = jest.spyOn(pg.Client.prototype, 'query')
      const sent = (pattern: RegExp) =>
        query.mock.calls.filter(([one]) => pattern.test(JSON.stringify(one, ['text']))).length
      const complete = async () => {
        const { envelopes } = await storage.inbox.lease({
          owner: 'test',
          limit: count,
          leaseMs: 60_000,
          maxAttempts: 5,
        })
        const leases = envelopes.map(({ lease }) => lease)
        const next = (work: (transaction: PostgresTransaction) => unknown = () => undefined) =>
          storage.inbox.completeInTransaction(leases.shift() as (typeof leases)[number], async (own) => {
            await work(own)
          })
        // The commit of the next one begins a chain.
        for (let n = 0; n < 4; n++) await next()
        return next
      }
      return { bus, pool, time, sent, complete, begins: () => sent(/"begin.*litebus\.work/) }
    }

    it('save BEGINs in a default bus, and leave no transaction open', async () => {
      await using scope = new AsyncDisposableStack()
      const { bus, pool, begins } = await open(scope, 400)
      await bus.drain()
      expect(begins()).toBeLessThan(300)
      const text = `select (select count(*)::int from effects) as effects, count(*)::int as open from pg_stat_activity
        where datname = current_database() and state like 'idle in%'`
      await eventually(
        async () => {
          expect((await pool.query(text)).rows).toEqual([{ effects: 400, open: 0 }])
        },
        { expectation: 'all transactions to end' },
      )
    })

    it('take two round trips each, and give way to a waiting caller and after 100 ms', async () => {
      await using scope = new AsyncDisposableStack()
      const { pool, time, sent, complete, begins } = await open(scope, 20, 1)
      const next = await complete()
      await next()
      const before = sent(/./)
      for (let n = 0; n < 10; n++) await next((own) => own.query('select 1'))
      expect([sent(/./) - before, begins()]).toEqual([20, 5])
      const served = jest.fn()
      await next(() => void pool.query('select 1').then(served))
      await next(() => (time.ms += 100))
      expect(served).toHaveBeenCalled()
      await next()
      expect([begins(), sent(/"rollback/)]).toEqual([7, 0])
    })

    it('leave the transactions of the application unchained, with three round trips for one send', async () => {
      await using scope = new AsyncDisposableStack()
      const { bus, sent, begins } = await open(scope, 1, 1)
      const send = () => bus.transaction(() => bus.send(job, 0))
      await send()
      const before = sent(/./)
      for (let n = 0; n < 10; n++) await send()
      expect([sent(/./) - before, begins()]).toEqual([30, 11])
    })

    it('share no settings, context or failures', async () => {
      await using scope = new AsyncDisposableStack()
      const { pool, complete } = await open(scope, 20)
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

    it('never see a now() before that of a transaction that has ended', async () => {
      await using scope = new AsyncDisposableStack()
      const { pool, complete } = await open(scope, 20)
      const blocker = scope.adopt(await pool.connect(), (client) => {
        client.release()
      })
      await blocker.query('begin; insert into effects values (1)')
      const next = await complete()
      const times: number[] = []
      const stamp = () =>
        next(async (own) =>
          times.push(Number((await own.query('select extract(epoch from now()) as at')).rows[0]?.['at'])),
        )
      await next()
      const afterSlowCommit = next((own) => own.query('insert into effects values (1)')).then(stamp)
      const text =
        "select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'"
      await eventually(
        async () => {
          expect((await pool.query(text)).rowCount).toBe(1)
        },
        { expectation: 'the commit to wait' },
      )
      await stamp()
      await blocker.query('rollback')
      await afterSlowCommit
      expect(times[1]).toBeGreaterThan(Number(times[0]))
    })
  })
})
