import { ServiceBusClient } from '@azure/service-bus'
import { describe, expect, test } from '@jest/globals'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'
import { eventually, startTcpProxy, until } from '../../../../integration-tests/support/services/index.ts'
import { arrange, outbound, untilDelivered } from '../support/arrange.ts'

describe('publishing to Service Bus', () => {
  test.each([true, false])(
    'carries ids and keys beyond its 128 characters, with sessions: %p',
    async (sessions) => {
      await using arranged = await arrange(
        { requiresSession: sessions },
        { entities: [{ name: 'q', sessions }] },
      )
      const long = 'x'.repeat(200)
      const sent = ['a', 'a', 'b'].map((key, index) =>
        outbound(long + String(index), { orderingKey: long + key }),
      )
      expect(await arranged.transport.publisher.publish(sent)).toEqual(
        sent.map(() => ({ status: 'confirmed' })),
      )
      const { deliveries } = await arranged.receive('q')
      await untilDelivered(deliveries, 3)
      expect(deliveries.map(({ message }) => message.messageId).sort()).toEqual(
        sent.map(({ messageId }) => messageId),
      )
      expect(new Set(deliveries.map(({ message }) => message.orderingKey)).size).toBe(sessions ? 2 : 1)
    },
  )

  test('retries a throttled send, and keeps the order of a key', async () => {
    await using arranged = await arrange()
    arranged.server.faults.throttleSends = 2
    const sent = ['a', 'b'].map((id) => outbound(id, { orderingKey: 'k' }))
    expect(await arranged.transport.publisher.publish(sent)).toEqual(
      sent.map(() => ({ status: 'confirmed' })),
    )
    expect(arranged.server.counts('q').ready).toBe(2)
    const { deliveries } = await arranged.receive('q')
    await untilDelivered(deliveries, 2)
    expect(deliveries.map(({ message }) => message.messageId)).toEqual(['a', 'b'])
  })

  test('gives up a throttled send at its time limit', async () => {
    await using arranged = await arrange({}, { publishTimeoutMs: 3000 })
    arranged.server.faults.throttleSends = 100
    const [outcome] = await arranged.transport.publisher.publish([outbound('a')])
    expect(outcome?.status).not.toBe('confirmed')
    expect(arranged.server.faults.throttleSends).toBeGreaterThanOrEqual(96)
  })

  test('gives the span of a delivery its server, subscription and delivery count', async () => {
    await using arranged = await arrange()
    await arranged.transport.publisher.publish([outbound('a')])
    const { deliveries } = await arranged.receive('q')
    await untilDelivered(deliveries, 1)
    expect(
      deliveries.map((one) => arranged.transport.spanAttributesOf?.('orders/Subscriptions/mail', one)),
    ).toEqual([
      {
        'server.address': expect.stringMatching(/^(?:localhost|127\.0\.0\.1)$/),
        'messaging.destination.subscription.name': 'mail',
        'messaging.servicebus.message.delivery_count': 1,
      },
    ])
  })

  test('is ambiguous where a retry of the SDK is refused after an attempt without an answer', async () => {
    const retryOptions = { maxRetries: 1, retryDelayInMs: 1000, timeoutInMs: 2000 }
    await using arranged = await arrange({}, { clientOptions: { retryOptions } })
    const { server, transport } = arranged
    await transport.publisher.publish([outbound('opens the link')])
    const { ready } = server.counts('q')
    server.faults.loseSendAnswers = 1
    const publishing = transport.publisher.publish([outbound('stored')])
    await eventually(
      () => {
        expect(server.counts('q').ready).toBe(ready + 1)
      },
      { expectation: 'the first attempt to be stored' },
    )
    server.faults.throttleSends = 1
    expect(await publishing).toMatchObject([{ status: 'ambiguous' }])
    // The SDK has no clock to replace. After a stall, its retry times out before the service has read it.
    await until(() => server.faults.throttleSends === 0, { expectation: 'the retry to be refused' })
  })

  test.each([
    [1, 33_000],
    [3, 22_000],
  ])('rejects only the message with %i properties of %i bytes', async (count, bytes) => {
    await using arranged = await arrange()
    const headers = Object.fromEntries(
      Array.from({ length: count }, (_, index) => [`h${String(index)}`, 'x'.repeat(bytes)]),
    )
    expect(
      await arranged.transport.publisher.publish([outbound('large', { headers }), outbound('other')]),
    ).toMatchObject([{ status: 'rejected', failure: { code: 'HEADER_INVALID' } }, { status: 'confirmed' }])
  })

  test('replaces a connection that has become unresponsive', async () => {
    await using arranged = await arrange()
    const { server } = arranged
    await using network = await startTcpProxy({ port: server.port })
    await using transport = azureServiceBusTransport({
      connectionString: server
        .connectionString()
        .replace(`:${String(server.port)}`, `:${String(network.port)}`),
      answerTimeoutMs: 1500,
    })
    const untilConfirmed = (): Promise<unknown> =>
      eventually(
        async () => {
          expect(await transport.publisher.publish([outbound('a')])).toEqual([{ status: 'confirmed' }])
        },
        { expectation: 'a publish to be confirmed' },
      )
    await untilConfirmed()
    network.stallOpen()
    await untilConfirmed()
  })

  test('rejects only the unencodable message of an untyped caller, and continues', async () => {
    await using arranged = await arrange({}, { entities: [{ name: 'q', deduplicates: true }] })
    const { publisher } = arranged.transport
    const wrong = [{ deduplicationId: null }, { brokerProperties: null }].map((part) =>
      outbound('a', part as object),
    )
    const rejected = { status: 'rejected', failure: { code: 'HEADER_INVALID' } }
    expect(await publisher.publish([...wrong, outbound('b')])).toMatchObject([
      rejected,
      rejected,
      { status: 'confirmed' },
    ])
  })

  test('keeps the id of a redriven message where the queue is declared without duplicate detection', async () => {
    await using arranged = await arrange({}, { entities: [{ name: 'q', deduplicates: false }] })
    const copy = outbound('a', { deduplicationId: 'hop', headers: { 'msg.redrive-id': 'redrive' } })
    await arranged.transport.publisher.publish([copy])
    await using resources = new AsyncDisposableStack()
    const client = resources.adopt(new ServiceBusClient(arranged.server.connectionString()), (it) =>
      it.close(),
    )
    expect(await client.createReceiver('q').peekMessages(1)).toMatchObject([{ messageId: 'a' }])
  })

  test('sets a session id if a subscription of the topic is declared with sessions', async () => {
    const source = 'Orders/Subscriptions/billing'
    await using arranged = await arrange({}, { entities: [{ name: source, sessions: true }] })
    arranged.server.createTopic('orders', { billing: { requiresSession: true } })
    const sent = outbound('a', { destination: 'orders', orderingKey: 'key' })
    expect(await arranged.transport.publisher.publish([sent])).toEqual([{ status: 'confirmed' }])
    const { deliveries } = await arranged.receive(source)
    await untilDelivered(deliveries, 1)
    expect(deliveries[0]?.message.orderingKey).toBe('key')
  })

  test('is not affected by a probe of a disabled entity', async () => {
    await using arranged = await arrange()
    const { server, transport } = arranged
    server.faults.refusedEntities.set('disabled', 'com.microsoft:entity-disabled')
    await transport.publisher.publish([outbound('first')])
    server.faults.answerDelayMs = 300
    const publishing = transport.publisher.publish([outbound('second')])
    await expect(transport.probe('disabled')).rejects.toThrow('MessagingEntityDisabled')
    expect(await publishing).toEqual([{ status: 'confirmed' }])
  })
})
