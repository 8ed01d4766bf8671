import { describe, expect, it } from '@jest/globals'
import { confluentClient, kafkaTransport } from '@litebus/transport-kafka'
import { fakeConfluent } from '../support/fake-confluent.ts'

describe("Confluent's client", () => {
  it('is refused if it is not a client instance, such as the module itself', () => {
    for (const other of [{}, { KafkaJS: {} }, { producer: () => undefined }])
      expect(() => confluentClient(other as never)).toThrow(/expected a client, as new KafkaJS.Kafka/)
  })

  it('gets the commit and ordering settings that the transport needs, overriding user options', async () => {
    const { kafka, made } = fakeConfluent()
    await using transport = kafkaTransport({
      client: confluentClient(kafka),
      groupId: 'own',
      producerOptions: {
        acks: 1,
        'enable.idempotence': false,
        'enable.gapless.guarantee': false,
        'linger.ms': 1,
      },
      consumerOptions: {
        'enable.auto.commit': true,
        'group.instance.id': 'one',
        kafkaJS: { groupId: 'other', autoCommit: true },
      },
    })
    const [outcome] = await transport.publisher.publish([
      { destination: 't', messageId: 'm', body: new Uint8Array(), headers: { empty: '', nul: 'a\0b' } },
    ])
    expect(outcome).toEqual({ status: 'confirmed' })
    expect(made.producer).toMatchObject({
      acks: -1,
      'enable.idempotence': true,
      'enable.gapless.guarantee': true,
      'linger.ms': 1,
    })
    // This client truncates strings at a NUL, and treats empty buffers as null.
    expect(made.sent).toMatchObject([{ headers: { empty: '', nul: Buffer.from('a\0b') } }])
    const subscription = await transport.consumer.subscribe({ source: 't', maxInFlight: 1 }, () => undefined)
    expect(made.consumer).toMatchObject({
      'enable.auto.commit': false,
      'group.instance.id': 'one',
      kafkaJS: { groupId: 'own', autoCommit: false, sessionTimeout: 30_000 },
    })
    await subscription.stop({ budgetMs: 0 })
  })

  it('is asked again if it returns no offsets for a partition, which is no loss of records', async () => {
    const { kafka } = fakeConfluent()
    const ends = ['-1', '9']
    const admin: typeof kafka.admin = (config) => ({
      ...kafka.admin(config),
      fetchOffsets: () => Promise.resolve([{ topic: 't', partitions: [{ partition: 0, offset: '5' }] }]),
      fetchTopicOffsets: () => Promise.resolve([{ partition: 0, low: '0', high: ends.shift() ?? '' }]),
    })
    await using transport = kafkaTransport({ client: confluentClient({ ...kafka, admin }), groupId: 'own' })
    const { state } = await transport.consumer.subscribe({ source: 't', maxInFlight: 1 }, () => undefined)
    expect([state, ends]).toEqual(['consuming', []])
  })

  it('leaves session timeout and heartbeat interval to the broker with the consumer group protocol', async () => {
    const { kafka, made } = fakeConfluent()
    await using transport = kafkaTransport({
      client: confluentClient(kafka),
      groupId: 'own',
      consumerOptions: { 'group.protocol': 'consumer' },
    })
    const subscription = await transport.consumer.subscribe({ source: 't', maxInFlight: 1 }, () => undefined)
    expect(made.consumer).not.toHaveProperty(['kafkaJS', 'sessionTimeout'])
    expect(made.consumer).not.toHaveProperty(['kafkaJS', 'heartbeatInterval'])
    await subscription.stop({ budgetMs: 0 })
  })
})
