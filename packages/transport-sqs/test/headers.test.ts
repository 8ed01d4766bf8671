import { describe, expect, it } from '@jest/globals'
import type { OutboundMessage } from '@litebus/core/adapter'
import { packedAttribute, readMessage, writeMessage } from '../src/headers.ts'

const message: OutboundMessage = {
  destination: 'q',
  messageId: 'id-1',
  body: Buffer.from('{"a":1}'),
  headers: {},
}

function written(overrides: Partial<OutboundMessage>): NonNullable<ReturnType<typeof writeMessage>> {
  const result = writeMessage({ ...message, ...overrides })
  if (result === undefined) throw new Error('expected a message that can be carried')
  return result
}

function roundTrip(overrides: Partial<OutboundMessage>): ReturnType<typeof readMessage> {
  const { body, attributes } = written(overrides)
  return readMessage({ Body: body, MessageAttributes: attributes })
}

describe('what is published', () => {
  it('is text and attributes that any client reads', () => {
    const { body, attributes } = written({ headers: { 'litebus-contract-name': 'orders.placed' } })
    expect(body).toBe('{"a":1}')
    expect(attributes).toEqual({
      'litebus-message-id': { DataType: 'String', StringValue: 'id-1' },
      'litebus-contract-name': { DataType: 'String', StringValue: 'orders.placed' },
    })
  })

  it.each<[string, Record<string, string>]>([
    [
      'more than ten',
      Object.fromEntries(
        Array.from({ length: 40 }, (_, index) => [`h-${String(index)}`, `v${String(index)}`]),
      ),
    ],
    [
      'names that SQS refuses',
      { 'aws.x': '1', 'AMAZON.y': '2', '.dot': '3', 'dot.': '4', 'two..dots': '5', 'sp ace': '6', ünï: '7' },
    ],
    ['values that SQS refuses', { empty: '', nul: 'a\u0000b', end: '\uffff', bell: '\u0007' }],
    ['text of any script', { emoji: '👩‍🚀', japanese: '日本語', tab: 'a\tb\nc' }],
    [
      'names reserved by the transport',
      { [packedAttribute]: 'x', 'litebus-content-encoding': 'base64', 'content-type': 'a/b' },
    ],
    ['names of Object.prototype members', { constructor: 'c', toString: 't', hasOwnProperty: 'h' }],
  ])('keeps headers with %s', (_, headers) => {
    for (const body of [message.body, Uint8Array.of(0, 255)]) {
      expect(Object.keys(written({ headers, body }).attributes).length).toBeLessThanOrEqual(10)
      const read = roundTrip({ headers, body })
      expect(read.headers).toMatchObject(headers)
      expect([...read.body]).toEqual([...body])
      expect(read.messageId).toBe('id-1')
    }
  })

  it.each<[string, Uint8Array]>([
    ['empty', new Uint8Array()],
    ['binary', Uint8Array.from({ length: 256 }, (_, index) => index)],
    ['with a control character', Buffer.from('a\u0000b')],
    ['with a noncharacter', Buffer.from('\uffff')],
    ['an emoji', Buffer.from('👩‍🚀')],
    ['half of a character', Buffer.from('é').subarray(0, 1)],
    ['with a byte order mark', Buffer.from('\ufeff{}')],
    ['a space', Buffer.from(' ')],
  ])('keeps a body that is %s', (_, body) => {
    expect([...roundTrip({ body }).body]).toEqual([...body])
  })

  it('counts the bytes that SQS counts', () => {
    const { body, attributes, bytes } = written({
      headers: { ключ: 'значение', plain: 'é' },
      body: Buffer.from('日本'),
    })
    const counted = Object.entries(attributes).reduce(
      (sum, [name, { DataType = '', StringValue = '' }]) =>
        sum + Buffer.byteLength(name + DataType + StringValue),
      Buffer.byteLength(body),
    )
    expect(bytes).toBe(counted)
  })

  it('keeps an id and a content type that differ from the headers of the same name', () => {
    const headers = { 'litebus-message-id': 'other', 'content-type': 'text/plain' }
    const read = roundTrip({ headers, contentType: 'application/xml' })
    expect(read).toMatchObject({ headers, messageId: 'id-1', contentType: 'application/xml' })
    expect(roundTrip({}).contentType).toBe('application/json')
  })

  it('is refused where it could not be read again', () => {
    expect(writeMessage({ ...message, headers: { ['n'.repeat(256)]: 'x' } })).toBeUndefined()
    expect(writeMessage({ ...message, headers: { half: '\ud800' } })).toBeUndefined()
    expect(writeMessage({ ...message, messageId: '\ud800' })).toBeUndefined()
  })
})

describe('what others publish', () => {
  it('has its attributes of every type as headers, and no id of ours', () => {
    const read = readMessage({
      Body: 'plain',
      MessageAttributes: {
        text: { DataType: 'String', StringValue: 'a' },
        number: { DataType: 'Number.int', StringValue: '42' },
        bytes: { DataType: 'Binary', BinaryValue: Uint8Array.of(1, 2) },
        [packedAttribute]: { DataType: 'String', StringValue: 'not ours' },
      },
    })
    expect(read).toEqual({
      body: Buffer.from('plain'),
      headers: { text: 'a', number: '42', bytes: Uint8Array.of(1, 2), [packedAttribute]: 'not ours' },
      brokerProperties: { 'sqs-type:number': 'Number.int', 'sqs-type:bytes': 'Binary' },
    })
  })

  it('keeps the type of a number in a copy, also among more than ten, unless it is no longer numeric', () => {
    const texts = Object.fromEntries(Array.from({ length: 10 }, (_, index) => [`h-${String(index)}`, 'v']))
    const { attributes } = written({
      headers: { changed: 'text', ...texts, count: '7' },
      brokerProperties: { 'sqs-type:count': 'Number', 'sqs-type:changed': 'Number' },
    })
    expect(attributes).toMatchObject({ count: { DataType: 'Number' }, changed: { DataType: 'String' } })
  })
})
