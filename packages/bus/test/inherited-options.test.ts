import { expect, it, jest } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'

it('warns once that undefined in a group does not lift an option of worker', async () => {
  const warn = jest.fn()
  const contract = defineContract({ name: 'job', version: 1 })
  await using bus = await createTestBus({
    handlers: [defineHandler({ contract, group: 'fast', handle: () => undefined })],
    worker: { rateLimit: { max: 1, perMs: 60_000 } },
    groups: { fast: { rateLimit: undefined, concurrency: undefined } as never },
    logger: { ...silentLogger, warn },
  })
  await bus.runUntilIdle()
  expect(warn.mock.calls).toEqual([
    [expect.stringContaining('that of worker applies'), { group: 'fast', option: 'rateLimit' }],
  ])
})
