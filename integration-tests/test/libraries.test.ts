import { readFile } from 'node:fs/promises'
import { describe, expect, it } from '@jest/globals'
import { defineContract, defineTransactionalHandler, silentLogger } from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createOutbox } from '@litebus/outbox'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { takesOnlyItsOwn } from '../libraries/accepted-handles.ts'
import { describeLibrary } from '../libraries/library-suite.ts'
import { testedLibraries } from '../libraries/tested-libraries.ts'
import { describeWithServices } from '../services/describe-with-services.ts'

const placed = defineContract<{ readonly id: string }>({ name: 'order-placed', version: 1 })
const contracts = [placed]
const backoff = { initialDelayMs: 3_600_000, maxDelayMs: 3_600_000, jitter: 'none' } as const

describe('the type of a transaction', () => {
  it('is that of one library', () => {
    expect(Object.keys(takesOnlyItsOwn)).toHaveLength(7)
  })
})

describe('the package', () => {
  it('has each library as an optional peer of any version', async () => {
    const file = new URL('../../packages/storage-postgres/package.json', import.meta.url)
    const manifest: unknown = JSON.parse(await readFile(file, 'utf8'))
    const libraries = [
      'drizzle-orm',
      'kysely',
      'knex',
      '@prisma/client',
      'typeorm',
      '@mikro-orm/core',
      'sequelize',
      '@sequelize/core',
    ]
    expect(manifest).toMatchObject({
      peerDependenciesMeta: Object.fromEntries(libraries.map((name) => [name, { optional: true }])),
    })
  })
})

await describeWithServices('a transaction of', ['postgres'], ({ postgres }) => {
  for (const library of testedLibraries) describeLibrary(library, postgres)

  describe.each(testedLibraries.filter(({ name }) => ['Drizzle on pg', 'Kysely', 'Knex'].includes(name)))(
    '$name that a transactional handler is given',
    ({ open }) => {
      it('commits with the completion, or takes everything back', async () => {
        await using scope = new AsyncDisposableStack()
        const { url } = scope.use(await postgres.createDatabase())
        const admin = scope.adopt(new pg.Pool({ connectionString: url }), (pool) => pool.end())
        await admin.query('create table orders (id text primary key)')
        const storage = scope.use(postgresStorage({ connection: url, listen: false, logger: silentLogger }))
        await storage.schema.migrate()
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
