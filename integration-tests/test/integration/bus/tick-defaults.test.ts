/* What the ticks of schedules and recurring timers do while an earlier one has not ended. */
import { describe, expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus, type TestBusOptions } from '@litebus/bus/testing'
import { defineContract, defineHandler, postpone, reject, silentLogger as logger } from '@litebus/core'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const hour = 3_600_000
const job = defineContract<string>({ name: 'job', version: 1 })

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
      if (source !== 'schedule') await bus.scheduleRecurring(job, '', { key: 'k', ...series })
      await bus.advance(4 * hour)
      return runs.slice(0, 3)
    }

    it('wait for the previous one, but not for its dead letter', async () => {
      expect(await runsOf({})).toEqual([0, 0, 1])
    })

    it('overlap if that is allowed', async () => {
      expect(await runsOf({ overlap: 'allow' })).toEqual([0, 1, 0])
    })
  })

  describe('behind a first tick that takes four and a half hours', () => {
    type Source = 'all' | 'once' | 'series'
    type Handlers = NonNullable<TestBusOptions<unknown>['handlers']>
    const hourOf = (headers: Readonly<Record<string, string>>) =>
      Number(headers['scheduled-at']?.slice(11, 13))
    const runHours = async (source: Source, handlers: Handlers, overlap: 'wait' | 'allow' = 'wait') => {
      await using scope = new AsyncDisposableStack()
      // The first tick is at least an hour away, so that none comes during the setup.
      const first = (new Date().getUTCHours() + 2) % 24
      const series = { cron: `0 ${[0, 1, 2, 3, 4, 5].map((n) => (first + n) % 24).join()} * * *`, overlap }
      const schedules =
        source === 'series' ? [] : [{ contract: job, message: () => '', missed: source, ...series }]
      const bus = await testBus(scope, { handlers, schedules })
      if (source === 'series') await bus.scheduleRecurring(job, '', { key: 'k', ...series })
      await bus.advance(12 * hour)
      return (hours: number[]) => hours.map((one) => (one - first + 24) % 24)
    }

    it.each([
      ['all', [0, 1, 2, 3, 4, 5]],
      ['once', [0, 1, 5]],
      ['series', [0, 1, 5]],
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
