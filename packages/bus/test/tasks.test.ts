import { expect, it, jest } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { createBus } from '../src/index.ts'

it('timers, pauses and the heartbeat do not wait for housekeeping that hangs', async () => {
  const clock = manualClock()
  const storage = memoryStorage({ clock })
  const hang = jest.fn(() => Promise.withResolvers<never>().promise)
  Object.assign(storage.inbox, { runRetention: hang })
  Object.assign(storage.timers, { prune: hang })
  const remind = defineContract<string>({ name: 'remind', version: 1 })
  const handle = jest.fn(() => undefined)
  await using bus = createBus({
    storage,
    clock,
    logger: silentLogger,
    handlers: [defineHandler({ contract: remind, handle })],
  })
  await bus.start()
  await bus.schedule(remind, '', { key: 'a', afterMs: 120_000 })
  await clock.advance(120_100)
  expect(hang).toHaveBeenCalledTimes(2)
  expect(handle).toHaveBeenCalledTimes(1)

  await storage.control.record({ state: 'paused', actor: 'ann', reason: 'test' })
  await clock.advance(3000)
  expect(await storage.operations.instances()).toMatchObject([{ pausedGroups: ['default'] }])
})

it.each(['7 days', 7, null, { retentionMs: -1 }, { days: 7 }])('refuses the retention %j', (retention) => {
  const handlers = [
    defineHandler({ contract: defineContract({ name: 'job', version: 1 }), handle: () => undefined }),
  ]
  expect(() =>
    createBus({ storage: memoryStorage(), handlers, worker: { retention: retention as never } }),
  ).toThrow(/worker\.retention.*expected/u)
})
