/* What the ticks of schedules and recurring timers do while an earlier one has not ended. */
import { randomUUID } from 'node:crypto'
import { describe, expect, it, jest } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus, type TestBusOptions } from '@litebus/bus/testing'
import { defineContract, defineHandler, postpone, reject, silentLogger as logger } from '@litebus/core'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const hour = 3_600_000
const job = defineContract<string>({ name: 'job', version: 1 })
const stored = (text: string) => ({
  id: randomUUID(),
  contractName: job.name,
  contractVersion: 1,
  body: Buffer.from(JSON.stringify(text)),
})

describe.each(storageKinds)('in %s', (kind) => {
  const testBus = async (scope: AsyncDisposableStack, options: TestBusOptions<unknown>) =>
    scope.use(await createTestBus({ ...options, logger, ...scope.use(await testStorage(kind)).forTestBus() }))

  describe.each(['schedule', 'recurring timer'])('the ticks of a %s', (source) => {
    const runsOf = async (options: { overlap?: 'allow' }): Promise<number[]> => {
      await using scope = new AsyncDisposableStack()
      const [ids, runs]: [string[], number[]] = [[], []]
      const handler = defineHandler({
        contract: job,
        handle(_, { messageId }) {
          if (!ids.includes(messageId)) ids.push(messageId)
          runs.push(ids.indexOf(messageId))
          if (runs.length === 1) return postpone({ afterMs: 1.5 * hour })
          return messageId === ids[0] ? reject({ code: 'BROKEN' }) : undefined
        },
      })
      const series = { cron: '0 * * * *', ...options }
      const schedules =
        source === 'schedule'
          ? [{ contract: job, message: () => '', missed: 'once' as const, ...series }]
          : []
      const bus = await testBus(scope, { handlers: [handler], schedules })
      if (source !== 'schedule') await bus.scheduleRecurring(job, '', { key: 'k', missed: 'once', ...series })
      await bus.advance(4 * hour)
      return runs.slice(0, 3)
    }

    it('wait for the previous one, but not for its dead letter', async () => {
      expect(await runsOf({})).toEqual([0, 0, 1])
    })

    it('overlap if that is allowed', async () => {
      expect(await runsOf({ overlap: 'allow' })).toEqual([0, 1, 0])
    })

    /** Runs an hourly series with `missed: 'all'` and `overlap: 'skip'` whose first tick is held for four hours. */
    const afterHold = async (hold: 'delayed' | 'released', firstTakesMs: number): Promise<number> => {
      await using scope = new AsyncDisposableStack()
      const ids = new Set<string>()
      const handler = defineHandler({
        contract: job,
        handle: (_, { messageId }) =>
          !ids.has(messageId) && ids.add(messageId).size === 1
            ? postpone({ afterMs: firstTakesMs })
            : undefined,
      })
      const first = (new Date().getUTCHours() + 2) % 24
      const hours = [0, 1, 2, 3, 4, 5].map((n) => (first + n) % 24)
      const series = { cron: `0 ${hours.join()} * * *`, missed: 'all', overlap: 'skip' } as const
      const schedules = source === 'schedule' ? [{ contract: job, message: () => '', ...series }] : []
      const data = scope.use(await testStorage(kind)).forTestBus()
      const bus = scope.use(await createTestBus({ ...data, handlers: [handler], schedules, logger }))
      if (source !== 'schedule') await bus.scheduleRecurring(job, '', { key: 'k', ...series })
      // The worker gets no rows, as in a pause or behind a backlog.
      const { inbox } = bus.storage
      const lease = inbox.lease.bind(inbox)
      const held = jest.spyOn(inbox, 'lease').mockImplementation(async (request) => {
        const { envelopes } = hold === 'released' ? await lease(request) : { envelopes: [] }
        await inbox.release(envelopes.map((one) => one.lease))
        return { envelopes: [], parked: 0, more: false }
      })
      await bus.advance(5.5 * hour - (bus.now().getTime() % hour))
      held.mockRestore()
      await bus.advance(8 * hour)
      return ids.size
    }

    it.each(['delayed', 'released'] as const)(
      "with missed: 'all' are not omitted behind one that was %s without a start",
      async (hold) => {
        expect(await afterHold(hold, 0)).toBe(6)
      },
    )

    it("with missed: 'all' are omitted while any earlier one is running", async () => {
      expect(await afterHold('delayed', hour)).toBe(5)
    })
  })

  describe('a recurring timer', () => {
    const reader = (seen: string[]) =>
      defineHandler({ contract: job, handle: (text) => void seen.push(text) })

    it.each([
      ['all', 'wait', 4],
      ['all', 'skip', 4],
      ['once', 'wait', 1],
      ['skip', 'wait', 0],
    ] as const)(
      'with missed: %s and overlap: %s runs %i of four ticks after a downtime',
      async (missed, overlap, count) => {
        await using scope = new AsyncDisposableStack()
        const seen: string[] = []
        const bus = await testBus(scope, { handlers: [reader(seen)] })
        const series = { recurrence: 'every 3600000 ms', ...(overlap === 'skip' && { skipsOverlap: true }) }
        // The catching up of the first series starts behind the due time of the second.
        for (const [key, tickAt] of [
          ['a', Date.now() - 3.9 * hour],
          ['b', Date.now() - 3.1 * hour],
        ] as const) {
          const message = { ...stored(key), headers: { 'missed-ticks': missed } }
          await bus.storage.timers.set({
            key,
            message,
            due: { at: new Date(tickAt) },
            series: { ...series, tickAt },
          })
        }
        await bus.runUntilIdle()
        expect(seen.sort().join('')).toBe('a'.repeat(count) + 'b'.repeat(count))
      },
    )

    it("with missed: 'skip' runs a tick that an operator has postponed", async () => {
      await using scope = new AsyncDisposableStack()
      const seen: string[] = []
      const bus = await testBus(scope, { handlers: [reader(seen)] })
      const message = { ...stored('moved'), headers: { 'missed-ticks': 'skip' } }
      const series = { recurrence: 'every 3600000 ms', tickAt: Date.now() - hour / 2 }
      await bus.storage.timers.set({ key: 'k', message, due: { afterMs: 0 }, series })
      await bus.runUntilIdle()
      expect(seen).toEqual(['moved'])
    })

    it.each([
      ['all', ['basic', 'basic', 'basic', 'pro', 'pro']],
      ['once', ['basic', 'basic', 'pro']],
      ['release 2.0', ['basic', 'basic', 'basic', 'basic', 'basic']],
    ] as const)('of %s runs %j behind a slow tick', async (missed, expected) => {
      await using scope = new AsyncDisposableStack()
      const seen: string[] = []
      let hasWaited = false
      const handler = defineHandler({
        contract: job,
        handle(text) {
          if (hasWaited) return void seen.push(text)
          hasWaited = true
          return postpone({ afterMs: 4.25 * hour })
        },
      })
      const bus = await testBus(scope, { handlers: [handler] })
      const set = async (text: string) => {
        if (missed !== 'release 2.0')
          await bus.scheduleRecurring(job, text, { key: 'k', everyMs: hour, missed })
      }
      const series = { recurrence: 'every 3600000 ms', tickAt: Date.now() + hour }
      await bus.storage.timers.set({ key: 'k', message: stored('basic'), due: { afterMs: hour }, series })
      await set('basic')
      await bus.advance(2.5 * hour)
      await set('basic')
      await bus.advance(hour)
      await set('pro')
      await bus.advance(2 * hour)
      expect(seen).toEqual(expected)
    })
  })

  describe('behind a first tick that takes four and a half hours', () => {
    type Source = 'all' | 'once' | 'series' | 'series of all'
    type Handlers = NonNullable<TestBusOptions<unknown>['handlers']>
    const hourOf = (headers: Readonly<Record<string, string>>) =>
      Number(headers['scheduled-at']?.slice(11, 13))
    let now = Date.now
    const runHours = async (
      source: Source,
      handlers: Handlers,
      overlap: 'wait' | 'allow' | 'skip' = 'wait',
    ) => {
      await using scope = new AsyncDisposableStack()
      // The first tick is at least an hour away, so that none comes during the setup.
      const first = (new Date().getUTCHours() + 2) % 24
      const series = { cron: `0 ${[0, 1, 2, 3, 4, 5].map((n) => (first + n) % 24).join()} * * *`, overlap }
      const isSeries = source.startsWith('series')
      const missed = source.endsWith('all') ? ('all' as const) : ('once' as const)
      const schedules = isSeries ? [] : [{ contract: job, message: () => '', missed, ...series }]
      const bus = await testBus(scope, { handlers, schedules })
      now = () => bus.now().getTime()
      if (isSeries) await bus.scheduleRecurring(job, '', { key: 'k', missed, ...series })
      await bus.advance(12 * hour)
      return (hours: number[]) => hours.map((one) => (one - first + 24) % 24)
    }

    it.each([
      ['all', [0, 1, 2, 3, 4, 5]],
      ['once', [0, 1, 5]],
      ['series', [0, 1, 5]],
      ['series of all', [0, 1, 2, 3, 4, 5]],
    ] as const)('%s runs the ticks %j in the slow group, and each tick in another', async (source, ticks) => {
      const [slow, quick]: [number[], number[]] = [[], []]
      let hasWaited = false
      const numbered = await runHours(source, [
        defineHandler({
          contract: job,
          group: 'quick',
          handle: (_, { headers }) => void quick.push(hourOf(headers)),
        }),
        defineHandler({
          contract: job,
          handle(_, { headers }) {
            if (hasWaited) return void slow.push(hourOf(headers))
            hasWaited = true
            return postpone({ afterMs: 4.5 * hour })
          },
        }),
      ])
      expect([numbered(slow), numbered(quick)]).toEqual([ticks, [0, 1, 2, 3, 4, 5]])
    })

    it.each([
      ['all', 'wait', [0, 1, 2, 3, 4, 5]],
      ['series of all', 'wait', [0, 1, 2, 3, 4, 5]],
      ['all', 'skip', [0]],
      ['series of all', 'skip', [0]],
    ] as const)('%s with overlap: %s waits out an outage, and runs %j', async (source, overlap, ticks) => {
      const billed: number[] = []
      let firstAt: string | undefined
      const handler = defineHandler({
        contract: job,
        handle(_, { headers }) {
          if (now() < Date.parse((firstAt ??= headers['scheduled-at'] ?? '')) + 5.5 * hour)
            throw Object.assign(new Error('down'), { code: 'ECONNREFUSED' })
          billed.push(hourOf(headers))
        },
      })
      expect((await runHours(source, [handler], overlap))(billed)).toEqual(ticks)
    })

    it.each([
      ['once', 'allow', [0, 1, 2, 3, 4, 5]],
      ['series', 'allow', [0, 1, 2, 3, 4, 5]],
      ['once', 'wait', [0, 1, 5]],
      ['series', 'wait', [0, 1, 5]],
    ] as const)('a sleeping workflow stands for no later tick: %s, %s', async (source, overlap, ticks) => {
      const billed: number[] = []
      const workflow = defineWorkflow({
        contract: job,
        async handle(_, { step, sleep, headers }) {
          const count = await step('bill', () => billed.push(hourOf(headers)))
          if (count === 1) await sleep('grace', 4.5 * hour)
        },
      })
      expect((await runHours(source, [workflow], overlap))(billed)).toEqual(ticks)
    })
  })
})
