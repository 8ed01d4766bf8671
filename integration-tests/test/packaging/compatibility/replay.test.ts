import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, silentLogger as logger } from '@litebus/core'
import { createServiceOperations } from '@litebus/operations'
import { postgresStorage } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import { checkOutRelease, releases } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

const code = `
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'

const { DATABASE_URL: connection = '', AMQP_URL: url = '', STREAM: stream = '' } = process.env
const contract = defineContract<string>({ name: 'placed', version: 1, stream })
const bus = createBus({
  service: stream + '-reader',
  storage: postgresStorage({ connection }),
  transport: amqpTransport({ url }),
  handlers: [defineHandler({ contract, handle: (text) => console.log(text) })],
  logger,
})
console.log((await bus.drain()).unhandled, (await bus.storage.inbox.statusCounts()).parked)
await bus.stop()
`

await describeWithServices(
  'a subscriber of the fourth release',
  ['postgres', 'rabbitmq'],
  ({ postgres, rabbitmq }) => {
    it('skips a replay for another service, and handles one for all', async () => {
      await using database = await postgres.createDatabase()
      await using vhost = await rabbitmq.createVhost()
      const release = await checkOutRelease(releases.fourth)
      await using project = await createExampleProject(release.folder)
      await project.add({ name: 'reader', code })
      const stream = `s${crypto.randomUUID().slice(0, 8)}`
      const read = () =>
        project.run('reader', { DATABASE_URL: database.url, AMQP_URL: vhost.url, STREAM: stream })
      const placed = defineContract<string>({ name: 'placed', version: 1, stream })
      await using bus = createBus({
        service: 'shop',
        storage: postgresStorage({ connection: database.url }),
        transport: amqpTransport({ url: vhost.url, logger }),
        publishes: [placed],
        logger,
      })
      await bus.start()
      await bus.publish(placed, 'addressed')
      const { id } = await bus.publish(placed, 'for all')
      await bus.drain()
      await read()

      const operations = createServiceOperations({ storage: bus.storage })
      for (const filter of [{ to: 'search' }, { ids: [id] }])
        await operations.replay({ ...filter, actor: 'ada', reason: 'history' })
      await bus.drain()
      expect(await read()).toBe('for all\n0 0\n')
    }, 120_000)
  },
)
