import { afterAll, describe, expect, it, jest } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { postgresStorage, trackTransactions } from '@litebus/storage-postgres'
import { drizzleStorage } from '@litebus/storage-postgres/drizzle'
import { postgresJsStorage } from '@litebus/storage-postgres/postgres-js'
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

  it('refuses the transactions of a sql of postgres.js whose proxy it could not track', async () => {
    await using app = await start(postgresJsStorage)
    const sql = trackTransactions(lazy(postgres3(url), () => undefined))
    await expect(sql.begin((tx) => app.send('a', tx))).rejects.toThrow('not on a proxy of it')
    await sql.end()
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

  it('sends through a patched query that finds its state by the identity of the client', async () => {
    const logs = new WeakMap<object, unknown[]>()
    const logging = new pg.Pool({ connectionString: url }).on('connect', (client) => {
      const original = client.query.bind(client) as (...values: unknown[]) => unknown
      logs.set(client, [])
      Object.assign(client, {
        query(this: object, ...values: unknown[]) {
          const log = logs.get(this)
          if (log === undefined) throw new TypeError('this is not the client')
          log.push(values[0])
          return original(...values)
        },
      })
    })
    await using app = await start(drizzleStorage)
    await drizzle(logging).transaction((transaction) => app.send('logged', transaction))
    await logging.end()
    expect(await app.shipped()).toEqual(['logged'])
  })

  describe('if a send has the client of a tracked pool itself,', () => {
    type Work = (client: pg.ClientBase) => Promise<unknown>
    async function inTransaction(client: pg.ClientBase, work: Work) {
      await client.query('begin')
      await work(client)
      await client.query('commit')
    }
    class AppClient extends pg.Client {
      transaction(work: Work) {
        return inTransaction(this, work)
      }
    }

    it.each<[string, string[], (pool: pg.Pool, work: Work) => Promise<unknown>]>([
      [
        'refuses the this of a method',
        [],
        async (pool, work) => {
          const client = await pool.connect()
          await (client as unknown as AppClient).transaction(work)
          client.release()
        },
      ],
      [
        'refuses a client from a callback',
        [],
        (pool, work) =>
          new Promise((resolve, reject) => {
            pool.connect((error, client, release) => {
              if (client === undefined) reject(new Error('no client', { cause: error }))
              else inTransaction(client, work).finally(release).then(resolve, reject)
            })
          }),
      ],
      [
        'accepts what connect has returned',
        ['a'],
        async (pool, work) => {
          const client = await pool.connect()
          await inTransaction(client, work)
          client.release()
        },
      ],
    ])('%s', async (_, shipped, run) => {
      await using app = await start((plain) => plain)
      const tracked = trackTransactions(new pg.Pool({ connectionString: url, Client: AppClient }))
      const errors: string[] = []
      await run(tracked, (client) =>
        app.send('a', client).catch((error: unknown) => errors.push(String(error))),
      )
      await tracked.end()
      const refusals = errors.filter((error) => error.includes('the result of await pool.connect()'))
      expect([await app.shipped(), refusals.length]).toEqual([shipped, 1 - shipped.length])
    })

    it('accepts the transactions that a storage begins on that pool', async () => {
      const tracked = trackTransactions(new pg.Pool({ connectionString: url }))
      const warn = jest.fn()
      const storage = postgresStorage({ pool: tracked, listen: false, logger: { ...silentLogger, warn } })
      await using app = await start(() => storage)
      await app.bus.transaction((transaction) => app.send('lent', transaction))
      await app.bus.stop()
      await tracked.end()
      expect([await app.shipped(), warn.mock.calls]).toEqual([['lent'], []])
    })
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
