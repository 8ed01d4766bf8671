/* What schedules and recurring timers do without the option `overlap`. */
import { describe, expect, it } from '@jest/globals'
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
      const schedules = source === 'schedule' ? [{ contract: job, message: () => '', ...series }] : []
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
})
