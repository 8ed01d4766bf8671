import { AsyncLocalStorage } from 'node:async_hooks'
import { once } from 'node:events'
import { afterEach, expect, it, jest } from '@jest/globals'
import { createBus, sendBatch, type BusOptions } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  noTelemetry,
  postpone,
  reject,
  retry,
  silentLogger,
  type Telemetry,
  type TransactionalBusContext,
} from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const job = defineContract<number>({ name: 'job', version: 1 })
const numbers = Array.from({ length: 20 }, (_, n) => n)
type Context = TransactionalBusContext<PostgresTransaction>

afterEach(() => void jest.restoreAllMocks())

/** Handles a backlog in which even and odd numbers each have an ordering key. */
async function run(
  act: (n: number, context: Context) => unknown,
  options: Partial<BusOptions<PostgresTransaction>> = {},
) {
  await using database = await server.migratedDatabase()
  const handler = defineTransactionalHandler<number, PostgresTransaction>({
    contract: job,
    maxPerCommit: 20,
    async handle(n, context) {
      await context.transaction.query('insert into effects (n, attempt) values ($1, $2)', [
        n,
        context.attempt,
      ])
      return (await act(n, context)) as undefined
    },
  })
  const storage = postgresStorage({ connection: database.url })
  await using bus = createBus({ storage, handlers: [handler], logger: silentLogger, ...options })
  const query = async (text: string) => (await bus.transaction((transaction) => transaction.query(text))).rows
  await bus.prepare()
  await query('create table effects (place serial, n int, attempt int)')
  await sendBatch(
    bus,
    job,
    numbers.map((n) => ({ message: n, options: { orderingKey: String(n % 2) } })),
  )
  await bus.drain()
  const rows = await query('select n, attempt, xmin::text from effects order by n % 2, place')
  return { rows, commits: new Set(rows.map(({ xmin }) => xmin)).size }
}

it('takes 23 round trips for 20 messages', async () => {
  const query = jest.spyOn(pg.Client.prototype, 'query')
  const { rows, commits } = await run(() => undefined)
  expect([rows.length, commits]).toEqual([20, 1])
  const texts = query.mock.calls.map(([one]) => JSON.stringify(one, ['text']))
  const client = query.mock.contexts[texts.findIndex((text) => text.includes('into effects'))]
  const own = texts.filter((_, index) => query.mock.contexts[index] === client)
  const first = own.findIndex((text) => text.includes('into effects'))
  expect([own[first - 1], own[first + 21]]).toEqual([
    expect.stringContaining('begin'),
    expect.stringContaining('; commit'),
  ])
})

it('gives each message its own middleware, span and asynchronous context', async () => {
  const active = new AsyncLocalStorage<unknown>()
  const entered = new AsyncLocalStorage<unknown[]>()
  const telemetry: Telemetry = {
    ...noTelemetry,
    startSpan: (name, options) => ({
      ...noTelemetry.startSpan(name, options),
      run: (work) => active.run(options.attributes?.['messaging.message.id'], work),
    }),
  }
  const seen: unknown[] = []
  const { commits } = await run(
    (n, { messageId }) => void (seen[n] = [entered.getStore(), active.getStore() === messageId]),
    {
      telemetry,
      middleware: [
        (_, next, message) => {
          entered.enterWith([...(entered.getStore() ?? []), message])
          return next()
        },
      ],
    },
  )
  expect([commits, seen]).toEqual([1, numbers.map((n) => [[n], true])])
})

it('completes no message whose writes the next one rolled back with a savepoint of the same name', async () => {
  await using database = await server.migratedDatabase()
  let failures = 1
  const handler = defineTransactionalHandler<number, PostgresTransaction>({
    contract: job,
    maxPerCommit: 20,
    async handle(n, { transaction }) {
      await transaction.query('savepoint s').catch(() => transaction.query('rollback to s'))
      await transaction.query('insert into effects values ($1)', [n])
      if (n === 5 && failures-- > 0) await transaction.query('select 1 / 0').catch(String)
    },
  })
  const storage = postgresStorage({ connection: database.url })
  await using bus = createBus({ storage, handlers: [handler], logger: silentLogger })
  const query = async (text: string) => (await bus.transaction((transaction) => transaction.query(text))).rows
  await bus.prepare()
  await query('create table effects (n int)')
  await sendBatch(
    bus,
    job,
    numbers.map((message) => ({ message })),
  )
  await bus.drain()
  expect(await query('select n from effects order by n')).toEqual(numbers.map((n) => ({ n })))
})

it.each<[string, (context: Context) => unknown]>([
  ['throws', () => Promise.reject(new Error('bad'))],
  ['is rejected', () => reject({ code: 'BAD' })],
  ['is postponed', () => postpone({ afterMs: 3_600_000 })],
  [
    'hides a failed statement',
    async ({ transaction }) => {
      await transaction.query('select 1 / 0').catch(String)
    },
  ],
])('isolates a message that %s, in key order and without using attempts of the others', async (_, fail) => {
  const { rows } = await run((n, context) => (n === 7 ? fail(context) : undefined))
  expect(rows).toMatchObject([...numbers.filter((n) => n % 2 === 0), 1, 3, 5].map((n) => ({ n, attempt: 1 })))
})

it('starts no further message after the timeout, and then runs each alone', async () => {
  let calls = 0
  const { commits } = await run(
    async (_, { signal }) => {
      if ((calls += 1) === 1 && !signal.aborted) await once(signal, 'abort')
    },
    { worker: { executionBudgetMs: 5000 } },
  )
  expect([calls, commits]).toEqual([21, 20])
})

it.each<[string, (error: Error) => unknown]>([
  ['throws', (error) => Promise.reject(error)],
  ['replaces with its own error', () => Promise.reject(new Error('not booked'))],
  ['answers with a retry', () => retry({ code: 'BUSY' })],
])('commits each message alone after a deadlock that the handler %s', async (_, react) => {
  const warn = jest.fn()
  let calls = 0
  const { rows, commits } = await run(
    (_, { transaction }) =>
      (calls += 1) > 1
        ? undefined
        : transaction.query('do $$ begin raise deadlock_detected; end $$').catch(react),
    { logger: { ...silentLogger, warn } },
  )
  expect([commits, rows.filter(({ attempt }) => attempt === 1).length]).toEqual([20, 20])
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('maxPerCommit'), expect.anything())
})

it('serializes timers from the first message on, so that two commits cannot lock them in opposite orders', async () => {
  const storage = memoryStorage()
  const cancel = jest.spyOn(storage.timers, 'cancel')
  const handler = defineTransactionalHandler({
    contract: job,
    maxPerCommit: 2,
    handle: async (n, context) => {
      await context.cancel(job, { key: String(n) })
    },
  })
  await using bus = createBus({ storage, handlers: [handler], logger: silentLogger })
  await sendBatch(bus, job, [{ message: 1 }, { message: 2 }])
  await bus.drain()
  expect(cancel.mock.calls[0]?.[0]).toMatchObject({ isSerialized: true })
})

it('refuses the option for a plain handler, and out of range', () => {
  const define = (maxPerCommit: number) =>
    defineHandler({ contract: job, maxPerCommit, handle: () => undefined })
  expect(() => createBus({ storage: memoryStorage(), handlers: [define(2)] })).toThrow(
    'use defineTransactionalHandler',
  )
  for (const count of [0, 1001]) expect(() => define(count)).toThrow('maxPerCommit')
})
