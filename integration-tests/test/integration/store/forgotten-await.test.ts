import { afterAll, beforeAll, expect, it } from '@jest/globals'
import {
  defineContract,
  defineHandler,
  noTelemetry,
  silentLogger,
  type MessageContract,
  type WriteOptions,
} from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createOutbox } from '@litebus/outbox'
import {
  postgresStorage,
  trackTransactions,
  type PostgresStorage,
  type PostgresTransaction,
} from '@litebus/storage-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

type Body = { readonly n: number }
const plain = defineContract<Body>({ name: 'plain', version: 1 })
/** Longer than a few statements take to be queued. */
let slowness: () => Promise<unknown> = () => new Promise(setImmediate)
const slow = defineContract<Body>({
  name: 'slow',
  version: 1,
  schema: {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: async (value) => {
        await slowness()
        return { value: value as Body }
      },
    },
  },
})
const contracts = [plain, slow]

interface Setting {
  readonly storage: PostgresStorage
  readonly pool: pg.Pool
  readonly client: pg.PoolClient
  readonly warnings: readonly unknown[][]
  /** How many messages are stored on both axes. */
  readonly stored: () => Promise<number>
}

type Write = (storage: PostgresStorage, transaction: PostgresTransaction) => Promise<unknown>

const enqueue =
  (contract: MessageContract<Body>, options: () => WriteOptions = () => ({})): Write =>
  ({ outbox }, transaction) =>
    createOutbox({ store: outbox, contracts }).enqueue(contract, { n: 1 }, { ...options(), transaction })
const batch =
  (contract: MessageContract<Body>): Write =>
  ({ outbox }, transaction) => {
    const item = { contract, message: { n: 1 } }
    return createOutbox({ store: outbox, contracts }).enqueueBatch([item, item], { transaction })
  }
const twice: Write = ({ outbox }, transaction) => {
  const item = { contract: plain, message: { n: 1 }, options: { idempotency: { key: uuidV7() } } }
  return createOutbox({ store: outbox, contracts }).enqueueBatch([item, item], { transaction })
}
const accept: Write = ({ inbox }, transaction) =>
  createInbox({ store: inbox, contracts }).accept(plain, { n: 1 }, { transaction })

const writes: readonly (readonly [string, Write, number])[] = [
  ['a message', enqueue(plain), 1],
  ['a message with a key', enqueue(plain, () => ({ idempotency: { key: uuidV7() }, orderingKey: 'o' })), 1],
  ['a message whose schema takes its time', enqueue(slow), 1],
  ['a batch', batch(plain), 2],
  ['a batch whose schema takes its time', batch(slow), 2],
  ['a batch with one message twice', twice, 1],
  ['a message of the inbox', accept, 1],
]
const cases = [true, false].flatMap((isWarm) =>
  writes.map(([what, write, count]) => ({ when: isWarm ? 'later' : 'at first', isWarm, what, write, count })),
)

await describeWithServices('a write that nobody awaits', ['postgres'], ({ postgres }) => {
  const scope = new AsyncDisposableStack()
  let url = ''

  beforeAll(async () => {
    url = scope.use(await postgres.migratedDatabase()).url
  })

  afterAll(() => scope.disposeAsync())

  /** Runs a test with a storage that has been used before, or has not, and one client of a pool. */
  async function within(isWarm: boolean, test: (setting: Setting) => Promise<void>): Promise<void> {
    const pool = trackTransactions(new pg.Pool({ connectionString: url, max: 1 }))
    const warnings: unknown[][] = []
    const logger = { ...silentLogger, warn: (...line: unknown[]) => void warnings.push(line) }
    await using storage = postgresStorage({ connection: url, listen: false, logger })
    if (isWarm) await storage.outbox.probe()
    const stores = [storage.inbox, storage.outbox]
    const client = await pool.connect()
    try {
      const stored = async (): Promise<number> => {
        const pages = await Promise.all(stores.map((store) => store.query({})))
        return pages.reduce((sum, { records }) => sum + records.length, 0)
      }
      await test({ storage, pool, client, warnings, stored })
    } finally {
      client.release(true)
      await pool.end()
      for (const store of stores) await store.purge({}, { all: true })
    }
  }

  it.each(cases)('is undone by the rollback that follows, $when, for $what', ({ isWarm, write }) =>
    within(isWarm, async ({ client, storage, stored }) => {
      await client.query('begin')
      await client.query('create table business (n int)')
      const written = write(storage, client)
      await client.query('rollback')
      await Promise.allSettled([written])
      expect(await stored()).toBe(0)
    }),
  )

  it.each(cases)('is stored by the commit that follows, $when, for $what', ({ isWarm, write, count }) =>
    within(isWarm, async ({ client, storage, stored }) => {
      await client.query('begin')
      const written = write(storage, client)
      await client.query('commit')
      await written
      expect(await stored()).toBe(count)
    }),
  )

  it.each(cases)('is undone with its savepoint, $when, for $what', ({ isWarm, write, count }) =>
    within(isWarm, async ({ client, storage, stored }) => {
      await client.query('begin')
      const awaited = isWarm ? count : 0
      if (isWarm) await write(storage, client)
      await client.query('savepoint a')
      const written = write(storage, client)
      await client.query('rollback to savepoint a')
      // A caller that does not await the write does not wait before the commit either.
      await client.query('commit')
      await Promise.allSettled([written])
      expect(await stored()).toBe(awaited)
    }),
  )

  it.each(cases)('is stored with its savepoint, $when, for $what', ({ isWarm, write, count }) =>
    within(isWarm, async ({ client, storage, stored }) => {
      await client.query('begin')
      await client.query('savepoint a')
      const written = write(storage, client)
      await client.query('release savepoint a')
      await client.query('commit')
      await written
      expect(await stored()).toBe(count)
    }),
  )

  it.each(cases)('is undone with its savepoint, $when, behind other statements, for $what', (each) =>
    within(each.isWarm, async ({ client, storage, stored }) => {
      await client.query('begin')
      await client.query('savepoint a')
      const insert = client.query('select 1')
      const written = each.write(storage, client)
      await Promise.all([insert, client.query('rollback to savepoint a'), client.query('commit')])
      await Promise.allSettled([written])
      expect(await stored()).toBe(0)
    }),
  )

  it.each(cases)('does not join the next transaction of the pool, $when, for $what', ({ isWarm, write }) =>
    within(isWarm, async ({ client, storage, pool, stored }) => {
      await client.query('begin')
      const written = write(storage, client)
      void client.query('rollback')
      client.release()
      const stranger = await pool.connect()
      await stranger.query('begin')
      await Promise.allSettled([written])
      await stranger.query('commit')
      expect(await stored()).toBe(0)
    }),
  )

  it('is logged where it is dropped, with its id, and rejects', () =>
    within(true, async ({ client, storage, warnings }) => {
      await client.query('begin')
      const messageId = uuidV7()
      const written = enqueue(slow, () => ({ messageId }))(storage, client)
      await client.query('rollback')
      await expect(written).rejects.toMatchObject({
        code: 'INVALID_OPERATION',
        message: expect.stringContaining('await') as unknown,
      })
      expect(warnings).toEqual([
        [
          'message dropped',
          { messageId, place: 'outbox', category: 'CANCELLED', code: 'TRANSACTION_ENDED', count: 1 },
        ],
      ])
    }))

  it('is counted by the telemetry of a processor where it is dropped', () =>
    within(true, async ({ client, storage }) => {
      const counted: string[] = []
      const worker = createInboxProcessor({
        store: storage.inbox,
        handlers: [defineHandler({ contract: plain, handle: () => undefined })],
        telemetry: { ...noTelemetry, count: ({ name }) => void counted.push(name) },
      })
      await client.query('begin')
      await Promise.allSettled([enqueue(slow)(storage, client), client.query('rollback')])
      await worker.stop()
      expect(counted).toEqual(['litebus.messages.given_up'])
    }))

  it('is written in its transaction however many of them there are', () =>
    within(true, async ({ client, storage, stored }) => {
      const write = enqueue(slow)
      await client.query('begin')
      const written = Array.from({ length: 60 }, () => write(storage, client))
      await Promise.all(written)
      expect(await stored()).toBe(0)
      await client.query('commit')
      expect(await stored()).toBe(60)
    }))

  it('commits or rolls back with its transaction also on a client that only resembles that of pg', () =>
    within(true, async ({ client, storage, stored }) => {
      // Takes one statement at a time, and does not tell whether a transaction is open.
      const query = (statement: { readonly text: string }): Promise<unknown> => {
        expect(statement.text.includes(';') && !statement.text.includes("';")).toBe(false)
        return client.query(statement)
      }
      const alike = { query } as unknown as PostgresTransaction
      const write = enqueue(plain)
      await expect(write(storage, alike)).rejects.toMatchObject({ code: 'INVALID_OPERATION' })
      await client.query('begin')
      await write(storage, alike)
      await client.query('commit')
      await client.query('begin')
      const written = write(storage, alike)
      await client.query('rollback')
      await Promise.allSettled([written])
      expect(await stored()).toBe(1)
    }))

  it.each([
    { what: 'is undone with a savepoint', ends: 'rollback to savepoint a', count: 0 },
    { what: 'is stored with the rest', ends: 'release savepoint a', count: 1 },
  ])('$what of the transaction that a handler was given', ({ ends, count }) =>
    within(true, async ({ storage, stored }) => {
      const { promise: isLate, resolve } = Promise.withResolvers<undefined>()
      const before = slowness
      slowness = () => isLate
      const key = uuidV7()
      const { generation } = await storage.dedup.claim(key, 60_000)
      let written: Promise<unknown> | undefined
      await storage.dedup.completeInTransaction({ key, generation }, async (transaction) => {
        await transaction.query('savepoint a')
        written = enqueue(slow)(storage, transaction)
        await transaction.query(ends)
      })
      resolve(undefined)
      slowness = before
      await Promise.allSettled([written])
      expect(await stored()).toBe(count)
    }),
  )

  it('completes no key of a transaction that was rolled back', () =>
    within(false, async ({ client, storage }) => {
      const key = uuidV7()
      const { generation } = await storage.dedup.claim(key, 60_000)
      await using fresh = postgresStorage({ connection: url, listen: false })
      for (const { dedup } of [storage, fresh]) {
        await client.query('begin')
        const completed = dedup.complete(key, generation, { transaction: client })
        await client.query('rollback')
        await Promise.allSettled([completed])
        expect((await storage.dedup.claim(key, 60_000)).state).toBe('inProgress')
      }
    }))
})
