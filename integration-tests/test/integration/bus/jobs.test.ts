import { once } from 'node:events'
import { describe, expect, it, jest } from '@jest/globals'
import { createBus, jobOf, reportProgress, sendBatch, type BusOptions } from '@litebus/bus'
import {
  defineBatchHandler,
  defineHandler,
  defineTransactionalHandler,
  defineJob,
  failureOf,
  reject,
  retry,
  silentLogger,
  StoreUnavailableError,
} from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { z } from 'zod'
import { eventually, postgres } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const server = await postgres()
const double = defineJob<number, number>({ name: 'double', version: 1 })
const doubling = defineHandler({ contract: double, handle: (n) => 2 * n })
const patiently = { timeoutMs: 60_000 }
const succeeded = (result: unknown) => ({ state: 'succeeded', result })

describe.each(storageKinds)('jobs in %s', (kind) => {
  /** A service with an instance that only sends. */
  async function open() {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const start = async (options: Omit<BusOptions<unknown>, 'storage'>) => {
      const storage = data.open()
      const bus = scope.use(createBus({ storage, logger: silentLogger, ...options }))
      await bus.start()
      return bus
    }
    const client = await start({ sends: [double] })
    const send = async (n: number, options = {}) =>
      jobOf(client, double, (await client.send(double, n, options)).id)
    return Object.assign(scope, { start, client, send })
  }

  it.each([{}, { transactional: true }, { transactional: true, maxPerCommit: 10 }, { group: 'later' }])(
    'give another instance the results and failures of a handler with %j',
    async (options) => {
      await using service = await open()
      const jobs = await Promise.all([1, 2, 3, 4].map((n) => service.send(n)))
      const outcomes = Promise.all(jobs.map((job) => job.wait(patiently)))
      const handler = defineHandler({
        ...options,
        contract: double,
        handle(n, { attempt }) {
          if (n === 2 && attempt === 1) return retry({ code: 'AGAIN', afterMs: 0 })
          return n === 4 ? reject({ code: 'BAD', reason: 'too high' }) : 2 * n
        },
      })
      await service.start({ handlers: [handler], middleware: [(_, next) => next()], worker: { pollMs: 50 } })
      const failure = { category: 'REJECTED', code: 'BAD', text: 'too high' }
      expect(await outcomes).toEqual([...[2, 4, 6].map(succeeded), { state: 'failed', failure }])
      expect(await jobs[0]?.cancel()).toBe('alreadyEnded')
    },
  )

  it('abort and roll back a cancelled job, skip a prefetched one, and continue their key', async () => {
    await using service = await open()
    const key = { orderingKey: 'k' }
    const [first, second, third, fourth] = [
      await service.send(1, key),
      await service.send(2, key),
      await service.send(3, key),
      await service.send(4, key),
    ]
    const started: number[] = []
    const handler = defineHandler({
      contract: double,
      transactional: true,
      async handle(n, context) {
        started.push(n)
        if (n === 2) await third.cancel()
        if (n > 1) return n
        await context.send(double, 99)
        for (const done of [1, 2, 3]) reportProgress(context, { done })
        await once(context.signal, 'abort')
        return n
      },
    })
    const worker = await service.start({ handlers: [handler] })
    await eventually(
      async () => {
        expect(await first.status()).toEqual({ state: 'running', progress: { done: 3 } })
      },
      { expectation: 'the latest progress' },
    )
    expect([await first.cancel(), await first.cancel()]).toEqual(['cancelled', 'cancelled'])
    const outcomes = await Promise.all([first, second, third, fourth].map((job) => job.wait(patiently)))
    expect(outcomes).toEqual([{ state: 'cancelled' }, succeeded(2), { state: 'cancelled' }, succeeded(4)])
    await worker.drain()
    expect(started).toEqual([1, 2, 4])
  })

  it('answer for unknown, purged and expired jobs, at the timeout, and on stop', async () => {
    await using service = await open()
    const { client } = service
    for (const id of [uuidV7(), 'no id']) {
      expect(await jobOf(client, double, id).wait(patiently)).toEqual({ state: 'unknown' })
      expect(await jobOf(client, double, id).cancel()).toBe('notFound')
    }
    const purged = (await service.send(1)).wait(patiently)
    await client.storage.inbox.purge({}, { all: true })
    expect(await purged).toEqual({ state: 'unknown' })

    const job = await service.send(1)
    expect(await job.wait({ timeoutMs: 1 })).toEqual({ state: 'timedOut' })
    await expect(job.wait({ ...patiently, signal: AbortSignal.abort('gone') })).rejects.toBe('gone')
    await expect(job.wait({} as never)).rejects.toThrow('expected timeoutMs')
    await service.start({ handlers: [doubling] })
    await job.wait(patiently)
    await client.storage.inbox.runRetention({ retentionMs: 0 })
    expect(await job.status()).toEqual({ state: 'noResult' })

    const late = (await service.send(1, { visibility: { afterMs: 3_600_000 } })).wait(patiently)
    await client.stop()
    expect([await late, await job.wait(patiently)]).toEqual([{ state: 'stopped' }, { state: 'stopped' }])
  })

  it.each(['default', 'named'])('follow and cancel a timer of the group %s', async (group) => {
    await using service = await open()
    const { client } = service
    await service.start({ handlers: [{ ...doubling, group }] })
    const schedule = async (afterMs: number) =>
      jobOf(client, double, (await client.schedule(double, 4, { key: 'k', afterMs, unique: true })).id)
    const late = await schedule(3_600_000)
    expect([await late.status(), await late.cancel()]).toEqual([{ state: 'waiting' }, 'cancelled'])
    expect(await client.cancel(double, { key: 'k' })).toBe('notFound')
    expect(await (await schedule(0)).wait(patiently)).toEqual(succeeded(8))
  })

  it('refuse a wait in the sending transaction, whoever has opened it', async () => {
    await using service = await open()
    const work = async (transaction: unknown) => (await service.send(1, { transaction })).wait(patiently)
    await expect(service.client.transaction(work)).rejects.toThrow('after the commit')
    await expect(service.client.storage.transaction?.(work)).rejects.toThrow('after the commit')
  })

  it('serve a thousand waiters with shared reads, through an outage', async () => {
    await using service = await open()
    const { client } = service
    const numbers = Array.from({ length: 1000 }, (_, n) => n)
    const receipts = await sendBatch(
      client,
      double,
      numbers.map((message) => ({ message })),
    )
    await (await service.start({ handlers: [doubling] })).drain()
    const read = jest
      .spyOn(client.storage.inbox.jobs, 'read')
      .mockRejectedValueOnce(new StoreUnavailableError('down'))
    const outcomes = await Promise.all(receipts.map(({ id }) => jobOf(client, double, id).wait(patiently)))
    expect(outcomes).toEqual(numbers.map((n) => succeeded(2 * n)))
    expect(read).toHaveBeenCalledTimes(2)
  })

  it('react to a message that lost its last lease, upcast, while its key is blocked', async () => {
    await using service = await open()
    const reaction = Promise.withResolvers()
    const next = defineJob<string>({ name: 'double', version: 2, upcast: { 1: String } })
    const handler = defineHandler({
      contract: failureOf(next),
      handle(failed, { attempt }) {
        if (attempt === 1) return retry({ code: 'AGAIN', afterMs: 0 })
        reaction.resolve(failed)
        return undefined
      },
    })
    await (await service.start({ handlers: [handler] })).stop()
    const { id } = await service.client.send(double, 7, { orderingKey: 'k' })
    await eventually(
      async () => {
        await service.client.storage.inbox.lease({
          owner: 'gone',
          limit: 1,
          leaseMs: 10,
          maxAttempts: 1,
          contracts: ['double'],
        })
        expect(await jobOf(service.client, double, id).status()).toMatchObject({ state: 'failed' })
      },
      { expectation: 'a dead letter' },
    )
    await service.start({ handlers: [handler] })
    expect(await reaction.promise).toMatchObject({
      message: '7',
      messageId: id,
      failure: { code: 'LEASE_EXPIRED' },
    })
  })
})

it('a transactional job needs no second connection', async () => {
  await using scope = new AsyncDisposableStack()
  const { url: connectionString } = scope.use(await server.migratedDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString, max: 1 }), (own) => own.end())
  const handlers = [{ ...doubling, transactional: true }]
  const bus = scope.use(
    createBus({ storage: postgresStorage({ pool, listen: false }), handlers, logger: silentLogger }),
  )
  await bus.start()
  expect(await jobOf(bus, double, (await bus.send(double, 1)).id).wait({ timeoutMs: 20_000 })).toEqual(
    succeeded(2),
  )
})

const dated = defineJob({ name: 'dated', version: 1, result: z.object({ at: z.coerce.date() }) })
const refused = (text: string) => ({
  failure: { code: 'RESULT_INVALID', text: expect.stringContaining(text) },
})

it.each([
  [{ at: new Date(5) }, 1, succeeded({ at: new Date(5) })],
  [{ at: 'never' }, 1, refused('invalid result')],
  [{ at: 'x'.repeat(4_200_000) }, 1, refused('a value of more than 4194304 bytes')],
  [{ at: 5 }, 'x'.repeat(70_000), succeeded({ at: new Date(5) })],
  [{ at: 5 }, new Response(), succeeded({ at: new Date(5) })],
])(
  'a transactional handler fails for its result, and never for its progress (%#)',
  async (result, progress, outcome) => {
    const handler = defineTransactionalHandler({
      contract: dated,
      maxAttempts: 1,
      handle(_, context) {
        reportProgress(context, progress)
        return result
      },
    })
    await using bus = createBus({ storage: memoryStorage(), handlers: [handler], logger: silentLogger })
    await bus.start()
    expect(await jobOf(bus, dated, (await bus.send(dated, 0)).id).wait(patiently)).toMatchObject(outcome)
  },
)

it('refuses set-ups that cannot work', () => {
  const storage = memoryStorage()
  const batch = defineBatchHandler({ contract: double, handle: () => undefined })
  expect(() => createBus({ storage, handlers: [batch] })).toThrow('use maxPerCommit')
  expect(() => jobOf(createBus({ storage, sends: [double] }), dated, uuidV7())).toThrow(
    'a job of this service',
  )
  expect(() => failureOf(failureOf(double))).toThrow('stays a dead letter')
  // @ts-expect-error -- the result has another type
  defineHandler({ contract: double, handle: () => 'two' })
  // @ts-expect-error -- the result is missing
  defineHandler({ contract: double, handle: () => undefined })
})
