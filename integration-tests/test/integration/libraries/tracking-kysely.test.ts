import { afterAll, describe, expect, it, jest } from '@jest/globals'
import { trackTransactions } from '@litebus/storage-postgres'
import { mikroOrmStorage } from '@litebus/storage-postgres/mikro-orm'
import { MikroORM } from '@mikro-orm/postgresql'
import type * as kysely from 'kysely'
import pg from 'pg'
import { shippingOn } from '../../../support/libraries/shipping-bus.ts'
import { postgres } from '../../../support/services/index.ts'

const database = await (await postgres()).migratedDatabase()
const { url } = database
const pool = new pg.Pool({ connectionString: url })
afterAll(async () => {
  await pool.end()
  await database[Symbol.asyncDispose]()
})

const start = shippingOn(pool, url)

describe('trackTransactions', () => {
  it('is not needed for a transaction that begins on the Kysely client of MikroORM', async () => {
    await using app = await start(mikroOrmStorage)
    const orm = await MikroORM.init({
      clientUrl: url,
      entities: [],
      discovery: { warnWhenNoEntities: false },
    })
    const sendIn = (id: string, context: unknown) => {
      const em = orm.em.fork()
      em.setTransactionContext(context)
      return app.send(id, em)
    }
    const client = orm.em.getKysely()
    await client.transaction().execute((context) => sendIn('committed', context))
    const byHand = await client.startTransaction().execute()
    await sendIn('undone', byHand)
    await byHand.rollback().execute()
    await expect(sendIn('late', byHand)).rejects.toMatchObject({ name: 'TransactionEndedError' })
    await orm.close()
    expect(await app.shipped()).toEqual(['committed'])
  })

  it('is needed for another copy of Kysely', async () => {
    // Imported only now, since this adapter would also track the client of MikroORM.
    const { kyselyStorage } = await import('@litebus/storage-postgres/kysely')
    await using app = await start(kyselyStorage)
    let copy!: typeof kysely
    await jest.isolateModulesAsync(async () => {
      copy = await import('kysely')
    })
    const db = new copy.Kysely({ dialect: new copy.PostgresDialect({ pool }) })
    const send = (id: string) => db.transaction().execute((transaction) => app.send(id, transaction))
    await expect(send('refused')).rejects.toThrow('write trackTransactions(new Kysely(…))')
    trackTransactions(db)
    await send('tracked')
    expect(await app.shipped()).toEqual(['tracked'])
  })
})
