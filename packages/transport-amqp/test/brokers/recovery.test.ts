import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals'
import { isLiteBusError } from '@litebus/core'
import type { Delivery, OutboundMessage } from '@litebus/core/adapter'
import { amqpTransport } from '@litebus/transport-amqp'
import { connect, type Channel, type ChannelModel } from 'amqplib'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import {
  eventually,
  startTcpProxy,
  type TestVhost,
} from '../../../../integration-tests/support/services/index.ts'

function to(destination: string, messageId: string, parts: Partial<OutboundMessage> = {}): OutboundMessage {
  return { destination, messageId, body: Buffer.from(messageId), headers: {}, ...parts }
}

const quick = { reconnect: { initialDelayMs: 10, maxDelayMs: 100 }, missingSourceGraceMs: 300 } as const

/** amqplib counts missed heartbeats with `setInterval`. This fakes nothing else. */
function fakeIntervals(): Disposable {
  jest.useFakeTimers({
    doNotFake: [
      'Date',
      'hrtime',
      'performance',
      'nextTick',
      'queueMicrotask',
      'setImmediate',
      'clearImmediate',
      'setTimeout',
      'clearTimeout',
    ],
  })
  return { [Symbol.dispose]: () => void jest.useRealTimers() }
}

await describeWithServices('the AMQP transport under faults', ['rabbitmq'], ({ rabbitmq }) => {
  let vhost: TestVhost
  let admin: ChannelModel
  let channel: Channel
  const name = (text: string): string => `${text}-${randomUUID().slice(0, 8)}`

  beforeAll(async () => {
    vhost = await rabbitmq.createVhost()
    admin = await connect(vhost.url)
    channel = await admin.createChannel()
  })
  afterAll(async () => {
    await admin.close()
    await vhost[Symbol.asyncDispose]()
  })

  it('settles every outstanding publish when the broker closes the channel, and recovers', async () => {
    const exchange = name('exchange')
    const queue = name('queue')
    await channel.assertExchange(exchange, 'fanout')
    await channel.assertQueue(queue)
    await channel.bindQueue(queue, exchange, '')
    await using transport = amqpTransport({ url: vhost.url, ...quick })
    const { publisher } = transport
    expect(await publisher.publish([to(exchange, 'warm', { routingKey: 'k' })])).toEqual([
      { status: 'confirmed' },
    ])
    await channel.deleteExchange(exchange)
    const outcomes = await publisher.publish([
      ...Array.from({ length: 50 }, (_, index) => to(queue, `before-${String(index)}`)),
      to(exchange, 'to blame', { routingKey: 'k' }),
      ...Array.from({ length: 50 }, (_, index) => to(queue, `after-${String(index)}`)),
    ])
    expect(outcomes[50]).toEqual({
      status: 'rejected',
      failure: { category: 'DEPENDENCY', code: 'DESTINATION_MISSING' },
    })
    expect(outcomes.filter(({ status }) => status === 'rejected')).toHaveLength(1)
    // From now on the exchange is checked first, so only its own messages fail.
    expect(
      await publisher.publish([to(exchange, 'again', { routingKey: 'k' }), to(queue, 'fine')]),
    ).toMatchObject([{ status: 'rejected' }, { status: 'confirmed' }])
  })

  it('remembers a refused exchange, so that a repeated publish does not affect other messages', async () => {
    const [queue, exchange] = [name('queue'), name('internal')]
    await channel.assertQueue(queue)
    await channel.assertExchange(exchange, 'fanout', { internal: true })
    await using transport = amqpTransport({ url: vhost.url, ...quick })
    const batch = [to(queue, 'before'), to(exchange, 'refused', { routingKey: 'k' }), to(queue, 'behind')]
    const refused = {
      status: 'rejected',
      failure: { category: 'AUTHORIZATION', code: 'AMQP_ACCESS_REFUSED' },
    }
    expect((await transport.publisher.publish(batch))[1]).toEqual(refused)
    expect(await transport.publisher.publish(batch)).toEqual([
      { status: 'confirmed' },
      refused,
      { status: 'confirmed' },
    ])
  })

  it('reports a declaration mismatch with the declared and the actual value', async () => {
    const queue = name('mismatch')
    await channel.assertQueue(queue, { arguments: { 'x-queue-type': 'classic', 'x-max-length': 5 } })
    await using transport = amqpTransport({
      url: vhost.url,
      ...quick,
      topology: { queues: [{ name: queue, kind: 'classic', maxLength: 7, overflow: 'drop-head' }] },
    })
    await expect(transport.probe(queue)).rejects.toMatchObject({
      code: 'TOPOLOGY_MISMATCH',
      message: expect.stringMatching(/x-max-length.*7.*5/su) as unknown,
    })
    await expect(
      transport.consumer.subscribe({ source: queue, maxInFlight: 1 }, () => undefined),
    ).rejects.toMatchObject({ code: 'TOPOLOGY_MISMATCH' })
    const other = name('other')
    await channel.assertQueue(other)
    expect(await transport.publisher.publish([to(queue, 'held'), to(other, 'sent')])).toMatchObject([
      { status: 'unavailable', failure: { code: 'TOPOLOGY_MISMATCH' } },
      { status: 'confirmed' },
    ])
  })

  it('declares its topology, dead-letters to it and passes priorities through', async () => {
    const [queue, dead, exchange] = [name('work'), name('dead'), name('events')]
    await using transport = amqpTransport({
      url: vhost.url,
      ...quick,
      properties: ({ headers }) => ({ priority: Number(headers['priority'] ?? 0) }),
      topology: {
        queues: [
          { name: queue, kind: 'classic', maxPriority: 9, deadLetter: { routingKey: dead } },
          { name: dead, kind: 'classic' },
        ],
        exchanges: [{ name: exchange, type: 'topic' }],
        bindings: [{ exchange, queue, routingKey: 'order.*' }],
      },
    })
    const outcomes = await transport.publisher.publish(
      ['1', '9', '5'].map((priority) =>
        to(exchange, priority, { routingKey: 'order.placed', headers: { priority } }),
      ),
    )
    expect(outcomes).toEqual(Array.from({ length: 3 }, () => ({ status: 'confirmed' })))
    const seen: (string | undefined)[] = []
    await transport.consumer.subscribe({ source: queue, maxInFlight: 1 }, (delivery) => {
      seen.push(delivery.message.messageId)
      void delivery.discard({ reason: 'TEST' })
    })
    await eventually(
      () => {
        expect(seen).toEqual(['9', '5', '1'])
      },
      {
        expectation: 'the highest priority first',
      },
    )
    await eventually(
      async () => {
        expect((await channel.checkQueue(dead)).messageCount).toBe(3)
      },
      {
        expectation: 'three dead letters',
      },
    )
  })

  it('detects a silent peer and reconnects', async () => {
    await using proxy = await startTcpProxy({ port: Number(new URL(vhost.url).port || 5672) })
    const queue = name('silent')
    await channel.assertQueue(queue)
    using timers = new DisposableStack()
    timers.use(fakeIntervals())
    const heartbeatSeconds = 30
    await using transport = amqpTransport({ url: proxy.through(vhost.url), ...quick, heartbeatSeconds })
    const seen: Delivery[] = []
    const states: string[] = []
    await transport.consumer.subscribe(
      { source: queue, maxInFlight: 5, onStateChange: (state) => states.push(state) },
      (delivery) => {
        seen.push(delivery)
        void delivery.accept()
      },
    )
    await transport.publisher.publish([to(queue, 'before')])
    proxy.stall()
    let during: string | undefined
    void transport.publisher.publish([to(queue, 'during')]).then(([outcome]) => (during = outcome?.status))
    await eventually(
      async () => {
        await jest.advanceTimersByTimeAsync(heartbeatSeconds * 1000)
        expect(during).toBe('ambiguous')
        expect(states).toContain('recovering')
      },
      {
        expectation: 'the silence to be noticed',
      },
    )
    proxy.resume()
    await eventually(
      async () => {
        expect(await transport.publisher.publish([to(queue, 'after')])).toEqual([{ status: 'confirmed' }])
      },
      { expectation: 'a publish to be confirmed' },
    )
    await eventually(
      () => {
        expect(seen.map(({ message }) => message.messageId)).toContain('after')
      },
      {
        expectation: 'a delivery over the new connection',
      },
    )
  })

  it('reports unavailable when it cannot connect, without credentials in logs or errors', async () => {
    const lines: string[] = []
    const write = (text: string, fields?: object): void => {
      lines.push(text, JSON.stringify(fields))
    }
    const url = new URL(vhost.url)
    url.password = 'wrong-and-secret'
    await using transport = amqpTransport({
      url: url.href,
      ...quick,
      logger: { debug: write, info: write, warn: write, error: write },
    })
    expect(await transport.publisher.publish([to('any', '1')])).toMatchObject([
      { status: 'unavailable', failure: { code: 'CONNECTION_LOST' } },
    ])
    const failure: unknown = await transport.probe().catch((error: unknown) => error)
    expect(isLiteBusError(failure, 'TRANSPORT_UNAVAILABLE')).toBe(true)
    await expect(
      transport.consumer.subscribe({ source: 'any', maxInFlight: 1 }, () => undefined),
    ).rejects.toMatchObject({ code: 'TRANSPORT_UNAVAILABLE' })
    expect([...lines, String(failure)].join('\n')).toMatch(/ACCESS_REFUSED/u)
    expect([...lines, String(failure)].join('\n')).not.toMatch(/wrong-and-secret/u)
  })

  it('reports a refused virtual host, and keeps working despite an exchange of an unknown type', async () => {
    const url = new URL(vhost.url)
    url.pathname = '/nowhere'
    await using lost = amqpTransport({ url: url.href, ...quick })
    await expect(lost.probe()).rejects.toThrow(/the virtual host does not exist, the user has no permission/u)

    const [queue, exchange] = [name('healthy'), name('misspelt')]
    await using transport = amqpTransport({
      url: vhost.url,
      ...quick,
      topology: { exchanges: [{ name: exchange, type: 'tpoic' }], queues: [{ name: queue }] },
    })
    await eventually(() => transport.probe(queue), { expectation: 'the healthy queue to be usable' })
    await expect(transport.probe(exchange)).rejects.toMatchObject({
      code: 'TOPOLOGY_MISMATCH',
      message: expect.stringMatching(/unknown exchange type 'tpoic'/u) as unknown,
    })
    expect(
      await transport.publisher.publish([to(exchange, 'held', { routingKey: 'k' }), to(queue, 'sent')]),
    ).toMatchObject([
      { status: 'unavailable', failure: { code: 'TOPOLOGY_MISMATCH' } },
      { status: 'confirmed' },
    ])
    await transport.consumer.subscribe({ source: queue, maxInFlight: 1 }, () => undefined)
  })

  it('accepts a connect function instead of a URL', async () => {
    const queue = name('own')
    await channel.assertQueue(queue)
    const roles: string[] = []
    await using transport = amqpTransport({
      connect: (role) => {
        roles.push(role)
        return connect(vhost.url)
      },
    })
    expect(await transport.publisher.publish([to(queue, '1')])).toEqual([{ status: 'confirmed' }])
    await transport.consumer.subscribe({ source: queue, maxInFlight: 1 }, () => undefined)
    expect(roles).toEqual(['publish', 'consume'])
  })
})
