import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, type MessageBus } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineJob, defineTransactionalHandler, silentLogger } from '@litebus/core'
import { mysqlStorage, type MysqlStorageOptions } from '@litebus/storage-mysql'
import { startApplication } from '../../../../support/mysql-libraries/application.ts'
import { useShopDatabase } from '../../../../support/mysql-libraries/shop-database.ts'
import { fail, newName, ship } from '../../../../support/mysql-libraries/shop.ts'
import { libraries } from '../../../../support/mysql-libraries/tested-libraries.ts'
import { ignore, type TestedLibrary } from '../../../../support/mysql-libraries/tested-library.ts'
import { describeMysql } from '../../../../support/services/mysql/describe-mysql.ts'

type Level = NonNullable<MysqlStorageOptions['isolation']>
const inHandler = defineJob<null, Level>({ name: 'in-handler', version: 1 })
const inStep = defineJob<null, Level>({ name: 'in-step', version: 1 })

const unused = (): never => {
  throw new Error('the storage has no library')
}
const ownConnections: TestedLibrary = {
  ...{ name: 'its own connections', entry: '', savepoints: 'none' },
  open: () =>
    Promise.resolve({
      ...{ storage: (storage) => storage as never, plain: undefined, transaction: unused, insert: unused },
      run: (transaction, sql) => (transaction as { query(sql: string): Promise<unknown> }).query(sql),
      close: () => Promise.resolve(),
    }),
}

await describeMysql('the isolation level of the transactions that LiteBus opens', (server, flavour) => {
  const database = useShopDatabase(server)

  /** An application that finds the level of a transaction by whether it sees a row that is committed after its first read. */
  async function start(library: TestedLibrary, isolation: Level) {
    const { url, query } = database()
    async function levelOf(transaction: unknown): Promise<Level> {
      const name = newName()
      await application.run(transaction, 'select count(*) into @count from orders')
      await query('insert into orders (name) values (?)', [name])
      await application.run(transaction, `select count(*) into @count from orders where name = '${name}'`)
      // A subquery with two rows is an error.
      const failing = application.run(transaction, 'set @count = (select 1 from stock where @count = 0)')
      return failing.then(
        () => 'read committed',
        () => 'repeatable read',
      )
    }
    const handlers = [
      defineTransactionalHandler({
        contract: inHandler,
        handle: (_, { transaction }) => levelOf(transaction),
      }),
      defineWorkflow({
        contract: inStep,
        handle: (_, { transactionalStep }) =>
          transactionalStep('look', ({ transaction }) => levelOf(transaction)),
      }),
    ]
    const application = await startApplication(url, library, {
      handlers,
      sends: [ship],
      ofStorage: { isolation },
    })
    const bus: MessageBus<unknown> = application.bus
    const resultOf = async (job: typeof inHandler) =>
      bus.jobOf(job, (await bus.send(job, null)).id).wait({ timeoutMs: 30_000 })
    const levels = async () => [
      await resultOf(inHandler),
      await resultOf(inStep),
      await bus.transaction(levelOf),
    ]
    return Object.assign(application, { levelOf, levels })
  }
  const all = (result: Level) => [{ state: 'succeeded', result }, { state: 'succeeded', result }, result]

  describe.each([ownConnections, ...libraries])('with $name', (library) => {
    it.each(['read committed', 'repeatable read'] as const)('is %s if that is chosen', async (isolation) => {
      await using application = await start(library, isolation)
      const { transaction, run, levels, levelOf, log } = application
      const other = isolation === 'read committed' ? 'repeatable read' : 'read committed'
      const hasPool = library !== ownConnections
      if (hasPool) await transaction((tx) => run(tx, `set session transaction isolation level ${other}`))
      expect(await levels()).toEqual(all(isolation))
      const ofApplication: Level[] = []
      if (hasPool) await transaction(async (tx) => ofApplication.push(await levelOf(tx)))
      expect(ofApplication).toEqual(hasPool ? [other] : [])
      expect(log).toEqual([])
    })

    it('decides whether a nested transaction that fails after a send is warned of', async () => {
      for (const isolation of ['read committed', 'repeatable read'] as const) {
        await using application = await start(library, isolation)
        const { bus, log } = application
        const failing = () =>
          bus.transaction(() => bus.send(ship, newName()).then(fail), { independent: false })
        await bus.transaction(() => failing().catch(ignore)).catch(ignore)
        // MikroORM never rolls back to that savepoint.
        const isLocking =
          isolation === 'repeatable read' && flavour === 'MySQL' && library.name !== 'MikroORM'
        expect(log.filter((line) => line.includes('gap locks'))).toHaveLength(Number(isLocking))
      }
    })
  })

  const refusal = {
    code: 'OPTIONS_INVALID',
    message: expect.stringContaining("pass isolation: 'read committed'"),
  }

  it.each([{ service: 'shop' }, { migrate: false }])(
    'has to be chosen before a bus starts: %j',
    async (options) => {
      const storage = mysqlStorage({ connection: database().url })
      await using bus = createBus({ storage, sends: [ship], logger: silentLogger, ...options })
      await expect(bus.start()).rejects.toMatchObject(refusal)
    },
  )

  it('has to be chosen for a test bus, and for a transaction without a bus', async () => {
    await using storage = mysqlStorage({ connection: database().url })
    await expect(storage.transaction(() => Promise.resolve())).rejects.toMatchObject(refusal)
    await expect(createTestBus({ storage, sends: [ship] })).rejects.toMatchObject(refusal)
  })

  it('is not needed by tools', async () => {
    await using storage = mysqlStorage({ connection: database().url, tablePrefix: 'tools_' })
    const { installed, expected } = await storage.schema.migrate()
    expect(installed).toBe(expected)
  })
})
