/* A quota that `tenantLimits.overrides` looks up is exact, from the first message on and across restarts. */
import { setTimeout } from 'node:timers/promises'
import { describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, silentLogger as logger } from '@litebus/core'
import { until } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { ask, entries, paging, summarize } from '../../../support/workflows/paging.ts'

const daily = (max: number) => ({ rateLimit: { max, perMs: 100 * 86_400_000, burst: max } })
const overrides = (tenant: string) => setTimeout(20, tenant === 'paying' ? daily(12) : undefined)

describe.each(storageKinds)('a plan that is looked up, in %s', (kind) => {
  describe.each([
    ['messages', ask],
    ['steps', summarize],
  ])('for %s', (_, contract) => {
    const optionsOf = (call: () => unknown, lookUp = overrides) => ({
      logger,
      groups: { ai: { tenantLimits: { ...daily(2), overrides: lookUp } } },
      handlers: [
        paging(call, { limitsOf: 'ai' }),
        defineHandler({ contract: ask, group: 'ai', handle: () => void call() }),
      ],
    })

    it('loses no tokens and gets none at a restart, and a test bus waits for it', async () => {
      await using data = await testStorage(kind)
      let calls = 0
      {
        await using first = createBus({ ...optionsOf(() => ++calls), storage: data.open() })
        await first.start()
        await first.sendBatch(contract, entries(8), { tenantId: 'paying' })
        await until(() => calls === 8)
        await first.drain()
      }
      await using second = await createTestBus({ ...optionsOf(() => ++calls), storage: data.open() })
      await second.deliver(contract, 1, { tenantId: 'free' })
      expect(calls).toBe(9)
      await second.sendBatch(contract, entries(8), { tenantId: 'paying' })
      await second.runUntilIdle()
      expect(calls).toBe(13)
    })

    it('gives way to the common limits while it fails, and then has all tokens that were not spent', async () => {
      await using data = await testStorage(kind)
      let calls = 0
      {
        const options = optionsOf(
          () => ++calls,
          () => Promise.reject(new Error('down')),
        )
        await using first = createBus({ ...options, storage: data.open() })
        await first.start()
        await first.sendBatch(contract, entries(2), { tenantId: 'paying' })
        await until(() => calls === 2)
        await first.drain()
      }
      await using second = await createTestBus({ ...optionsOf(() => ++calls), storage: data.open() })
      await second.sendBatch(contract, entries(14), { tenantId: 'paying' })
      await second.runUntilIdle()
      expect(calls).toBe(12)
    })
  })
})
