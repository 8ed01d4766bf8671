import { expect, it } from '@jest/globals'
import { connect as connectAmqp, type GetMessage } from 'amqplib'
import { createRedrive, brokerPlace, memoryAudit, type DeadLetterFilter } from '@litebus/redrive'
import { describeWithServices } from '../services/describe-with-services.ts'
import { createKafkaTopic, eventually, kafkaClient, startServiceBus } from '../services/index.ts'
import { connectTo, type BrokerAddress } from '../transports/broker-address.ts'

/** No text, so that whoever reads it as one spoils it. */
const body = Buffer.from([0, 255, 128, 10, 13, 34])
const own = { tenant: 'café', 'x-own': '7' }
const typed = { ...own, count: 7, share: 0.5, urgent: true, signed: body }

/** Redrives everything that lies in a place, and answers its groups as they were before. */
async function redriveAll(
  address: BrokerAddress,
  source: string,
  filter: DeadLetterFilter = {},
): Promise<readonly unknown[]> {
  await using transport = connectTo(address, [source])
  const redrive = createRedrive({
    places: [brokerPlace({ transport, source, principal: 'operator', keepsReturned: true })],
    audit: memoryAudit(),
    credentials: { application: ['orders'] },
  })
  const plan = await redrive.plan(filter)
  const { groups } = await redrive.execute(plan, {
    approval: { approver: 'a', reason: 'b', scope: [source], expiresAt: new Date(Date.now() + 600_000) },
    watchMs: 0,
  })
  expect(groups.every(({ chosen, moved }) => chosen === moved)).toBe(true)
  return plan.groups.map(({ origin, failure, count }) => [origin, failure.code, count])
}

await describeWithServices('dead letters of other programs', ['rabbitmq'], ({ rabbitmq }) => {
  it('that RabbitMQ parked for a plain client go back as they were', async () => {
    await using vhost = await rabbitmq.createVhost()
    const connection = await connectAmqp(vhost.url)
    const channel = await connection.createConfirmChannel()
    await channel.assertQueue('orders', {
      arguments: { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'orders.dead' },
    })
    await channel.assertQueue('orders.dead')
    const headers = {
      ...typed,
      large: 2 ** 40,
      at: { '!': 'timestamp', value: 1_700_000_000 },
      table: { list: [1, 'a', body, null] },
    }
    channel.sendToQueue('orders', body, { messageId: 'a', contentType: 'x/y', headers })
    await channel.waitForConfirms()
    const get = (): Promise<GetMessage> =>
      eventually(
        async () => {
          const message = await channel.get('orders')
          if (message === false) throw new Error('found none')
          return message
        },
        { expectation: 'a message in orders' },
      )
    channel.reject(await get(), false)
    await eventually(
      async () => {
        expect((await channel.checkQueue('orders.dead')).messageCount).toBe(1)
      },
      { expectation: 'a dead letter' },
    )
    expect(await redriveAll({ system: 'rabbitmq', url: vhost.url }, 'orders.dead')).toEqual([
      ['orders', 'REJECTED', 1],
    ])
    const { content, properties } = await get()
    expect([content, properties.messageId, properties.contentType]).toEqual([body, 'a', 'x/y'])
    expect(properties.headers).toEqual({ ...headers, 'msg.redrive-id': expect.any(String) as unknown })
    await connection.close()
  })

  it('that Service Bus parked for a plain client go back to their queue', async () => {
    await using server = await startServiceBus({})
    server.createQueue('orders')
    const url = server.connectionString()
    const { ServiceBusClient } = await import('@azure/service-bus')
    const client = new ServiceBusClient(url)
    await client
      .createSender('orders')
      .sendMessages({ body, messageId: 'a', applicationProperties: typed as typeof own })
    const receiver = client.createReceiver('orders', { skipParsingBodyAsJson: true })
    const [message] = await receiver.receiveMessages(1)
    if (message === undefined) throw new Error('expected a message')
    await receiver.deadLetterMessage(message, {
      deadLetterReason: 'NoStock',
      deadLetterErrorDescription: 'none left',
    })
    expect(await redriveAll({ system: 'servicebus', url }, 'orders/$DeadLetterQueue')).toEqual([
      ['orders', 'NO_STOCK', 1],
    ])
    const [again] = await receiver.receiveMessages(1)
    expect(again).toMatchObject({ body, messageId: 'a' })
    expect(again?.applicationProperties).toMatchObject(typed)
    expect(again?.applicationProperties).not.toHaveProperty('DeadLetterReason')
    await client.close()
  })
})

await describeWithServices('dead letters of other programs', ['kafka'], ({ kafka }) => {
  it('that Spring parked on Kafka go back without its stack traces', async () => {
    await using topics = await kafka.createTopics()
    const [orders, dead] = [`${topics.prefix}orders`, `${topics.prefix}orders.DLT`]
    const client = kafkaClient(topics.url)
    const admin = client.admin()
    await admin.connect()
    for (const topic of [orders, dead]) await createKafkaTopic(admin, { topic })
    const producer = client.producer()
    await producer.connect()
    const headers = {
      ...own,
      signed: body,
      via: ['a', 'b'],
      'kafka_dlt-original-topic': orders,
      'kafka_dlt-exception-fqcn': 'org.shop.PaymentDeclinedException',
      'kafka_dlt-exception-stacktrace': 'at org.shop.Payment.pay\n'.repeat(1000),
    }
    await producer.send({
      topic: dead,
      messages: ['before', 'k', 'behind'].map((key) => ({ key, partition: 0, value: body, headers })),
    })
    const offsets = [{ partition: 0, from: 1, to: 1 }]
    expect(await redriveAll({ system: 'kafka', url: topics.url }, dead, { offsets })).toEqual([
      [orders, 'PAYMENT_DECLINED_EXCEPTION', 1],
    ])
    const consumer = client.consumer({ groupId: `${orders}-reader` })
    await consumer.connect()
    await consumer.subscribe({ topic: orders, fromBeginning: true })
    const { promise, resolve } = Promise.withResolvers<unknown>()
    await consumer.run({
      eachMessage: ({ message: { key, value, headers: read = {} } }) => {
        const texts = Object.entries(read).map(([name, text]) => [name, String(text)])
        resolve([String(key), value, Object.fromEntries(texts), read['signed']])
        return Promise.resolve()
      },
    })
    expect(await promise).toEqual([
      'k',
      body,
      expect.objectContaining({ ...own, via: 'a,b', 'msg.redrive-id': expect.any(String) as unknown }),
      body,
    ])
    await Promise.all([consumer.disconnect(), producer.disconnect(), admin.disconnect()])
  })
})
