import { once } from 'node:events'
import { describe, expect, it, jest } from '@jest/globals'
import { createBus, defineWorkflow, type BusOptions } from '@litebus/bus'
import {
  defineHandler,
  defineJob,
  reject,
  retry,
  silentLogger,
  StoreUnavailableError,
  type MessageBusContext,
} from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createOperations } from '@litebus/operations'
import { encryption, secret } from '../../../support/payloads/keys.ts'
import { eventually, until } from '../../../support/services/index.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'
import { databaseKind, storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { follow, statesOf, valuesOf } from '../../../support/workflows/watching.ts'

type Options = Omit<BusOptions<unknown>, 'storage'>
const write = defineJob<number, string>({ name: 'write', version: 1 })
const part = defineJob<number, string>({ name: 'part', version: 1 })
const patiently = { timeoutMs: 60_000 }
const succeeded = { type: 'status', status: { state: 'succeeded', result: 'done' } }
const by = { actor: 'on-call', reason: 'test' }
const writing = (handle: (context: MessageBusContext, n: number) => unknown, more = {}) =>
  defineHandler({
    ...more,
    contract: write,
    handle: async (n, context) => ((await handle(context, n)) ?? 'done') as string,
  })

describe.each(storageKinds)('the output of jobs in %s', (kind) => {
  /** A service with an instance that only sends and watches. */
  async function open() {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const start = async (options: Options, storage = data.open()) => {
      const bus = scope.use(createBus({ storage, logger: silentLogger, worker: { pollMs: 50 }, ...options }))
      await bus.start()
      return bus
    }
    const client = await start({ sends: [write, part] })
    const send = async (n = 0) => {
      const { id } = await client.send(write, n)
      return { ...client.jobOf(write, id), id }
    }
    return Object.assign(scope, { data, start, client, send })
  }

  it('reaches another instance while the job runs, and resumes after any event', async () => {
    await using service = await open()
    const job = await service.send()
    const live = follow(job.watch())
    await until(() => live.events.length > 0)
    await service.start({
      handlers: [
        writing(async ({ reportOutput, reportProgress }) => {
          reportProgress(50)
          for (const value of ['a', { b: null }, 3]) {
            reportOutput(value)
            reportOutput(undefined)
            await until(() => JSON.stringify(live.values().at(-1)) === JSON.stringify(value))
          }
          await until(() => live.events.some((event) => 'status' in event && 'progress' in event.status))
          reportOutput('last')
        }),
      ],
    })
    const events = await live.ended
    expect(live.values()).toEqual(['a', { b: null }, 3, 'last'])
    expect([events[0], events.at(-1)]).toMatchObject([{ id: '0', status: { state: 'waiting' } }, succeeded])
    for (const [index, { id }] of events.entries()) {
      const rest = await follow(job.watch({ after: id })).ended
      expect(valuesOf([...events.slice(0, index + 1), ...rest])).toEqual(live.values())
      expect(statesOf(rest)).toEqual(['succeeded'])
    }
  })

  it('is reset by a retry that writes nothing, and by a retry of the failed job', async () => {
    await using service = await open()
    const job = await service.send()
    const live = follow(job.watch())
    let runs = 0
    const handler = writing(async ({ reportOutput }) => {
      runs += 1
      if (runs === 2) return retry({ code: 'SILENT', afterMs: 0 })
      if (runs === 3) await until(() => live.events.some(({ type }) => type === 'reset'))
      reportOutput(runs)
      if (runs === 1) await until(() => live.values().length > 0)
      return [retry({ code: 'AGAIN', afterMs: 0 }), undefined, reject({ code: 'BAD' })][runs - 1]
    })
    await service.start({ handlers: [handler] })
    const events = await live.ended
    expect(events.filter(({ type }) => type !== 'status')).toMatchObject([
      { values: [1] },
      { type: 'reset' },
      { values: [3] },
    ])
    expect(statesOf(events).at(-1)).toBe('failed')

    await job.retry({ actor: 'ann' })
    expect(valuesOf([...events, ...(await follow(job.watch({ after: events.at(-1)?.id })).ended)])).toEqual([
      4,
    ])
    expect(await follow(job.watch()).ended).toMatchObject([{ type: 'reset' }, { values: [4] }, succeeded])
  })

  it('gets nothing from a worker that has lost its lease', async () => {
    await using service = await open()
    const job = await service.send()
    const live = follow(job.watch())
    const handler = writing(async ({ reportOutput, signal }) => {
      reportOutput('before')
      await once(signal, 'abort')
      reportOutput('after')
    })
    const worker = await service.start({ handlers: [handler], worker: { pollMs: 50, leaseCheckMs: 100 } })
    await until(() => live.values().length > 0)
    await job.cancel()
    await worker.stop()
    expect(await follow(job.watch()).ended).toMatchObject([
      { values: ['before'] },
      { status: { state: 'cancelled' } },
    ])
  })

  if (kind === 'memory')
    it('replaces the output of a process that had the job between two leases of a stalled run', async () => {
      await using service = await open()
      const job = await service.send()
      const storage = service.data.open()
      const { inbox } = storage
      const leased: unknown[] = []
      const given = Promise.withResolvers()
      const lease: typeof inbox.lease = async (request) => {
        if (leased.length === 1) await given.promise
        const batch = await inbox.lease({ ...request, ...(leased.length === 0 && { leaseMs: 1 }) })
        leased.push(...batch.envelopes)
        return batch
      }
      // The answer that the job has no output arrives only after the run has got its second lease.
      const read: typeof inbox.jobs.read = async (ids) => {
        const records = (await inbox.jobs.read(ids)).map((record) => ({
          ...record,
          state: 'leased' as const,
        }))
        if (leased.length !== 1) return inbox.jobs.read(ids)
        const other = await eventually(
          async () => {
            const { envelopes } = await inbox.lease({
              owner: 'other',
              limit: 1,
              leaseMs: 60_000,
              maxAttempts: 9,
            })
            if (envelopes[0] === undefined) throw new Error('the lease is still held')
            return envelopes[0].lease
          },
          { expectation: 'the first lease to expire' },
        )
        await inbox.output.append([
          { lease: other, entries: [{ position: 1, step: '', size: 8, value: '["other"]' }] },
        ])
        await inbox.release([other])
        given.resolve(undefined)
        await until(() => leased.length === 2)
        return records
      }
      await service.start(
        { handlers: [writing(({ reportOutput }) => reportOutput('own'))] },
        { ...storage, inbox: { ...inbox, lease, jobs: { ...inbox.jobs, read } } },
      )
      await job.wait({ timeoutMs: 10_000 })
      expect([leased.length, valuesOf(await follow(job.watch()).ended)]).toEqual([2, ['own']])
    })

  it('keeps its steps apart, resets only a retried one, and names the children', async () => {
    await using service = await open()
    const workflow = defineWorkflow({
      contract: write,
      async handle(_, context) {
        const { step, transactionalStep, runAll } = context
        expect(() => {
          ;(context as unknown as MessageBusContext).reportOutput('replayed')
        }).toThrow('use the context of a step')
        await step('read', ({ reportOutput }) => {
          reportOutput('page')
        })
        await runAll('parts', part, [1, 2])
        await transactionalStep('sum', ({ reportOutput, attempt }) => {
          reportOutput(attempt)
          return attempt === 1 ? retry({ code: 'AGAIN', afterMs: 0 }) : undefined
        })
        return 'done'
      },
    })
    const child = defineHandler({
      contract: part,
      handle(n, { reportOutput }) {
        reportOutput(n)
        return 'done'
      },
    })
    const job = await service.send()
    const live = follow(job.watch())
    await service.start({ handlers: [workflow, child] })
    for (const events of [await live.ended, await follow(job.watch()).ended]) {
      expect([valuesOf(events, 'read'), valuesOf(events, 'sum'), events.at(-1)]).toMatchObject([
        ['page'],
        [2],
        succeeded,
      ])
      const [children, ...others] = events.filter((event) => event.type === 'children')
      expect([children?.step, others]).toEqual(['parts', []])
      const outputs = (children?.ids ?? []).map((id) => follow(service.client.jobOf(part, id).watch()).ended)
      expect((await Promise.all(outputs)).map((one) => valuesOf(one))).toEqual([[1], [2]])
    }
  })

  it('continues in the copy of each rerun', async () => {
    await using service = await open()
    let runs = 0
    await service.start({
      handlers: [
        writing(({ reportOutput }) => {
          reportOutput(++runs)
        }),
      ],
    })
    const job = await service.send()
    const events = await follow(job.watch()).ended
    for (const run of [2, 3]) {
      await service.client.storage.operations.reruns.queue(
        [job.id],
        { rerunId: uuidV7(), asNew: false, again: true },
        { ...by, subject: 'test' },
      )
      events.push(...(await follow(job.watch({ after: events.at(-1)?.id })).ended))
      expect(valuesOf(events)).toEqual([run])
    }
  })

  it('takes one write for the values of many jobs, and one read for their readers', async () => {
    await using service = await open()
    const storage = service.data.open()
    const released = Promise.withResolvers<undefined>()
    const append = storage.inbox.output.append.bind(storage.inbox.output)
    const sizes: number[] = []
    jest.spyOn(storage.inbox.output, 'append').mockImplementation(async (batches) => {
      sizes.push(batches.length)
      await released.promise
      return append(batches)
    })
    const jobs = await Promise.all(Array.from({ length: 20 }, (_, n) => service.send(n)))
    let written = 0
    const values = Array.from({ length: 500 }, (_, n) => n)
    const handler = writing(({ reportOutput }) => {
      for (const value of values) reportOutput(value)
      written += 1
    })
    await service.start({ handlers: [handler], worker: { concurrency: 20 } }, storage)
    await until(() => written === jobs.length)
    // No job ends before its output is stored.
    for (const job of jobs) expect(await job.status()).toEqual({ state: 'running' })
    released.resolve(undefined)
    for (const job of jobs) await job.wait(patiently)
    expect(sizes).toEqual([1, 20])

    const reads = jest.spyOn(service.client.storage.inbox.output, 'read')
    const readers = [...jobs, ...jobs].map((job) => follow(job.watch()).ended)
    for (const events of await Promise.all(readers)) expect(valuesOf(events)).toEqual(values)
    expect(reads.mock.calls.length).toBeLessThanOrEqual(2)
  })

  it('survives lost responses and outages of writer and reader, also beyond one page', async () => {
    await using service = await open()
    const storage = service.data.open()
    const append = storage.inbox.output.append.bind(storage.inbox.output)
    const outage = new StoreUnavailableError('down')
    jest
      .spyOn(storage.inbox.output, 'append')
      .mockRejectedValueOnce(outage)
      .mockImplementationOnce((batches) => append(batches).then(() => Promise.reject(outage)))
    jest.spyOn(service.client.storage.inbox.output, 'read').mockRejectedValueOnce(outage)
    const values = Array.from({ length: 40 }, (_, n) => String(n).padEnd(60_000))
    await service.start(
      {
        handlers: [
          writing(({ reportOutput }) => {
            values.forEach((value) => {
              reportOutput(value)
            })
          }),
        ],
      },
      storage,
    )
    const events = await follow((await service.send()).watch()).ended
    expect(valuesOf(events).join() === values.join()).toBe(true)
    expect(events.at(-1)).toMatchObject(succeeded)
  })
})

describe(`the output of jobs in the tables of ${databaseKind}`, () => {
  it('is encrypted, and ends with an erasure during writing, and with retention', async () => {
    await using database = await testDatabase(databaseKind)
    const handler = writing(async ({ reportOutput, signal }, n) => {
      reportOutput(secret)
      if (n === 0) return
      const timer = setInterval(reportOutput, 5, secret)
      await once(signal, 'abort').finally(() => {
        clearInterval(timer)
      })
      reportOutput(secret)
    })
    await using bus = createBus({
      storage: database.open(),
      logger: silentLogger,
      encryption,
      handlers: [handler],
    })
    await bus.start()
    const stored = async () =>
      (
        await database.query<{ value: unknown }>(
          `select value from ${database.table(databaseKind === 'PostgreSQL' ? 'inbox_output' : 'output')}`,
        )
      ).map(({ value }) => String(value))
    const tables = database.openTables()

    const ended = await follow(bus.jobOf(write, (await bus.send(write, 0)).id).watch()).ended
    expect(valuesOf(ended)).toEqual([secret])
    let uses = 0
    for await (const { keyId, count } of tables.operations.work.keyUses()) if (keyId === 'k1') uses += count
    // The payload, the result and the output.
    expect(uses).toBe(3)
    expect(await stored()).toEqual([expect.not.stringContaining(secret)])
    await tables.inbox.runRetention({ retentionMs: 0, dedupRetentionMs: 3_600_000 })
    expect(await stored()).toEqual([])

    const live = follow(bus.jobOf(write, (await bus.send(write, 1, { tenantId: 'acme' })).id).watch())
    await until(() => live.values().length > 1)
    const operations = createOperations({ storage: tables, credentials: { application: ['another'] } })
    await operations.erase({ tenant: 'acme', cancelUnfinished: true }, by)
    expect(statesOf(await live.ended).at(-1)).toBe('cancelled')
    await bus.stop()
    expect(await stored()).toEqual([])
  })
})
