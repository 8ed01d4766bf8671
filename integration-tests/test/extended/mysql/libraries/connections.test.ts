import { inspect } from 'node:util'
import { describe, expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { defineJob, defineTransactionalHandler } from '@litebus/core'
import { startApplication, type ApplicationOptions } from '../../../../support/mysql-libraries/application.ts'
import { useShopDatabase } from '../../../../support/mysql-libraries/shop-database.ts'
import { newName, ship } from '../../../../support/mysql-libraries/shop.ts'
import { libraries } from '../../../../support/mysql-libraries/tested-libraries.ts'
import { ignore } from '../../../../support/mysql-libraries/tested-library.ts'
import { until } from '../../../../support/services/eventually.ts'
import { describeMysql } from '../../../../support/services/mysql/describe-mysql.ts'
import { startTcpProxy } from '../../../../support/services/tcp-proxy.ts'

const job = defineJob<null, number>({ name: 'job', version: 1 })
const flow = defineJob<null>({ name: 'flow', version: 1 })

/** The session then refuses writes, as a former source does, although no variable of the server says so. */
const refuseWrites = 'set session transaction read only'

await describeMysql('a connection of the application', (server) => {
  const database = useShopDatabase(server)

  describe.each(libraries)('with $name', (library) => {
    async function start(options: ApplicationOptions = {}) {
      const { url, query } = database()
      const application = await startApplication(url, library, { sends: [ship], ...options })
      const { bus, run, transaction } = application
      /** Runs a statement in the only session of the pool, and returns the id of that session. */
      async function inSession(sql: string): Promise<unknown> {
        const mark = newName()
        await transaction((tx) => run(tx, `do get_lock('${mark}', 0)`).then(() => run(tx, sql)))
        return (await query('select is_used_lock(?) as id', [mark]))[0]?.id
      }
      const untilClosed = (id: unknown) =>
        until(
          async () =>
            (await query('select 1 from information_schema.processlist where id = ?', [id])).length === 0,
        )
      const endOf = async (contract: typeof job | typeof flow) =>
        bus
          .jobOf(contract as typeof job, (await bus.send(contract as typeof job, null)).id)
          .wait({ timeoutMs: 30_000 })
      return Object.assign(application, { inSession, untilClosed, endOf })
    }

    it.each(['its first send', 'a further send'])(
      'is reported as an outage if it is lost before %s',
      async (which) => {
        await using application = await start()
        const { bus, transaction, run } = application
        const name = newName()
        let error: unknown
        await transaction(async (tx) => {
          if (which === 'a further send') await bus.send(ship, name, { transaction: tx })
          await database().kill((sql) => run(tx, sql))
          error = await bus.send(ship, name, { transaction: tx }).catch((thrown: unknown) => thrown)
        }).catch(ignore)
        expect(error).toMatchObject({ code: 'STORE_UNAVAILABLE' })
        expect((await database().stored(name)).messages).toBe(0)
      },
    )

    it('is closed after a send has found it read-only, and the pool goes on', async () => {
      await using application = await start()
      const { bus, transaction, inSession, untilClosed } = application
      const name = newName()
      const sending = () => transaction((tx) => bus.send(ship, name, { transaction: tx }))
      const id = await inSession(refuseWrites)
      await expect(sending()).rejects.toThrow('read-only')
      await sending()
      await untilClosed(id)
      expect((await database().stored(name)).messages).toBe(1)
    })

    // Prisma prepares every statement, and MySQL cannot prepare START TRANSACTION.
    if (library.name !== 'Prisma')
      it('is kept if only its transaction was read-only', async () => {
        await using application = await start()
        const { bus, run, transaction, inSession } = application
        const id = await inSession('do 0')
        const sending = transaction(async (tx) => {
          await run(tx, 'start transaction read only')
          await bus.send(ship, newName(), { transaction: tx })
        })
        await expect(sending).rejects.toThrow('read-only')
        expect(await inSession('do 0')).toBe(id)
      })

    it('is not lent again after a handler has timed out, although the KILL of the storage is late', async () => {
      const { url, query } = database()
      await using proxy = await startTcpProxy({ port: Number(new URL(url).port) })
      const session = Promise.withResolvers<unknown>()
      await using application = await start({
        ofStorage: { connection: proxy.through(url) },
        worker: { abortWaitMs: 50 },
        handlers: [
          defineTransactionalHandler({
            contract: job,
            maxAttempts: 1,
            timeoutMs: 1000,
            async handle(_, { transaction }): Promise<number> {
              const mark = newName()
              await application.run(transaction, `do get_lock('${mark}', 0)`)
              proxy.stall()
              session.resolve((await query('select is_used_lock(?) as id', [mark]))[0]?.id)
              return new Promise(ignore)
            },
          }),
        ],
      })
      await application.bus.send(job, null)
      const timedOut = await session.promise
      const next = await application.inSession('do 0').finally(() => {
        proxy.resume()
      })
      expect(next).not.toBe(timedOut)
    })

    it('holds no lock on the queue while its first handler runs', async () => {
      await using application = await start({
        handlers: [
          defineTransactionalHandler({
            contract: job,
            maxAttempts: 1,
            async handle() {
              const { query } = database()
              await query('set lock_wait_timeout = 5')
              await query('lock tables litebus_inbox_queue read')
              await query('unlock tables')
              return 1
            },
          }),
        ],
      })
      expect(await application.endOf(job)).toEqual({ state: 'succeeded', result: 1 })
    })

    it('costs a handler no attempt if it is read-only', async () => {
      await using application = await start({
        handlers: [
          defineTransactionalHandler({
            contract: job,
            handle: (_, { transaction, attempt }): Promise<number> =>
              application.insert(transaction, newName()).then(() => attempt),
          }),
        ],
      })
      const id = await application.inSession(refuseWrites)
      expect(await application.endOf(job)).toEqual({ state: 'succeeded', result: 1 })
      await application.untilClosed(id)

      // A server can also become read-only later. The run that finds this out is the only one to fail.
      await application.inSession(refuseWrites)
      expect(await application.endOf(job)).toEqual({ state: 'succeeded', result: 2 })
    })

    it('fails a handler and a step once if they leave it idle for longer than wait_timeout', async () => {
      const runs: string[] = []
      const idle = async (name: string, transaction: unknown): Promise<number> => {
        runs.push(name)
        await application.untilClosed(id)
        return name === 'step' ? application.insert(transaction, name) : 0
      }
      let id: unknown
      await using application = await start({
        handlers: [
          defineTransactionalHandler({
            contract: job,
            maxAttempts: 1,
            handle: (_, { transaction }) => idle('handler', transaction),
          }),
          defineWorkflow({
            contract: flow,
            async handle(_, { transactionalStep }) {
              await transactionalStep('buy', ({ transaction }) => idle('step', transaction), {
                maxAttempts: 1,
              })
            },
          }),
        ],
      })
      for (const contract of [job, flow]) {
        // LiteBus reads the settings of a session once, so this has to be a new one.
        await application
          .transaction((tx) => database().kill((sql) => application.run(tx, sql)))
          .catch(ignore)
        id = await application.inSession('set wait_timeout = 2')
        expect(inspect(await application.endOf(contract), { depth: 5 })).toMatch(
          /failed.*(?:LEFT_IDLE|STEP_FAILED)/s,
        )
      }
      expect(runs).toEqual(['handler', 'step'])
      expect(application.log.join()).toMatch(/wait_timeout/)
    })
  })
})
