import { describe, expect, it } from '@jest/globals'
import { createBus, sendBatch } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { eventually } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const job = defineContract<string>({ name: 'job', version: 1 })
const copies = (length: number, message: string) => Array.from({ length }, () => ({ message }))

describe.each(storageKinds)('a limited group in %s', (kind) => {
  it.each([
    [{ globalConcurrency: 1 }, 'kkkkkkkk...kk'],
    [{ tenantLimits: { concurrency: 1 } }, 'kkkkkkkk'],
    [{ globalConcurrency: 1, maxPerKey: 2 }, 'kk...kkkkkkkk'],
  ])('with %j gives a key a turn of several messages', async (limits, expected) => {
    await using data = await testStorage(kind)
    let order = ''
    await using bus = createBus({
      storage: data.open(),
      logger: silentLogger,
      groups: { default: limits },
      handlers: [defineHandler({ contract: job, handle: (letter) => void (order += letter) })],
    })
    await sendBatch(bus, job, copies(10, 'k'), { tenantId: 'a', orderingKey: 'order-7' })
    await sendBatch(bus, job, copies(3, '.'), { tenantId: 'a' })
    await bus.drain()
    expect(order.slice(0, expected.length)).toBe(expected)
  })

  it.each([{}, { orderingKey: 'key' }])(
    'serves a tenant whose suspect waits for a long one: %j',
    async (key) => {
      await using data = await testStorage(kind)
      const ran: string[] = []
      const end = Promise.withResolvers<undefined>()
      await using bus = createBus({
        storage: data.open(),
        logger: silentLogger,
        groups: { default: { maxAttempts: 2, tenantLimits: { concurrency: 1 } } },
        handlers: [
          defineHandler({
            contract: job,
            handle: (tenant) => (ran.push(tenant) === 1 ? end.promise : undefined),
          }),
        ],
      })
      using cleanUp = new DisposableStack()
      cleanUp.defer(() => {
        end.resolve(undefined)
      })
      const untilRuns = (count: number) =>
        eventually(
          () => {
            expect(ran).toHaveLength(count)
          },
          { expectation: `${String(count)} runs` },
        )
      for (const tenantId of 'ab') await bus.send(job, tenantId, { tenantId, ...key })
      await bus.storage.inbox.lease({ owner: 'crashed', limit: 2, leaseMs: 1, maxAttempts: 2 })
      await bus.start()
      await untilRuns(1)
      const tenantId = ran[0] === 'a' ? 'b' : 'a'
      await sendBatch(bus, job, copies(2, 'new'), { tenantId })
      await untilRuns(3)
      end.resolve(undefined)
      await untilRuns(4)
      expect(ran.slice(1)).toEqual(['new', 'new', tenantId])
    },
  )
})
