import { afterAll, describe, expect, it } from '@jest/globals'
import { trackTransactions } from '@litebus/storage-postgres'
import { drizzleStorage } from '@litebus/storage-postgres/drizzle'
import { typeOrmStorage } from '@litebus/storage-postgres/typeorm'
import { drizzle } from 'drizzle-orm/node-postgres'
import pg from 'pg'
import postgres3 from 'postgres'
import { DataSource } from 'typeorm'
import { shippingOn } from '../../../support/libraries/shipping-bus.ts'
import { postgres } from '../../../support/services/index.ts'

const database = await (await postgres()).migratedDatabase()
const { url } = database
const pool = new pg.Pool({ connectionString: url })
afterAll(async () => {
  await pool.end()
  await database[Symbol.asyncDispose]()
})

const undone = new Error('undone')
const ended = { name: 'TransactionEndedError' }
const start = shippingOn(pool, url)

describe('trackTransactions on objects that the application has wrapped', () => {
  /** A lazy singleton, which forwards reads and nothing else. */
  const lazy = <T extends object>(real: T, target: object = {}): T =>
    new Proxy(target, { get: (_, name): unknown => Reflect.get(real, name) }) as T

  it('tracks a database of Drizzle behind a proxy', async () => {
    await using app = await start(drizzleStorage)
    const db = trackTransactions(lazy(drizzle(pool)))
    const first = await db.transaction((transaction) => Promise.resolve(transaction))
    await db.transaction(async (transaction) => {
      await expect(app.send('late', first)).rejects.toMatchObject(ended)
      await app.send('timely', transaction)
    })
    expect(await app.shipped()).toEqual(['timely'])
    expect(app.warnings).toEqual(['message dropped'])
  })

  it('tracks a data source of TypeORM behind a proxy', async () => {
    await using app = await start(typeOrmStorage)
    const dataSource = new DataSource({ type: 'postgres', url })
    trackTransactions(lazy(dataSource))
    await dataSource.initialize()
    await dataSource.transaction(async (outer) => {
      const rolledBack = Promise.withResolvers<undefined>()
      let late: Promise<unknown> | undefined
      const savepoint = outer.transaction((inner) => {
        late = rolledBack.promise.then(() => app.send('late', inner))
        return Promise.reject(undone)
      })
      await expect(savepoint).rejects.toBe(undone)
      rolledBack.resolve(undefined)
      await expect(late).rejects.toMatchObject(ended)
    })
    await dataSource.destroy()
    expect(await app.shipped()).toEqual([])
  })

  it.each([
    ['a pool behind a proxy', () => lazy(new pg.Pool())],
    ['the sql of postgres.js behind a proxy', () => lazy(postgres3(url), () => undefined)],
  ])('warns once that it cannot track %s', async (_, create) => {
    await using app = await start((plain) => plain)
    trackTransactions(create())
    for (const id of ['a', 'b']) await app.bus.transaction((transaction) => app.send(id, transaction))
    expect(app.warnings).toEqual([
      expect.stringMatching(/cannot track a proxy.*pass it the pool or sql itself/u),
    ])
  })

  it('works with clients that have private fields, whether their pool is tracked or not', async () => {
    class CountingClient extends pg.Client {
      #statements = 0
      get statements() {
        return this.#statements
      }
      set statements(count) {
        this.#statements = count
      }
      override query(...values: unknown[]): never {
        this.#statements += 1
        return Reflect.apply(pg.Client.prototype.query.bind(this), this, values) as never
      }
    }
    await using app = await start(drizzleStorage)
    const counting = new pg.Pool({ connectionString: url, Client: CountingClient })
    await drizzle(counting).transaction((transaction) => app.send('untracked', transaction))
    await drizzle(trackTransactions(counting)).transaction((transaction) => app.send('tracked', transaction))
    const client = await counting.connect()
    Object.assign(client, { statements: 0 })
    await client.query('select')
    expect(Reflect.get(client, 'statements')).toBe(1)
    expect(client.on('notice', () => undefined)).toBe(client)
    client.release()
    await counting.end()
    expect(await app.shipped()).toEqual(['untracked', 'tracked'])
  })

  it('lets each checkout patch a method and restore it, as the guide of node-postgres does', async () => {
    const single = trackTransactions(new pg.Pool({ connectionString: url, max: 1 }))
    const originals = new Set<unknown>()
    for (const n of [1, 2, 3]) {
      const client = await single.connect()
      const original: unknown = Reflect.get(client, 'query')
      const patch = (...values: unknown[]): unknown => Reflect.apply(original as never, client, values)
      originals.add(original)
      Object.assign(client, { query: patch })
      expect(Reflect.get(client, 'query')).toBe(patch)
      expect((await client.query('select $1::integer as n', [n])).rows).toEqual([{ n }])
      Object.assign(client, { query: original })
      client.release()
    }
    await single.end()
    expect(originals.size).toBe(1)
  })
})
