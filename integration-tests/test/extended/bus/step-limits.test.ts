import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, type StepOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, postpone, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { until } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import {
  ask,
  bill,
  entries,
  hourly,
  hourMs,
  paging,
  range,
  summarize,
  type Options,
} from '../../../support/workflows/paging.ts'

describe.each(storageKinds)('the limits of steps in %s', (kind) => {
  async function open(options: Options) {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const bus = scope.use(await createTestBus({ ...data.forTestBus(), logger: silentLogger, ...options }))
    return { ...bus, [Symbol.asyncDispose]: () => scope.disposeAsync() }
  }

  describe.each([
    ['a group of steps', { limitsOf: 'ai' }, { stepsOnly: true }, {}],
    ['a group of steps, in parallel', { limitsOf: 'ai' }, { stepsOnly: true }, { isParallel: true }],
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
            handle: (_, { step }) => step('call', ({ attempt }) => call('step', attempt), { limitsOf: 'ai' }),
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

  it('leave the slots and other steps free while steps wait, and forget the tickets of cancelled jobs', async () => {
    let [calls, bills] = [0, 0]
    const billing = defineWorkflow({
      contract: bill,
      async handle(_, { step }) {
        await step('bill', () => ++bills)
      },
    })
    await using bus = await open({
      groups: { ai: { stepsOnly: true, rateLimit: hourly } },
      handlers: [paging(() => ++calls, { limitsOf: 'ai' }), billing],
    })
    const receipts = await bus.sendBatch(summarize, entries(kind === 'memory' ? 1000 : 100))
    await bus.runUntilIdle()
    await bus.deliver(bill, 0)
    expect({ calls, bills }).toEqual({ calls: 1, bills: 1 })

    for (const { id } of receipts) await bus.jobOf(summarize, id).cancel()
    expect(await bus.storage.inbox.limits.countTickets('ai', 10)).toBe(0)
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
      handlers: [paging(() => order.push('step'), { limitsOf: 'ai', cost: 50 }), handler],
    })
    await bus.start()
    await bus.sendBatch(ask, entries(20))
    await bus.sendBatch(summarize, entries(4, 100))
    // Neither backlog ends, so each has to overtake the other.
    await until(() => order.join().split('step,handler').length > 3)
    expect(new Set(order)).toEqual(new Set(['handler', 'step']))
  })

  it('charge the cost of each attempt, nothing for a replay, and nothing with limitsOf: false', async () => {
    const calls: string[] = []
    const workflow = defineWorkflow({
      contract: summarize,
      group: 'ai',
      async handle(_, { step }) {
        await step('large', () => calls.push('large'), { cost: 3 })
        await step('free', () => calls.push('free'), { limitsOf: false })
        await step('small', () => calls.push('small'))
      },
    })
    const rateLimit = { max: 3, perMs: 3 * hourMs, burst: 1 }
    await using bus = await open({ groups: { ai: { rateLimit } }, handlers: [workflow] })
    await bus.deliver(summarize, 0)
    await bus.advance(2.5 * hourMs)
    expect(calls).toEqual(['large', 'free'])
    await bus.advance(hourMs)
    expect(calls).toEqual(['large', 'free', 'small'])
  })

  it('fail a step whose cost can never fit before its work, and go on with the others', async () => {
    const calls: unknown[] = []
    const workflow = defineWorkflow({
      contract: summarize,
      async handle(cost, { step }) {
        await step('read', () => calls.push(cost), { limitsOf: 'ai', cost }).catch((error: unknown) => {
          calls.push((error as { code: string }).code)
        })
      },
    })
    const groups = { ai: { stepsOnly: true, rateLimit: { max: 10, perMs: hourMs } } }
    await using bus = await open({ groups, handlers: [workflow] })
    await bus.deliver(summarize, 11)
    await bus.deliver(summarize, 10)
    expect(calls).toEqual(['COST_ABOVE_LIMIT', 10])
  })

  it.each([
    ['a group of steps', { limitsOf: 'ai' }, { stepsOnly: true }, 'default'],
    ['the own group', {}, {}, 'ai'],
  ])('finish older workflows first, with the limit on %s', async (_, options, more, group) => {
    const calls: number[] = []
    const workflow = defineWorkflow({
      contract: summarize,
      group,
      async handle(n, { step }) {
        for (const page of range(3)) await step(`page ${String(page)}`, () => calls.push(n), options)
      },
    })
    await using bus = await open({ groups: { ai: { ...more, rateLimit: hourly } }, handlers: [workflow] })
    for (const n of range(3)) await bus.send(summarize, n)
    await bus.advance(9 * hourMs)
    expect(calls.slice(1)).toEqual([...calls.slice(1)].sort())
    expect(calls).toHaveLength(9)
  })

  it("serve a tenant after one call of another tenant's backlog, and an urgent job before both", async () => {
    const calls: unknown[] = []
    const workflow = defineWorkflow({
      contract: summarize,
      async handle(_, { step, tenantId }) {
        await step('call', () => calls.push(tenantId), { limitsOf: 'ai' })
      },
    })
    await using bus = await open({
      groups: { ai: { stepsOnly: true, rateLimit: hourly } },
      handlers: [workflow],
    })
    await bus.sendBatch(summarize, entries(40), { tenantId: 'large' })
    await bus.runUntilIdle()
    await bus.deliver(summarize, 0, { tenantId: 'small' })
    await bus.deliver(summarize, 0, { tenantId: 'urgent', priority: 'high' })
    await bus.advance(3.5 * hourMs)
    expect(calls.toSorted()).toEqual(['large', 'large', 'small', 'urgent'])
    expect(calls[1]).toBe('urgent')
  })

  it.each([
    ['a group of steps', { limitsOf: 'ai' }, { stepsOnly: true }, 'default'],
    ['the own group', {}, {}, 'ai'],
  ])('hold only the key of a step with holdKey, in %s', async (_, options, more, group) => {
    const calls: string[] = []
    const workflow = defineWorkflow({
      contract: summarize,
      group,
      async handle(host, { step }) {
        const limitKey = `host ${String(host)}`
        const call = () =>
          calls.push(limitKey) === 1 ? postpone({ afterMs: 600_000, holdKey: true }) : undefined
        await step('call', call, { ...options, limitKey })
      },
    })
    await using bus = await open({
      groups: { ai: { ...more, tenantLimits: { concurrency: 1 } } },
      handlers: [workflow],
    })
    for (const host of [1, 1, 2]) await bus.deliver(summarize, host)
    await bus.advance(300_000)
    expect(calls).toEqual(['host 1', 'host 2'])
    await bus.advance(310_000)
    expect(calls).toEqual(['host 1', 'host 2', 'host 1', 'host 1'])
  })

  it.each(['step', 'handler'])(
    'follow the plan of a tenant for a %s, and a change of it within a minute',
    async (user) => {
      const calls: unknown[] = []
      const paying = new Set(['rich'])
      const overrides = (tenant: string) =>
        Promise.resolve(paying.has(tenant) ? { rateLimit: { max: 1000, perMs: 1000 } } : undefined)
      const call = ({ tenantId }: { tenantId?: string }) => {
        calls.push(tenantId)
      }
      await using bus = await open({
        groups: { ai: { tenantLimits: { rateLimit: hourly, overrides } } },
        handlers: [
          defineWorkflow({
            contract: summarize,
            handle: (_, { step }) => step('call', call, { limitsOf: 'ai' }),
          }),
          defineHandler({
            contract: ask,
            group: 'ai',
            handle: (_, context) => {
              call(context)
            },
          }),
        ],
      })
      for (const tenantId of ['rich', 'poor'])
        await bus.sendBatch(user === 'step' ? summarize : ask, entries(3), { tenantId })
      await bus.advance(30_000)
      expect(calls.toSorted()).toEqual(['poor', 'rich', 'rich', 'rich'])
      paying.add('poor')
      for (let seconds = 0; seconds < 60; seconds += 10) await bus.advance(10_000)
      expect(calls).toHaveLength(6)
    },
  )

  it('hold only the limitKey of a handler with holdKey, however its messages are sent', async () => {
    const calls: number[] = []
    const handler = defineHandler({
      contract: bill,
      handle: (n) => (calls.push(n) === 1 ? postpone({ afterMs: 600_000, holdKey: true }) : undefined),
    })
    const parent = defineWorkflow({
      contract: summarize,
      async handle(_, { run }) {
        await run('child', bill, 5, { limitKey: 'busy' })
      },
    })
    await using bus = await open({
      groups: { default: { tenantLimits: { concurrency: 1 } } },
      handlers: [handler, parent],
    })
    const busy = { limitKey: 'busy', tenantId: 'acme' }
    await bus.deliver(bill, 0, busy)
    await bus.send(bill, 1, { limitKey: 'busy', tenantId: 'zenith' })
    await bus.sendBatch(bill, [
      { message: 2, options: { limitKey: 'busy' } },
      { message: 10, options: { limitKey: 'quiet' } },
    ])
    await bus.schedule(bill, 3, { ...busy, key: 'timer', afterMs: 1000 })
    await bus.send(bill, 4, { ...busy, uniqueKey: 'unique' })
    await bus.send(summarize, 0)
    await bus.send(bill, 11, { tenantId: 'acme' })
    await bus.advance(300_000)
    expect(calls.toSorted((a, b) => a - b)).toEqual([0, 10, 11])
    await bus.advance(310_000)
    expect(calls.slice(3).sort()).toEqual([0, 1, 2, 3, 4, 5])
    expect((await bus.listJobs(bill, { tenantId: 'acme' })).items).toHaveLength(4)
  })

  it('delete the ticket of a step that is aborted', async () => {
    const workflow = defineWorkflow({
      contract: summarize,
      async handle(_, { step, sleep }) {
        const deadline = new AbortController()
        void sleep('deadline', 60_000).then(() => {
          deadline.abort()
        })
        await step('first', () => 1, { limitsOf: 'ai' })
        await step('second', () => 2, { limitsOf: 'ai', signal: deadline.signal }).catch(() => undefined)
        await sleep('rest', 10 * hourMs)
      },
    })
    await using bus = await open({
      groups: { ai: { stepsOnly: true, rateLimit: hourly } },
      handlers: [workflow],
    })
    await bus.deliver(summarize, 0)
    const before = await bus.storage.inbox.limits.countTickets('ai', 10)
    await bus.advance(61_000)
    expect([before, await bus.storage.inbox.limits.countTickets('ai', 10)]).toEqual([1, 0])
  })
})

describe('the limits of steps', () => {
  const groups = { ai: { stepsOnly: true, rateLimit: hourly } }

  it.each<[StepOptions, string]>([
    [{ limitsOf: 'al' }, 'expected a group with a limit in limitsOf of the step "page 0", found al'],
    [{ limitsOf: 'default' }, 'found default'],
    [{ limitsOf: 'constructor' }, 'found constructor'],
    [{ limitsOf: 'ai', cost: 0 }, 'a positive number as the cost'],
    [{ limitsOf: 'ai', cost: Number.NaN }, 'a positive number as the cost'],
    [{ cost: 2 }, 'expected a rate limit for the cost'],
    [{ limitKey: 'a' }, 'expected tenantLimits for the limitKey'],
    [{ limitsOf: 'ai', limitKey: '' }, 'as the limitKey'],
    [{ rateLimitOf: 'ai' } as StepOptions, 'write limitsOf'],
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

  it.each(['holdGroup', 'holdKey'])('fail an attempt whose %s has no limit', async (hold) => {
    const held = () => postpone({ afterMs: 0, [hold]: true })
    const handlers = [paging(held), defineHandler({ contract: ask, handle: held })]
    await using bus = await createTestBus({ logger: silentLogger, worker: { maxAttempts: 2 }, handlers })
    await bus.deliver(summarize, 1)
    await bus.deliver(ask, 1)
    const letter = { code: 'HOLD_WITHOUT_RATE_LIMIT', error: expect.stringContaining(`for ${hold}`) }
    expect(await bus.deadLetters()).toMatchObject([letter, letter])
  })

  it('only postpone work that asks for holdKey and has no key', async () => {
    let calls = 0
    const handle = () => (++calls <= 3 ? postpone({ afterMs: 0, holdKey: true }) : undefined)
    await using bus = await createTestBus({
      logger: silentLogger,
      worker: { maxAttempts: 2, tenantLimits: { concurrency: 1 } },
      handlers: [defineHandler({ contract: ask, handle })],
    })
    await bus.deliver(ask, 1)
    expect({ calls, deadLetters: await bus.deadLetters() }).toEqual({ calls: 4, deadLetters: [] })
  })

  it.each<[NonNullable<Options['groups']>, string]>([
    [{ ai: { stepsOnly: true } }, 'or tenantLimits in the group ai'],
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
