import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { databaseClock } from '../../../support/services/postgres/database-clock.ts'

const report = defineContract<string>({ name: 'report', version: 1 })
const defaultPoolSize = 20

await describeWithServices(
  'a full PgBouncer',
  ['postgres', 'startPgbouncer'],
  ({ postgres, startPgbouncer }) => {
    it('does not stop renewals, and is named by errors and by doctor', async () => {
      await using database = await postgres.migratedDatabase('litebus')
      await using clock = await databaseClock(database.url)
      await using pooler = await startPgbouncer(database.url)
      const release = Promise.withResolvers<undefined>()
      const signals: AbortSignal[] = []
      const logger = silentLogger
      const handler = defineHandler({
        contract: report,
        handle(_, { signal }) {
          signals.push(signal)
          return release.promise
        },
      })
      await using bus = createBus({
        storage: postgresStorage({
          connection: pooler.url,
          listen: database.url,
          logger,
        }),
        worker: { leaseMs: 60_000 },
        clock,
        handlers: [handler],
        logger,
      })
      await using scope = new AsyncDisposableStack()
      scope.defer(release.resolve.bind(undefined, undefined))
      await bus.start()
      await bus.send(report, '')
      await until(() => signals.length === 1)
      for (let count = 0; count < defaultPoolSize; count++) {
        const client = scope.adopt(new pg.Client(pooler.url), (one) => one.end())
        await client.connect()
        await client.query('begin')
      }
      const direct = scope.adopt(new pg.Pool({ connectionString: database.url }), (pool) => pool.end())
      const outlastLease = async (): Promise<void> => {
        const renewed = "select from litebus.inbox_queue where lease_expires_at > now() + interval '45 s'"
        for (let count = 0; count < 5; count++) {
          await clock.advance(15_000)
          await until(async () => (await direct.query(renewed)).rowCount === 1)
        }
      }
      await Promise.all([
        expect(bus.transaction(() => Promise.resolve())).rejects.toThrow('default_pool_size'),
        outlastLease(),
      ])
      const operations = createOperations({
        storage: scope.use(postgresStorage({ connection: database.url })),
      })
      await until(
        async () => (await operations.doctor()).some(({ remedy }) => remedy.includes('default_pool_size')),
        { timeoutMs: 40_000 },
      )
      expect(signals.map(({ aborted }) => aborted)).toEqual([false])
    }, 120_000)
  },
)
