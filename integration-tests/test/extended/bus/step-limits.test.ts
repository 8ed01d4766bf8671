import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, type BusOptions, type StepOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob, postpone, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { until } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

type Options = Omit<BusOptions<unknown>, 'storage'>
const summarize = defineJob<number>({ name: 'summarize', version: 1 })
const bill = defineJob<number>({ name: 'bill', version: 1 })
const ask = defineContract<number>({ name: 'ask', version: 1 })
const range = (length: number) => Array.from({ length }, (_, n) => n)
const entries = (length: number, message = 1) => range(length).map(() => ({ message }))
const hourMs = 3_600_000

/** The time of a test bus also runs by itself. At this rate, only `advance` brings a token. */
const hourly = { max: 1, perMs: hourMs }

/** A workflow that calls the provider once for each page. */
const paging = (
  call: () => unknown,
  options: StepOptions = {},
  { group = 'default', isParallel = false } = {},
) =>
  defineWorkflow({
    contract: summarize,
    group,
    onCancel: 'stop',
    async handle(pages, { step }) {
      const page = (n: number) => step(`page ${String(n)}`, call, options)
      if (isParallel) await Promise.all(range(pages).map(page))
      else for (const n of range(pages)) await page(n)
    },
  })

describe.each(storageKinds)('the rate limits of steps in %s', (kind) => {
  async function open(options: Options) {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const bus = scope.use(await createTestBus({ ...data.forTestBus(), logger: silentLogger, ...options }))
    return { ...bus, [Symbol.asyncDispose]: () => scope.disposeAsync() }
  }

  describe.each([
    ['a group of steps', { rateLimitOf: 'ai' }, { stepsOnly: true }, {}],
    ['a group of steps, in parallel', { rateLimitOf: 'ai' }, { stepsOnly: true }, { isParallel: true }],
    ['the own group', {}, {}, { group: 'ai' }],
    ['the own group, in parallel', {}, {}, { group: 'ai', isParallel: true }],
  ])('with the limit on %s', (_, options, group, shape) => {
    it('allow no period more than max + burst calls, and waste few tokens', async () => {
      let calls = 0
      await using bus = await open({
        groups: { ai: { ...group, rateLimit: { max: 4, perMs: hourMs, burst: 1 } } },
        handlers: [paging(() => ++calls, options, shape)],
      })
      await bus.sendBatch(summarize, entries(4, 4))
      const counts = [0]
      await bus.runUntilIdle()
      while (calls < 16 && counts.length < 25) {
        counts.push(calls)
        await bus.advance(hourMs / 4)
      }
      expect(calls).toBe(16)
      expect(Math.max(...counts.map((count, n) => count - (counts[n - 4] ?? 0)))).toBeLessThanOrEqual(5)
      expect(counts.length).toBeGreaterThanOrEqual(15)
    })

    it('hold for two instances together', async () => {
      await using scope = new AsyncDisposableStack()
      const data = scope.use(await testStorage(kind))
      const times: number[] = []
      const buses = range(2).map(() =>
        scope.use(
          createBus({
            storage: data.open(),
            logger: silentLogger,
            worker: { pollMs: 50 },
            groups: { ai: { ...group, rateLimit: { max: 20, perMs: 1000, burst: 1 } } },
            handlers: [paging(() => times.push(performance.now()), options, shape)],
          }),
        ),
      )
      for (const bus of buses) await bus.start()
      const startedAt = performance.now()
      await buses[0]?.sendBatch(summarize, entries(4, 4))
      await until(() => times.length === 16)
      // A stall can only make a call later. The burst and a borrowed token come at once.
      for (const [index, time] of times.entries())
        expect(time - startedAt).toBeGreaterThanOrEqual((index - 1) * 50)
    })
  })

  it.each(['step', 'handler'])(
    'start nothing during the hold of a %s, and count no attempt',
    async (holder) => {
      const calls: string[] = []
      const call = (from: string, attempt: number) =>
        calls.push(`${from} ${String(attempt)}`) === 1
          ? postpone({ afterMs: hourMs, holdGroup: true })
          : undefined
      await using bus = await open({
        groups: { ai: { rateLimit: { max: 1000, perMs: 1000 } } },
        handlers: [
          defineWorkflow({
            contract: summarize,
            handle: (_, { step }) =>
              step('call', ({ attempt }) => call('step', attempt), { rateLimitOf: 'ai' }),
          }),
          defineHandler({
            contract: ask,
            group: 'ai',
            transactional: true,
            handle: (_, { attempt }) => call('handler', attempt),
          }),
        ],
      })
      await bus.deliver(holder === 'step' ? summarize : ask, 0)
      await bus.sendBatch(summarize, entries(2))
      await bus.sendBatch(ask, entries(2))
      await bus.advance(hourMs / 2)
      expect(calls).toEqual([`${holder} 1`])
      await bus.advance(hourMs)
      expect(calls.slice(1).sort()).toEqual(
        ['handler 1', 'handler 1', 'step 1', 'step 1', `${holder} 1`].sort(),
      )
    },
  )

  it('leave the slots and other steps free while steps wait, and forget the turns of cancelled jobs', async () => {
    let [calls, bills] = [0, 0]
    const billing = defineWorkflow({
      contract: bill,
      async handle(_, { step }) {
        await step('bill', () => ++bills)
      },
    })
    await using bus = await open({
      groups: { ai: { stepsOnly: true, rateLimit: hourly } },
      handlers: [paging(() => ++calls, { rateLimitOf: 'ai' }), billing],
    })
    const receipts = await bus.sendBatch(summarize, entries(kind === 'memory' ? 1000 : 100))
    await bus.runUntilIdle()
    await bus.deliver(bill, 0)
    expect({ calls, bills }).toEqual({ calls: 1, bills: 1 })

    for (const { id } of receipts) await bus.jobOf(summarize, id).cancel()
    await bus.advance(hourMs + 2000)
    await bus.deliver(summarize, 1)
    expect(calls).toBe(2)
  })

  it('let costly steps and a backlog of handlers both advance', async () => {
    await using data = await testStorage(kind)
    const order: string[] = []
    const handler = defineHandler({
      contract: ask,
      group: 'ai',
      async handle(_, { send }) {
        order.push('handler')
        await send(ask, order.length)
      },
    })
    await using bus = createBus({
      storage: data.open(),
      logger: silentLogger,
      groups: { ai: { rateLimit: { max: 200, perMs: 1000, burst: 1 } } },
      handlers: [paging(() => order.push('step'), { rateLimitOf: 'ai', cost: 50 }), handler],
    })
    await bus.start()
    await bus.sendBatch(ask, entries(20))
    await bus.sendBatch(summarize, entries(4, 100))
    // Neither backlog ends, so each has to overtake the other.
    await until(() => order.join().split('step,handler').length > 3)
    expect(new Set(order)).toEqual(new Set(['handler', 'step']))
  })

  it('charge the cost of each attempt, nothing for a replay, and nothing with rateLimitOf: false', async () => {
    const calls: string[] = []
    const workflow = defineWorkflow({
      contract: summarize,
      group: 'ai',
      async handle(_, { step }) {
        await step('large', () => calls.push('large'), { cost: 3 })
        await step('free', () => calls.push('free'), { rateLimitOf: false })
        await step('small', () => calls.push('small'))
      },
    })
    await using bus = await open({ groups: { ai: { rateLimit: hourly } }, handlers: [workflow] })
    await bus.deliver(summarize, 0)
    await bus.advance(2.5 * hourMs)
    expect(calls).toEqual(['large', 'free'])
    await bus.advance(hourMs)
    expect(calls).toEqual(['large', 'free', 'small'])
  })
})

describe('the rate limits of steps', () => {
  const groups = { ai: { stepsOnly: true, rateLimit: hourly } }

  it("follow an operator's rate, also in a group without handlers", async () => {
    let calls = 0
    const handlers = [paging(() => ++calls, { rateLimitOf: 'ai' })]
    await using bus = createBus({ storage: memoryStorage(), logger: silentLogger, groups, handlers })
    await bus.start()
    const operations = createOperations({ storage: bus.storage })
    await operations.setLimits({
      group: 'ai',
      rateLimit: { max: 1000, perMs: 1000 },
      actor: 'ann',
      reason: 'new plan',
    })
    const { id } = await bus.send(summarize, 3)
    await bus.jobOf(summarize, id).wait({ timeoutMs: 30_000 })
    expect(calls).toBe(3)
  })

  it.each<[StepOptions, string]>([
    [
      { rateLimitOf: 'al' },
      'expected a group with a rateLimit in rateLimitOf of the step "page 0", found al',
    ],
    [{ rateLimitOf: 'default' }, 'found default'],
    [{ rateLimitOf: 'constructor' }, 'found constructor'],
    [{ rateLimitOf: 'ai', cost: 0 }, 'a positive number as the cost'],
    [{ rateLimitOf: 'ai', cost: Number.NaN }, 'a positive number as the cost'],
    [{ cost: 2 }, 'expected a rate limit for the cost'],
  ])('refuse %j', async (options, text) => {
    await using bus = await createTestBus({
      logger: silentLogger,
      groups,
      handlers: [paging(() => 1, options)],
    })
    await bus.deliver(summarize, 1)
    expect(await bus.deadLetters()).toMatchObject([
      { code: 'STEP_INVALID', error: expect.stringContaining(text) },
    ])
  })

  it('fail an attempt whose hold has no limit', async () => {
    const held = () => postpone({ afterMs: 0, holdGroup: true })
    const handlers = [paging(held), defineHandler({ contract: ask, handle: held })]
    await using bus = await createTestBus({ logger: silentLogger, worker: { maxAttempts: 2 }, handlers })
    await bus.deliver(summarize, 1)
    await bus.deliver(ask, 1)
    const letter = { code: 'HOLD_WITHOUT_RATE_LIMIT', error: expect.stringContaining('expected a rateLimit') }
    expect(await bus.deadLetters()).toMatchObject([letter, letter])
  })

  it.each<[NonNullable<Options['groups']>, string]>([
    [{ ai: { stepsOnly: true } }, 'expected a rateLimit in the group ai'],
    [{ ai: { stepsOnly: true, rateLimit: { max: 0, perMs: 1 } } }, 'groups.ai.rateLimit.max'],
    [{ ai: { stepsOnly: true, rateLimit: hourly, concurrency: 2 } }, 'found concurrency'],
    [{ default: { stepsOnly: true, rateLimit: hourly } }, 'since it gets messages'],
    [{ ai: { rateLimit: hourly } }, 'stepsOnly: true'],
  ])('refuse the groups %j', (given, text) => {
    expect(() => createBus({ storage: memoryStorage(), groups: given, handlers: [paging(() => 1)] })).toThrow(
      text,
    )
  })
})
