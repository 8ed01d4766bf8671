import { expect, jest, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { kafkaTransport } from '@litebus/transport-kafka'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import {
  brokersOf,
  createKafkaTopic,
  kafkaClient,
  withKafkaAdmin,
} from '../../../support/services/kafka/kafka-client.ts'

await describeWithServices('KafkaJS', ['kafka'], ({ kafka }) => {
  test.each(['brokers', 'client'])(
    'does not poll its empty request queues, with the option %s',
    async (option) => {
      await using space = await kafka.createTopics()
      const topic = `${space.prefix}idle`
      await withKafkaAdmin(space.url, (admin) => createKafkaTopic(admin, { topic }))
      using timers = jest.spyOn(globalThis, 'setTimeout')
      const contract = defineContract<string>({ name: 'ping', version: 1 })
      const handled = Promise.withResolvers<string>()
      const connection =
        option === 'client' ? { client: kafkaClient(space.url) as never } : { brokers: brokersOf(space.url) }
      await using bus = createBus({
        storage: memoryStorage(),
        transport: kafkaTransport({ ...connection, groupId: topic, logger }),
        source: topic,
        ingress: { trustTenant: true },
        handlers: [defineHandler({ contract, handle: handled.resolve })],
        logger,
      })
      await bus.start()
      await bus.send(contract, 'one', { topic })
      expect(await handled.promise).toBe('one')
      // Its polling loop subtracts the current time from an unset deadline.
      expect(timers.mock.calls.filter(([, delayMs = 0]) => delayMs < 0).length).toBe(0)
    },
  )
})
