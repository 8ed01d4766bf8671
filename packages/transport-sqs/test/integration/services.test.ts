import { SNS } from '@aws-sdk/client-sns'
import { SetQueueAttributesCommand, SQSClient } from '@aws-sdk/client-sqs'
import { describe, expect, test } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { publishFailures, type OutboundMessage } from '@litebus/core/adapter'
import { sqsTransport } from '@litebus/transport-sqs'
import {
  countSqsMessages,
  createSqsQueue,
  sqsSettings,
  urlOfSqsQueue,
} from '../../../../integration-tests/support/services/sqs/sqs-client.ts'
import { startSqsProxy } from '../../../../integration-tests/support/services/sqs/sqs-proxy.ts'
import { startFauxqs } from '../../../../integration-tests/support/services/sqs/start-fauxqs.ts'
import { skippingClock } from '../../../../integration-tests/support/time/skipping-clock.ts'
import {
  receiveMessages,
  subscriber,
  topologyOf,
} from '../../../../integration-tests/support/transports/service-topology.ts'
import { resolveSqsOptions } from '../../src/options.ts'
import { snsSettings } from '../../src/sns-settings.ts'
import { mayAllowTopic } from '../../src/services/queue-policy.ts'

const queue = 'billing_from_orders.fifo'
const TopicArn = 'arn:aws:sns:us-east-1:000000000000:orders_events.fifo'

async function arrange(options = {}) {
  const server = await startFauxqs()
  const proxy = await startSqsProxy(server.url)
  const settings = {
    endpoint: proxy.url,
    region: 'us-east-1',
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  }
  const sns = new SNS(settings)
  const sqs = new SQSClient(sqsSettings(proxy.url))
  const transport = sqsTransport({
    clientOptions: sqsSettings(proxy.url),
    closeTimeoutMs: 0,
    logger: silentLogger,
    ...options,
  })
  const topology = topologyOf(transport, subscriber)
  const event = (own: Partial<OutboundMessage>, index: number): OutboundMessage => ({
    ...topology.eventRoute('orders', 'placed'),
    messageId: `m${String(index)}`,
    body: Buffer.from('{}'),
    headers: {},
    ...own,
  })
  return {
    proxy,
    sns,
    sqs,
    transport,
    topology,
    publish: (...events: readonly Partial<OutboundMessage>[]) =>
      transport.publisher.publish(events.map(event)),
    subscriptionArn: async () =>
      (await sns.listSubscriptionsByTopic({ TopicArn })).Subscriptions?.[0]?.SubscriptionArn,
    async [Symbol.asyncDispose]() {
      await transport.close()
      sns.destroy()
      sqs.destroy()
      await proxy[Symbol.asyncDispose]()
      await server[Symbol.asyncDispose]()
    },
  }
}

describe('a stream on SNS', () => {
  test('carries thirty headers and a binary body, and leaves three attributes for tracers', async () => {
    await using aws = await arrange()
    await aws.topology.apply()
    const headers = Object.fromEntries(
      Array.from({ length: 30 }, (_, index) => [`h${String(index)}`, 'ä &=+']),
    )
    await aws.publish({ headers, body: Buffer.from([0, 255]) })
    const fields = Object.keys(aws.proxy.requests.at(-1)?.body ?? {})
    expect(fields.filter((name) => name.endsWith('.Name'))).toHaveLength(7)
    const [message] = await receiveMessages(aws.transport, queue, 1)
    expect(message?.headers).toMatchObject(headers)
    expect([...(message?.body ?? [])]).toEqual([0, 255])
  })

  test('splits batches at 256 KiB, and rejects only a larger message', async () => {
    await using aws = await arrange()
    await aws.topology.apply()
    const outcomes = await aws.publish(
      ...[100, 100, 256, 100].map((size) => ({ body: Buffer.alloc(size * 1024, 'x') })),
    )
    expect(outcomes.map(({ status }) => status)).toEqual(['confirmed', 'confirmed', 'rejected', 'confirmed'])
    expect(aws.proxy.requests.filter(({ action }) => action === 'PublishBatch')).toHaveLength(2)
  })

  test.each([
    [undefined, 262_144],
    ['500000', 500_000],
  ])(
    'with a higher maxMessageBytes, follows the MaximumMessageSize %s of the topic',
    async (size, expected) => {
      await using aws = await arrange({ maxMessageBytes: 2 ** 20 })
      await aws.sns.createTopic({
        Name: 'orders_events.fifo',
        Attributes: { FifoTopic: 'true', ...(size && { MaximumMessageSize: size }) },
      })
      await aws.publish({})
      const { destination } = aws.topology.eventRoute('orders', 'placed')
      expect(aws.transport.capabilitiesOf(destination).maxMessageBytes).toBe(expected)
      expect(aws.transport.sendAttributesOf?.(destination)).toEqual({
        'messaging.system': 'aws.sns',
        'messaging.destination.name': 'orders_events.fifo',
      })
    },
  )

  test.each([
    [{ kind: 'lose' }, { status: 'ambiguous' }],
    [{ kind: 'refuse', status: 400, code: 'KMSThrottling' }, { status: 'confirmed' }],
    [{ kind: 'refuse', status: 400, code: 'KMSDisabled' }, { failure: { category: 'AUTHORIZATION' } }],
    [{ kind: 'refuse', status: 403, code: 'AuthorizationError' }, { failure: { category: 'AUTHORIZATION' } }],
    [{ kind: 'refuse', status: 404, code: 'NotFound' }, { failure: publishFailures.destinationMissing }],
  ] as const)('reports the fault %j of a publish as %j', async (fault, outcome) => {
    await using aws = await arrange()
    await aws.topology.apply()
    aws.proxy.meet('PublishBatch', fault)
    expect(await aws.publish({})).toMatchObject([outcome])
  })
})

describe('the topology of a service on AWS', () => {
  test('is created as it is listed', async () => {
    await using aws = await arrange()
    await aws.topology.apply()
    const listed = JSON.stringify(aws.topology.resources)
      .replaceAll('${AWS::Partition}', 'aws')
      .replaceAll('${AWS::Region}:${AWS::AccountId}', 'us-east-1:000000000000')
    const [, dead, source, subscription] = (JSON.parse(listed) as { settings: Record<string, string> }[]).map(
      ({ settings }) => settings,
    )
    const created = aws.proxy.requests.filter(({ action }) => action === 'CreateQueue')
    expect(created.map(({ body }) => body['Attributes'])).toEqual([dead, source])
    const { Attributes } = await aws.sns.getSubscriptionAttributes({
      SubscriptionArn: await aws.subscriptionArn(),
    })
    expect(Attributes).toMatchObject({ ...subscription })
    expect(Attributes?.['RedrivePolicy']).toContain('billing_from_orders_dead.fifo')
  })

  test.each(['sns:ListTopics', 'sns:CreateTopic', 'sns:Subscribe', 'sqs:CreateQueue'])(
    'names the missing permission %s',
    async (permission) => {
      await using aws = await arrange()
      const code = permission.startsWith('sns') ? 'AuthorizationError' : 'AccessDenied'
      aws.proxy.always(permission.slice(4), { kind: 'refuse', status: 403, code })
      await expect(aws.topology.apply()).rejects.toThrow(
        new RegExp(`${permission}.*bus.topology.*'verify'.*'assume'`, 'u'),
      )
    },
  )

  test('is completed by the next attempt after an outage', async () => {
    await using aws = await arrange()
    aws.proxy.meet('Subscribe', { kind: 'refuse', status: 500, code: 'InternalError' })
    await expect(aws.topology.apply()).rejects.toMatchObject({ code: 'TRANSPORT_UNAVAILABLE' })
    await expect(aws.topology.verify()).rejects.toThrow('expected the subscription')
    await aws.topology.apply()
    await aws.topology.verify()
  })

  test('refuses a subscription without raw delivery, and a queue to which SNS may not send', async () => {
    const clock = skippingClock()
    await using aws = await arrange({ clock })
    await aws.topology.apply()
    await clock.skip(3_600_000)
    await aws.sns.setSubscriptionAttributes({
      SubscriptionArn: await aws.subscriptionArn(),
      AttributeName: 'RawMessageDelivery',
      AttributeValue: 'false',
    })
    await expect(aws.topology.apply()).rejects.toThrow('set RawMessageDelivery')
    await aws.sqs.send(
      new SetQueueAttributesCommand({
        QueueUrl: await urlOfSqsQueue(aws.sqs, queue),
        Attributes: { Policy: '{}' },
      }),
    )
    await expect(aws.topology.verify()).rejects.toThrow('grant sqs:SendMessage')
  })

  test.each([
    [{ Action: ['SQS:*'], Principal: { AWS: '*' } }, true],
    [{ Condition: { ArnLike: { 'AWS:SourceArn': ['other', 'arn:aws:sns:*:*:*_events.fifo'] } } }, true],
    [{ Condition: { ArnEquals: { 'aws:SourceArn': `${TopicArn}2` } } }, false],
    [{ Action: 'sqs:ReceiveMessage' }, false],
    [{ Principal: { Service: 's3.amazonaws.com' } }, false],
  ])('reads a policy statement with %j as %s', (own, allows) => {
    const Statement = {
      Effect: 'Allow',
      Principal: { Service: 'sns.amazonaws.com' },
      Action: 'sqs:SendMessage',
      ...own,
    }
    expect(mayAllowTopic(JSON.stringify({ Statement }), TopicArn)).toBe(allows)
  })

  test.each([
    ['FilterPolicy', '{"a":["b"]}', 'has a filter policy'],
    ['RedrivePolicy', '', 'has no dead-letter queue'],
  ])('reports a subscription whose %s drops events', async (AttributeName, AttributeValue, problem) => {
    await using aws = await arrange()
    await aws.topology.apply()
    await aws.sns.setSubscriptionAttributes({
      SubscriptionArn: await aws.subscriptionArn(),
      AttributeName,
      AttributeValue,
    })
    await aws.topology.verify()
    expect(aws.topology.findings?.()).toMatchObject([{ problem: expect.stringContaining(problem) }])
  })

  test('finds a topic after one page of others, and repeats a throttled request', async () => {
    await using aws = await arrange()
    for (let n = 0; n < 101; n++) await aws.sns.createTopic({ Name: `alarm${String(n)}` })
    await aws.sns.createTopic({ Name: 'orders_events.fifo', Attributes: { FifoTopic: 'true' } })
    aws.proxy.meet('ListTopics', { kind: 'refuse', status: 400, code: 'Throttling' })
    expect(await aws.topology.inspect?.('orders')).toEqual({ exists: true, subscribers: 0 })
    expect(aws.proxy.requests.filter(({ action }) => action === 'ListTopics')).toHaveLength(2)
  })

  test('leaves out a count of subscribers that stays throttled', async () => {
    await using aws = await arrange()
    await aws.topology.apply()
    aws.proxy.always('ListSubscriptionsByTopic', { kind: 'refuse', status: 400, code: 'Throttling' })
    expect(await aws.topology.inspect?.('orders')).toEqual({ exists: true })
  })

  test('shows a deleted topic to a publisher that may not list subscriptions', async () => {
    await using aws = await arrange()
    aws.proxy.always('ListSubscriptionsByTopic', { kind: 'refuse', status: 403, code: 'AuthorizationError' })
    const topology = topologyOf(aws.transport, { publishes: ['orders'] })
    await topology.apply()
    expect(await topology.inspect?.('orders')).toEqual({ exists: true })
    await aws.sns.deleteTopic({ TopicArn })
    await aws.publish({})
    expect(await topology.inspect?.('orders')).toMatchObject({ exists: false })
  })

  test('does not take one stale answer for a loss', async () => {
    await using aws = await arrange()
    await aws.topology.apply()
    await aws.topology.inspect?.('orders')
    aws.proxy.meet('GetQueueUrl', { kind: 'refuse', status: 400, code: 'QueueDoesNotExist' })
    aws.proxy.meet('ListSubscriptionsByTopic', { kind: 'refuse', status: 404, code: 'NotFound' })
    await aws.topology.verify()
    aws.proxy.meet('ListSubscriptionsByTopic', { kind: 'refuse', status: 404, code: 'NotFound' })
    expect(await aws.topology.inspect?.('orders')).toEqual({ exists: true, subscribers: 1 })
    await aws.sns.unsubscribe({ SubscriptionArn: await aws.subscriptionArn() })
    await expect(aws.topology.verify()).rejects.toThrow('expected the subscription')
    expect(await aws.topology.inspect?.('orders')).toEqual({ exists: true, subscribers: 0 })
  })

  test('is created without the permission to read the attributes of its subscription', async () => {
    await using aws = await arrange()
    aws.proxy.always('GetSubscriptionAttributes', { kind: 'refuse', status: 403, code: 'AuthorizationError' })
    await aws.topology.apply()
    expect(await aws.subscriptionArn()).toBeDefined()
  })

  test('refuses names that are too long for a queue', async () => {
    await using aws = await arrange()
    const subscribes = [{ stream: 's'.repeat(25), contracts: [] }]
    expect(() => topologyOf(aws.transport, { service: 'b'.repeat(40), subscribes })).toThrow(
      'shorten the service or stream name by 1',
    )
  })

  test('can be applied beside an SQS client of the application', async () => {
    await using aws = await arrange()
    const { region, credentials, endpoint } = aws.sqs.config
    expect(await endpoint?.()).toMatchObject({ hostname: '127.0.0.1' })
    expect(await snsSettings(resolveSqsOptions({ client: aws.sqs }))).toMatchObject({
      region,
      credentials,
      endpoint,
    })
    await using transport = sqsTransport({
      client: aws.sqs,
      snsClientOptions: { region, credentials, endpoint },
    })
    await topologyOf(transport, subscriber).apply()
    await expect(aws.topology.verify()).resolves.toBeUndefined()
  })
})

test('the SNS stand-in enforces the batch size, the attribute limit and the queue policy', async () => {
  await using aws = await arrange()
  await aws.topology.apply()
  await aws.sns.subscribe({
    TopicArn,
    Protocol: 'sqs',
    Endpoint: await createSqsQueue(aws.sqs, { name: 'closed.fifo' }),
  })
  const publish = (Message: string) =>
    aws.sns.publishBatch({
      TopicArn,
      PublishBatchRequestEntries: [10, 11].map((length) => ({
        Id: String(length),
        Message,
        MessageGroupId: 'g',
        MessageDeduplicationId: String(length),
        MessageAttributes: Object.fromEntries(
          Array.from({ length }, (_, index) => [
            `a${String(index)}`,
            { DataType: 'String', StringValue: 'x' },
          ]),
        ),
      })),
    })
  await expect(publish('x'.repeat(128 * 1024))).rejects.toMatchObject({
    name: 'BatchRequestTooLongException',
  })
  expect((await publish('x')).Successful).toHaveLength(2)
  expect(await countSqsMessages(aws.sqs, queue)).toMatchObject({ ready: 1 })
  expect(await countSqsMessages(aws.sqs, 'closed.fifo')).toMatchObject({ ready: 0 })
})
