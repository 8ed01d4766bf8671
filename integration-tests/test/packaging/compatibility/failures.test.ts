import { expect, it } from '@jest/globals'
import { createBus, jobOf } from '@litebus/bus'
import { defineJob, silentLogger } from '@litebus/core'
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
await bus.start()
for (const n of [1, -1]) console.log((await bus.send(contract, n)).id)
await bus.drain()
await bus.stop()
`

it('the successes and dead letters of the third release answer a wait for their jobs', async () => {
  await using database = await server.createDatabase()
  const release = await checkOutRelease(releases.third)
  await using project = await createExampleProject(release.folder)
  await project.add({ name: 'worker', code })
  const ids = (await project.run('worker', { DATABASE_URL: database.url })).trim().split('\n')

  const charge = defineJob<number>({ name: 'charge', version: 1 })
  await using bus = createBus({
    storage: postgresStorage({ connection: database.url }),
    sends: [charge],
    logger: silentLogger,
  })
  await bus.start()
  const outcomes = await Promise.all(ids.map((id) => jobOf(bus, charge, id).wait({ timeoutMs: 60_000 })))
  expect(outcomes).toMatchObject([{ state: 'noResult' }, { state: 'failed' }])
}, 120_000)
