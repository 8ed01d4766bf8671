import { expect, test } from '@jest/globals'
import { scheduleRecurring } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const hour = 3_600_000

const oldInstance = `
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'

const job = defineContract({ name: 'job', version: 1 })
const seen = []
const storage = postgresStorage({ connection: process.env.DATABASE_URL, logger })
const bus = createBus({ storage, logger, handlers: [defineHandler({ contract: job, handle: (text) => void seen.push(text) })] })
while (seen.length < 2) await bus.drain()
const answer = await bus.cancel(job, { key: 'series' })
await bus.stop()
console.log(JSON.stringify([...seen.sort(), answer]))
`

test('an instance of the third release runs debounced and unique jobs, and leaves a due series alone', async () => {
  await using database = await server.createDatabase()
  const release = await checkOutRelease(releases.third)
  await using project = await createExampleProject(release.folder)
  const job = defineContract<string>({ name: 'job', version: 1 })
  const seen: string[] = []
  await using bus = await createTestBus({
    storage: postgresStorage({ connection: database.url }),
    handlers: [defineHandler({ contract: job, handle: (text) => void seen.push(text) })],
  })
  await scheduleRecurring(bus, job, 'tick', { key: 'series', everyMs: hour })
  await bus.schedule(job, 'debounced', { key: 'debounced', afterMs: 9 * hour, maxWaitMs: hour })
  await bus.schedule(job, 'unique', { key: 'unique', afterMs: 0, unique: true })
  await bus.storage.advanceTime?.(hour)

  await project.add({ name: 'old', code: oldInstance })
  expect(JSON.parse(await project.run('old', { DATABASE_URL: database.url }))).toEqual([
    'debounced',
    'unique',
    'alreadyStarted',
  ])

  await bus.schedule(job, 'again', { key: 'unique', afterMs: 0, unique: true })
  await bus.advance(2.5 * hour)
  expect(seen.sort()).toEqual(['again', 'tick', 'tick'])
}, 120_000)
