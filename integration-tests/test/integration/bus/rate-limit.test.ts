import { expect, it } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler } from '@litebus/core'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const hour = 3_600_000
const contract = defineContract<number>({ name: 'mail', version: 1 })

it.each(storageKinds)('the test bus advances through a rate limit in %s', async (kind) => {
  await using data = await testStorage(kind)
  const seen: number[] = []
  await using bus = await createTestBus<unknown>({
    ...data.forTestBus(),
    handlers: [defineHandler({ contract, group: 'mail', handle: (n) => void seen.push(n) })],
    groups: { mail: { rateLimit: { max: 1, perMs: hour } } },
  })
  for (const n of [1, 2, 3, 4]) await bus.deliver(contract, n)
  expect(seen).toEqual([1])
  await bus.advance(2.5 * hour)
  expect(seen).toEqual([1, 2, 3])
})
