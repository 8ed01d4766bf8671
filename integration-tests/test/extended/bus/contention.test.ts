import { describe, expect, it, jest } from '@jest/globals'
import { createBus, sendBatch, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, defineTransactionalHandler, retry, silentLogger } from '@litebus/core'
import {
  postgresStorage,
  type PostgresStorageOptions,
  type PostgresTransaction,
} from '@litebus/storage-postgres'
import pg from 'pg'
import { eventually, postgres, until } from '../../../support/services/index.ts'

const server = await postgres()
const job = defineContract<number>({ name: 'job', version: 1 })
const mail = defineContract<number>({ name: 'mail', version: 1 })
const range = (length: number) => Array.from({ length }, (_, n) => n)
const entriesOf = (numbers: number[]) => numbers.map((message) => ({ message }))
const later = (key: string) => ({ key, afterMs: 3_600_000 })

/** A bus with a group for mails, and a connection of another application. */
async function arrange(
  handler: NonNullable<BusOptions<PostgresTransaction>['handlers']>[number] = defineHandler({
    contract: job,
    handle: () => undefined,
  }),
  options: PostgresStorageOptions = {},
) {
  const scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase())
  const mails: number[] = []
  const warn = jest.fn()
  const logger = { ...silentLogger, warn }
  const bus = scope.use(
    createBus({
      storage: postgresStorage({ connection: url, logger, ...options }),
      handlers: [
        handler,
        defineHandler({ contract: mail, group: 'mail', handle: (n) => void mails.push(n) }),
      ],
      logger,
    }),
  )
  await bus.prepare()
  const other = scope.adopt(new pg.Client({ connectionString: url, application_name: 'importer' }), (one) =>
    one.end(),
  )
  await other.connect()
  await other.query('create table effects (n int primary key, count int default 0)')
  return { bus, mails, other, warn, [Symbol.asyncDispose]: () => scope.disposeAsync() }
}

describe('while a transaction holds locks', () => {
  it.each([1, 30])('for %i timers, only their callers wait', async (keys) => {
    await using parts = await arrange(undefined, { statementTimeoutMs: 120_000 })
    const { bus, mails, other } = parts
    await bus.start()
    await other.query('begin')
    for (const n of range(keys)) await bus.schedule(job, n, { ...later(String(n)), transaction: other })
    const blocked = Promise.allSettled(range(30).map((n) => bus.schedule(job, n, later(String(n % keys)))))
    await bus.schedule(job, 0, later('unrelated'))
    await bus.transaction(() => bus.send(mail, 1))
    await eventually(
      () => {
        expect(mails).toEqual([1])
      },
      { expectation: 'the mail to be handled' },
    )
    await other.query('commit')
    expect(await blocked).toMatchObject(range(30).map(() => ({ value: { outcome: 'rescheduled' } })))
  })

  it('the timeout of a call names the lock and its holder', async () => {
    await using parts = await arrange(undefined, { statementTimeoutMs: 6000 })
    const { bus, other } = parts
    await bus.schedule(job, 0, later('secret'))
    await other.query('begin')
    await bus.schedule(job, 0, { ...later('secret'), transaction: other })
    for (const error of await Promise.all(
      range(4).map((n) => bus.schedule(job, n, later('secret')).then(() => '', String)),
    )) {
      expect(error).toMatch(
        /timer of job.*a row lock on litebus\.timer, held by process \d+, application importer/u,
      )
      expect(error).not.toContain('secret')
    }
  })

  it('so does the timeout of a transaction that gets no connection', async () => {
    await using parts = await arrange(undefined, { connectTimeoutMs: 6000 })
    const { bus, other } = parts
    await other.query('begin; lock effects')
    const requests = range(10).map(() => bus.transaction((transaction) => transaction.query('table effects')))
    await expect(Promise.all(requests)).rejects.toThrow(
      /a lock on effects, held by process \d+, application importer/u,
    )
    await other.query('commit')
    await Promise.allSettled(requests)
  })
})

it('keeps a connection for each service on a shared pool', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase('litebus_busy'))
  const pool = scope.adopt(new pg.Pool({ connectionString: url, max: 6 }), (one) => one.end())
  const end = Promise.withResolvers<undefined>()
  const started: string[] = []
  const open = (service: string) => {
    const handle = () => {
      started.push(service)
      return end.promise
    }
    const handlers = [defineTransactionalHandler({ contract: job, handle })]
    return scope.use(
      createBus({ service, storage: postgresStorage({ pool }), handlers, logger: silentLogger }),
    )
  }
  const [busy, idle] = [open('busy'), open('idle')]
  scope.defer(() => {
    end.resolve(undefined)
  })
  await idle.drain()
  await busy.start()
  await sendBatch(busy, job, entriesOf(range(8)))
  await until(() => started.length >= 3)
  await idle.send(job, 0)
  await until(() => started.includes('idle'))
  expect(started).toEqual(['busy', 'busy', 'busy', 'idle'])
})

it('queues requests that each open an independent transaction', async () => {
  await using parts = await arrange()
  const { bus, mails } = parts
  await Promise.all(
    range(20).map((n) =>
      bus.transaction(() => bus.transaction(() => bus.send(mail, n), { independent: true })),
    ),
  )
  await bus.drain()
  expect(mails).toHaveLength(20)
})

it.each<[string, (client: Pick<pg.Client, 'query'>, text: string) => Promise<unknown>]>([
  ['promise', (client, text) => client.query(text).catch(String)],
  [
    'callback',
    (client, text) =>
      new Promise((resolve) => {
        client.query(text, resolve)
      }),
  ],
])('replaces a connection that a statement with a %s has found read-only', async (_, send) => {
  await using parts = await arrange()
  const { bus, warn } = parts
  const write = (text: string) =>
    bus.transaction((transaction) => send(transaction as Pick<pg.Client, 'query'>, text))
  await write('set default_transaction_read_only = on')
  await expect(write('insert into effects values (1)')).rejects.toThrow()
  await write('insert into effects values (1)')
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('read-only'), expect.anything())
})

describe('a shared commit', () => {
  const shared = (handle: (n: number, transaction: PostgresTransaction) => Promise<void>) =>
    defineTransactionalHandler<number, PostgresTransaction>({
      contract: job,
      maxPerCommit: 20,
      handle: (n, { transaction }) => handle(n, transaction),
    })

  it('gives up the locks of earlier messages instead of waiting for a request', async () => {
    const update = 'update effects set count = count + 1 where n = $1'
    await using parts = await arrange(
      shared(async (n, transaction) => {
        await transaction.query(update, [n])
      }),
    )
    const { bus, other, warn } = parts
    await other.query('insert into effects values (1), (2)')
    await other.query('begin')
    await other.query(update, [1])
    await sendBatch(bus, job, entriesOf([2, 1]))
    await bus.start()
    await eventually(
      () => {
        expect(warn).toHaveBeenCalledWith(expect.stringContaining('maxPerCommit'), expect.anything())
      },
      {
        expectation: 'shared commits to pause',
      },
    )
    await other.query(update, [2])
    await other.query('commit')
    await bus.drain()
    expect((await other.query('select count from effects')).rows).toEqual([{ count: 2 }, { count: 2 }])
  })

  it('stops at a raw ROLLBACK, and leaves the later messages to another transaction', async () => {
    await using parts = await arrange(
      shared(async (n, transaction) => {
        await transaction.query('insert into effects values ($1)', [n])
        if (n === 1) await transaction.query('rollback')
      }),
    )
    const { bus, other } = parts
    await sendBatch(bus, job, entriesOf(range(4)))
    await bus.drain()
    expect((await other.query('select n from effects order by n')).rows).toEqual([{ n: 2 }, { n: 3 }])
    expect(await bus.storage.inbox.statusCounts()).toMatchObject({ awaiting: 0, parked: 2 })
  })
})

it.each(['transaction', 'savepoint'])(
  'sends the follow-ups of a retried %s once in all attempts',
  async (kind) => {
    let failures = 1
    await using parts: Awaited<ReturnType<typeof arrange>> = await arrange(
      defineHandler({
        contract: job,
        async handle(n, context) {
          const write = () =>
            parts.bus.transaction(async () => {
              await context.send(mail, n)
              await context.send(mail, n)
              if (failures-- > 0) throw new Error('deadlock')
            })
          await context.send(mail, n)
          const retried = () => write().catch(write)
          await (kind === 'savepoint' ? parts.bus.transaction(retried) : retried())
          return context.attempt === 1 ? retry({ code: 'BUSY', afterMs: 0 }) : undefined
        },
      }),
    )
    const { bus, mails } = parts
    const { id } = await bus.send(job, 7)
    await bus.start()
    await eventually(
      async () => {
        expect((await bus.storage.inbox.get(id))?.state).toBe('succeeded')
      },
      {
        expectation: 'the second attempt',
      },
    )
    await bus.drain()
    expect(mails).toEqual([7, 7, 7])
  },
)
