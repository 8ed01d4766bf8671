import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { CreateQueueCommand, ReceiveMessageCommand, SendMessageCommand, SQSClient } from '@aws-sdk/client-sqs'
import { expect, it } from '@jest/globals'
import { connect as connectAmqp, type Channel, type GetMessage } from 'amqplib'
import { createRedrive, brokerPlace, memoryAudit, type DeadLetterFilter } from '@litebus/redrive'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { brokersOf, createKafkaTopic, kafkaClient } from '../../../support/services/kafka/kafka-client.ts'
import { eventually } from '../../../support/services/index.ts'
import { sqsSettings } from '../../../support/services/sqs/sqs-client.ts'
import { startServiceBus } from '../../../support/services/servicebus/start-service-bus.ts'
import { connectTo, type BrokerAddress } from '../../../support/transports/broker-address.ts'

/** Binary, so that decoding it as text corrupts it. */
const body = Buffer.from([0, 255, 128, 10, 13, 34])
const own = { tenant: 'café', 'x-own': '7' }
const typed = { ...own, count: 7, share: 0.5, urgent: true, signed: body }

/** Redrives all dead letters of a place, and returns their groups from before the redrive. */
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

function nextOf(channel: Channel, queue: string): Promise<GetMessage> {
  return eventually(
    async () => {
      const message = await channel.get(queue)
      if (message === false) throw new Error('found none')
      return message
    },
    { expectation: `a message in ${queue}` },
  )
}

await describeWithServices('dead letters of other programs', ['rabbitmq'], ({ rabbitmq }) => {
  it('that began in a delay queue go back to the queue where they failed, instead of waiting forever', async () => {
    await using vhost = await rabbitmq.createVhost()
    const connection = await connectAmqp(vhost.url)
    const channel = await connection.createConfirmChannel()
    for (const [queue, next] of Object.entries({ later: 'orders', orders: 'orders.dead' })) {
      await channel.assertQueue(queue, { deadLetterExchange: '', deadLetterRoutingKey: next })
    }
    await channel.assertQueue('orders.dead')
    channel.sendToQueue('later', body, { messageId: 'a', expiration: 1 })
    channel.reject(await nextOf(channel, 'orders'), false)
    await eventually(
      async () => {
        expect((await channel.checkQueue('orders.dead')).messageCount).toBe(1)
      },
      { expectation: 'a dead letter' },
    )
    expect(await redriveAll({ system: 'rabbitmq', url: vhost.url }, 'orders.dead')).toEqual([
      ['orders', 'REJECTED', 1],
    ])
    expect((await nextOf(channel, 'orders')).properties).toMatchObject({ messageId: 'a' })
    await connection.close()
  })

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
    channel.reject(await nextOf(channel, 'orders'), false)
    await eventually(
      async () => {
        expect((await channel.checkQueue('orders.dead')).messageCount).toBe(1)
      },
      { expectation: 'a dead letter' },
    )
    expect(await redriveAll({ system: 'rabbitmq', url: vhost.url }, 'orders.dead')).toEqual([
      ['orders', 'REJECTED', 1],
    ])
    const { content, properties } = await nextOf(channel, 'orders')
    expect([content, properties.messageId, properties.contentType]).toEqual([body, 'a', 'x/y'])
    expect(properties.headers).toEqual({ ...headers, 'msg.redrive-id': expect.any(String) as unknown })
    await connection.close()
  })

  it('that MassTransit moved to its error queue go back without the fault', async () => {
    await using vhost = await rabbitmq.createVhost()
    const connection = await connectAmqp(vhost.url)
    const channel = await connection.createConfirmChannel()
    for (const queue of ['orders', 'orders_error']) await channel.assertQueue(queue)
    const headers = { ...typed, 'MT-Activity-Id': '00-ab-cd-01', 'MT-Host-MachineName': 'shop-1' }
    const properties = { messageId: 'a', correlationId: 'b', contentType: 'application/vnd.masstransit+json' }
    channel.sendToQueue('orders_error', body, {
      ...properties,
      headers: {
        ...headers,
        'MT-Reason': 'fault',
        'MT-Fault-InputAddress': 'rabbitmq://localhost/shop/orders?durable=true',
        'MT-Fault-ExceptionType': 'Shop.Orders.TaxException',
        'MT-Fault-Message': 'no rate',
        'MT-Fault-StackTrace': 'at Shop.Orders.Tax.Of()\n'.repeat(1000),
        'MT-Fault-Timestamp': '2024-05-01T10:00:00.1234567Z',
        'MT-Fault-RetryCount': 5,
      },
    })
    await channel.waitForConfirms()
    expect(await redriveAll({ system: 'rabbitmq', url: vhost.url }, 'orders_error')).toEqual([
      ['orders', 'TAX_EXCEPTION', 1],
    ])
    const again = await nextOf(channel, 'orders')
    expect(again.content).toEqual(body)
    expect(again.properties).toMatchObject(properties)
    expect(again.properties.headers).toEqual({ ...headers, 'msg.redrive-id': expect.any(String) as unknown })
    await connection.close()
  })

  it('that Service Bus parked for a plain client go back to their queue, past its duplicate detection', async () => {
    await using server = await startServiceBus({})
    server.createQueue('orders', { duplicateWindowMs: 600_000 })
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
    expect(server.counts('orders').ready).toBe(1)
    const [again] = await receiver.receiveMessages(1)
    expect(again).toMatchObject({ body, applicationProperties: { 'litebus-own-message-id': 'a' } })
    expect(again?.applicationProperties).toMatchObject(typed)
    expect(again?.applicationProperties).not.toHaveProperty('DeadLetterReason')
    await client.close()
  })
})

await describeWithServices('dead letters of other programs', ['sqs'], ({ sqs }) => {
  it('that a plain client parked on SQS go back with the types of their attributes', async () => {
    await using queues = await sqs.createQueues()
    const [orders, dead] = [`${queues.prefix}orders`, `${queues.prefix}dead`]
    const client = new SQSClient(sqsSettings(queues.url))
    const create = async (QueueName: string) =>
      (await client.send(new CreateQueueCommand({ QueueName }))).QueueUrl
    const [ordersUrl, deadUrl] = [await create(orders), await create(dead)]
    const MessageAttributes = {
      'x-original-topic': { DataType: 'String', StringValue: orders },
      count: { DataType: 'Number', StringValue: '12345678901234567890123' },
      share: { DataType: 'Number.float', StringValue: '0.5' },
      tenant: { DataType: 'String.name', StringValue: 'café' },
      signed: { DataType: 'Binary.sig', BinaryValue: Uint8Array.from(body) },
      controls: { DataType: 'Binary', BinaryValue: Uint8Array.of(1, 2) },
    }
    await client.send(new SendMessageCommand({ QueueUrl: deadUrl, MessageBody: 'text', MessageAttributes }))
    await redriveAll({ system: 'aws_sqs', url: queues.url }, dead)
    const { Messages } = await client.send(
      new ReceiveMessageCommand({ QueueUrl: ordersUrl, MessageAttributeNames: ['All'], WaitTimeSeconds: 20 }),
    )
    expect(Messages).toMatchObject([{ Body: 'text', MessageAttributes }])
    client.destroy()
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

await describeWithServices(
  'dead letters of other programs',
  ['kafka', 'kafkaProducers'],
  ({ kafka, kafkaProducers: { kcat } }) => {
    it('that kcat parked go back as they were', async () => {
      await using topics = await kafka.createTopics()
      const [orders, dead] = [`${topics.prefix}orders`, `${topics.prefix}orders.dead`]
      const admin = kafkaClient(topics.url).admin()
      await admin.connect()
      for (const topic of [orders, dead]) await createKafkaTopic(admin, { topic })
      await admin.disconnect()
      const brokers = brokersOf(topics.url).join(',')
      const headers = ['tenant=café', 'via=a', 'via=b', `x-original-topic=${orders}`]
      const written = [...headers, 'x-exception-type=NoStock'].flatMap((header) => ['-H', header])
      // The body has a line break, at which kcat would begin another record.
      await kcat({ brokers, topic: dead }, ['-D', '\u0001', '-k', 'k', ...written], body)
      expect(await redriveAll({ system: 'kafka', url: topics.url }, dead)).toEqual([[orders, 'NO_STOCK', 1]])
      const read = ['-C', '-b', brokers, '-t', orders, '-o', 'beginning', '-c', '1', '-f', '%k\\n%h\\n%s']
      const { stdout } = await promisify(execFile)('kcat', read, { encoding: 'buffer' })
      const [key, carried = ''] = stdout.toString().split('\n')
      expect([key, stdout.subarray(-body.length - 1)]).toEqual([
        'k',
        Buffer.concat([Buffer.from('\n'), body]),
      ])
      expect(carried.split(',')).toEqual(
        expect.arrayContaining([...headers, expect.stringMatching(/^msg\.redrive-id=./)]),
      )
      expect(carried).not.toContain('x-exception-type')
    })
  },
)
