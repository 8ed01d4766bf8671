import { describe, expect, it, jest } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { createTestBus, type TestBusOptions } from '@litebus/bus/testing'
import {
  defineContract,
  defineHandler,
  defineJob,
  postpone,
  reject,
  retry,
  silentLogger as logger,
} from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import pg from 'pg'
import { postgres } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const server = await postgres()
const hour = 3_600_000
const key = 'k'
const patiently = { timeoutMs: 20_000 }
const job = defineJob<string, string>({ name: 'job', version: 1 })
const task = defineContract<string>({ name: 'task', version: 1 })
const entriesOf = (keys: string[]) => keys.map((message) => ({ message, options: { uniqueKey: message } }))

/** Returns its payload. `broken` fails for good, and `slow` succeeds after 3.5 hours. */
const recorder = (seen: string[] = []) =>
  defineHandler({
    contract: job,
    group: 'jobs',
    handle(text, { attempt }) {
      seen.push(text)
      if (text === 'broken') return reject({ code: 'BROKEN' })
      return text === 'slow' && attempt === 1 ? retry({ code: 'BUSY', afterMs: 3.5 * hour }) : text
    },
  })

describe.each(storageKinds)('in %s', (kind) => {
  async function arrange(...more: Required<TestBusOptions<unknown>>['handlers']) {
    const scope = new AsyncDisposableStack()
    const seen: string[] = []
    const storage = scope.use(await testStorage(kind)).forTestBus()
    const bus = scope.use(await createTestBus({ handlers: [recorder(seen), ...more], ...storage }))
    return { ...bus, seen, [Symbol.asyncDispose]: () => scope.disposeAsync() }
  }

  describe.each([{ unique: true }, { maxWaitMs: 1000 }])('with %j', (rule) => {
    const options = { key, afterMs: 0, ...rule }

    it('twenty callers finish beside an open trigger, and the job runs before and after its commit', async () => {
      await using data = await testStorage(kind)
      const seen: string[] = []
      await using bus = createBus({ storage: data.open(), handlers: [recorder(seen)], logger })
      await bus.start()
      const [isHeld, end] = [Promise.withResolvers<unknown>(), Promise.withResolvers<undefined>()]
      const holding = bus.transaction(async () => {
        const receipt = await bus.schedule(job, 'import', options)
        isHeld.resolve(receipt)
        await end.promise
        return receipt
      })
      await isHeld.promise
      const call = () => bus.schedule(job, 'request', options)
      const receipts = await Promise.all(
        Array.from({ length: 20 }, (_, n) => (n % 2 ? call() : bus.transaction(call))),
      )
      await Promise.all(receipts.map(({ id }) => bus.jobOf(job, id).wait(patiently)))
      const meanwhile = new Set(seen)
      end.resolve(undefined)
      expect(await bus.jobOf(job, (await holding).id).wait(patiently)).toMatchObject({ result: 'import' })
      expect(meanwhile).toEqual(new Set(['request']))
    })

    it('a successor follows a dead letter, and is not overwritten by a retry', async () => {
      await using bus = await arrange()
      for (const text of ['broken', 'slow', 'last']) {
        await bus.schedule(job, text, options)
        await bus.advance(10)
      }
      await bus.advance(4 * hour)
      expect(bus.seen).toEqual(['broken', 'slow', 'slow', 'last'])
      expect(await bus.deadLetters()).toMatchObject([{ code: 'BROKEN' }])
    })
  })

  it('sends of a key and tenant become one job, to which each receipt leads', async () => {
    await using bus = await arrange()
    const receipts = [
      ...(await bus.sendBatch(job, entriesOf(['a', 'b', 'a']))),
      await bus.transaction(() => bus.send(job, 'joins', { uniqueKey: 'b' })),
      await bus.send(job, 'c', { uniqueKey: 'a', tenantId: 'acme' }),
    ]
    expect(receipts.map(({ outcome }) => outcome).join()).toBe('sent,sent,alreadySent,alreadySent,sent')
    expect(await Promise.all(receipts.map(({ id }) => bus.jobOf(job, id).wait(patiently)))).toMatchObject(
      ['a', 'joins', 'a', 'joins', 'c'].map((result) => ({ result })),
    )
    expect([bus.seen.length, (await bus.sent(job)).length]).toEqual([3, 3])
    expect(await bus.send(job, 'again', { uniqueKey: 'a' })).toMatchObject({ outcome: 'sent' })
  })

  it.each(['receipt', 'key'])('a job is cancelled by any %s', async (by) => {
    await using bus = await arrange()
    const send = () => bus.transaction(() => bus.send(job, '', { uniqueKey: key }))
    const [, { id }] = [await send(), await send(), await send()]
    expect(await (by === 'key' ? bus.cancel(job, { key }) : bus.jobOf(job, id).cancel())).toBe('cancelled')
    expect(await bus.jobOf(job, id).status()).toEqual({ state: 'cancelled' })
    await bus.advance(hour)
    expect(bus.seen).toEqual([])
  })

  it('sends leave one successor behind a retry, which can be cancelled in the inbox', async () => {
    await using bus = await arrange()
    for (const text of ['slow', 'cancelled', 'joins']) {
      await bus.transaction(() => bus.send(job, text, { uniqueKey: key }))
      await bus.advance(10)
    }
    expect(await bus.cancel(job, { key })).toBe('cancelled')
    await bus.advance(4 * hour)
    expect(bus.seen).toEqual(['slow', 'slow'])
  })

  it('the cancel of a job in the inbox includes a send that has just joined it', async () => {
    await using bus = await arrange()
    for (const text of ['slow', 'cancelled']) {
      await bus.send(job, text, { uniqueKey: key })
      await bus.advance(10)
    }
    const { id } = await bus.send(job, 'joins', { uniqueKey: key })
    expect(await bus.jobOf(job, id).cancel()).toBe('cancelled')
    await bus.advance(4 * hour)
    expect(bus.seen).toEqual(['slow', 'slow'])
  })

  it('calls that are not awaited take effect in their order', async () => {
    await using bus = await arrange()
    const trigger = (text: string) => bus.schedule(job, text, { key, afterMs: 0, unique: true })
    await bus.transaction(() =>
      Promise.all([trigger('cancelled'), bus.cancel(job, { key }), trigger('kept')]),
    )
    await bus.advance(10)
    expect(bus.seen).toEqual(['kept'])
  })

  it.each([
    [{}, 2],
    [{ sendKey: 'step' }, 1],
  ])('the unique send of a retried handler with %j runs %d times', async (options, runs) => {
    await using bus = await arrange(
      defineHandler({
        contract: task,
        async handle(text, { send, attempt }) {
          await send(job, text, { uniqueKey: key, ...options })
          return attempt === 1 ? retry({ code: 'AGAIN', afterMs: hour }) : undefined
        },
      }),
    )
    await bus.deliver(task, 'once')
    await bus.advance(2 * hour)
    expect(bus.seen).toHaveLength(runs)
  })

  it('each run of a postponed handler requests its job, also with a sendKey', async () => {
    const polls = ['first', 'second']
    await using bus = await arrange(
      defineHandler({
        contract: task,
        async handle(_, { send }) {
          await send(job, String(polls.shift()), { uniqueKey: key, sendKey: 'poll' })
          return polls.length > 0 ? postpone({ afterMs: hour }) : undefined
        },
      }),
    )
    await bus.send(task, '')
    await bus.advance(2 * hour)
    expect(bus.seen).toEqual(['first', 'second'])
  })

  it('a series skips overlaps, and a unique send of its key runs between its ticks', async () => {
    await using bus = await arrange()
    const set = (text: string) =>
      bus.scheduleRecurring(job, text, { key, missed: 'once', everyMs: hour, overlap: 'skip' })
    await bus.scheduleRecurring(job, '', { key, missed: 'once', everyMs: hour })
    await set('slow')
    await bus.advance(1.5 * hour)
    await set('broken')
    await bus.send(job, 'now', { uniqueKey: key })
    await bus.advance(5 * hour)
    expect(bus.seen).toEqual(['slow', 'slow', 'now', 'broken', 'broken'])
  })

  it('an operator lists, cancels and erases the triggers that no scheduler has seen', async () => {
    await using bus = await arrange()
    for (const name of 'aabb')
      await bus.schedule(job, name, { key: name, afterMs: 0, maxWaitMs: hour, correlationId: name })
    const note = { actor: 'on-call', reason: 'test' }
    const operations = createOperations({
      storage: bus.storage,
      logger,
      principal: 'on-call',
      credentials: { application: ['app'] },
    })
    expect((await operations.timers()).items).toMatchObject([{ key: 'a' }, { key: 'b' }])
    expect(await bus.storage.timers.countPending()).toEqual(new Map([['job', 2]]))
    await operations.act({ action: 'cancelTimer', contract: 'job', key: 'a' }, note)
    await operations.erase({ correlationId: 'b', cancelUnfinished: true }, note)
    await bus.advance(hour)
    expect(bus.seen).toEqual([])
  })
})

it.each(['repeatable read', 'serializable'])(
  'crossed triggers commit under %s, although their jobs ran meanwhile',
  async (level) => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await server.migratedDatabase())
    const seen: string[] = []
    const bus = scope.use(
      await createTestBus({ storage: postgresStorage({ connection: url }), handlers: [recorder(seen)] }),
    )
    const clients = [0, 1].map(() => scope.adopt(new pg.Client(url), (client) => client.end()))
    const options = (n: number) => ({ key: String(n % 2), afterMs: 0, unique: true })
    for (const n of [0, 1]) await bus.schedule(job, 'before', options(n))
    for (const client of clients) {
      await client.connect()
      await client.query(`begin isolation level ${level}; select 1`)
    }
    await bus.runUntilIdle()
    for (const round of [0, 1])
      for (const [n, transaction] of clients.entries())
        await bus.schedule(job, 'after', { ...options(n + round), transaction })
    for (const client of clients) await client.query('commit')
    await bus.runUntilIdle()
    expect(seen).toEqual(['before', 'before', 'after', 'after'])
  },
)

it('a cancel under repeatable read precedes a trigger that commits after its snapshot', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase())
  const seen: string[] = []
  const bus = scope.use(
    await createTestBus({ storage: postgresStorage({ connection: url }), handlers: [recorder(seen)] }),
  )
  const transaction = scope.adopt(new pg.Client(url), (client) => client.end())
  await transaction.connect()
  await bus.schedule(job, 'before', { key, afterMs: 0, unique: true })
  await transaction.query('begin isolation level repeatable read; select 1')
  await bus.transaction(() => bus.schedule(job, 'after', { key, afterMs: 0, unique: true }))
  await bus.cancel(job, { key, transaction })
  await transaction.query('commit')
  await bus.runUntilIdle()
  expect(seen).toEqual(['after'])
})

it('a thousand unique jobs share their statements', async () => {
  await using data = await testStorage('PostgreSQL')
  const handle = jest.fn<() => undefined>()
  await using bus = createBus({
    storage: data.open(),
    handlers: [defineHandler({ contract: task, handle })],
    logger,
  })
  await bus.prepare()
  using query = jest.spyOn(pg.Client.prototype, 'query')
  await bus.sendBatch(task, entriesOf(Array.from({ length: 2000 }, (_, n) => String(n % 1000))))
  await bus.drain()
  expect(handle).toHaveBeenCalledTimes(1000)
  expect(query.mock.calls.length).toBeLessThan(300)
})

it('warns once that the retries of a handler do not move its timer', async () => {
  const warn = jest.fn<(text: string) => void>()
  const polling = defineHandler({
    contract: task,
    async handle(_, { schedule, attempt }) {
      await schedule(job, '', { key, afterMs: hour })
      return attempt < 3 ? retry({ code: 'AGAIN', afterMs: 1 }) : undefined
    },
  })
  await using bus = await createTestBus({ handlers: [recorder(), polling], logger: { ...logger, warn } })
  await bus.deliver(task, '')
  await bus.advance(hour)
  expect(warn.mock.calls.filter(([text]) => text.includes('repeated a call of schedule'))).toHaveLength(1)
})

it('warns once that a postponed debounced job holds back its successor', async () => {
  const warn = jest.fn<(text: string) => void>()
  const handlers = [defineHandler({ contract: task, handle: () => postpone({ afterMs: hour }) })]
  await using bus = await createTestBus({ handlers, logger: { ...logger, warn } })
  await bus.schedule(task, '', { key: 'plain', afterMs: 0 })
  await bus.advance(hour)
  expect(warn).not.toHaveBeenCalled()
  await bus.schedule(task, '', { key, afterMs: 0, maxWaitMs: hour })
  await bus.advance(3 * hour)
  expect(warn.mock.calls.filter(([text]) => text.includes('later jobs of its key wait'))).toHaveLength(1)
})

describe('uniqueKey is refused', () => {
  it.each([
    [{ uniqueKey: '' }, 'found 0 characters'],
    [{ uniqueKey: key.repeat(501) }, '1 to 500 characters'],
    [{ uniqueKey: true }, 'found boolean'],
    [{ uniqueKey: undefined }, 'uniqueKey'],
    [{ uniqueKey: key, idempotency: { key } }, 'either uniqueKey or idempotency'],
    [{ uniqueKey: key, orderingKey: key }, 'either uniqueKey or orderingKey'],
    [{ uniqueKey: key, messageId: undefined }, 'undefined'],
    [{ uniqueKey: key, transaction: undefined }, 'transaction'],
    [{ uniqueKey: key, maxWaitMs: 1 }, 'maxWaitMs'],
  ])('in case %#', async (options, text) => {
    await using bus = await createTestBus({ handlers: [recorder()] })
    await expect(bus.send(job, '', options as never)).rejects.toThrow(text)
  })

  it('for an event, for another service, and for a part of a batch', async () => {
    const remote = defineContract<string>({ name: 'remote', version: 1, receiver: 'other' })
    await using bus = createBus({
      service: 'own',
      storage: memoryStorage(),
      transport: memoryTransport({ broker: memoryBroker() }),
      handlers: [recorder()],
      sends: [remote],
      logger,
    })
    await expect(bus.publish(job, '', { uniqueKey: key })).rejects.toThrow('only for send')
    await expect(bus.send(remote, '', { uniqueKey: key })).rejects.toThrow('goes to the broker')
    await expect(bus.sendBatch(job, [...entriesOf([key]), { message: '' }])).rejects.toThrow('or for none')
  })
})
