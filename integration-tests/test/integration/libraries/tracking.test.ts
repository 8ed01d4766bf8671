import { AsyncLocalStorage } from 'node:async_hooks'
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { afterAll, describe, expect, it } from '@jest/globals'
import { defineContract, defineTransactionalHandler } from '@litebus/core'
import { postgresStorage, trackTransactions, type PostgresStorage } from '@litebus/storage-postgres'
import { drizzleStorage } from '@litebus/storage-postgres/drizzle'
import { mikroOrmStorage } from '@litebus/storage-postgres/mikro-orm'
import { postgresJsStorage } from '@litebus/storage-postgres/postgres-js'
import { typeOrmStorage } from '@litebus/storage-postgres/typeorm'
import { MikroORM, TransactionPropagation, type EntityManager } from '@mikro-orm/postgresql'
import { NestFactory } from '@nestjs/core'
import { drizzle } from 'drizzle-orm/node-postgres'
import { withReplicas } from 'drizzle-orm/pg-core'
import { drizzle as drizzleOnPostgresJs } from 'drizzle-orm/postgres-js'
import pg from 'pg'
import postgres3 from 'postgres'
import postgres4 from 'postgres-4'
import { DataSource } from 'typeorm'
import { pgClients } from '../../../support/libraries/pg-clients.ts'
import { ship, shippingOn } from '../../../support/libraries/shipping-bus.ts'
import { testedLibraries } from '../../../support/libraries/tested-libraries.ts'
import type { TestedLibrary } from '../../../support/libraries/tested-library.ts'
import { postgres } from '../../../support/services/index.ts'

// Jest lets these CommonJS packages require Nest only after it has been evaluated.
const { ClsPluginTransactional, getTransactionToken, Propagation, TransactionHost } =
  await import('@nestjs-cls/transactional')
const { TransactionalAdapterDrizzleOrm } = await import('@nestjs-cls/transactional-adapter-drizzle-orm')
const { TransactionalAdapterTypeOrm } = await import('@nestjs-cls/transactional-adapter-typeorm')
const { ClsModule } = await import('nestjs-cls')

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

describe('trackTransactions', () => {
  it.each([
    ['undefined', undefined],
    ['string', url],
    ['another object', new pg.Client()],
    ['another object', Promise.resolve()],
  ])('rejects %s', (found, value) => {
    expect(() => trackTransactions(value as object)).toThrow(
      `or a pool of pg, found ${found}; pass the object`,
    )
  })

  it('rejects a transaction in place of its database', async () => {
    await drizzle(pool).transaction((transaction) => {
      expect(() => trackTransactions(transaction)).toThrow('found a Drizzle object')
      return Promise.resolve()
    })
  })

  it('leaves a database as it is if its adapter has tracked its class', () => {
    expect(Object.hasOwn(trackTransactions(drizzle(pool)), 'transaction')).toBe(false)
  })

  it('is needed for another copy of Drizzle, unless that runs on a tracked sql of postgres.js', async () => {
    await using app = await start(drizzleStorage)
    const require = createRequire(import.meta.url)
    const db = (require('drizzle-orm/node-postgres') as { drizzle: typeof drizzle }).drizzle(pool)
    const send = (id: string) => (transaction: unknown) => app.send(id, transaction)
    await expect(db.transaction(send('refused'))).rejects.toThrow('write trackTransactions(drizzle(…))')
    await trackTransactions(db).transaction(send('tracked'))
    const other = require('drizzle-orm/postgres-js') as { drizzle: typeof drizzleOnPostgresJs }
    const sql = trackTransactions(postgres3(url))
    await other.drizzle(sql).transaction(send('through sql'))
    await sql.end()
    expect(await app.shipped()).toEqual(['tracked', 'through sql'])
  })

  it('tracks a database of Drizzle with replicas, and its primary', async () => {
    await using app = await start(drizzleStorage)
    const db = trackTransactions(withReplicas(drizzle(pool), [drizzle(pool)]))
    for (const opener of [db, db.$primary]) {
      const first = await opener.transaction((transaction) => Promise.resolve(transaction))
      await db.transaction(() => expect(app.send('late', first)).rejects.toMatchObject(ended))
    }
    expect(await app.shipped()).toEqual([])
  })

  it.each([
    ['3', postgres3],
    ['4', postgres4 as unknown as typeof postgres3],
  ])('keeps the other forms of a transaction of postgres.js %s', async (version, connect) => {
    const sql = trackTransactions(connect(url))
    const running = sql.begin('read only', (tx) => [tx`select 1 as n`, tx`show transaction_read_only`])
    expect('cancel' in running).toBe(version === '4')
    expect((await running).flat()).toEqual([{ n: 1 }, { transaction_read_only: 'on' }])
    expect(
      await sql.begin((tx) => tx.savepoint('named', async (inner) => (await inner`select 2 as n`).at(0))),
    ).toEqual({ n: 2 })
    await sql.end()
  })

  it('sees a savepoint that postgres.js rolls back although its callback has returned', async () => {
    await using app = await start(postgresJsStorage)
    const sql = trackTransactions(postgres3(url))
    await sql.begin(async (tx) => {
      let inner: unknown
      const failing = tx.savepoint((own) => (inner = own)`select 1 / 0`.catch(() => undefined))
      await expect(failing).rejects.toThrow('division by zero')
      await expect(app.send('late', inner)).rejects.toMatchObject(ended)
    })
    await sql.end()
    expect(await app.shipped()).toEqual([])
  })

  it('leaves a query runner of TypeORM usable after one of its savepoints has failed', async () => {
    await using app = await start(typeOrmStorage)
    const source = trackTransactions(await new DataSource({ type: 'postgres', url }).initialize())
    const runner = source.createQueryRunner()
    await runner.startTransaction()
    let late = (): Promise<unknown> => Promise.resolve()
    const failing = runner.manager.transaction((manager) => {
      late = AsyncLocalStorage.bind(() => app.send('late', manager))
      return Promise.reject(undone)
    })
    await expect(failing).rejects.toBe(undone)
    await expect(late()).rejects.toMatchObject(ended)
    await app.send('afterwards', runner.manager)
    await runner.commitTransaction()
    await runner.release()
    await source.destroy()
    expect(await app.shipped()).toEqual(['afterwards'])
  })

  it('lets MikroORM send after a joined callback has failed, and in the hook before its commit', async () => {
    await using app = await start(mikroOrmStorage)
    const orm = trackTransactions(
      await MikroORM.init({ clientUrl: url, entities: [], discovery: { warnWhenNoEntities: false } }),
    )
    await orm.em.fork().transactional(async (em) => {
      const joined = em.transactional(() => Promise.reject(undone), {
        propagation: TransactionPropagation.REQUIRED,
      })
      await expect(joined).rejects.toBe(undone)
      await app.send('afterwards', em)
      let isFirst = true
      em.getEventManager().registerSubscriber({
        async beforeTransactionCommit() {
          if (!isFirst) return
          isFirst = false
          await app.send('hook', em)
          await em.transactional((inner: EntityManager) => app.send('savepoint of the hook', inner))
        },
      })
    })
    await orm.close()
    expect(await app.shipped()).toEqual(['afterwards', 'hook', 'savepoint of the hook'])
  })

  it.each(['commit', 'rollback'] as const)(
    'lets a released savepoint of MikroORM last until the %s of a transaction that was begun by hand',
    async (end) => {
      await using app = await start(mikroOrmStorage)
      const orm = trackTransactions(
        await MikroORM.init({ clientUrl: url, entities: [], discovery: { warnWhenNoEntities: false } }),
      )
      const em = orm.em.fork()
      await em.begin()
      const inner = await em.transactional((given: EntityManager) => given)
      const inTime = await app.send('in time', inner).catch((error: unknown) => error)
      await em[end]()
      await em.begin()
      const late = await app.send('late', inner).catch((error: unknown) => error)
      await em.commit()
      await orm.close()
      expect([inTime, late]).toMatchObject([{ outcome: 'sent' }, ended])
      expect(await app.shipped()).toEqual(end === 'commit' ? ['in time'] : [])
    },
  )

  it.each(['Drizzle', 'TypeORM'])(
    'works behind the transaction proxy of nestjs-cls, with %s',
    async (name) => {
      const source = await new DataSource({ type: 'postgres', url }).initialize()
      const isDrizzle = name === 'Drizzle'
      await using app = await start<never>(isDrizzle ? drizzleStorage : typeOrmStorage)
      const provider = { provide: 'db', useValue: trackTransactions(isDrizzle ? drizzle(pool) : source) }
      const adapter = isDrizzle
        ? new TransactionalAdapterDrizzleOrm({ drizzleInstanceToken: 'db' })
        : new TransactionalAdapterTypeOrm({ dataSourceToken: 'db' })
      const module = { module: Object, providers: [provider], exports: ['db'] }
      const plugin = new ClsPluginTransactional({
        imports: [module],
        adapter,
        enableTransactionProxy: true,
      })
      const nest = await NestFactory.createApplicationContext(
        ClsModule.forRoot({ global: true, plugins: [plugin] }),
        { logger: false },
      )
      const host = nest.get(TransactionHost)
      const proxy = nest.get<unknown>(getTransactionToken())
      await host.withTransaction(async () => {
        let late = (): Promise<unknown> => Promise.resolve()
        const failing = host.withTransaction(Propagation.Nested, () => {
          late = AsyncLocalStorage.bind(() => app.send('late', proxy))
          return Promise.reject(undone)
        })
        await expect(failing).rejects.toBe(undone)
        await expect(late()).rejects.toMatchObject(ended)
        await app.send('outer', proxy)
      })
      await nest.close()
      await source.destroy()
      expect([await app.shipped(), app.warnings]).toEqual([['outer'], ['message dropped']])
    },
  )
})

// Kysely has no callback for a savepoint, and Prisma fails the whole transaction if one is left open.
it.each(testedLibraries.filter(({ name }) => !/Prisma|Kysely/u.test(name)))(
  '$name rejects the write of a savepoint that outlives the rollback of the savepoint around it',
  async ({ open }) => {
    const library = await open(url)
    await using app = await start(library.storage)
    const hasBegun = Promise.withResolvers<undefined>()
    let late = (): Promise<unknown> => Promise.resolve()
    await library.transaction(async (transaction) => {
      const outer = library.nested?.(transaction, async (within) => {
        // It never ends, since the release of its savepoint would abort the whole transaction.
        void library.nested?.(within, (innermost) => {
          late = AsyncLocalStorage.bind(() => app.send('late', innermost))
          hasBegun.resolve(undefined)
          return new Promise(() => undefined)
        })
        await hasBegun.promise
        throw undone
      })
      await expect(outer).rejects.toBe(undone)
      await expect(late()).rejects.toMatchObject(ended)
    })
    await library.close()
    expect(await app.shipped()).toEqual([])
  },
)

it('refuses a send for which the savepoint of another branch is waiting, instead of hanging', async () => {
  await using app = await start(drizzleStorage)
  await drizzle(pool).transaction(async (transaction) => {
    const opened = Promise.withResolvers<undefined>()
    const sending = opened.promise.then(() => app.send('a', transaction))
    const savepoint = transaction.transaction(() => (opened.resolve(undefined), sending))
    await expect(savepoint).rejects.toThrow('await nested transactions one at a time')
  })
  expect(await app.shipped()).toEqual([])
}, 60_000)

describe('without trackTransactions', () => {
  it.each([
    ['postgres.js', 'trackTransactions(postgres(…))'],
    ['a client of pg', 'trackTransactions(new pg.Pool(…))'],
  ])('the first send with %s is refused, with the line to write', async (name, line) => {
    const tested = [...testedLibraries, ...pgClients].find((one) => one.name === name) as TestedLibrary
    const library = await tested.open(url, { isTracked: false })
    await using app = await start(library.storage)
    const sending = library.transaction(async (transaction) => {
      await app.send('a', transaction)
    })
    await expect(sending).rejects.toMatchObject({
      code: 'INVALID_OPERATION',
      message: expect.stringContaining(line),
    })
    await library.close()
    expect(await app.shipped()).toEqual([])
  })

  it('the storage tracks the pool that it was given', async () => {
    await using scope = new AsyncDisposableStack()
    const given = scope.adopt(new pg.Pool({ connectionString: url, max: 1 }), (own) => own.end())
    await using app = await start(() => postgresStorage({ pool: given, listen: false }))
    const first = await given.connect()
    first.release()
    const second = await given.connect()
    await second.query('begin')
    await expect(app.send('late', first)).rejects.toMatchObject(ended)
    await app.send('timely', second)
    await second.query('commit')
    second.release()
    expect(await app.shipped()).toEqual(['timely'])
  })

  it('an ORM gets the clients of the pool of its storage themselves', async () => {
    const given = new pg.Pool({ connectionString: url, max: 1 })
    const connected = once(given, 'connect')
    const storage = drizzleStorage(postgresStorage({ pool: given }))
    const client = await given.connect()
    client.release()
    await storage[Symbol.asyncDispose]()
    await given.end()
    expect((await connected)[0] === client).toBe(true)
  })
})

describe('the log', () => {
  it.each([...pgClients, ...testedLibraries])(
    'names a write that comes after the rollback of $name',
    async ({ open }) => {
      const library = await open(url)
      await using app = await start(library.storage)
      let late: unknown
      await expect(
        library.transaction((transaction) => ((late = transaction), Promise.reject(undone))),
      ).rejects.toBe(undone)
      await expect(app.send('late', late)).rejects.toMatchObject({ code: 'INVALID_OPERATION' })
      await library.close()
      expect(app.warnings).toEqual(['message dropped'])
    },
  )
})

describe('an unawaited send through Drizzle', () => {
  it('is stored if it begins a few microtasks after the callback has returned', async () => {
    await using app = await start(drizzleStorage)
    const db = drizzle(pool)
    for (const ticks of [0, 1, 2]) {
      let sending: Promise<unknown> | undefined
      const send = async (transaction: unknown) => {
        for (let tick = 0; tick < ticks; tick += 1) await Promise.resolve()
        await app.send(String(ticks), transaction)
      }
      await db.transaction((transaction) => ((sending = send(transaction)), Promise.resolve()))
      await sending
    }
    expect(await app.shipped()).toEqual(['0', '1', '2'])
  })

  it('is stored without a warning if it follows a statement of a transactional handler, unless its savepoint has failed', async () => {
    const wrap = (plain: PostgresStorage) => drizzleStorage(plain, (client) => drizzle(client))
    const order = defineContract<string>({ name: 'order', version: 1 })
    const sent = Promise.withResolvers<PromiseSettledResult<unknown>[]>()
    const handler = defineTransactionalHandler<
      string,
      Parameters<Parameters<ReturnType<typeof drizzle>['transaction']>[0]>[0]
    >({
      contract: order,
      async handle(_, { transaction }) {
        let inner: unknown
        await transaction.transaction((own) => ((inner = own), Promise.reject(undone))).catch(() => undefined)
        sent.resolve(
          Promise.allSettled([
            app.send('late', inner),
            transaction.execute('select 1').then(() => app.send('chained', transaction)),
          ]),
        )
      },
    })
    await using app = await start<never>(wrap as never, [handler])
    await app.bus.send(order, '')
    expect(await sent.promise).toMatchObject([{ reason: ended }, { status: 'fulfilled' }])
    await app.bus.drain()
    expect([await app.shipped(), app.warnings]).toEqual([['chained'], ['message dropped']])
  })
})

it.each([
  ['3', postgres3],
  ['4', postgres4 as unknown as typeof postgres3],
])(
  'no value passes through a serializer that the application has given to postgres.js %s',
  async (_, connect) => {
    // bigint, smallint, integer, float8 and uuid, and the arrays of those, of boolean and of text.
    const typeIds = [20, 21, 23, 701, 2950, 1016, 1005, 1007, 1022, 2951, 1000, 1009]
    const refusing = (id: number) => ({ to: id, from: [id], serialize: () => 'wrong', parse: String })
    const types = Object.fromEntries(typeIds.map((id) => [`type${String(id)}`, refusing(id)]))
    const sql = trackTransactions(connect(url, { types, fetch_types: false, ...{ infer: true } }))
    await using app = await start(postgresJsStorage)
    await sql.begin(async (transaction) => {
      const entries = ['a', 'b'].map((message) => ({
        message,
        options: { idempotency: { key: message }, orderingKey: 'key' },
      }))
      await app.bus.sendBatch(ship, entries, { transaction })
      await app.bus.sendBatch(ship, entries, { transaction })
      await app.send('c', transaction)
      await app.bus.send(ship, 'd', {
        transaction,
        orderingKey: 'key',
        priority: 'high',
        visibility: { afterMs: 1.5 },
      })
      await app.bus.schedule(ship, 'e', { transaction, key: 'e', afterMs: 3_600_000 })
    })
    await sql.end()
    expect(await app.shipped()).toEqual(['a', 'b', 'c', 'd'])
  },
)
