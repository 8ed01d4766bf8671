import { once } from 'node:events'
import { describe, expect, it } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { manualClock } from '@litebus/conformance'
import {
  defineBatchHandler,
  defineContract,
  defineHandler,
  postpone,
  reject,
  silentLogger,
  systemClock,
  type BatchHandlerOptions,
  type Clock,
  type HandlerResult,
} from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { eventually } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const job = defineContract<number>({ name: 'job', version: 1 })
const other = defineContract<number>({ name: 'other', version: 1 })
const effect = defineContract<number>({ name: 'effect', version: 1 })
const range = (length: number) => Array.from({ length }, (_, n) => n)

type Result = HandlerResult | Promise<HandlerResult>

interface Scenario {
  readonly count: number
  readonly keys?: number
  /** The message that has another contract. */
  readonly otherAt?: number
  readonly act?: (numbers: number[], signal: AbortSignal) => Result
  readonly handler?: Partial<BatchHandlerOptions<number>>
  readonly worker?: BusOptions<unknown>['worker']
  readonly clock?: Clock
}

describe.each(storageKinds)('a batch handler in %s', (kind) => {
  /** Commits a backlog. Each job sends an effect, which arrives only if its batch commits. */
  async function run(
    scope: AsyncDisposableStack,
    { count, keys, otherAt, act, handler, worker = {}, clock = systemClock }: Scenario,
  ) {
    const storage = scope.use(await testStorage(kind)).open()
    const calls: number[][] = []
    const effects: { n: number; tenantId: string | undefined }[] = []
    const attempts = new Set<number>()
    const handlers = [
      defineBatchHandler<number, unknown>({
        contract: job,
        ...handler,
        async handle(items, { signal }) {
          const numbers = items.map(({ message }) => message)
          calls.push(numbers)
          for (const { message, context } of items) {
            attempts.add(context.attempt)
            await context.send(effect, message, { orderingKey: 'effects' })
          }
          return act?.(numbers, signal)
        },
      }),
      defineHandler({ contract: other, handle: (n) => void calls.push([n]) }),
      defineHandler({
        contract: effect,
        group: 'effects',
        handle: (n, { tenantId }) => void effects.push({ n, tenantId }),
      }),
    ]
    const bus = scope.use(createBus({ storage, handlers, worker, clock, logger: silentLogger }))
    // A lease that runs during the commit would see only a part of the backlog.
    await bus.prepare()
    await bus.transaction(async (transaction) => {
      for (const n of range(count)) {
        const key = keys === undefined ? {} : { orderingKey: 'k', tenantId: `t${String(n % keys)}` }
        await bus.send(n === otherAt ? other : job, n, { ...key, transaction })
      }
    })
    await bus.start()
    const until = (length: number, parked = 0) =>
      eventually(
        async () => {
          expect(effects).toHaveLength(length)
          expect(await bus.storage.inbox.statusCounts()).toMatchObject({ parked, leased: 0 })
        },
        { expectation: 'the batches to end' },
      )
    const effectsOf = (tenant: string) =>
      effects.filter(({ tenantId }) => tenantId === tenant).map(({ n }) => n)
    return { bus, calls, attempts, until, effects, effectsOf }
  }

  it.each([7, 150])('fills batches of %i from one key, in order', async (maxMessages) => {
    await using scope = new AsyncDisposableStack()
    const { calls, until } = await run(scope, { count: 170, keys: 1, handler: { maxMessages } })
    await until(170)
    expect(calls.flat()).toEqual(range(170))
    expect(Math.max(...calls.map(({ length }) => length))).toBe(maxMessages)
  })

  it('does not overtake a message of its key that has another handler', async () => {
    await using scope = new AsyncDisposableStack()
    const { calls, until } = await run(scope, { count: 6, keys: 1, otherAt: 3 })
    await until(5)
    expect(calls).toEqual([[0, 1, 2], [3], [4, 5]])
  })

  it.each<[string, () => Result, number, number]>([
    ['throws', () => Promise.reject(new Error('bad')), 1, 2],
    ['is rejected', () => reject({ code: 'BAD' }), 1, 1],
    ['is postponed', () => postpone({ afterMs: 3_600_000 }), 0, 1],
  ])('isolates a message that %s, and keeps tenants and key order', async (_, fail, dead, lastAttempt) => {
    await using scope = new AsyncDisposableStack()
    const { attempts, until, effectsOf } = await run(scope, {
      count: 20,
      keys: 2,
      handler: { maxAttempts: 2, backoff: { initialDelayMs: 1 } },
      act: (numbers) => (numbers.includes(7) ? fail() : undefined),
    })
    await until(13, dead)
    expect(effectsOf('t0')).toEqual(range(10).map((n) => 2 * n))
    expect(effectsOf('t1')).toEqual([1, 3, 5])
    expect([...attempts]).toEqual(lastAttempt === 1 ? [1] : [1, 2])
  })

  it('isolates a message that hangs', async () => {
    await using scope = new AsyncDisposableStack()
    const clock = manualClock(Date.now())
    let hanging: AbortSignal | undefined
    const { bus, calls, effects, until } = await run(scope, {
      count: 4,
      clock,
      handler: { maxAttempts: 2, backoff: { initialDelayMs: 1 }, timeoutMs: 10_000 },
      worker: { abortWaitMs: 20 },
      act(numbers, signal) {
        if (!numbers.includes(2)) return undefined
        hanging = signal
        return Promise.withResolvers<undefined>().promise
      },
    })
    await eventually(
      async () => {
        // Time passes quickly only while the hanging call runs alone.
        const isAlone = effects.length === calls.filter((numbers) => !numbers.includes(2)).length
        await clock.advance(hanging?.aborted === false && isAlone ? 2000 : 10)
        expect(await bus.storage.inbox.statusCounts()).toMatchObject({ parked: 1, awaiting: 0, leased: 0 })
      },
      { expectation: 'the hanging calls to time out' },
    )
    await until(3, 1)
    expect(calls.map(({ length }) => length)).toEqual([4, 1, 1, 1, 1, 1])
  })

  it('releases a batch that a stop interrupts', async () => {
    await using scope = new AsyncDisposableStack()
    const started = Promise.withResolvers<undefined>()
    const { bus, calls } = await run(scope, {
      count: 4,
      keys: 1,
      worker: { graceMs: 1, abortWaitMs: 10_000 },
      async act(_, signal) {
        started.resolve(undefined)
        await once(signal, 'abort')
        throw new Error('interrupted')
      },
    })
    await started.promise
    expect((await bus.stop()).left).toMatchObject({ unhandled: 4 })
    expect(calls).toEqual([range(4)])
  })

  it.each([{ globalConcurrency: 3 }, { maxHeldBytes: 3 }])('stays within %j', async (worker) => {
    await using scope = new AsyncDisposableStack()
    const { calls, until } = await run(scope, { count: 9, worker })
    await until(9)
    expect(Math.max(...calls.map(({ length }) => length))).toBeLessThanOrEqual(3)
  })
})

it('completes the rest of a batch after one lease is lost', async () => {
  await using scope = new AsyncDisposableStack()
  const memory = memoryStorage()
  const inbox: typeof memory.inbox = {
    ...memory.inbox,
    async completeBatchInTransaction(leases, work) {
      await memory.inbox.release(leases.slice(3), { delayMs: 3_600_000 })
      return await memory.inbox.completeBatchInTransaction(leases, work)
    },
  }
  const calls: number[] = []
  const handlers = [defineBatchHandler({ contract: job, handle: ({ length }) => void calls.push(length) })]
  const bus = scope.use(createBus({ storage: { ...memory, inbox }, handlers, logger: silentLogger }))
  await bus.prepare()
  await bus.transaction(async (transaction) => {
    for (const n of range(4)) await bus.send(job, n, { transaction })
  })
  await bus.start()
  await eventually(
    async () => {
      expect(await inbox.statusCounts()).toMatchObject({
        awaiting: 1,
        leased: 0,
        retryScheduled: 0,
        parked: 0,
      })
    },
    { expectation: 'three messages to complete' },
  )
  expect(calls).toEqual([4, 2, 2, 1, 1])
})

it('refuses a batch handler with middleware, hooks or an invalid size', () => {
  const options = { contract: job, handle: () => undefined }
  const create = (more: Partial<BusOptions<unknown>>) => () =>
    createBus<unknown>({ storage: memoryStorage(), handlers: [defineBatchHandler(options)], ...more })
  const middleware = [() => undefined]
  expect(create({ middleware })).toThrow('skipMiddleware')
  expect(
    create({ middleware, handlers: [defineBatchHandler({ ...options, skipMiddleware: true })] }),
  ).not.toThrow()
  expect(create({ worker: { hooks: { abandon: () => undefined } } })).toThrow('expected no hooks')
  expect(() => defineBatchHandler({ ...options, maxMessages: 0 })).toThrow('maxMessages')
})
