import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineBatchHandler, defineContract, reject, silentLogger, type MessageHandler } from '@litebus/core'
import { eventually } from '../../../support/services/index.ts'
import { testDatabase, type DatabaseOfKind } from '../../../support/storages/test-database.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const job = defineContract<number>({ name: 'job', version: 1 })
const all = [0, 1, 2, 3, 4, 5, 6, 7]

let database: DatabaseOfKind

const inserting = (after: (numbers: number[], transaction: unknown) => unknown) =>
  defineBatchHandler<number, unknown>({
    contract: job,
    async handle(items, { transaction }) {
      const numbers = items.map(({ message }) => message)
      await database.queryIn(transaction, `insert into effects values (${numbers.join('), (')})`)
      await after(numbers, transaction)
    },
  })

/** Runs eight messages, half of them with an ordering key, until each has succeeded or is a dead letter. */
async function run(handler: MessageHandler<number>) {
  await using own = await testDatabase(databaseKind)
  database = own
  const storage = database.open()
  const errors: string[] = []
  const logger = { ...silentLogger, error: (text: string) => void errors.push(text) }
  await using bus = createBus({
    storage,
    handlers: [handler],
    logger,
    worker: { maxAttempts: 2, backoff: { initialDelayMs: 1 }, onKeyDeadLetter: 'skip' },
  })
  await database.query('create table effects (n int)')
  for (const n of all) await bus.send(job, n, n < 4 ? {} : { orderingKey: 'k' })
  await bus.start()
  await eventually(
    async () => {
      expect((await storage.inbox.query({ states: ['succeeded', 'parked'] })).records).toHaveLength(8)
    },
    { expectation: 'all messages to end' },
  )
  const rows = await database.query('select n from effects order by n')
  return { effects: rows.map(({ n }) => n), parked: (await storage.inbox.statusCounts()).parked, errors }
}

it('a batch whose handler commits is not run again', async () => {
  expect(await run(inserting((_, transaction) => database.queryIn(transaction, 'commit')))).toMatchObject({
    // The storage for MySQL refuses that statement.
    effects: databaseKind === 'PostgreSQL' ? all : [],
    parked: 8,
  })
})

it('a batch whose connection is lost before the commit costs no attempt', async () => {
  const handler = inserting(
    (numbers, transaction) =>
      numbers.length > 1 &&
      database
        .queryIn(transaction, {
          postgres: 'select pg_terminate_backend(pg_backend_pid())',
          mysql: 'KILL CONNECTION_ID()',
        })
        .catch(() => undefined),
  )
  expect(await run(handler)).toMatchObject({ effects: all, parked: 0 })
})

it('an error that only batches cause is logged', async () => {
  const handler = inserting((numbers) => numbers.length > 1 && Promise.reject(new Error('too many')))
  expect(await run(handler)).toMatchObject({
    effects: all,
    errors: expect.arrayContaining([expect.stringContaining('a batch')]),
  })
})

it('batches do not bypass a wrapper around handle', async () => {
  expect(
    await run({ ...inserting(() => undefined), handle: () => reject({ code: 'FORBIDDEN' }) }),
  ).toMatchObject({ effects: [], parked: 8 })
})
