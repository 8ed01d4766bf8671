import { describe, expect, test } from '@jest/globals'
import { createForeignTopic, kafkaClients, record } from '../../../support/kafka/foreign-topic.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { keepLog } from '../../../support/transports/open-source.ts'

await describeWithServices('a Kafka group', ['kafka', 'postgres', 'confluentPackage'], (services) => {
  describe.each(kafkaClients)('with %s', (client) => {
    test('continues after retention has emptied a partition that ended with transactions', async () => {
      await using resources = new AsyncDisposableStack()
      const payments = await createForeignTopic(resources, services)
      const { topic, admin, handled } = payments
      const producer = await payments.producer('a')
      const write = async (id: string, partition: number, end: 'commit' | 'abort'): Promise<void> => {
        const transaction = await producer.transaction()
        await transaction.send({ topic, messages: [record(id, partition)] })
        await transaction[end]()
      }
      const before = payments.bus(client)
      await before.start()
      await write('old', 0, 'commit')
      await write('aborted', 0, 'abort')
      // Two records and two markers.
      await until(async () => (await payments.committed()) === '4' && handled.length > 0)
      await before.stop()
      await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '4' }] })

      await payments.bus(client).start()
      await write('new', 1, 'commit')
      await until(() => handled.length > 1)
      expect(handled).toEqual(['old', 'new'])
    })

    test('keeps its offset while it refuses to skip deleted records, and skips them on request', async () => {
      await using resources = new AsyncDisposableStack()
      const payments = await createForeignTopic(resources, services)
      const { topic, admin, handled } = payments
      await (
        await payments.producer()
      ).send({ topic, messages: ['read', 'missed', 'kept'].map((id) => record(id)) })
      await admin.setOffsets({ groupId: topic, topic, partitions: [{ partition: 0, offset: '1' }] })
      await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '2' }] })
      for (let start = 0; start < 2; start += 1) {
        await expect(payments.bus(client).start()).rejects.toThrow(/to hold offset 1, .* found 2 to 3/u)
        expect(await payments.committed()).toBe('1')
        expect((await admin.describeGroups([topic])).groups).toMatchObject([{ members: [] }])
      }

      await payments.bus(client, { onOffsetOutOfRange: 'earliest' }).start()
      await until(() => handled.length > 0)
      expect(handled).toEqual(['kept'])
    })

    test('names the other client as the cause, and joins when that has left', async () => {
      await using resources = new AsyncDisposableStack()
      const payments = await createForeignTopic(resources, services)
      const former = payments.bus(client === 'KafkaJS' ? 'Confluent' : 'KafkaJS')
      await former.start()
      const { logger, text } = keepLog()
      const starting = payments.bus(client, { logger }).start()
      await until(() => text().includes('cannot share a group'))
      await former.stop()
      await starting
      await (await payments.producer()).send({ topic: payments.topic, messages: [record('next')] })
      await until(() => payments.handled.length > 0)
      expect(payments.handled).toEqual(['next'])
    })
  })
})
