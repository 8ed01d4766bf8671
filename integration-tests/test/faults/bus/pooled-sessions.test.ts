import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, handlersFor, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { drizzleStorage } from '@litebus/storage-postgres/drizzle'
import { sql } from 'drizzle-orm'
import { drizzle } from 'drizzle-orm/node-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, until } from '../../../support/services/index.ts'

const order = defineContract<number>({ name: 'order', version: 1 })
const handlers = [defineHandler({ contract: order, handle: () => undefined })]
const range = (length: number) => Array.from({ length }, (_, n) => n)

await describeWithServices(
  'shared sessions',
  ['postgres', 'startPgbouncer'],
  ({ postgres, startPgbouncer }) => {
    it('keep the isolation level of the database', async () => {
      await using database = await postgres.migratedDatabase('litebus')
      await using scope = new AsyncDisposableStack()
      const direct = scope.adopt(new pg.Pool({ connectionString: database.url }), (one) => one.end())
      await direct.query(
        `alter database "${new URL(database.url).pathname.slice(1)}" set default_transaction_isolation = serializable`,
      )
      // Like a pooler whose mode is changed, it passes sessions on without resetting them.
      const { url } = scope.use(
        await startPgbouncer(database.url, { pool_mode: 'session', server_reset_query: '' }),
      )
      const bus = scope.use(
        createBus({ storage: postgresStorage({ connection: url, logger }), handlers, logger }),
      )
      await bus.start()
      await bus.send(order, 1)
      await until(async () => (await direct.query('select from litebus.owner')).rows.length > 0)
      await bus.stop()
      const levels = await Promise.all(
        range(15).map(async () => {
          const client = scope.adopt(new pg.Client(url), (one) => one.end())
          await client.connect()
          return (await client.query<object>('show transaction_isolation')).rows[0]
        }),
      )
      expect(levels).toEqual(range(15).map(() => ({ transaction_isolation: 'serializable' })))
    })

    it('stop listening after the test for notifications', async () => {
      await using database = await postgres.migratedDatabase('litebus')
      await using scope = new AsyncDisposableStack()
      const { url } = scope.use(await startPgbouncer(database.url, { default_pool_size: '1' }))
      const other = scope.adopt(new pg.Pool({ connectionString: url }), (one) => one.end())
      const channels = async () => (await other.query('select pg_listening_channels()')).rowCount
      const bus = scope.use(
        createBus({ storage: postgresStorage({ connection: url, logger }), handlers, logger }),
      )
      await bus.start()
      await until(async () => (await channels()) === 1)
      await eventually(
        async () => {
          expect(await channels()).toBe(0)
        },
        { expectation: 'the session to stop listening', timeoutMs: 60_000 },
      )
    }, 120_000)

    it('are waited for at max_client_conn', async () => {
      await using database = await postgres.migratedDatabase('litebus')
      await using pooler = await startPgbouncer(database.url, { max_client_conn: '3' })
      await using bus = createBus({
        storage: postgresStorage({ connection: pooler.url, listen: database.url, logger }),
        sends: [order],
        logger,
      })
      await bus.start()
      const receipts = await Promise.all(
        range(30).map((n) => bus.transaction((transaction) => bus.send(order, n, { transaction }))),
      )
      expect(new Set(receipts.map(({ id }) => id)).size).toBe(30)
    })

    it('suffice for an ORM on 20 connections, with the settings of the checklist', async () => {
      await using scope = new AsyncDisposableStack()
      const database = scope.use(await postgres.createDatabase())
      const direct = scope.adopt(new pg.Pool({ connectionString: database.url }), (one) => one.end())
      const name = new URL(database.url).pathname.slice(1)
      // PostgreSQL reserves three connections for superusers.
      await direct.query(`create role "${name}" login password 'test' connection limit 17; grant create on database "${name}" to "${name}";
      create table invoice (n integer); grant all on invoice to "${name}"`)
      scope.defer(async () => {
        await direct.query(`drop owned by "${name}" cascade; drop role "${name}"`)
      })
      const connectionString = Object.assign(new URL(database.url), { username: name, password: 'test' }).href
      const instances = range(3).map(() => {
        const pool = scope.adopt(new pg.Pool({ connectionString, max: 4 }), (one) => one.end())
        const storage = drizzleStorage(postgresStorage({ pool, logger }), (client) => drizzle(client))
        const invoice = handlersFor(storage).defineTransactionalHandler({
          contract: order,
          handle: async (n, { transaction }) => {
            await transaction.execute(sql`insert into invoice values (${n})`)
          },
        })
        return {
          db: drizzle(pool),
          bus: scope.use(createBus({ storage, handlers: [invoice], worker: { concurrency: 2 }, logger })),
        }
      })
      for (const { bus } of instances) await bus.start()
      await Promise.all(
        instances.flatMap(({ db, bus }, index) =>
          range(70).map((n) =>
            db.transaction((transaction) => bus.send(order, 70 * index + n, { transaction })),
          ),
        ),
      )
      const invoices = async () =>
        (await direct.query<{ n: number }>('select n from invoice order by n')).rows.map(({ n }) => n)
      await until(async () => (await invoices()).length >= 210, { timeoutMs: 60_000 })
      expect(await invoices()).toEqual(range(210))
    }, 120_000)
  },
)
