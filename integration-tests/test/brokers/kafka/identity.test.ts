import { expect, it } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineHandler, idOfDelivery, type Transport } from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { createIngress } from '@litebus/ingress'
import { kafkaTransport } from '@litebus/transport-kafka'
import type { Message } from 'kafkajs'
import { openOrdersOutbox, orderPlaced } from '../../../support/relay/orders-outbox.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import {
  brokersOf,
  createKafkaTopic,
  kafkaClient,
  withKafkaAdmin,
} from '../../../support/services/kafka/kafka-client.ts'
import { eventually, until } from '../../../support/services/index.ts'

const contract = { 'litebus-contract-name': 'orders', 'litebus-contract-version': '1' }
/** Of a sender without message ids. */
const foreign = (number: number): Message => ({ value: JSON.stringify({ number }), headers: contract })

await describeWithServices('the identity of a Kafka record', ['postgres', 'kafka'], (services) => {
  const open = async (resources: AsyncDisposableStack) => {
    const space = resources.use(await services.kafka.createTopics())
    const { storage } = resources.use(await openOrdersOutbox(services.postgres))
    const { url } = space
    const topic = `${space.prefix}orders`
    const create = () => withKafkaAdmin(url, (admin) => createKafkaTopic(admin, { topic }))
    await create()
    const connect = (): Transport => kafkaTransport({ brokers: brokersOf(url), groupId: `${topic}-group` })
    const inbox = createInbox({ store: storage.inbox, contracts: [orderPlaced] })
    return {
      topic,
      url,
      storage,
      inbox,
      connect,
      send: async (...messages: Message[]): Promise<void> => {
        const producer = kafkaClient(url).producer()
        await producer.connect()
        await producer.send({ topic, messages })
        await producer.disconnect()
      },
      makeAgain: async (): Promise<void> => {
        await withKafkaAdmin(url, async (admin) => {
          await admin.deleteTopics({ topics: [topic] })
          // The broker learns of it a moment later. Until then, `create` would take the old topic for the new one.
          await until(async () => !(await admin.listTopics()).includes(topic))
        })
        await eventually(create, { expectation: 'the topic to be recreated' })
      },
      /** As operators do, and as versions before this one did with every commit. */
      commitWithoutMark: (offset: number) =>
        withKafkaAdmin(url, (admin) =>
          admin.setOffsets({
            groupId: `${topic}-group`,
            topic,
            partitions: [{ partition: 0, offset: String(offset) }],
          }),
        ),
      /** An ingress from its start until it has accepted so many. */
      ingest: async (count: number): Promise<void> => {
        await using transport = connect()
        await using ingress = createIngress({
          transport,
          source: topic,
          allowLossyDiscards: true,
          inbox,
          contracts: [orderPlaced],
        })
        await ingress.start()
        await eventually(
          () => {
            expect(ingress.counts().acked).toBe(count)
          },
          { expectation: 'all to be acked' },
        )
        expect(ingress.counts().discarded).toBe(0)
      },
      numbers: async (): Promise<readonly number[]> => {
        const { records } = await storage.inbox.query({ limit: 100 })
        const texts = records.map(({ message }) => new TextDecoder().decode(message.body))
        return texts.map((text) => (JSON.parse(text) as { number: number }).number).sort((a, b) => a - b)
      },
    }
  }

  it('differs from that of the record at the same offset of a deleted and recreated topic', async () => {
    await using resources = new AsyncDisposableStack()
    const { topic, storage, connect, send, makeAgain, ingest, numbers } = await open(resources)
    const handled: number[] = []
    const consume = async (count: number): Promise<void> => {
      await using transport = connect()
      await using consumer = createConsumer({
        transport,
        source: topic,
        dedup: { store: storage.dedup },
        retry: { mode: 'none', deadLetterDestination: 'dead' },
        handlers: [
          defineHandler({ contract: orderPlaced, handle: ({ number }) => void handled.push(number) }),
        ],
      })
      await consumer.start()
      await eventually(
        () => {
          expect(consumer.counts().acked).toBe(count)
        },
        { expectation: 'all to be acked' },
      )
    }
    await send(...[1, 2, 3].map(foreign))
    await ingest(3)
    await makeAgain()
    await send(...[11, 12, 13, 14].map(foreign))
    await ingest(4)
    expect(await numbers()).toEqual([1, 2, 3, 11, 12, 13, 14])
    await makeAgain()
    await send(...[1, 2, 3].map(foreign))
    await consume(3)
    await makeAgain()
    await send(...[11, 12, 13, 14].map(foreign))
    await consume(4)
    expect(handled.toSorted((a, b) => a - b)).toEqual([1, 2, 3, 11, 12, 13, 14])
  }, 120_000)

  it('deduplicates what a relay publishes twice, by default', async () => {
    await using resources = new AsyncDisposableStack()
    const { send, ingest, numbers } = await open(resources)
    const own = { ...foreign(7), headers: { ...contract, 'litebus-message-id': 'order-7' } }
    await send(own, foreign(8), own)
    await ingest(3)
    expect(await numbers()).toEqual([7, 8])
  }, 60_000)

  it('deduplicates records that an earlier version stored but did not commit, and those replayed manually', async () => {
    await using resources = new AsyncDisposableStack()
    const { topic, inbox, send, ingest, numbers, commitWithoutMark } = await open(resources)
    const own = { ...foreign(2), headers: { ...contract, 'litebus-message-id': 'order-2' } }
    await send(foreign(0), foreign(1), own, foreign(3))
    for (const number of [0, 1, 2]) {
      const deliveryId = `${topic}-0-${String(number)}`
      await inbox.accept(
        orderPlaced,
        { number },
        {
          messageId: idOfDelivery(topic, deliveryId),
          sourceId: deliveryId,
          idempotency: { key: `ingress:${topic}:${deliveryId}` },
        },
      )
    }
    await commitWithoutMark(1)
    await ingest(3)
    expect(await numbers()).toEqual([0, 1, 2, 3])
    await send(foreign(4), { ...foreign(5), headers: { ...contract, 'litebus-message-id': 'order-5' } })
    await ingest(2)
    await commitWithoutMark(0)
    await ingest(6)
    expect(await numbers()).toEqual([0, 1, 2, 3, 4, 5])
  }, 60_000)

  it('keeps a consumer from handling again what an earlier version has handled and not committed', async () => {
    await using resources = new AsyncDisposableStack()
    const { topic, storage, connect, send, commitWithoutMark } = await open(resources)
    await send(...[0, 1, 2].map(foreign))
    await commitWithoutMark(0)
    for (const number of [0, 1]) {
      const key = idOfDelivery(topic, `${topic}-0-${String(number)}`)
      const { generation } = await storage.dedup.claim(key, 60_000)
      await storage.dedup.complete(key, generation)
    }
    const handled: number[] = []
    await using transport = connect()
    await using consumer = createConsumer({
      transport,
      source: topic,
      dedup: { store: storage.dedup, scope: topic },
      retry: { mode: 'none', deadLetterDestination: 'dead' },
      handlers: [defineHandler({ contract: orderPlaced, handle: ({ number }) => void handled.push(number) })],
    })
    await consumer.start()
    await eventually(
      () => {
        expect(consumer.counts().acked).toBe(3)
      },
      { expectation: 'all to be acked' },
    )
    expect(handled).toEqual([2])
  }, 60_000)

  it('lets a running consumer start over when its topic is recreated with a longer log than before', async () => {
    await using resources = new AsyncDisposableStack()
    const { topic, url, send, makeAgain } = await open(resources)
    const lines: string[] = []
    const tell = (line: string): unknown => lines.push(line)
    const logger = { debug: () => undefined, info: () => undefined, warn: tell, error: tell }
    const options = { brokers: brokersOf(url), groupId: `${topic}-group`, missingSourceGraceMs: 9000, logger }
    await using transport = kafkaTransport(options)
    const seen = new Set<string>()
    await send(...[0, 1, 2].map(foreign))
    const subscription = await transport.consumer.subscribe({ source: topic, maxInFlight: 8 }, (delivery) => {
      seen.add(new TextDecoder().decode(delivery.message.body))
      void delivery.accept()
    })
    const expectSeen = (count: number) =>
      eventually(
        () => {
          expect(seen.size).toBe(count)
        },
        { expectation: `${String(count)} records to come` },
      )
    await expectSeen(3)
    lines.length = 0
    await makeAgain()
    await send(...[10, 11, 12, 13, 14].map(foreign))
    await expectSeen(8)
    expect(lines).toContainEqual(expect.stringContaining('deleted and recreated'))
    expect(subscription.state).toBe('consuming')
  }, 60_000)
})
