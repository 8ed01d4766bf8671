import { afterEach, expect, it, jest } from '@jest/globals'
import { createBus, publishBatch, sendBatch } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { postgres } from '../../../support/services/index.ts'
import { testDatabase, type DatabaseKind } from '../../../support/storages/test-database.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const server = await postgres()
const job = defineContract<number>({ name: 'job', version: 1 })
const numbers = Array.from({ length: 200 }, (_, n) => n)
const entries = numbers.map((message) => ({ message }))

afterEach(() => void jest.restoreAllMocks())

async function open(scope: AsyncDisposableStack, kind: DatabaseKind) {
  const { url, open: openStorage } = scope.use(await testDatabase(kind))
  const storage = openStorage()
  const handled = { default: [] as number[], mail: [] as number[] }
  const handlers = Object.entries(handled).map(([group, list]) =>
    defineHandler({ contract: job, group, handle: (n) => void list.push(n) }),
  )
  const bus = scope.use(createBus({ storage, handlers, logger: silentLogger }))
  await bus.prepare()
  return { bus, url, handled: () => bus.drain().then(() => handled) }
}

it('writes a batch for all groups in one statement and in order, alone or in a transaction', async () => {
  await using scope = new AsyncDisposableStack()
  const { bus, handled } = await open(scope, 'PostgreSQL')
  const query = jest.spyOn(pg.Client.prototype, 'query')
  await publishBatch(bus, job, entries.slice(0, 100), { orderingKey: 'k' })
  await bus.transaction((transaction) =>
    sendBatch(bus, job, entries.slice(100), { orderingKey: 'k', transaction }),
  )
  expect(query.mock.calls.filter(([one]) => JSON.stringify(one, ['text']).includes('append'))).toHaveLength(2)
  expect(await handled()).toEqual({ default: numbers, mail: numbers })
})

it('stores nothing of a batch after a conflict or a rollback, and all of one that is not awaited', async () => {
  await using scope = new AsyncDisposableStack()
  const { bus, handled } = await open(scope, databaseKind)
  const strict = { message: -1, options: { idempotency: { key: 'once', mode: 'strict' } } } as const
  await bus.transaction(() => Promise.resolve(void sendBatch(bus, job, [strict, { message: -1 }])))
  const conflict = () =>
    expect(sendBatch(bus, job, [...entries, strict])).rejects.toMatchObject({ code: 'IDEMPOTENCY_CONFLICT' })
  await conflict()
  await bus.transaction(conflict)
  const failing = () => {
    void sendBatch(bus, job, entries)
    return Promise.reject(new Error('failed'))
  }
  await expect(bus.transaction(failing)).rejects.toThrow('failed')
  expect(await handled()).toEqual({ default: [-1, -1], mail: [-1, -1] })
})

it('takes the largest batch, with an idempotency key for each message', async () => {
  await using scope = new AsyncDisposableStack()
  const { bus } = await open(scope, databaseKind)
  const all = Array.from({ length: 10_000 }, (_, n) => ({
    message: n,
    options: { idempotency: { key: String(n) } },
  }))
  expect(new Set((await sendBatch(bus, job, all)).map(({ id }) => id)).size).toBe(10_000)
})

const once = (key: unknown, mode?: 'strict') => ({ idempotency: { key: String(key), ...(mode && { mode }) } })

it.each(['bus', 'caller'])(
  'keeps a send beside a refused batch with its key, on a client of the %s',
  async (owner) => {
    await using scope = new AsyncDisposableStack()
    const { bus, url, handled } = await open(scope, 'PostgreSQL')
    await bus.send(job, 0, once(0))
    const batch = [
      { message: 1, options: once(1) },
      { message: 2, options: once(0, 'strict') },
    ]
    const work = async (transaction: unknown) => {
      const busy = (transaction as pg.Client).query('select pg_sleep(0.05)')
      const refused = sendBatch(bus, job, batch, { transaction }).catch(String)
      await new Promise(setImmediate)
      const [{ outcome }] = await Promise.all([bus.send(job, 1, { ...once(1), transaction }), busy])
      expect(await refused).toContain('is taken')
      expect(outcome).toBe('sent')
    }
    if (owner === 'bus') await bus.transaction(work)
    else {
      const client = scope.adopt(new pg.Client(url), (own) => own.end())
      await client.connect()
      await client.query('begin')
      await work(client)
      await client.query('commit')
    }
    expect((await handled()).mail.toSorted()).toEqual([0, 1])
  },
)

it.each([1, 50])('bounds the locks of a transaction that ends with batches of %i', async (size) => {
  await using database = await server.migratedDatabase()
  const handlers = [defineHandler({ contract: job, handle: () => undefined })]
  await using bus = createBus({
    storage: postgresStorage({ connection: database.url }),
    handlers,
    logger: silentLogger,
  })
  await bus.prepare()
  await bus.transaction(async (transaction) => {
    const rest = Array.from({ length: 5100 }, (_, n) => ({ message: n, options: once(n) }))
    while (rest.length > 0) await sendBatch(bus, job, rest.splice(0, rest.length > 100 ? 1000 : size))
    const locks = await transaction.query(
      "select from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()",
    )
    expect(locks.rowCount).toBeLessThan(5010)
    const again = () => bus.send(job, 5099, once(5099))
    expect(await again()).toMatchObject({ outcome: 'alreadySent' })
    await expect(bus.transaction(again, { independent: true })).rejects.toMatchObject({
      code: 'DUPLICATE_IN_FLIGHT',
    })
  })
})

it.each([
  ['alike', {}],
  ['sent one by one', { afterMs: 1 }],
])('names the invalid entry among those that are %s', async (_, options) => {
  await using scope = new AsyncDisposableStack()
  const { bus, handled } = await open(scope, databaseKind)
  const batch = entries.with(137, { message: 137, options: { ...options, messageId: 'no UUID' } } as never)
  await expect(sendBatch(bus, job, batch)).rejects.toMatchObject({
    index: 137,
    message: expect.stringContaining('(entry at index 137)'),
  })
  expect(await handled()).toEqual({ default: [], mail: [] })
})
