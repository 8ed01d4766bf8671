import { describe, expect, it } from '@jest/globals'
import {
  defineContract,
  defineHandler,
  firstOf,
  fromCloudEvents,
  fromDebezium,
  fromEventBridge,
  fromEventGrid,
  fromMassTransit,
  fromS3,
  fromSns,
  type HandlerContext,
} from '@litebus/core'
import { fixture } from './fixture.ts'

const placed = defineContract({ name: 'placed', version: 1 })
const xml = defineContract({
  name: 'xml',
  version: 1,
  serializer: {
    contentType: 'text/xml',
    serialize: (text) => Buffer.from(String(text)),
    deserialize: (body) => Buffer.from(body).toString(),
  },
})
const topic = 'arn:aws:sns:us-east-1:000000000000:orders'
const contracts = {
  [topic]: placed,
  'Shop:IPlaced': placed,
  's3:ObjectCreated': placed,
  'orders.updated': placed,
}
const readers = [
  fromCloudEvents,
  fromSns,
  fromEventBridge,
  fromEventGrid,
  fromMassTransit,
  fromS3,
  fromDebezium,
]

async function receiver(f: ReturnType<typeof fixture>) {
  const seen: (Pick<HandlerContext, 'headers'> & {
    payload: unknown
    traceparent: unknown
    tenantId: unknown
  })[] = []
  const handle = (payload: unknown, { headers, trace, tenantId }: HandlerContext) =>
    void seen.push({ payload, headers, traceparent: trace?.traceparent, tenantId })
  await f.start(['placed'], {
    handlers: [placed, xml].map((contract) => defineHandler({ contract, handle })),
    ingress: {
      contractOf: firstOf(...readers.map((reader) => reader({ contracts }))),
      trustApplicationHeaders: true,
    },
  })
  return seen
}

const payload = { id: 7 }
const json = (value: unknown) => JSON.stringify(value)
const event = { specversion: '1.0', type: 'placed', source: '/shop', id: '1' }
const text = { datacontenttype: 'text/xml', data: '<a id="7"/>' }
const grid = { id: '1', eventType: 'placed', eventTime: '2026-01-01T00:00:00Z', subject: '/7', data: payload }
const s3 = {
  Records: [{ eventSource: 'aws:s3', eventName: 'ObjectCreated:Put', s3: { object: { key: 'a' } } }],
}
const traceparent = '00-6be18c9f0123456789abcdef01234567-0123456789abcdef-01'
const MessageAttributes = { region: { Value: 'eu' }, 'tenant-id': { Value: 'other' } }

describe('a bus with the readers of foreign messages', () => {
  it.each([
    ['a CloudEvent without data', event, { payload: null }],
    [
      'the attributes of a CloudEvent',
      { ...event, subject: 's', rank: 2 },
      { headers: { 'ce-subject': 's', 'ce-rank': '2' } },
    ],
    ['text data for a text serializer', { ...event, ...text, type: 'xml' }, { payload: text.data }],
    ['text data for the JSON serializer', { ...event, ...text }, { payload: text.data }],
    [
      'an SNS notification without a subject',
      { Type: 'Notification', MessageId: '1', TopicArn: topic, Message: json(payload), MessageAttributes },
      { payload, headers: { region: 'eu', 'sns-TopicArn': topic }, tenantId: undefined },
    ],
    [
      'the resources of an EventBridge event',
      { id: '1', 'detail-type': 'placed', resources: ['a'], detail: payload },
      { payload, headers: { 'eventbridge-resources': '["a"]' } },
    ],
    [
      'the mapped type and the trace of a MassTransit message',
      {
        messageId: '1',
        messageType: ['urn:message:Shop:Placed', 'urn:message:Shop:IPlaced'],
        message: payload,
        headers: { 'MT-Activity-Id': traceparent },
      },
      { payload, traceparent },
    ],
    ['an Event Grid event', grid, { payload, headers: { 'eventgrid-subject': '/7' } }],
    ['an Event Grid event in an array', [grid], { payload }],
    ['an S3 notification', s3, { payload: s3 }],
  ])('reads %s once, with or without a byte order mark', async (_what, envelope, expected) => {
    for (const mark of ['', '\ufeff']) {
      await using f = fixture()
      const seen = await receiver(f)
      await f.deliver(mark + json(envelope), {})
      await f.deliver(mark + json(envelope), {})
      expect(seen).toMatchObject([expected])
      expect(await f.deadLetters()).toEqual([])
    }
  })

  it.each([json, (value: string) => json({ schema: { type: 'string' }, payload: value })])(
    'decodes the JSON headers of Debezium Server',
    async (encode) => {
      await using f = fixture()
      const seen = await receiver(f)
      await f.deliver(encode(json(payload)), { headers: { id: encode('1'), eventType: encode('placed') } })
      expect(seen).toMatchObject([{ payload }])
    },
  )

  it('handles a repeated Debezium change once, and an equal change at another position again', async () => {
    await using f = fixture()
    const seen = await receiver(f)
    for (const [time, lsn] of [1, 1, 2].entries())
      await f.deliver(json({ op: 'u', after: payload, source: { table: 'orders', lsn }, ts_ms: time }), {
        orderingKey: '7',
      })
    expect(seen).toMatchObject([{ payload: { ts_ms: 0 } }, { payload: { ts_ms: 2 } }])
    expect(await f.deadLetters()).toEqual([])
  })

  it('makes a dead letter of an envelope that is nested too deeply to read, and handles the next', async () => {
    await using f = fixture()
    const seen = await receiver(f)
    await f.deliver(
      json({ ...event, context: 0 }).replace(':0', `:${'{"0":'.repeat(100_000)}1${'}'.repeat(100_000)}`),
      {},
    )
    await f.deliver(json({ ...event, id: '2', data: payload }), {})
    expect(seen).toMatchObject([{ payload }])
    expect(await f.deadLetters()).toMatchObject([{ text: expect.stringContaining('nested too deeply') }])
  })

  it('ignores tombstones and the test event of S3, but keeps an array of several events', async () => {
    await using f = fixture()
    const seen = await receiver(f)
    await f.deliver('', { orderingKey: '7', headers: { id: '1', eventType: 'placed' } })
    await f.deliver(json({ Service: 'Amazon S3', Event: 's3:TestEvent' }), {})
    await f.deliver(json([grid, grid]), {})
    expect(seen).toEqual([])
    expect((await f.storage.inbox.query({})).records).toMatchObject([{ state: 'parked' }])
  })
})
