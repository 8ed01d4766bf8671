import { describe, expect, it } from '@jest/globals'
import type { OutboundMessage } from '@litebus/core/adapter'
import { amqpTransport, type AmqpTransportOptions } from '@litebus/transport-amqp'
import { silentLogger } from '@litebus/core'
import { safeText } from '../src/errors.ts'
import { carriedBytes, readHeaders } from '../src/headers.ts'
import { topologyFaults } from '../src/topology/check-topology.ts'
import { withNamedArguments } from '../src/topology/named-arguments.ts'
import { queueArguments } from '../src/topology/topology.ts'

describe('options of the AMQP transport', () => {
  it('are all checked at once, without quoting the URL', () => {
    const make = () =>
      amqpTransport({
        url: 'http://user:secret@host',
        connection: {},
        publishWindow: 0,
        publishTimeoutMs: Number.NaN,
        reconnect: { multiplier: 0 },
      })
    expect(make).toThrow(/exactly one of url.*amqp:\/\/.*publishWindow.*publishTimeoutMs|publishTimeoutMs/su)
    expect(make).toThrow(/reconnect\.multiplier/u)
    expect(make).not.toThrow(/secret/u)
  })

  it.each([
    ['amqp://ann:secret@a:5672,amqp://ann:secret@b:5672', 'a list of brokers'],
    ['amqp://ann:secret@a/shop; amqp://ann:secret@b/shop', 'a list of brokers'],
    ['amqps://ann:secret@a:5671,b:5671/shop', 'a list of brokers'],
    ['amqp://ann:secret,a/b@a', 'percent-encode'],
  ])('name what is wrong with the URL %s', (url, cause) => {
    expect(() => amqpTransport({ url })).toThrow(cause)
    expect(() => amqpTransport({ url })).not.toThrow('secret')
  })

  it.each([
    [{ name: '' }, /queues\[0\]\.name/u],
    [{ name: 'q', maxPriority: 5 }, /classic queue, or without maxPriority/u],
    [{ name: 'q', durable: false }, /durable/u],
    [{ name: 'q', kind: 'classic', deliveryLimit: 3 }, /without deliveryLimit/u],
    [{ name: 'q', deadLetter: { strategy: 'at-least-once' } }, /reject-publish.*found nothing/u],
    [
      { name: 'q', overflow: 'reject-publish-dlx', deadLetter: { strategy: 'at-least-once' } },
      /found reject-publish-dlx/u,
    ],
    [
      { name: 'q', kind: 'classic', overflow: 'reject-publish', deadLetter: { strategy: 'at-least-once' } },
      /quorum queue: only they/u,
    ],
    [{ name: 'q', ordered: true, singleActiveConsumer: false }, /without a single active consumer/u],
    [{ name: 'q', maxLength: 5 }, /overflow or deadLetter beside its length limit/u],
    [{ name: 'q', arguments: { 'x-max-length-bytes': 5 } }, /overflow or deadLetter/u],
    [{ name: 'q', maxLength: 5, overflow: 'reject-publish-dlx' }, /found reject-publish-dlx/u],
    [{ name: 'q', maxLength: 5, arguments: { 'x-max-length': 6 } }, /x-max-length/u],
    [{ name: 'q', kind: 'classic', arguments: { 'x-delivery-limit': 3 } }, /without deliveryLimit/u],
  ] as const)('refuse the queue %j', (queue, fault) => {
    expect(topologyFaults({ queues: [queue] }).join('; ')).toMatch(fault)
  })

  it.each([
    [{ overflow: 'reject-publish-dlx' }, 'drops its oldest'],
    [{ arguments: { 'x-overflow': 'reject-publish-dlx' } }, 'drops its oldest'],
    [
      { arguments: { 'x-dead-letter-exchange': 'x', 'x-dead-letter-strategy': 'at-least-once' } },
      'at most once',
    ],
  ] as const)('warn of settings that the broker ignores: %j', (queue, text) => {
    const warnings: string[] = []
    const logger = { ...silentLogger, warn: (line: string) => void warnings.push(line) }
    const transport = amqpTransport({
      url: 'amqp://localhost',
      topology: { queues: [{ name: 'q', ...queue }] },
      logger,
    })
    expect(warnings).toEqual([expect.stringContaining(text)])
    expect(transport.capabilitiesOf('q').nativeDeadLetter).toBe(false)
  })

  it('refuse duplicate names and bindings without a target', () => {
    const faults = topologyFaults({
      queues: [{ name: 'q' }, { name: 'q' }],
      bindings: [{ exchange: 'x' }, { exchange: 'x', queue: 'q', toExchange: 'y' }],
    })
    expect(faults).toHaveLength(3)
  })

  it('declare the delivery limit of a queue as a capability, where there is one', () => {
    const transport = amqpTransport({
      url: 'amqp://localhost',
      topology: { queues: [{ name: 'limited', deliveryLimit: 5 }, { name: 'plain' }] },
    })
    const names = ['limited', 'plain', 'unknown']
    expect(names.map((name) => transport.capabilitiesOf(name).deliveryLimit)).toEqual([
      5,
      undefined,
      undefined,
    ])
  })

  it.each([
    [
      { name: 'q', ordered: true },
      { 'x-single-active-consumer': true, 'x-delivery-limit': 2_147_483_647 },
    ],
    [{ name: 'q', ordered: true, deliveryLimit: 9 }, { 'x-delivery-limit': 9 }],
    [{ name: 'q', ordered: true, kind: 'classic' }, { 'x-single-active-consumer': true }],
  ] as const)('declare an ordered queue as one that keeps its order: %j', (queue, expected) => {
    const transport = amqpTransport({ url: 'amqp://localhost', topology: { queues: [queue] } })
    expect(queueArguments(queue)).toMatchObject(expected)
    expect('x-delivery-limit' in queueArguments(queue)).toBe('x-delivery-limit' in expected)
    expect(transport.capabilitiesOf('q').orderedStream).toBe(true)
  })

  it.each([
    [{ 'x-delivery-limit': 2 }, { undeclaredDeliveryLimit: 2, nativeDeadLetter: false }],
    [
      { 'x-delivery-limit': 2, 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'dead' },
      { deliveryLimit: 2 },
    ],
    [{ 'x-delivery-limit': -1 }, { nativeDeadLetter: false, orderedStream: false }],
    [{ 'x-single-active-consumer': true, 'x-delivery-limit': 9 }, { orderedStream: true }],
    [{ 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'dead' }, { nativeDeadLetter: true }],
    [{ 'x-consumer-timeout': 60_000 }, { maxHoldMs: 40_000 }],
    [{ 'x-consumer-timeout': 3_600_000 }, { maxHoldMs: 1_200_000 }],
  ])('derive the same capabilities from raw arguments as from options: %j', (given, expected) => {
    const queue = { name: 'q', arguments: given }
    const transport = amqpTransport({
      url: 'amqp://localhost',
      topology: { queues: [queue, { name: 'dead' }] },
    })
    expect(transport.capabilitiesOf('q')).toMatchObject(expected)
    expect(queueArguments(withNamedArguments(queue))).toEqual(queueArguments(queue))
  })

  it('map to the queue arguments of the broker', () => {
    expect(
      queueArguments({
        name: 'q',
        deliveryLimit: 5,
        overflow: 'reject-publish',
        deadLetter: { routingKey: 'dead', strategy: 'at-least-once' },
        arguments: { 'x-quorum-initial-group-size': 3 },
      }),
    ).toEqual({
      'x-queue-type': 'quorum',
      'x-delivery-limit': 5,
      'x-overflow': 'reject-publish',
      'x-dead-letter-exchange': '',
      'x-dead-letter-routing-key': 'dead',
      'x-dead-letter-strategy': 'at-least-once',
      'x-quorum-initial-group-size': 3,
    })
  })
})

describe('headers of AMQP', () => {
  const message = (parts: Partial<OutboundMessage>): OutboundMessage => ({
    destination: 'q',
    messageId: '1',
    body: new Uint8Array(),
    headers: {},
    ...parts,
  })

  it.each([
    [{ headers: { CC: 'elsewhere' } }],
    [{ headers: { 'x-death': 'text' } }],
    [{ headers: { '': 'no name' } }],
    [{ headers: { ['é'.repeat(128)]: '256 bytes' } }],
    [{ headers: { big: 'x'.repeat(60_000) } }],
    [{ messageId: 'x'.repeat(256) }],
    [{ routingKey: 'x'.repeat(256) }],
    [{ destination: 'x'.repeat(256) }],
    [{ contentType: 'x'.repeat(256) }],
    [{ headers: { number: 5 as unknown as string } }],
  ])('are refused before they close a channel: case %#', (parts) => {
    expect(carriedBytes(message(parts))).toBeUndefined()
  })

  it('are sized with the body, exactly near a limit and never too low', () => {
    expect(carriedBytes(message({ body: new Uint8Array(10), headers: { é: 'é'.repeat(2000) } }))).toBe(
      10 + 4 + 6 + 2 + 4000,
    )
    expect(carriedBytes(message({ headers: { é: 'é' } }))).toBeGreaterThanOrEqual(4 + 6 + 4)
    expect(carriedBytes(message({ headers: { big: 'x'.repeat(59_000) } }))).toBe(4 + 6 + 3 + 59_000)
  })

  it('are read without throwing, whatever a publisher wrote', () => {
    let deep: unknown = 'bottom'
    for (let depth = 0; depth < 40; depth += 1) deep = [deep]
    const headers = readHeaders({
      content: new Uint8Array(),
      fields: { deliveryTag: 1, redelivered: false, exchange: '', routingKey: '' },
      properties: {
        headers: {
          when: { '!': 'timestamp', value: 1_767_323_045 },
          never: { '!': 'timestamp', value: 1e18 },
          price: { '!': 'decimal', value: { places: 2, digits: 1999 } },
          odd: { '!': 'decimal', value: null },
          raw: Buffer.from([1, 2]),
          deep,
          nothing: undefined,
        },
      },
    })
    expect(headers).toMatchObject({
      when: new Date('2026-01-02T03:04:05Z'),
      never: null,
      price: 19.99,
      odd: null,
      nothing: null,
    })
    expect(headers['raw']).toEqual(Uint8Array.of(1, 2))
    expect(JSON.stringify(headers['deep'])).not.toContain('bottom')
  })
})

describe('error messages', () => {
  it('carry no credentials', () => {
    const error = new Error('cannot reach amqp://app:s3cret!@broker:5672/x, password s3cret! refused')
    expect(safeText(error, ['s3cret!'])).toBe('cannot reach amqp://***@broker:5672/x, password *** refused')
  })

  it('say what to check when the login is refused', () => {
    const refused = 'ACCESS_REFUSED - Login was refused using authentication mechanism PLAIN.'
    expect(safeText(new Error(refused))).toBe(`${refused} Check the user and the password of the connection.`)
  })

  it('have a fallback for errors without a message', () => {
    expect(safeText(Object.assign(new AggregateError([]), { code: 'ECONNREFUSED' }))).toBe('ECONNREFUSED')
    expect(safeText(undefined)).toBe('no reason given')
  })
})

describe('the name of a reader', () => {
  const readerOf = (options: AmqpTransportOptions): string | undefined =>
    amqpTransport(options).readerOf?.('orders')

  it.each<[string, AmqpTransportOptions, string]>([
    ['the default virtual host', { url: 'amqp://app:secret@one' }, '/'],
    ['the default virtual host on another node', { url: 'amqps://app:other@two:5671/' }, '/'],
    ['a virtual host', { url: 'amqp://one/team%2Fa?heartbeat=5' }, 'team/a'],
    ['one in connection options', { connection: { hostname: 'one', vhost: 'team/a' } }, 'team/a'],
    ['connection options without one', { connection: { hostname: 'one' } }, '/'],
    [
      'a custom connect function, whose virtual host is unknown',
      { connect: () => Promise.reject(new Error()) },
      '',
    ],
  ])('is virtual host and queue: %s', (_name, options, vhost) => {
    expect(readerOf(options)).toBe(JSON.stringify(['rabbitmq', vhost, 'orders']))
  })
})
