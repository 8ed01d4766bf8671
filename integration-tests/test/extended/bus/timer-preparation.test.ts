import { afterAll, describe, expect, it } from '@jest/globals'
import { createBus, type BusStorage } from '@litebus/bus'
import { defineContract, silentLogger as logger, TransactionEndedError } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { knexStorage } from '@litebus/storage-postgres/knex'
import knex from 'knex'
import pg from 'pg'
import { encryption, keys } from '../../../support/payloads/keys.ts'
import { postgres } from '../../../support/services/index.ts'

const database = await (await postgres()).createDatabase()
const client = new pg.Client(database.url)
await client.connect()
const orm = knex({ client: 'pg', connection: database.url })
afterAll(async () => {
  await Promise.all([client.end(), orm.destroy()])
  await database[Symbol.asyncDispose]()
})
const remind = defineContract<string>({ name: 'remind', version: 1 })
let schemas = 0

async function open(kind: string, unique = false) {
  const key = Promise.withResolvers<Uint8Array | undefined>()
  const options = { connection: database.url, schema: `s${String((schemas += 1))}`, logger }
  const storage: BusStorage<unknown> =
    kind === 'memory'
      ? memoryStorage()
      : kind === 'Knex'
        ? knexStorage(postgresStorage(options))
        : postgresStorage(options)
  const bus = createBus({
    service: 'timers',
    storage,
    logger,
    sends: [remind],
    encryption: {
      ...encryption,
      keys: (id) => (id === 'slow' ? key.promise : keys.k1),
      currentKey: (tenantId = 'k1') => tenantId,
    },
  })
  await bus.start()
  const timer = { key: 'k', tenantId: 'slow' }
  return {
    [Symbol.asyncDispose]: async () => bus[Symbol.asyncDispose](),
    provide: key.resolve,
    transaction: <T>(work: (transaction: unknown) => Promise<T>) =>
      kind === 'Knex' ? orm.transaction(work) : bus.transaction(work),
    schedule: (transaction: unknown) =>
      bus.schedule(remind, '', { ...timer, afterMs: 3_600_000, unique, transaction }),
    cancel: (transaction?: unknown) => bus.cancel(remind, transaction ? { ...timer, transaction } : timer),
  }
}

describe.each(['memory', 'PostgreSQL', 'Knex'])('a timer that waits for its key, with %s', (kind) => {
  it.each([false, true])(
    'is written in its turn if its transaction has committed (unique: %s)',
    async (unique) => {
      await using bus = await open(kind, unique)
      const calls = await bus.transaction((open) =>
        Promise.resolve([bus.schedule(open), bus.cancel(open), bus.schedule(open)]),
      )
      bus.provide(keys.k2)
      expect(await Promise.all(calls)).toMatchObject([
        { outcome: 'scheduled' },
        'cancelled',
        { outcome: 'scheduled' },
      ])
      expect(await bus.cancel()).toBe('cancelled')
    },
  )

  it.each([false, true])('is dropped if its transaction has rolled back (unique: %s)', async (unique) => {
    await using bus = await open(kind, unique)
    let call: unknown
    const failing = bus.transaction((open) => {
      call = bus.schedule(open)
      return Promise.reject(new Error('undo'))
    })
    await expect(failing).rejects.toThrow('undo')
    bus.provide(keys.k2)
    await expect(call).rejects.toThrow(TransactionEndedError)
    expect(await bus.cancel()).toBe('notFound')
  })

  it.each([
    ['fulfilled', 'cancelled', keys.k2],
    ['rejected', 'notFound', undefined],
  ])('is %s before a later cancel', async (status, value, key) => {
    await using bus = await open(kind)
    const outcomes = await bus.transaction(async (open) => {
      const calls = Promise.allSettled([bus.schedule(open), bus.cancel(open)])
      await client.query('select')
      bus.provide(key)
      return calls
    })
    expect(outcomes).toMatchObject([{ status }, { value }])
    expect(await bus.cancel()).toBe('notFound')
  })
})

it('a timer that waits for its key does not join the next transaction of its client', async () => {
  await using bus = await open('PostgreSQL')
  await client.query('begin')
  const call = bus.schedule(client)
  await client.query('rollback; begin')
  bus.provide(keys.k2)
  await expect(call.finally(() => client.query('commit'))).rejects.toThrow(TransactionEndedError)
  expect(await bus.cancel()).toBe('notFound')
})
