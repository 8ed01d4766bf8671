import { expect, it } from '@jest/globals'
import { isLiteBusError } from '@litebus/core'
import type { Delivery, OutboundMessage, SubscriptionState } from '@litebus/core/adapter'
import { kafkaTransport, type KafkaTransportOptions } from '@litebus/transport-kafka'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import {
  brokersOf,
  createKafkaTopic,
  kafkaClient,
  withKafkaAdmin,
} from '../../../support/services/kafka/kafka-client.ts'
import { eventually, type KafkaService } from '../../../support/services/index.ts'
import { groupLag } from '../../../support/services/kafka/group-offsets.ts'

// Longer than the session timeout: without heartbeats the group would have reassigned the partitions.
const sessionTimeoutMs = 6000
const pauseMs = process.env['LITEBUS_LONG'] === '1' ? 60_000 : sessionTimeoutMs + 1500

/** A topic, and transports of one group. */
async function arrange(kafka: KafkaService, resources: AsyncDisposableStack, partitions: number) {
  const space = resources.use(await kafka.createTopics())
  const topic = `${space.prefix}topic`
  const group = `${space.prefix}group`
  await withKafkaAdmin(space.url, (admin) => createKafkaTopic(admin, { topic, numPartitions: partitions }))
  const connect = (options: Partial<KafkaTransportOptions> = {}) =>
    resources.use(
      kafkaTransport({
        brokers: brokersOf(space.url),
        groupId: group,
        sessionTimeoutMs,
        heartbeatIntervalMs: 500,
        fetchMaxWaitMs: 50,
        ...options,
      }),
    )
  const message = (messageId: string, orderingKey = 'key'): OutboundMessage => ({
    destination: topic,
    messageId,
    orderingKey,
    body: Buffer.from(messageId),
    headers: {},
  })
  const lag = () => withKafkaAdmin(space.url, (admin) => groupLag(admin, { group, topic }))
  return { space, topic, group, connect, message, lag }
}

function idsOf(deliveries: readonly Delivery[]): string[] {
  return deliveries.map(({ message }) => message.messageId ?? '')
}

await describeWithServices('partitions of a Kafka topic', ['kafka'], ({ kafka }) => {
  it(`pause for a return delayed by ${String(pauseMs)} ms and keep their order, while others continue and the member stays in its group`, async () => {
    await using resources = new AsyncDisposableStack()
    const { space, topic, group, connect, message, lag } = await arrange(kafka, resources, 2)
    const transport = connect()
    const states: SubscriptionState[] = []
    const paused: Delivery[] = []
    const others: Delivery[] = []
    let resumedAt = 0
    let othersMeanwhile = 0
    let returnedAt = 0
    await transport.consumer.subscribe(
      { source: topic, maxInFlight: 10, onStateChange: (state) => states.push(state) },
      (delivery) => {
        const isOther = delivery.message.orderingKey !== 'key'
        ;(isOther ? others : paused).push(delivery)
        if (isOther && paused.length === 1) othersMeanwhile += 1
        if (!isOther && paused.length === 2) resumedAt = performance.now()
        if (isOther || delivery.redelivered) void delivery.accept()
        else if (delivery.message.messageId === 'a') {
          returnedAt = performance.now()
          void delivery.returnToQueue({ delayMs: pauseMs, attempt: 1 })
        } else void delivery.accept()
      },
    )
    const members = () =>
      withKafkaAdmin(space.url, async (admin) => {
        const { groups } = await admin.describeGroups([group])
        return groups[0]?.members.map(({ memberId }) => memberId)
      })
    const before = await members()
    await transport.publisher.publish([message('a')])
    await eventually(
      () => {
        expect(paused).toHaveLength(1)
      },
      { expectation: 'the returned record' },
    )
    await transport.publisher.publish([message('b'), message('c')])
    // 'key' and 'other' have different partitions of two.
    for (let sent = 1; performance.now() < returnedAt + pauseMs - 500; sent += 1) {
      await transport.publisher.publish([message(`other-${String(sent)}`, 'other')])
      await eventually(
        () => {
          expect(others).toHaveLength(sent)
        },
        { expectation: 'the other partition to continue' },
      )
      await new Promise((resolve) => setTimeout(resolve, 200))
    }
    await eventually(
      async () => {
        expect(idsOf(paused)).toEqual(['a', 'a', 'b', 'c'])
        expect(await lag()).toBe(0)
      },
      { expectation: 'the paused partition to resume' },
    )
    expect(resumedAt - returnedAt).toBeGreaterThanOrEqual(pauseMs - 500)
    expect(othersMeanwhile).toBeGreaterThan(0)
    expect(paused[1]).toMatchObject({ attempt: 1, redelivered: true })
    expect([states, await members()]).toEqual([['consuming'], before])
  }, 120_000)

  it('are not skipped over when their records were deleted unread, unless that is asked for', async () => {
    await using resources = new AsyncDisposableStack()
    const { space, topic, connect, message, lag } = await arrange(kafka, resources, 1)
    const first = connect()
    const subscription = await first.consumer.subscribe({ source: topic, maxInFlight: 1 }, () => undefined)
    await first.publisher.publish(Array.from({ length: 6 }, (_, index) => message(`m-${String(index)}`)))
    await subscription.stop({ budgetMs: 0 })
    await withKafkaAdmin(space.url, async (admin) => {
      // The client has to know the topic before it can find its leader.
      await admin.fetchTopicOffsets(topic)
      await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '4' }] })
    })
    const came: Delivery[] = []
    const receive = (delivery: Delivery): void => {
      came.push(delivery)
      void delivery.accept()
    }
    const refused: unknown = await first.consumer
      .subscribe({ source: topic, maxInFlight: 1 }, receive)
      .catch((error: unknown) => error)
    expect(isLiteBusError(refused, 'TOPOLOGY_MISMATCH')).toBe(true)
    // KafkaJS commits -2 when its fetch is out of range, which may be before the transport reads the offset.
    expect(String(refused)).toMatch(/offset (?:0|-2), .*found 4 to 6/u)
    await connect({ onOffsetOutOfRange: 'earliest' }).consumer.subscribe(
      { source: topic, maxInFlight: 1 },
      receive,
    )
    await eventually(
      async () => {
        expect(idsOf(came)).toEqual(['m-4', 'm-5'])
        expect(await lag()).toBe(0)
      },
      { expectation: 'what is left' },
    )
  }, 60_000)

  it('are committed past control records and aborted transactions, which are never delivered', async () => {
    await using resources = new AsyncDisposableStack()
    const { space, topic, connect, lag } = await arrange(kafka, resources, 1)
    const producer = kafkaClient(space.url).producer({ transactionalId: topic, maxInFlightRequests: 1 })
    await producer.connect()
    resources.defer(() => producer.disconnect())
    for (const [id, outcome] of [
      ['first', 'commit'],
      ['never', 'abort'],
      ['second', 'commit'],
      ['nor this', 'abort'],
    ] as const) {
      const transaction = await producer.transaction()
      await transaction.send({ topic, messages: [{ value: id, headers: { 'message-id': id } }] })
      await transaction[outcome]()
    }
    const came: Delivery[] = []
    await connect().consumer.subscribe({ source: topic, maxInFlight: 1 }, (delivery) => {
      came.push(delivery)
      void delivery.accept()
    })
    await eventually(
      async () => {
        expect(idsOf(came)).toEqual(['first', 'second'])
        expect(await lag()).toBe(0)
      },
      { expectation: 'both transactions that were committed' },
    )
  }, 60_000)

  it('are read soon after they were added', async () => {
    await using resources = new AsyncDisposableStack()
    const { space, topic, connect } = await arrange(kafka, resources, 1)
    const partitions: (string | undefined)[] = []
    const subscription = await connect().consumer.subscribe({ source: topic, maxInFlight: 5 }, (delivery) => {
      partitions.push(delivery.partition)
      void delivery.accept()
    })
    await withKafkaAdmin(space.url, (admin) =>
      admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] }),
    )
    const producer = kafkaClient(space.url).producer()
    await producer.connect()
    await eventually(() => producer.send({ topic, messages: [{ partition: 1, value: 'new' }] }), {
      expectation: 'the new partition to be written to',
    })
    await producer.disconnect()
    await eventually(
      () => {
        expect(partitions).toEqual(['1'])
      },
      { expectation: 'the new partition to be read' },
    )
    expect(subscription.state).toBe('consuming')
  }, 60_000)

  it.each([1, 4])(
    'are refused to a member of a group that consumes another topic, while the others continue: %i of them',
    async (count) => {
      await using resources = new AsyncDisposableStack()
      const { space, topic, group, connect, message } = await arrange(kafka, resources, count)
      const other = `${space.prefix}other`
      await withKafkaAdmin(space.url, (admin) =>
        createKafkaTopic(admin, { topic: other, numPartitions: count }),
      )
      const taken: Delivery[] = []
      const first = connect()
      await first.consumer.subscribe({ source: topic, maxInFlight: 50 }, (delivery) => {
        taken.push(delivery)
        void delivery.accept()
      })
      const refused = connect().consumer.subscribe({ source: other, maxInFlight: 5 }, () => undefined)
      const error: unknown = await refused.catch((thrown: unknown) => thrown)
      expect(isLiteBusError(error, 'TOPOLOGY_MISMATCH')).toBe(true)
      for (const name of [group, topic, other]) expect(String(error)).toContain(name)
      await first.publisher.publish(
        Array.from({ length: 40 }, (_, n) => message(String(n), `key-${String(n)}`)),
      )
      await eventually(
        () => {
          expect(new Set(idsOf(taken)).size).toBe(40)
        },
        { expectation: 'all partitions to be read by the one that stays' },
      )
    },
    60_000,
  )
})
