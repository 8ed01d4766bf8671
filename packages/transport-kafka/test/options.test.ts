import { describe, expect, it } from '@jest/globals'
import { isLiteBusError, silentLogger } from '@litebus/core'
import { kafkaTransport, type KafkaTransportOptions } from '@litebus/transport-kafka'
import kafkajs from 'kafkajs'
import { safeText } from '../src/errors.ts'
import { findStarts } from '../src/consuming/assign-partitions.ts'
import { createKafkaJsDriver } from '../src/kafkajs/kafkajs-driver.ts'
import { refusalOf } from '../src/kafkajs/kafkajs-errors.ts'
import { resolveKafkaOptions } from '../src/options.ts'

describe('options of the Kafka transport', () => {
  it('are all checked at once, without quoting client options', () => {
    const make = () =>
      kafkaTransport({
        brokers: 'kafka://user:secret@host',
        client: new kafkajs.Kafka({ brokers: [] }),
        groupId: ' ',
        clientOptions: { sasl: { password: 'secret' } },
        publishTimeoutMs: Number.NaN,
        heartbeatIntervalMs: 20_000,
        onOffsetOutOfRange: 'latest' as never,
        reconnect: { multiplier: 0 },
      })
    for (const fault of [
      /exactly one of brokers and client, found 2/u,
      /host:9092/u,
      /groupId/u,
      /publishTimeoutMs/u,
      /half of sessionTimeoutMs/u,
      /onOffsetOutOfRange.*found latest/u,
      /reconnect\.multiplier/u,
    ])
      expect(make).toThrow(fault)
    expect(make).not.toThrow(/secret/u)
  })

  it.each([
    ['"a:9092, b:9092"', {}, undefined],
    ['PLAINTEXT://a:9092,PLAINTEXT://b:9092', {}, undefined],
    ['kafka+ssl://a:9092,kafka+ssl://b:9092', { ssl: { ca: 'own' } }, { ca: 'own' }],
    [['SASL_SSL://a:9092', 'b:9092'], { sasl: { mechanism: 'plain' } }, true],
  ])('take the brokers %j, with TLS if their scheme asks for it', (brokers, clientOptions, ssl) => {
    const resolved = resolveKafkaOptions({ brokers, clientOptions })
    expect(resolved.brokers).toEqual(['a:9092', 'b:9092'])
    expect(resolved.clientOptions['ssl']).toEqual(ssl)
  })

  it.each([
    ['SASL_SSL://a:9092', {}, 'expected clientOptions.sasl'],
    ['SSL://a:9092', { ssl: false }, 'clientOptions.ssl is false'],
    ['https://a:9092', {}, 'not a security protocol'],
    ['kafkas://ann:secret@a:9092', {}, 'found a login'],
  ])('name what is wrong with the brokers %s', (brokers, clientOptions, cause) => {
    expect(() => kafkaTransport({ brokers, clientOptions })).toThrow(cause)
  })

  it('refuse client options that the transport must control', () => {
    const make = () =>
      kafkaTransport({
        brokers: 'a:9092',
        consumerOptions: { groupId: 'other', sessionTimeout: 1, heartbeatInterval: 1, maxWaitTimeInMs: 1 },
        producerOptions: { transactionalId: 'one', retry: { retries: 0 } },
      })
    for (const fault of [
      /groupId of the transport, found consumerOptions\.groupId/u,
      /sessionTimeoutMs of the transport, found consumerOptions\.sessionTimeout/u,
      /heartbeatIntervalMs of the transport/u,
      /fetchMaxWaitMs of the transport/u,
      /without transactionalId/u,
      /retries to be at least 1/u,
    ])
      expect(make).toThrow(fault)
  })

  it('are refused if the fetch wait would delay KafkaJS heartbeats beyond the session timeout', () => {
    const fetchMaxWaitMs = 10_000
    expect(() =>
      kafkaTransport({
        brokers: 'a:9092',
        sessionTimeoutMs: 6000,
        heartbeatIntervalMs: 1000,
        fetchMaxWaitMs,
      }),
    ).toThrow(/fetchMaxWaitMs/u)
    expect(() => kafkaTransport({ brokers: 'a:9092', fetchMaxWaitMs })).not.toThrow()
  })

  it.each([kafkajs.CompressionTypes.Snappy, 9])(
    'need the codec %d only when a producer is opened',
    async (compression) => {
      const driver = createKafkaJsDriver(
        resolveKafkaOptions({ brokers: '127.0.0.1:9', compression }),
        undefined,
      )
      await expect(driver.openProducer()).rejects.toThrow(
        /codec for compression \d, found none; register it/u,
      )
      await driver.close()
    },
  )

  it('accept brokers as a list or a comma-separated string', () => {
    expect(() => kafkaTransport({ brokers: 'a:9092, b:9092' })).not.toThrow()
    expect(() => kafkaTransport({ brokers: [] })).toThrow(/host:9092/u)
  })

  it('need a group to subscribe', async () => {
    const transport = kafkaTransport({ brokers: 'nowhere:9092' })
    await expect(
      transport.consumer.subscribe({ source: 'orders', maxInFlight: 1 }, () => undefined),
    ).rejects.toThrow(/groupId/u)
  })
})

describe('a user-supplied client', () => {
  it('is refused if its consumers emit no assignment events', async () => {
    const consumer = {
      connect: () => Promise.resolve(),
      disconnect: () => Promise.resolve(),
      get events(): never {
        throw new Error('expected not to be called')
      },
    }
    const topics = [{ name: 'orders', partitions: [{ partitionId: 0, leader: 1 }] }]
    const admin = {
      connect: consumer.connect,
      disconnect: consumer.disconnect,
      fetchTopicMetadata: () => Promise.resolve({ topics }),
    }
    const client = { consumer: () => consumer, admin: () => admin, producer: () => consumer }
    const transport = kafkaTransport({ client: client as never, groupId: 'group' })
    await expect(
      transport.consumer.subscribe({ source: 'orders', maxInFlight: 1 }, () => undefined),
    ).rejects.toThrow(/events of KafkaJS, found none called GROUP_JOIN/u)
  })
})

describe('error messages', () => {
  it('carry no credentials', () => {
    const options = { clientOptions: { sasl: { mechanism: 'plain', username: 'app', password: 's3cret!' } } }
    const error = new Error('plain: app at //app:s3cret!@host with s3cret! refused')
    expect(safeText(error, options)).toBe('plain: *** at //***@host with *** refused')
  })
})

describe('a write error', () => {
  it('counts as a refusal only if it is certain that nothing was stored', () => {
    const wrapped = Object.assign(new Error('x'), { cause: { type: 'MESSAGE_TOO_LARGE' } })
    expect(refusalOf(wrapped)).toEqual({ protocolError: 'MESSAGE_TOO_LARGE' })
    expect(refusalOf({ type: 'REQUEST_TIMED_OUT' })).toBeUndefined()
    expect(refusalOf({ type: 'OUT_OF_ORDER_SEQUENCE_NUMBER' })).toBeUndefined()
    expect(refusalOf(new Error('closed'))).toBeUndefined()
    expect(refusalOf(undefined)).toBeUndefined()
  })
})

describe('the start offset of a partition', () => {
  const request = { group: 'g', topic: 't', partitions: [0] }
  const driver = (committed: bigint | undefined) => ({
    committedOffsets: () =>
      Promise.resolve(new Map(committed === undefined ? [] : [[0, { offset: committed, metadata: '' }]])),
    identifyTopic: () => Promise.resolve(undefined),
    offsetBounds: () => Promise.resolve(new Map([[0, { first: 5n, end: 9n }]])),
  })
  const fail = { onOffsetOutOfRange: 'fail', logger: silentLogger } as const

  it.each([
    [undefined, 5n, false],
    [5n, 5n, true],
    [9n, 9n, true],
  ])('is the committed offset %s, or the first record', async (committed, offset, isCommitted) => {
    expect((await findStarts(driver(committed), request, fail)).get(0)).toMatchObject({ offset, isCommitted })
  })

  it.each([4n, 10n, -2n])(
    'is refused at the out-of-range offset %s, naming the offset and the valid range',
    async (committed) => {
      const error: unknown = await findStarts(driver(committed), request, fail).catch(
        (thrown: unknown) => thrown,
      )
      expect(isLiteBusError(error, 'TOPOLOGY_MISMATCH')).toBe(true)
      expect(String(error)).toMatch(new RegExp(`offset ${String(committed)},.*found 5 to 9`, 'u'))
    },
  )

  it('falls back to the first record with onOffsetOutOfRange earliest, and logs an error', async () => {
    const lines: string[] = []
    const logger = { ...silentLogger, error: (line: string) => lines.push(line) }
    const starts = await findStarts(driver(4n), request, { onOffsetOutOfRange: 'earliest', logger })
    expect(starts.get(0)).toEqual({ offset: 5n, isCommitted: false })
    expect(lines).toHaveLength(1)
  })

  it('causes a warning if there are records but no committed offsets, which may have expired', async () => {
    const lines: string[] = []
    const logger = { ...silentLogger, warn: (line: string) => lines.push(line) }
    await findStarts(driver(7n), request, { onOffsetOutOfRange: 'fail', logger })
    expect(lines).toEqual([])
    await findStarts(driver(undefined), request, { onOffsetOutOfRange: 'fail', logger })
    expect(lines).toEqual([expect.stringContaining('no committed offsets')])
  })
})

describe('the name of a reader', () => {
  it.each([
    ['billing', 'billing'],
    [(topic: string) => `billing-${topic}`, 'billing-orders'],
    [undefined, null],
  ])('is consumer group and topic, with groupId %s', (groupId, group) => {
    const transport = kafkaTransport({ brokers: 'localhost:9092', groupId } as KafkaTransportOptions)
    expect(transport.readerOf?.('orders')).toBe(JSON.stringify(['kafka', group, 'orders']))
  })
})

it('names group, partition and offset in the span of a delivery', async () => {
  await using transport = kafkaTransport({ brokers: ['127.0.0.1:1'], groupId: 'billing' })
  expect(transport.spanAttributesOf?.('a-1', { deliveryId: 'a-1-2-30', partition: '2' } as never)).toEqual({
    'messaging.consumer.group.name': 'billing',
    'messaging.destination.partition.id': '2',
    'messaging.kafka.offset': 30,
  })
})
