import { describe, expect, it } from '@jest/globals'
import {
  firstOf,
  fromCloudEvents,
  fromDebezium,
  fromEventBridge,
  fromMassTransit,
  fromNestJs,
  fromSns,
  type ContractOf,
  type Headers,
  type InboundMessage,
} from '../src/index.ts'
import { recognize } from '../src/api/foreign/foreign-message.ts'

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)
const sent = (body: string, headers: Headers = {}, more: Partial<InboundMessage> = {}): InboundMessage => ({
  destination: 'orders',
  body: bytes(body),
  headers,
  ...more,
})
const readAs = (message: InboundMessage, contractOf: ContractOf): object => {
  const { headers, body, messageId, orderingKey } = recognize(message, contractOf)
  return {
    name: headers['litebus-contract-name'],
    version: headers['litebus-contract-version'],
    body: Buffer.from(body).toString(),
    messageId,
    orderingKey,
  }
}
/** JSON with numbers that parsing and serializing again would change. */
const order = '{"id": 12345678901234567890, "total": 1.10, "2": "ž\\"}", "1": [{}, "]"]}'

describe('a message from a non-LiteBus producer', () => {
  it.each(['ce-', 'ce_', 'cloudEvents_', 'cloudEvents:'])(
    'is read as a CloudEvent with attributes in headers that begin with %s',
    (prefix) => {
      const attributes = {
        specversion: '1.0',
        type: 'order placed',
        source: '/orders',
        id: '7',
        partitionkey: 'k',
      }
      const headers = Object.fromEntries(
        Object.entries(attributes).map(([name, value]) => [prefix + name, Buffer.from(value)]),
      )
      expect(readAs(sent(order, headers), fromCloudEvents())).toEqual({
        name: 'order-placed',
        version: '1',
        body: order,
        messageId: '/orders 7',
        orderingKey: 'k',
      })
    },
  )

  it('is read as a CloudEvent in an envelope, with its data as text, bytes or nothing', () => {
    const begin = '{"specversion":"1.0","type":"t","source":"/s","id":"1"'
    const body = (envelope: string): unknown =>
      (readAs(sent(envelope), fromCloudEvents()) as { body: unknown }).body
    expect(body(`${begin}, "data" : ${order} }`)).toBe(order)
    expect(body(`${begin},"data_base64":"${Buffer.from('bytes').toString('base64')}"}`)).toBe('bytes')
    expect(body(`${begin}}`)).toBe('null')
  })

  it('is read as a NestJS packet with a string or object pattern', () => {
    const contracts = { '{"cmd":"place"}': { name: 'order-placed', version: 2 } }
    expect(
      readAs(sent(`{"pattern":{"cmd":"place"},"data":${order}}`), fromNestJs({ contracts })),
    ).toMatchObject({
      name: 'order-placed',
      version: '2',
      body: order,
    })
    expect(readAs(sent('{"pattern":"placed","data":"text"}'), fromNestJs())).toMatchObject({
      name: 'placed',
      body: '"text"',
    })
  })

  it('is read from an SNS notification by its LiteBus attributes, its subject or its payload', () => {
    const notification = (more: object): InboundMessage =>
      sent(JSON.stringify({ Type: 'Notification', MessageId: 'sns-1', Message: order, ...more }))
    const attribute = (Value: string): object => ({ Type: 'String', Value })
    const ours = {
      'litebus-contract-name': attribute('order-placed'),
      'litebus-contract-version': attribute('3'),
      'litebus-message-id': attribute('m-1'),
    }
    expect(readAs(notification({ MessageAttributes: ours }), fromSns())).toMatchObject({
      name: 'order-placed',
      version: '3',
      body: order,
      messageId: 'm-1',
    })
    expect(readAs(notification({ Subject: 'Order placed' }), fromSns())).toMatchObject({
      name: 'Order-placed',
      messageId: 'sns-1',
    })
    const event = '{"specversion":"1.0","type":"t","source":"/s","id":"1","data":{"a":1}}'
    expect(readAs(notification({ Message: event }), fromSns({ inner: fromCloudEvents() }))).toMatchObject({
      name: 't',
      body: '{"a":1}',
      messageId: '/s 1',
    })
  })

  it('keeps the SNS message id and body unless the inner reader supplies them', () => {
    const notification = (Message: string): InboundMessage =>
      sent(JSON.stringify({ Type: 'Notification', MessageId: 'sns-1', Message }))
    const packet = notification('{"pattern":"placed","data":1}')
    expect(readAs(packet, fromSns({ inner: fromNestJs() }))).toMatchObject({ body: '1', messageId: 'sns-1' })
    const change = '{"op":"c","source":{"table":"orders"}}'
    expect(readAs(notification(change), fromSns({ inner: fromDebezium() }))).toMatchObject({ body: change })
  })

  it('is read as an EventBridge event or a MassTransit envelope', () => {
    expect(
      readAs(
        sent(`{"version":"0","id":"e-1","detail-type":"Order Placed","detail":${order}}`),
        fromEventBridge(),
      ),
    ).toMatchObject({ name: 'Order-Placed', body: order, messageId: 'e-1' })
    const envelope = `{"messageId":"m-1","messageType":["urn:message:Shop:Placed","urn:message:Shop:Event"],"message":${order}}`
    expect(readAs(sent(envelope), fromMassTransit())).toMatchObject({
      name: 'Shop:Placed',
      body: order,
      messageId: 'm-1',
    })
  })

  it('is read as a Debezium change event or outbox row', () => {
    const change = '{"before":null,"after":{"id":1},"source":{"table":"orders"},"op":"c"}'
    for (const body of [change, `{"schema":{},"payload":${change}}`]) {
      expect(readAs(sent(body), fromDebezium())).toMatchObject({ name: 'orders.created', body: change })
    }
    const headers = { id: Buffer.from('row-1'), eventType: Buffer.from('OrderPlaced') }
    for (const body of [order, JSON.stringify(order)]) {
      expect(readAs(sent(body, headers), fromDebezium())).toMatchObject({
        name: 'OrderPlaced',
        body: order,
        messageId: 'row-1',
      })
    }
  })

  it('is unchanged if no reader recognizes it or it has LiteBus headers', () => {
    const any = firstOf(
      fromCloudEvents(),
      fromNestJs(),
      fromSns(),
      fromEventBridge(),
      fromDebezium(),
      fromMassTransit(),
    )
    for (const body of [
      '',
      '{',
      '[]',
      'null',
      '"text"',
      '{}',
      '{"data":1}',
      '\u00ff',
      '{"Type":"Notification"}',
    ]) {
      const message = sent(body)
      expect(recognize(message, any)).toBe(message)
    }
    const ours = sent('{"pattern":"x","data":1}', { 'Litebus-Contract-Name': 'order-placed' })
    expect(recognize(ours, any)).toBe(ours)
  })
})
