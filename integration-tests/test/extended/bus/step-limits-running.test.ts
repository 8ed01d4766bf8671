import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, type StepOptions } from '@litebus/bus'
import { defineHandler, postpone, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { until } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import {
  ask,
  bill,
  entries,
  hourly,
  paging,
  summarize,
  type Options,
} from '../../../support/workflows/paging.ts'

describe.each(storageKinds)('the limits of steps on a running bus in %s', (kind) => {
  it.each<[string, NonNullable<Options['groups']>, StepOptions, boolean]>([
    ['the limiting group', { ai: { stepsOnly: true, globalConcurrency: 1 } }, { limitsOf: 'ai' }, true],
    [
      'a key',
      { ai: { stepsOnly: true, tenantLimits: { concurrency: 1 } } },
      { limitsOf: 'ai', limitKey: 'a' },
      true,
    ],
    ['the own group', { default: { globalConcurrency: 1 } }, { limitsOf: 'default' }, true],
    [
      'the own group with a rate',
      { default: { globalConcurrency: 1, rateLimit: { max: 50, perMs: 1000 } } },
      {},
      true,
    ],
    ['a key of the own group', { default: { tenantLimits: { concurrency: 1 } } }, { limitKey: 'a' }, true],
    [
      'the group of the workflow',
      { default: { globalConcurrency: 1 }, ai: { stepsOnly: true, rateLimit: { max: 50, perMs: 1000 } } },
      { limitsOf: 'ai' },
      false,
    ],
  ])(
    'finish all jobs one call at a time on two instances, with a concurrency of 1 on %s',
    async (_, groups, options, isParallel) => {
      await using scope = new AsyncDisposableStack()
      const data = scope.use(await testStorage(kind))
      const seen = { running: 0, most: 0, calls: 0 }
      const call = async () => {
        seen.most = Math.max(seen.most, ++seen.running)
        await delay(20)
        seen.running -= 1
        seen.calls += 1
      }
      const handlers = [paging(call, options, { isParallel })]
      const start = async () => {
        const bus = createBus({
          storage: data.open(),
          logger: silentLogger,
          worker: { pollMs: 50 },
          groups,
          handlers,
        })
        await scope.use(bus).start()
        return bus
      }
      const [bus] = [await start(), await start()]
      for (const { id } of await bus.sendBatch(summarize, entries(4, 3)))
        expect(await bus.jobOf(summarize, id).wait({ timeoutMs: 60_000 })).toMatchObject({
          state: 'succeeded',
        })
      expect(seen).toEqual({ running: 0, most: 1, calls: 12 })
    },
  )

  it.each([{ globalConcurrency: 1 }, { tenantLimits: { concurrency: 1 } }])(
    "need few runs if two groups with %j use each other's limits",
    async (limit) => {
      await using data = await testStorage(kind)
      const seen = { runs: 0, running: 0, most: 0, calls: 0 }
      const call = async () => {
        seen.most = Math.max(seen.most, ++seen.running)
        await delay(20)
        seen.running -= 1
        seen.calls += 1
      }
      const calling = (contract: typeof bill, group: string, limitsOf: string) =>
        defineWorkflow({
          contract,
          group,
          async handle(_, { step }) {
            seen.runs += 1
            await step('write', call, { limitsOf })
          },
        })
      await using bus = createBus({
        storage: data.open(),
        logger: silentLogger,
        groups: { crm: limit, erp: limit },
        handlers: [calling(summarize, 'erp', 'crm'), calling(bill, 'crm', 'erp')],
      })
      await bus.start()
      await bus.transaction(async () => {
        for (const job of [summarize, bill]) await bus.sendBatch(job, entries(5), { tenantId: 'acme' })
      })
      // A job needs one run to get its ticket and one for its step. It can lose further ones in races.
      const maxRuns = 40
      await until(() => seen.calls === 10 || seen.runs > maxRuns)
      expect(seen.runs).toBeLessThanOrEqual(maxRuns)
      expect(seen.most).toBe(1)
    },
  )

  it('let steps and a backlog of handlers share one slot', async () => {
    await using data = await testStorage(kind)
    const order: string[] = []
    const handler = defineHandler({
      contract: ask,
      group: 'ai',
      async handle(_, { send }) {
        order.push('handler')
        await send(ask, 0)
      },
    })
    await using bus = createBus({
      storage: data.open(),
      logger: silentLogger,
      groups: { ai: { globalConcurrency: 1 } },
      handlers: [paging(() => order.push('step'), { limitsOf: 'ai' }), handler],
    })
    await bus.start()
    await bus.sendBatch(ask, entries(5))
    await bus.sendBatch(summarize, entries(4, 200))
    await until(() => order.join().split('step,handler').length > 4)
    expect(order.filter((one) => one === 'step').length).toBeLessThan(800)
  })

  it('are worked off by drain, as far as their turns come in time', async () => {
    await using data = await testStorage(kind)
    let calls = 0
    await using bus = createBus({
      storage: data.open(),
      logger: silentLogger,
      groups: { ai: { stepsOnly: true, globalConcurrency: 1, rateLimit: { max: 5, perMs: 1000 } } },
      handlers: [paging(() => ++calls, { limitsOf: 'ai' })],
    })
    await bus.start()
    await bus.sendBatch(summarize, entries(3, 2))
    await bus.drain(60_000)
    expect(calls).toBe(6)
  })

  it.each(['step', 'handler'])(
    'name the hold of a %s and its end, report no stall, and end it with resume',
    async (holder) => {
      await using data = await testStorage(kind)
      let calls = 0
      const call = () => (++calls === 1 ? postpone({ afterMs: 600_000, holdGroup: true }) : undefined)
      await using bus = createBus({
        storage: data.open(),
        logger: silentLogger,
        groups: { ai: { globalConcurrency: 5, stepsOnly: holder === 'step' } },
        handlers: [
          holder === 'step'
            ? paging(call, { limitsOf: 'ai' })
            : defineHandler({ contract: summarize, group: 'ai', handle: call }),
        ],
      })
      await bus.start()
      const operations = createOperations({ storage: bus.storage })
      const group = async () => (await operations.groups('inbox')).find((one) => one.group === 'ai')
      await bus.send(summarize, 1)
      await until(async () => (await group())?.heldUntil !== undefined)
      const { id } = await bus.send(summarize, 1)
      const held = await group()
      expect(held).toMatchObject({ instances: 1, waitsFor: 'hold', limits: { globalConcurrency: 5 } })
      const reasonOf = async () => (await operations.message('inbox', id))?.reason
      const text = `The group ai is held until ${String(held?.heldUntil?.toISOString())}`
      await until(async () => (await reasonOf())?.text.includes(text) === true)
      expect((await reasonOf())?.remedy).toBeUndefined()
      await operations.resume({ group: 'ai', actor: 'ann', reason: 'the provider is back' })
      await until(() => calls === 2)
    },
  )

  it('keep a hold when an operator lifts the last limit', async () => {
    await using data = await testStorage(kind)
    let calls = 0
    const handle = () => (++calls === 1 ? postpone({ afterMs: 600_000, holdGroup: true }) : undefined)
    await using bus = createBus({
      storage: data.open(),
      logger: silentLogger,
      groups: { ai: { globalConcurrency: 1 } },
      handlers: [defineHandler({ contract: summarize, group: 'ai', handle })],
    })
    await bus.start()
    await bus.sendBatch(summarize, entries(2, 1))
    const operations = createOperations({ storage: bus.storage })
    const group = async () => (await operations.groups('inbox')).find((one) => one.group === 'ai')
    await until(async () => (await group())?.heldUntil !== undefined)
    const change = { group: 'ai', actor: 'ann', reason: 'a new plan' }
    await operations.setLimits({ ...change, globalConcurrency: false })
    await until(async () => (await group())?.limits?.globalConcurrency === undefined)
    await bus.drain(500)
    expect(calls).toBe(1)
    expect((await group())?.heldUntil).toBeDefined()
    await operations.resume(change)
    await until(() => calls === 2)
  })

  it("stop during an operator's pause, and follow a raised limit although they already wait", async () => {
    await using data = await testStorage(kind)
    let calls = 0
    await using bus = createBus({
      storage: data.open(),
      logger: silentLogger,
      groups: { ai: { stepsOnly: true, rateLimit: hourly } },
      handlers: [paging(() => ++calls, { limitsOf: 'ai' })],
    })
    await bus.start()
    await bus.sendBatch(summarize, entries(3, 2))
    await bus.drain()
    const operations = createOperations({ storage: bus.storage })
    const change = { group: 'ai', actor: 'ann', reason: 'a new plan' }
    await expect(operations.setLimits({ ...change, concurrency: 20 })).rejects.toThrow('has only steps')
    await operations.pause(change)
    await operations.setLimits({ ...change, rateLimit: { max: 1000, perMs: 1000 } })
    await bus.drain()
    expect(calls).toBe(1)
    await operations.resume(change)
    await until(() => calls === 6)
  })
})
