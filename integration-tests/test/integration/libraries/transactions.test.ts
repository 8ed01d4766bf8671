import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import {
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  silentLogger,
  type HandlingContext,
  type MessageRecord,
} from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createOutbox } from '@litebus/outbox'
import { postgresStorage, type PostgresStorage } from '@litebus/storage-postgres'
import { sql } from 'drizzle-orm'
import type { NodePgDatabase } from 'drizzle-orm/node-postgres'
import type { Knex } from 'knex'
import pg from 'pg'
import { describeLibrary } from '../../../support/libraries/library-suite.ts'
import { onPostgresJs4, testedLibraries } from '../../../support/libraries/tested-libraries.ts'
import type { OpenLibrary } from '../../../support/libraries/tested-library.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

const placed = defineContract<{ readonly id: string }>({ name: 'order-placed', version: 1 })
const contracts = [placed]
const backoff = { initialDelayMs: 3_600_000, maxDelayMs: 3_600_000, jitter: 'none' } as const

await describeWithServices('a transaction of', ['postgres'], ({ postgres }) => {
  for (const library of [...testedLibraries, ...onPostgresJs4]) describeLibrary(library, postgres)

  describe.each(testedLibraries.filter(({ name }) => ['Drizzle on pg', 'Kysely', 'Knex'].includes(name)))(
    '$name that a transactional handler is given',
    ({ open }) => {
      it('commits with the completion, or rolls everything back', async () => {
        await using scope = new AsyncDisposableStack()
        const { url } = scope.use(await postgres.migratedDatabase())
        const admin = scope.adopt(new pg.Pool({ connectionString: url }), (pool) => pool.end())
        await admin.query('create table orders (id text primary key)')
        const storage = scope.use(postgresStorage({ connection: url, listen: false, logger: silentLogger }))
        const library = scope.adopt(await open(url), async (opened) => {
          await opened.close()
        })
        const stores = library.storage(storage)
        const outbox = createOutbox({ store: stores.outbox, contracts })
        const inbox = createInbox({ store: storage.inbox, contracts })
        const ids = await Promise.all(
          ['good', 'bad'].map(async (id) => (await inbox.accept(placed, { id })).id),
        )
        const worker = createInboxProcessor({
          store: stores.inbox,
          handlers: [
            defineTransactionalHandler<{ readonly id: string }, never>({
              contract: placed,
              handle: async ({ id }, { transaction }) => {
                await library.insert(transaction, id)
                await outbox.enqueue(placed, { id }, { transaction })
                if (id === 'bad') throw new Error('undone')
              },
            }),
          ],
          backoff,
          logger: silentLogger,
        })
        await worker.processPending()
        await worker.stop()
        const states = await Promise.all(ids.map(async (id) => (await storage.inbox.get(id))?.state))
        expect(states).toEqual(['succeeded', 'retryScheduled'])
        expect((await admin.query<{ id: string }>('select id from orders')).rows).toEqual([{ id: 'good' }])
        expect((await storage.outbox.query({})).records).toHaveLength(1)
      })
    },
  )
})

type Handle = (context: HandlingContext<never>, library: OpenLibrary<never>, id: string) => Promise<unknown>

await describeWithServices('a handler that works through a library', ['postgres'], ({ postgres }) => {
  const scope = new AsyncDisposableStack()
  const libraries = new Map<string, OpenLibrary<never>>()
  let storage: PostgresStorage
  let admin: pg.Pool
  let last = 0
  /** Errors that the latest worker has logged. */
  let errors: string[] = []

  beforeAll(async () => {
    const { url } = scope.use(await postgres.migratedDatabase())
    admin = scope.adopt(new pg.Pool({ connectionString: url }), (pool) => pool.end())
    await admin.query(`create table orders (id text primary key);
      create function refuse() returns trigger language plpgsql as $$ begin raise exception using errcode = '25006'; end $$;
      create trigger refuse before insert on orders for each row when (new.id = 'read-only') execute function refuse()`)
    storage = scope.use(postgresStorage({ connection: url, listen: false, logger: silentLogger }))
    for (const { name, open } of testedLibraries) {
      const close = async (opened: OpenLibrary<never>): Promise<void> => {
        await opened.close()
      }
      libraries.set(name, scope.adopt(await open(url), close))
    }
  })

  afterAll(() => scope.disposeAsync())

  /** Runs a handler for one message, and answers its record and whether its order is stored. */
  async function handled(
    name: string,
    handle: Handle,
    transactional = false,
  ): Promise<Partial<MessageRecord> & { readonly isStored: boolean }> {
    const library = libraries.get(name)
    if (library === undefined) throw new Error(`expected a library ${name}`)
    const id = `order-${String((last += 1))}`
    const receipt = await createInbox({ store: storage.inbox, contracts: [placed] }).accept(placed, { id })
    await using worker = createInboxProcessor({
      store: library.storage(storage).inbox,
      handlers: [
        defineHandler<{ readonly id: string }, never>({
          contract: placed,
          transactional,
          handle: async (_, context) => {
            await handle(context, library, id)
          },
        }),
      ],
      backoff,
      logger: { ...silentLogger, error: (line) => errors.push(line) },
    })
    errors = []
    await worker.processPending()
    const { rows } = await admin.query('select from orders where id = $1', [id])
    return { ...(await storage.inbox.get(receipt.id)), isStored: rows.length === 1 }
  }

  describe('and ends the transaction that it was given', () => {
    const ending =
      (end: (transaction: never) => Promise<unknown>, then: 'throws' | 'returns'): Handle =>
      async ({ transaction }, library, id) => {
        await library.insert(transaction as never, id)
        await end(transaction as never)
        if (then === 'throws') throw new Error('undone')
      }
    const rollback = (transaction: Knex.Transaction): Promise<unknown> => transaction.rollback()
    const commit = (transaction: Knex.Transaction): Promise<unknown> => transaction.commit()
    const rollbackBySql = (transaction: NodePgDatabase): Promise<unknown> =>
      transaction.execute(sql`rollback`)

    it.each([
      ['Knex', 'a rollback', 'throws', 'retryScheduled', rollback],
      ['Knex', 'a rollback', 'returns', 'parked', rollback],
      ['Knex', 'a commit', 'throws', 'retryScheduled', commit],
      ['Knex', 'a commit', 'returns', 'succeeded', commit],
      ['Drizzle on pg', 'a rollback', 'returns', 'parked', rollbackBySql],
    ] as const)(
      'succeeds only together with its effects: %s, %s, then it %s',
      async (name, _, then, state, end) => {
        expect(await handled(name, ending(end, then), true)).toMatchObject({
          state,
          isStored: state === 'succeeded',
        })
      },
    )
  })

  describe('and does not await completeIn', () => {
    // The other libraries do not expose the outcome of a transaction, or may commit before the first statement runs.
    it.each(['Drizzle on pg', 'Kysely', 'Knex', 'TypeORM', 'MikroORM'])(
      'has its message completed only if its transaction commits: %s',
      async (name) => {
        const forgetful =
          (then: 'throws' | 'returns'): Handle =>
          ({ completeIn }, library, id) =>
            library.transaction(async (transaction) => {
              await library.insert(transaction, id)
              void completeIn(transaction)
              if (then === 'throws') throw new Error('undone')
            })
        expect(await handled(name, forgetful('returns'))).toMatchObject({
          state: 'succeeded',
          isStored: true,
        })
        expect(await handled(name, forgetful('throws'))).toMatchObject({
          state: 'retryScheduled',
          isStored: false,
        })
      },
    )

    it.each(testedLibraries.map(({ name }) => name).filter((name) => /^(Prisma|Sequelize)/u.test(name)))(
      'logs an error if the commit overtakes that call: %s',
      async (name) => {
        const { state, isStored } = await handled(name, ({ completeIn }, library, id) =>
          library.transaction(async (transaction) => {
            await library.insert(transaction, id)
            void completeIn(transaction)
          }),
        )
        const told = errors.some((line) => line.includes('await completeIn'))
        expect({ isStored, told }).toEqual({ isStored: true, told: state !== 'succeeded' })
      },
    )
  })

  it.each(testedLibraries.map(({ name }) => name))(
    'treats a read-only database as an outage: %s',
    async (name) => {
      const { failures } = await handled(name, (_, library) =>
        library.transaction(async (transaction) => {
          await library.insert(transaction, 'read-only')
        }),
      )
      expect(failures).toMatchObject([{ category: 'DEPENDENCY', code: 'SQLSTATE_25006' }])
    },
  )
})
