import { expect, it } from '@jest/globals'
import { createBus, jobOf } from '@litebus/bus'
import { defineHandler, defineJob, failureOf, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const code = `
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, reject, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'

const contract = defineContract<number>({ name: 'charge', version: 1 })
const bus = createBus({
  storage: postgresStorage({ connection: String(process.env['DATABASE_URL']) }),
  handlers: [defineHandler({ contract, handle: (n) => (n < 0 ? reject({ code: 'BAD' }) : undefined) })],
  logger: silentLogger,
})
await bus.drain()
await bus.stop()
`

it('a dead letter of the third release gets its reaction, and its completions answer a wait', async () => {
  await using database = await server.createDatabase()
  const release = await checkOutRelease(releases.third)
  await using project = await createExampleProject(release.folder)
  const charge = defineJob<number>({ name: 'charge', version: 1 })
  const reaction = Promise.withResolvers()
  await using bus = createBus({
    storage: postgresStorage({ connection: database.url }),
    sends: [charge],
    handlers: [defineHandler({ contract: failureOf(charge), handle: reaction.resolve })],
    logger: silentLogger,
  })
  await bus.prepare()
  const receipts = [await bus.send(charge, 1), await bus.send(charge, -1)]
  await project.add({ name: 'worker', code })
  await project.run('worker', { DATABASE_URL: database.url })
  await bus.start()

  expect(await reaction.promise).toMatchObject({ message: -1, failure: { code: 'BAD' } })
  const outcomes = await Promise.all(
    receipts.map(({ id }) => jobOf(bus, charge, id).wait({ timeoutMs: 60_000 })),
  )
  expect(outcomes).toMatchObject([{ state: 'noResult' }, { state: 'failed' }])
}, 120_000)
