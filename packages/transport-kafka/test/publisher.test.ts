import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import type { OutboundMessage } from '@litebus/core/adapter'
import { resolveKafkaOptions, type KafkaTransportOptions } from '../src/options.ts'
import { createKafkaPublisher } from '../src/publishing/publisher.ts'
import { createTopics } from '../src/publishing/topics.ts'
import { fakeKafka } from './support/fake-kafka.ts'

const message = (messageId: string, parts: Partial<OutboundMessage> = {}): OutboundMessage => ({
  destination: 'topic',
  messageId,
  body: new Uint8Array(),
  headers: {},
  ...parts,
})

function arrange(more: Partial<KafkaTransportOptions> = {}) {
  const kafka = fakeKafka()
  const clock = manualClock()
  const options = resolveKafkaOptions({ brokers: 'fake:9092', publishTimeoutMs: 5000, clock, ...more })
  const publisher = createKafkaPublisher(options, kafka, createTopics(kafka, options))
  return { kafka, clock, publisher }
}

describe('the Kafka publisher', () => {
  it('times out a hung publish: a sent message is ambiguous, a queued one is not confirmed', async () => {
    const { kafka, clock, publisher } = arrange()
    kafka.holdWrites = true
    const first = publisher.publish([message('sent')])
    await clock.advance(1)
    const second = publisher.publish([message('waiting')])
    await clock.advance(4999)
    expect(await first).toMatchObject([{ status: 'ambiguous', failure: { code: 'PUBLISH_TIMEOUT' } }])
    await clock.advance(1)
    expect((await second)[0]?.status).toMatch(/ambiguous|unavailable/u)
  })

  it('resolves at once when the caller aborts', async () => {
    const { kafka, clock, publisher } = arrange()
    kafka.holdWrites = true
    const controller = new AbortController()
    const publishing = publisher.publish([message('sent')], { signal: controller.signal })
    await clock.advance(1)
    controller.abort()
    expect(await publishing).toMatchObject([{ status: 'ambiguous', failure: { code: 'PUBLISH_CANCELLED' } }])
  })

  it('returns an outcome for every message even if the caller reuses the array', async () => {
    const { publisher } = arrange()
    const list = [message('a'), message('b')]
    const publishing = publisher.publish(list)
    list.length = 0
    expect(await publishing).toEqual([{ status: 'confirmed' }, { status: 'confirmed' }])
  })

  it('sends messages of one key to one partition in one request, and unkeyed ones round-robin', async () => {
    const { kafka, publisher } = arrange()
    await publisher.publish([1, 2, 3].map((n) => message(`k-${String(n)}`, { orderingKey: 'key' })))
    expect(new Set(kafka.writes[0]?.map(({ partition }) => partition)).size).toBe(1)
    await publisher.publish([1, 2, 3, 4].map((n) => message(`f-${String(n)}`)))
    expect(kafka.writes[1]?.map(({ partition }) => partition)).toEqual([0, 1, 0, 1])
    expect(kafka.writes).toHaveLength(2)
  })

  it('looks a topic up again after it was missing', async () => {
    const { kafka, publisher } = arrange()
    kafka.exists = false
    expect(await publisher.publish([message('a')])).toMatchObject([
      { status: 'rejected', failure: { code: 'DESTINATION_MISSING' } },
    ])
    kafka.exists = true
    expect(await publisher.publish([message('a')])).toEqual([{ status: 'confirmed' }])
  })

  it('looks a topic up again after a lookup hangs', async () => {
    const { kafka, clock, publisher } = arrange()
    const describeTopic = kafka.describeTopic.bind(kafka)
    kafka.describeTopic = () => new Promise(() => undefined)
    const first = publisher.publish([message('a')])
    await clock.advance(5000)
    expect(await first).toMatchObject([{ status: 'unavailable' }])
    kafka.describeTopic = describeTopic
    const second = publisher.publish([message('a')])
    await clock.advance(5000)
    expect(await second).toEqual([{ status: 'confirmed' }])
  })

  it('reports a missing topic permission as an authorization failure', async () => {
    const { kafka, publisher } = arrange()
    kafka.describeTopic = () => Promise.reject(new Error('TOPIC_AUTHORIZATION_FAILED'))
    kafka.refusalOf = (error) => ({ protocolError: (error as Error).message })
    expect(await publisher.publish([message('a')])).toEqual([
      { status: 'rejected', failure: { category: 'AUTHORIZATION', code: 'KAFKA_ACCESS_REFUSED' } },
    ])
  })

  it('logs repeated write failures once a minute, with their count', async () => {
    const lines: unknown[] = []
    const logger = { ...silentLogger, warn: (...line: unknown[]) => lines.push(line) }
    const { kafka, clock, publisher } = arrange({ logger })
    kafka.openProducer = () => Promise.reject(new Error('no broker'))
    for (let times = 0; times < 50; times += 1) await publisher.publish([message('a')])
    expect(lines).toHaveLength(1)
    await clock.advance(60_000)
    await publisher.publish([message('a')])
    expect(lines[1]).toEqual([
      expect.stringContaining('writes failed'),
      expect.objectContaining({ times: 50 }),
    ])
  })
})
