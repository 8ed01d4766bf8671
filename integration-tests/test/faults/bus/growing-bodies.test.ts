import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import { workerEnvironment } from '../../../fixtures/workers/worker-settings.ts'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

const contract = defineContract<object>({ name: 'added', version: 1, stream: 'documents' })
const small = 300
const large = process.env['LITEBUS_LONG'] === '1' ? 256 : 40

await describeWithServices(
  'a bus with a heap of 256 MB',
  ['postgres', 'rabbitmq'],
  ({ postgres, rabbitmq }) => {
    it('handles a sudden run of 4 MB bodies once each, and in order', async () => {
      await using database = await postgres.createDatabase()
      await using vhost = await rabbitmq.createVhost()
      const [connection, url] = [database.url, vhost.url]
      const numbers = Array.from({ length: small + large }, (_, n) => n)
      await using worker = await startWorker('growing-bodies', {
        ...workerEnvironment({ connection, url, count: numbers.length }),
        NODE_OPTIONS: '--max-old-space-size=256',
      })
      await using sender = createBus({
        service: 'scanner',
        storage: postgresStorage({ connection }),
        transport: amqpTransport({ url }),
        publishes: [contract],
      })
      await sender.start()
      for (const n of numbers)
        await sender.publish(contract, { n, text: 'x'.repeat(n < small ? 300 : 4e6) }, { orderingKey: 'k' })
      await sender.drain(300_000)
      const { handled, peakMb } = (await worker.ask('run')) as { handled: number[]; peakMb: number }
      expect(handled).toEqual(numbers)
      expect(peakMb).toBeLessThan(900)
    }, 600_000)
  },
)
