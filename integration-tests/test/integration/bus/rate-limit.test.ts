import { expect, it } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const hour = 3_600_000
const contract = defineContract<number>({ name: 'mail', version: 1 })

it.each(['memory', 'PostgreSQL'])('the test bus advances through a rate limit in %s', async (kind) => {
  await using database = await server.createDatabase()
  const seen: number[] = []
  await using bus = await createTestBus<unknown>({
    ...(kind === 'memory' ? {} : { storage: postgresStorage({ connection: database.url }) }),
    handlers: [defineHandler({ contract, group: 'mail', handle: (n) => void seen.push(n) })],
    groups: { mail: { rateLimit: { max: 1, perMs: hour } } },
  })
  for (const n of [1, 2, 3, 4]) await bus.deliver(contract, n)
  expect(seen).toEqual([1])
  await bus.advance(2.5 * hour)
  expect(seen).toEqual([1, 2, 3])
})
