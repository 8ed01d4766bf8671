import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { defineContract, defineTransactionalHandler, silentLogger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { startApplication } from '../../../../support/mysql-libraries/application.ts'
import { mysql2 } from '../../../../support/mysql-libraries/mysql2.ts'
import { useShopDatabase } from '../../../../support/mysql-libraries/shop-database.ts'
import { newName } from '../../../../support/mysql-libraries/shop.ts'
import { libraries } from '../../../../support/mysql-libraries/tested-libraries.ts'
import type { TestedLibrary } from '../../../../support/mysql-libraries/tested-library.ts'
import { until } from '../../../../support/services/eventually.ts'
import { describeMysql } from '../../../../support/services/mysql/describe-mysql.ts'

const bill = defineContract<null>({ name: 'bill', version: 1 })
const mail = defineContract<null>({ name: 'mail', version: 1 })
const book = defineContract<null>({ name: 'book', version: 1 })
const isolation = 'read committed'

await describeMysql('the pool of an application', (server) => {
  const database = useShopDatabase(server)

  /**
   * Runs a burst in three groups, of which the last has transactional steps. The handlers hold their connections until
   * a request was served, and then take a second one. Returns the most handlers that had a transaction at a time.
   */
  async function burst(library: TestedLibrary, size: number, poolSize?: number): Promise<number> {
    const { url, query } = database()
    const served = Promise.withResolvers<void>()
    const count = { running: 0, most: 0, done: 0 }
    const request = () => application.transaction((tx) => application.run(tx, 'do 0'))
    async function handle(): Promise<void> {
      count.most = Math.max(count.most, (count.running += 1))
      await served.promise
      if (size > 1) await request()
      count.running -= 1
      count.done += 1
    }
    await using application = await startApplication(url, library, {
      size,
      ofStorage: { isolation, connectTimeoutMs: 600_000, ...(poolSize !== undefined && { poolSize }) },
      handlers: [
        defineTransactionalHandler({ contract: bill, handle }),
        defineTransactionalHandler({ contract: mail, group: 'mail', handle }),
        defineWorkflow({
          contract: book,
          group: 'book',
          handle: (_, { transactionalStep }) => transactionalStep('book', handle),
        }),
      ],
    })
    for (const contract of [bill, mail, book])
      await application.bus.sendBatch(
        contract,
        Array.from({ length: 4 }, () => ({ message: null })),
      )
    const leased = 'select 1 from litebus_inbox_queue where owner is not null'
    await until(
      async () => (await query(leased)).length === 12 && count.running >= Math.max(1, (poolSize ?? size) - 1),
    )
    if (size > 1) await request()
    served.resolve()
    await until(() => count.done === 12)
    await application.bus.drain()
    expect(application.log).toEqual([])
    return count.most
  }

  describe.each(libraries)('with $name', (library) => {
    it.each([
      [1, 1],
      [2, 1],
      [4, 3],
    ])('of %i connections gives the handlers of all groups %i', async (size, most) => {
      expect(await burst(library, size)).toBe(most)
    })

    it.each(['default', 'mail'])(
      'gives its last connection to a message of the group %s for which a handler waits',
      async (group) => {
        const steps: string[] = []
        const mailed = Promise.withResolvers<void>()
        await using application = await startApplication(database().url, library, {
          size: 2,
          ofStorage: { isolation, connectTimeoutMs: 2000 },
          handlers: [
            defineTransactionalHandler({
              contract: bill,
              async handle(): Promise<void> {
                await application.bus.transaction(
                  (transaction) => application.bus.send(mail, null, { transaction }),
                  { independent: true },
                )
                await mailed.promise
                steps.push('billed')
              },
            }),
            defineTransactionalHandler({ contract: mail, group, handle: () => void steps.push('mailed') }),
          ],
        })
        await application.bus.send(bill, null)
        await until(() => steps.length > 0).finally(mailed.resolve)
        await until(() => steps.length === 2)
        expect(steps).toEqual(['mailed', 'billed'])
        expect(application.log).toContainEqual(expect.stringContaining('takes the last connection'))
      },
    )

    it('gives its last connection at once to an independent transaction of a handler', async () => {
      const name = newName()
      await using application = await startApplication(database().url, library, {
        size: 2,
        ofStorage: { isolation, connectTimeoutMs: 600_000 },
        handlers: [
          defineTransactionalHandler({
            contract: bill,
            async handle(): Promise<void> {
              await application.bus.transaction((tx) => application.insert(tx, name), { independent: true })
            },
          }),
        ],
      })
      await application.bus.sendBatch(
        bill,
        Array.from({ length: 3 }, () => ({ message: null })),
      )
      await until(async () => (await database().stored(name)).orders === 3)
      expect(application.log).toEqual([])
    })
  })

  it.each([
    ['of two connections serves two groups that each run one transaction at a time', 2, 1],
    ['gives its reserve to bus.transaction in a handler', 3, 8],
  ])('%s', async (_, size, concurrency) => {
    const released = Promise.withResolvers<void>()
    let running = 0
    function handle(): Promise<void> {
      running += 1
      return released.promise
    }
    await using application = await startApplication(database().url, mysql2, {
      size,
      ofStorage: { isolation, connectTimeoutMs: 600_000 },
      groups: { bill: { concurrency }, mail: { concurrency: 8, globalConcurrency: 1 } },
      handlers: [
        defineTransactionalHandler({ contract: bill, group: 'bill', handle }),
        defineTransactionalHandler({ contract: mail, group: 'mail', handle }),
        defineWorkflow({
          contract: book,
          handle: (_, { step }): Promise<void> => step('book', () => application.bus.transaction(handle)),
        }),
      ],
    })
    try {
      for (const [index, contract] of [bill, mail, book].slice(0, size).entries()) {
        await application.bus.send(contract, null)
        await until(() => running === index + 1)
      }
    } finally {
      released.resolve()
    }
    await application.bus.drain()
    expect(application.log).toEqual([])
  })

  it('gives its last connection to the third of three groups that wait for each other, and is degraded meanwhile', async () => {
    const released = Promise.withResolvers<void>()
    const contracts = [bill, mail, book]
    let done = 0
    await using application = await startApplication(database().url, mysql2, {
      size: 3,
      ofStorage: { isolation, connectTimeoutMs: 2000 },
      handlers: contracts.map((contract) =>
        defineTransactionalHandler({
          contract,
          group: contract.name,
          async handle(): Promise<void> {
            await released.promise
            done += 1
          },
        }),
      ),
    })
    const storageHealth = async () =>
      (await application.bus.health()).parts.find(({ name }) => name === 'storage')
    try {
      for (const contract of contracts) await application.bus.send(contract, null)
      await until(async () => (await storageHealth())?.reason?.includes('enlarge the pool') === true)
      expect(await storageHealth()).toMatchObject({ status: 'up', degraded: true })
    } finally {
      released.resolve()
    }
    await application.bus.drain()
    expect([done, (await storageHealth())?.reason]).toEqual([3, undefined])
  })

  it('counts as having the size in the option poolSize', async () => {
    expect(await burst(mysql2, 10, 3)).toBe(2)
  })

  it('is not needed for two levels of independent transactions in more requests than the storage has connections', async () => {
    await using bus = createBus({
      storage: mysqlStorage({
        connection: `${database().url}?connectionLimit=4`,
        isolation: 'read committed',
      }),
      sends: [bill],
      logger: silentLogger,
    })
    await bus.start()
    const nest = (depth: number): Promise<number> =>
      bus.transaction(async () => (depth === 0 ? 0 : 1 + (await nest(depth - 1))), { independent: true })
    expect(await Promise.all(Array.from({ length: 6 }, () => nest(2)))).toEqual([2, 2, 2, 2, 2, 2])
  })
})
