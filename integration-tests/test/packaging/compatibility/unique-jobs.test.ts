import { afterAll, expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, postpone, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { eventually, postgres } from '../../../support/services/index.ts'

const server = await postgres()
const resources = new AsyncDisposableStack()
afterAll(() => resources.disposeAsync())
const release = await checkOutRelease(releases.fourth)
const fourth = resources.use(await createExampleProject(release.folder))

const hour = 3_600_000
const job = defineContract<string>({ name: 'job', version: 1 })
const head = `
import { createBus } from '@litebus/bus'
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
    await bus.schedule(job, 'kept', { key: 'unique', afterMs: hour, unique: true })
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
  expect(seen).toEqual(['blocked', 'kept', 'latest'])
}, 120_000)

test('a worker of the fourth release runs the triggers that it finds, and gets later ones merged', async () => {
  await using database = await server.createDatabase()
  await using bus = createBus({
    storage: postgresStorage({ connection: database.url }),
    sends: [job],
    logger,
  })
  await bus.prepare()
  await bus.send(job, 'left', { uniqueKey: 'k' })
  const code = `${head}
    const seen = []
    const end = Promise.withResolvers()
    const bus = createBus(optionsOf((text) => (text === 'end' ? end.resolve() : void seen.push(text))))
    await bus.schedule(job, 'own', { key: 'own', afterMs: 0, unique: true })
    await bus.start()
    await end.promise
    await bus.drain()
    await bus.stop()
    console.log(seen.sort().join())`
  await fourth.add({ name: 'beside', code })
  const printed = fourth.run('beside', { DATABASE_URL: database.url })
  await eventually(
    async () => {
      expect(await bus.storage.operations?.instances()).toContainEqual(
        expect.objectContaining({ groups: ['default'] }),
      )
    },
    { expectation: 'the worker to register', timeoutMs: 50_000 },
  )
  await bus.transaction(async () => {
    for (const text of ['replaced', 'latest'])
      await bus.schedule(job, text, { key: 'k', afterMs: 0, maxWaitMs: hour })
    await bus.send(job, 'end', { uniqueKey: 'end' })
  })
  expect((await printed).trim()).toBe('latest,left,own')
}, 120_000)

test('a worker of the fourth release fires a timer that a postponed handler has set again', async () => {
  await using database = await server.createDatabase()
  const cause = defineContract<string>({ name: 'cause', version: 1 })
  const receipts: string[] = []
  const handlers = [
    defineHandler({ contract: job, handle: () => undefined }),
    defineHandler({
      contract: cause,
      async handle(_, { schedule }) {
        const { id } = await schedule(job, String(receipts.length), { key: 'k', afterMs: hour })
        return receipts.push(id) < 2 ? postpone({ afterMs: 2 * hour }) : undefined
      },
    }),
  ]
  {
    await using bus = await createTestBus({
      storage: postgresStorage({ connection: database.url }),
      handlers,
    })
    await bus.send(cause, '')
    await bus.advance(2.5 * hour)
  }
  const code = `${head}
    await using bus = await createTestBus(optionsOf((text, { messageId }) => console.log(text, messageId)))
    await bus.advance(hour)`
  await fourth.add({ name: 'after', code })
  expect((await fourth.run('after', { DATABASE_URL: database.url })).trim()).toBe(`1 ${String(receipts[1])}`)
}, 120_000)
