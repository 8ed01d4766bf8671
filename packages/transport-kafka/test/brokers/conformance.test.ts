import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { registerSuite, transportConformance, withScope } from '@litebus/conformance'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import type { TestTopics } from '../../../../integration-tests/support/services/index.ts'
import { kafkaProfile, openKafkaFixture } from '../support/kafka-fixture.ts'

await describeWithServices('the Kafka transport', ['kafka'], ({ kafka }) => {
  let space: TestTopics

  beforeAll(async () => {
    space = await kafka.createTopics()
  })
  afterAll(async () => {
    await space[Symbol.asyncDispose]()
  })

  it('removes a topic that another call is removing too', () =>
    withScope(async (scope) => {
      const transport = scope.use((await openKafkaFixture(scope, space, { partitions: 1 })).connect())
      const name = `${space.prefix}twice`
      const description = {
        service: name,
        publishes: [name],
        subscribes: [],
        sendsTo: [],
        receivesCommands: false,
      }
      const topology = transport.topologyOf?.(description)
      await topology?.apply()
      await Promise.all(
        [1, 2].map(async () => topology?.remove?.({ kind: 'topic', name: `${name}.events`, settings: {} })),
      )
      await expect(topology?.verify()).rejects.toThrow('found none')
    }))

  const long = process.env['LITEBUS_LONG'] === '1'
  for (const partitions of [1, 4]) {
    // All four take minutes; short mode runs one partition without stress, and several partitions under stress.
    for (const stress of long ? [false, true] : [partitions > 1]) {
      registerSuite(
        transportConformance({
          adapter: `kafka, ${partitions === 1 ? 'one partition' : 'several partitions'}${stress ? ' under stress' : ''}`,
          profile: kafkaProfile(),
          open: (scope) => openKafkaFixture(scope, space, { partitions }),
          stress,
        }),
        { describe, it },
      )
    }
  }
})
