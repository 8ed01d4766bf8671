import { once } from 'node:events'
import { describe, expect, it, jest } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { manualClock } from '@litebus/conformance'
import {
  defineBatchHandler,
  defineContract,
  defineHandler,
  retry,
  failureOf,
  reject,
  silentLogger,
  type LogFields,
} from '@litebus/core'
import { defineSaga } from '@litebus/saga'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { eventually, until } from '../../../support/services/eventually.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const job = defineContract<number>({ name: 'job', version: 1 })
const next = defineContract<number>({ name: 'next', version: 1 })
const nothingLeft = { unhandled: 0, unpublished: 0 }
const recorder = (seen: number[], group = 'default') =>
  defineHandler({ contract: job, group, handle: (n) => void seen.push(n) })
const endless = (attempts: number[]) =>
  defineHandler({
    contract: job,
    async handle(_, { attempt, signal }) {
      attempts.push(attempt)
      await once(signal, 'abort')
      signal.throwIfAborted()
    },
  })

describe.each(storageKinds)('in %s', (kind) => {
  async function openService() {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    return Object.assign(scope, {
      bus: (options: Partial<BusOptions<unknown>>) =>
        scope.use(createBus({ storage: data.open(), logger: silentLogger, ...options })),
    })
  }

  it('drain follows the timers and reactions that its handlers cause', async () => {
    await using service = await openService()
    const seen: number[] = []
    const bus = service.bus({
      worker: { pollMs: 60_000 },
      handlers: [
        defineHandler({ contract: job, group: 'payments', handle: () => reject({ code: 'DECLINED' }) }),
        defineHandler({
          contract: failureOf(job),
          async handle(_, { schedule }) {
            await schedule(next, 1, { key: 'k', afterMs: 0 })
          },
        }),
        defineHandler({
          contract: next,
          async handle(n, { schedule }) {
            if (seen.push(n) < 3) await schedule(next, n + 1, { key: String(n), afterMs: 0, unique: true })
          },
        }),
      ],
    })
    await bus.prepare()
    await bus.send(job, 0)
    expect([await bus.drain(), seen]).toEqual([nothingLeft, [1, 2, 3]])
  })

  it('drain counts the due timers that it leaves, but not later ones', async () => {
    await using service = await openService()
    const bus = service.bus({ handlers: [recorder([])], sendOnly: true })
    for (const [n, afterMs] of [0, 0, 3_600_000].entries())
      await bus.schedule(job, n, { key: String(n), afterMs })
    await eventually(() => expect(bus.drain()).resolves.toEqual({ unhandled: 2, unpublished: 0 }), {
      expectation: 'two due timers',
    })
  })

  const retention = { retentionMs: 0, dedupRetentionMs: 0 }
  it.each([{ worker: { retention } }, { groups: { mail: { retention } } }])(
    'drain runs all batches of the retention %j',
    async (options) => {
      await using service = await openService()
      const handlers = [recorder([], 'mail')]
      const first = service.bus({ handlers })
      await first.sendBatch(
        job,
        Array.from({ length: 1001 }, (_, message) => ({ message })),
      )
      await first.runOnce()
      await service.bus({ handlers, ...options }).drain()
      expect((await first.storage.inbox.query({})).records).toHaveLength(0)
    },
  )

  it.each([
    [undefined, 'retention is not configured'],
    [{ dedupRetentionMs: 0 }, 'lower retentionMs too'],
  ])('the retention %j deletes no payload unasked, and causes a warning', async (given, text) => {
    await using service = await openService()
    const warnings: string[] = []
    const bus = service.bus({
      handlers: [recorder([])],
      worker: { retention: given as never },
      logger: { ...silentLogger, warn: (line) => void warnings.push(line) },
    })
    const runRetention = jest.spyOn(bus.storage.inbox, 'runRetention')
    const { id } = await bus.send(job, 1)
    await bus.drain()
    await bus.drain()
    expect([(await bus.storage.inbox.get(id))?.payload, runRetention.mock.calls.length > 0]).toEqual([
      'stored',
      given !== undefined,
    ])
    // Data in memory needs no retention.
    expect(warnings.filter((line) => line.includes(text))).toHaveLength(kind === 'memory' && !given ? 0 : 1)
  })

  it('runOnce can be repeated, and leaves no instance or subscription in between', async () => {
    await using service = await openService()
    const seen: number[] = []
    const transport = memoryTransport({ broker: memoryBroker({ queues: [{ name: 'job' }] }) })
    const bus = service.bus({
      handlers: [recorder(seen)],
      transport,
      source: 'job',
      ingress: { trustTenant: true },
      sends: [job],
    })
    for (const n of [1, 2]) {
      await bus.send(job, n)
      expect(await Promise.all([bus.runOnce(), bus.runOnce()])).toEqual(
        Array(2).fill({ ...nothingLeft, unfinished: [] }),
      )
      expect([seen.length, await bus.storage.operations.instances()]).toEqual([n, []])
    }
    const sender = service.bus({ transport, sends: [job] })
    await sender.send(job, 3)
    await sender.runOnce()
    expect([seen, await transport.estimateDepth?.('job')]).toEqual([[1, 2], 1])
  })

  it('runOnce continues a saga from run to run, and deletes it after its end', async () => {
    await using service = await openService()
    const saga = defineSaga({
      state: defineContract<number>({ name: 'sum', version: 1 }),
      retentionMs: 1,
      steps: ({ start, on }) => [
        start(job, { key: () => 'k', handle: (n) => n }),
        on(next, {
          key: () => 'k',
          handle(n, sum, instance) {
            if (n === 0) instance.complete()
            return sum + n
          },
        }),
      ],
    })
    const bus = service.bus({ sagas: [saga] })
    for (const contract of [job, next]) {
      await bus.send(contract, 2)
      await bus.runOnce()
    }
    expect((await bus.readSaga(saga, 'k'))?.state).toBe(4)
    await bus.send(next, 0)
    await until(async () => {
      await bus.runOnce()
      return (await bus.readSaga(saga, 'k')) === undefined
    })
  })

  it('runOnce reports a job that does not fit, and uses its attempt, whatever the graceMs', async () => {
    await using service = await openService()
    const clock = manualClock(Date.now())
    let [isRunning, hasEnded] = [false, false]
    const handler = defineHandler({
      contract: job,
      async handle(_, { signal }) {
        isRunning = true
        await once(signal, 'abort')
        isRunning = false
        signal.throwIfAborted()
      },
    })
    const bus = service.bus({ clock, handlers: [handler], worker: { graceMs: 600_000 } })
    const { id: messageId } = await bus.send(job, 1)
    const run = bus.runOnce({ timeoutMs: 12_000 })
    void Promise.allSettled([run]).then(() => (hasEnded = true))
    // Time passes quickly only while the job runs, so that a slow store cannot use up the run.
    await until(() => clock.advance(isRunning ? 100 : 1).then(() => hasEnded))
    expect(await run).toEqual({
      unhandled: 1,
      unpublished: 0,
      unfinished: [{ messageId, contractName: 'job' }],
    })
    const { records } = await bus.storage.inbox.query({ ids: [messageId] })
    expect(records).toMatchObject([{ attempts: 1, failures: [{ code: 'ATTEMPT_INTERRUPTED' }] }])
  })

  it('a job that stops keep aborting is logged, and uses neither an attempt nor its own backoff', async () => {
    await using service = await openService()
    const attempts: number[] = []
    const warnings: (LogFields | undefined)[] = []
    const options: Partial<BusOptions<unknown>> = {
      handlers: [endless(attempts)],
      worker: { graceMs: 0, abortWaitMs: 10_000, backoff: { kind: 'fixed', initialDelayMs: 3_600_000 } },
      logger: { ...silentLogger, warn: (_, fields) => void warnings.push(fields) },
    }
    const last = service.bus(options)
    const { id: messageId } = await last.send(job, 1)
    for (const runs of [1, 2]) {
      await using bus = service.bus(options)
      await bus.start()
      await until(() => attempts.length === runs)
    }
    expect(warnings).toMatchObject([{ messageId, contractName: 'job', abortedRuns: 2 }])
    await last.start()
    await until(() => attempts.length === 3)
    expect(attempts).toEqual([1, 1, 1])
  })

  it('an aborted batch shrinks, and its rows are released together', async () => {
    await using service = await openService()
    const sizes: number[] = []
    const handler = defineBatchHandler({
      contract: job,
      async handle(items, { signal }) {
        sizes.push(items.length)
        if (items.length > 1) await once(signal, 'abort')
        signal.throwIfAborted()
      },
    })
    const options = { handlers: [handler], worker: { graceMs: 0, abortWaitMs: 10_000, concurrency: 1 } }
    await service.bus(options).sendBatch(
      job,
      Array.from({ length: 20 }, (_, message) => ({ message })),
    )
    for (const runs of [1, 2]) {
      const bus = service.bus(options)
      const release = jest.spyOn(bus.storage.inbox, 'release')
      await bus.start()
      await until(() => sizes.length === runs)
      await bus.stop()
      expect(release.mock.calls.length).toBeLessThan(5)
    }
    expect(sizes).toEqual([20, 10])
  })

  it('a bus is healthy between its runs, also if they have made dead letters', async () => {
    await using service = await openService()
    const bus = service.bus({
      handlers: [
        defineHandler({
          contract: job,
          handle: (_, { attempt }) =>
            attempt === 1
              ? retry({ code: 'FIRST', afterMs: 0 })
              : Promise.reject<undefined>(new DOMException('', 'TimeoutError')),
        }),
      ],
      worker: { maxAttempts: 2, backoff: { initialDelayMs: 3_600_000 } },
    })
    for (const n of [0, 1]) {
      await bus.send(job, n)
      expect((await bus.runOnce()).unhandled).toBe(0)
    }
    expect((await bus.health()).status).toBe('up')
  })

  it('a stop ends a run, and closes the storage', async () => {
    await using service = await openService()
    let isRunning = false
    const handler = defineHandler({
      contract: job,
      async handle(_, { stopping }) {
        isRunning = true
        await once(stopping, 'abort')
      },
    })
    const bus = service.bus({ handlers: [handler] })
    await bus.send(job, 1)
    const close = jest.spyOn(bus.storage as AsyncDisposable, Symbol.asyncDispose)
    const run = bus.runOnce({ timeoutMs: 600_000 })
    await until(() => isRunning)
    await expect(bus.drain()).rejects.toThrow('while a runOnce is in progress')
    expect((await bus.stop()).parts.map(({ name }) => name)).toContain('worker')
    expect(await run).toEqual({ ...nothingLeft, unfinished: [] })
    await expect(bus.runOnce()).rejects.toThrow('The bus has stopped')
    expect(close).toHaveBeenCalledTimes(1)
  })

  it('runOnce refuses invalid options, and a started bus', async () => {
    await using service = await openService()
    const bus = service.bus({ handlers: [recorder([])] })
    await expect(bus.runOnce({ timeoutMs: 30 })).rejects.toThrow('runOnce: expected timeoutMs')
    await expect(bus.runOnce(5000 as never)).rejects.toThrow('expected an object of options')
    await bus.start()
    await expect(bus.runOnce()).rejects.toThrow('expected a bus that is not started')
  })

  it('runOnce of a test bus runs handlers and retention', async () => {
    await using data = await testStorage(kind)
    const seen: number[] = []
    await using bus = await createTestBus({
      handlers: [recorder(seen)],
      worker: { retention },
      ...data.forTestBus(),
    })
    const { id } = await bus.send(job, 1)
    expect([await bus.runOnce(), seen]).toEqual([{ ...nothingLeft, unfinished: [] }, [1]])
    await bus.advance(1000)
    await bus.runOnce()
    expect(await bus.storage.inbox.get(id)).toBeUndefined()
  })
})
