import { describe, expect, it } from '@jest/globals'
import { recognize } from '../src/api/foreign/foreign-message.ts'
import { fromDebezium, fromNestJs, fromSns, type ForeignMessage, type InboundMessage } from '../src/index.ts'

const sent = (body: unknown, headers: InboundMessage['headers'] = {}): InboundMessage => ({
  destination: 'orders',
  messageId: 'of the broker',
  body: Buffer.from(JSON.stringify(body)),
  headers,
})
const contract = { name: 'order-placed', version: 1 }
const answered = (answer: unknown): InboundMessage => recognize(sent({}), () => answer as ForeignMessage)

it('reads the JSON of a row that Debezium sent with a schema, as Kafka Connect does by default', () => {
  const row = { schema: { type: 'string', name: 'io.debezium.data.Json' }, payload: '{"id": 1.10}' }
  const { body } = recognize(sent(row, { id: 'row-1' }), fromDebezium())
  expect(Buffer.from(body).toString()).toBe('{"id": 1.10}')
})

it('reads a NestJS packet with a numeric pattern, such as an enum member', () => {
  const { headers } = recognize(sent({ pattern: 0, data: {} }), fromNestJs({ contracts: { 0: contract } }))
  expect(headers).toMatchObject({ 'litebus-contract-name': 'order-placed' })
})

it('prefers the LiteBus attributes of an SNS notification to the inner reader', () => {
  const Message = '{"pattern":"striped","data":1}'
  const MessageAttributes = { 'litebus-contract-name': { Value: 'order-placed' } }
  const notification = sent({ Type: 'Notification', Message, MessageAttributes })
  const { headers, body } = recognize(notification, fromSns({ inner: fromNestJs() }))
  expect([headers['litebus-contract-name'], Buffer.from(body).toString()]).toEqual(['order-placed', Message])
})

describe('a value that contractOf extracts from parsed JSON', () => {
  it('may be a number for the id or the ordering key', () => {
    expect(answered({ contract, messageId: 7, orderingKey: 8 })).toMatchObject({
      messageId: '7',
      orderingKey: '8',
    })
  })

  it('is treated as absent if null or empty', () => {
    for (const none of [null, '']) {
      const { messageId, orderingKey } = answered({ contract, messageId: none, orderingKey: none })
      expect([messageId, orderingKey]).toEqual(['of the broker', undefined])
    }
    expect(answered(null)).toEqual(sent({}))
  })

  it.each([
    ['contract', { contract: 'order-placed' }],
    ['contract', Promise.resolve({ contract })],
    ['messageId', { contract, messageId: { id: 7 } }],
    ['body', { contract, body: { id: 7 } }],
  ])('is reported as a contractOf error, not a message error, if %s has the wrong type', (part, answer) => {
    expect(() => answered(answer)).toThrow(new RegExp(`expected ${part} of contractOf`, 'u'))
  })
})
