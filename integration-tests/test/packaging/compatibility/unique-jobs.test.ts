import { afterAll, expect, test } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const resources = new AsyncDisposableStack()
afterAll(() => resources.disposeAsync())
const release = await checkOutRelease(releases.fourth)
const fourth = resources.use(await createExampleProject(release.folder))

const hour = 3_600_000
const job = defineContract<string>({ name: 'job', version: 1 })
const head = `
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, reject, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'

const hour = 3_600_000
const job = defineContract({ name: 'job', version: 1 })
const storage = postgresStorage({ connection: process.env.DATABASE_URL, logger })
const optionsOf = (handle) => ({ storage, logger, handlers: [defineHandler({ contract: job, handle })] })
`

test('the timers of the fourth release continue, including one that a dead letter has blocked', async () => {
  await using database = await server.createDatabase()
  const code = `${head}
    await using bus = await createTestBus(optionsOf(() => reject({ code: 'BROKEN' })))
    for (const text of ['broken', 'blocked']) {
      await bus.schedule(job, text, { key: 'failed', afterMs: 0, unique: true })
      await bus.advance(10)
    }
    await bus.schedule(job, 'first', { key: 'unique', afterMs: hour, unique: true })
    await bus.schedule(job, 'replaced', { key: 'debounced', afterMs: hour, maxWaitMs: 2 * hour })`
  await fourth.add({ name: 'before', code })
  await fourth.run('before', { DATABASE_URL: database.url })

  const seen: string[] = []
  await using bus = await createTestBus({
    storage: postgresStorage({ connection: database.url }),
    handlers: [defineHandler({ contract: job, handle: (text) => void seen.push(text) })],
  })
  await bus.runUntilIdle()
  expect(seen).toEqual(['blocked'])
  await bus.transaction(async () => {
    await bus.schedule(job, 'joins', { key: 'unique', afterMs: hour, unique: true })
    await bus.schedule(job, 'latest', { key: 'debounced', afterMs: 9 * hour, maxWaitMs: 9 * hour })
  })
  await bus.advance(3 * hour)
  expect(seen).toEqual(['blocked', 'joins', 'latest'])
}, 120_000)
