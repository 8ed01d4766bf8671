import { createHash } from 'node:crypto'
import { definedOptions } from '../../util/options/defined-options.ts'
import type { InboundMessage } from '../../ports/transport/transport-message.ts'
import { readLenientText } from '../../transport-kit/wire/header-readers.ts'
import {
  contractOfType,
  firstCharacterOf,
  headersOf,
  jsonBodyOf,
  memberText,
  textMember,
  type ContractOf,
  type ForeignContracts,
  type ForeignMessage,
  type JsonObject,
} from './foreign-message.ts'
import { jsonMember } from './json-member.ts'

/**
 * Reads messages from NestJS microservice clients: `{ pattern, data }`. The pattern is the contract name; for an object
 * pattern, its JSON text is used. Such messages have no id: an ingress needs `requireStableIdentity: false`, or a
 * producer that sets one.
 */
export function fromNestJs(options: ForeignContracts = {}): ContractOf {
  return (message) => {
    const packet = jsonBodyOf(message)
    if (packet === undefined || !Object.hasOwn(packet.json, 'data')) return undefined
    const { pattern } = packet.json
    if (!['string', 'number', 'object'].includes(typeof pattern)) return undefined
    return {
      contract: contractOfType(memberText(pattern), options),
      messageId: textMember(packet.json, 'id'),
      body: jsonMember(packet.text, ['data']),
    }
  }
}

/**
 * Reads SNS notifications that arrive in their envelope. Message attributes named like LiteBus headers supply contract,
 * id, ordering key, correlation id and trace. If they name no contract, `inner` (for example `fromCloudEvents()`) reads
 * the message, with the attributes as its headers. If neither yields a contract, the subject is the contract name, or
 * else the topic's ARN.
 */
export function fromSns(options: ForeignContracts & { readonly inner?: ContractOf } = {}): ContractOf {
  return (message) => {
    const envelope = jsonBodyOf(message)
    if (envelope?.json['Type'] !== 'Notification') return undefined
    const { json } = envelope
    const body = textMember(json, 'Message') ?? ''
    const headers = attributesOf(json)
    const notification: InboundMessage = { ...message, body: new TextEncoder().encode(body), headers }
    const name = readLenientText(headers, 'litebus-contract-name')
    const inner = name === undefined ? options.inner?.(notification) : undefined
    const version = Number(readLenientText(headers, 'litebus-contract-version') ?? 1)
    const subject = typeAmong([textMember(json, 'Subject'), textMember(json, 'TopicArn')], options)
    if (inner === undefined && name === undefined && subject === undefined) return undefined
    return {
      contract: name === undefined ? contractOfType(subject ?? '', options) : { name, version },
      messageId: readLenientText(headers, 'litebus-message-id') ?? textMember(json, 'MessageId'),
      orderingKey: readLenientText(headers, 'litebus-ordering-key'),
      correlationId: readLenientText(headers, 'correlation-id'),
      traceparent: readLenientText(headers, 'traceparent'),
      body,
      ...definedOptions<Partial<ForeignMessage>>(inner ?? {}),
      headers: {
        ...headersOf(
          definedOptions({
            TopicArn: json['TopicArn'],
            Subject: json['Subject'],
            Timestamp: json['Timestamp'],
          }),
          'sns-',
        ),
        ...headers,
        ...inner?.headers,
      },
    }
  }
}

/** The first of a message's types that `contracts` lists, or else its first type. */
function typeAmong(
  types: readonly (string | undefined)[],
  { contracts = {} }: ForeignContracts,
): string | undefined {
  const named = types.filter((type) => type !== undefined)
  return named.find((type) => Object.hasOwn(contracts, type)) ?? named[0]
}

function attributesOf({ MessageAttributes: attributes }: JsonObject): Record<string, string> {
  if (typeof attributes !== 'object' || attributes === null) return {}
  return Object.fromEntries(
    Object.entries(attributes).flatMap(([name, attribute]) => {
      const value = textMember(attribute, 'Value')
      return value === undefined ? [] : [[name, value]]
    }),
  )
}

/** Reads events of EventBridge: `detail-type` names the contract, `detail` is the payload. */
export function fromEventBridge(options: ForeignContracts = {}): ContractOf {
  return (message) => {
    const event = jsonBodyOf(message)
    const type = textMember(event?.json, 'detail-type')
    if (event === undefined || type === undefined) return undefined
    return {
      contract: contractOfType(type, options),
      messageId: textMember(event.json, 'id'),
      body: jsonMember(event.text, ['detail']),
      headers: headersOf(event.json, 'eventbridge-', ['detail']),
    }
  }
}

/**
 * Reads MassTransit envelopes. The contract is named by the first message type that `contracts` lists, or else by the
 * first type, without `urn:message:`: `Company.Project:SubmitOrder`.
 */
export function fromMassTransit(options: ForeignContracts = {}): ContractOf {
  return (message) => {
    const envelope = jsonBodyOf(message)
    const types = envelope?.json['messageType']
    const urns = Array.isArray(types) ? types.filter((urn) => typeof urn === 'string') : []
    const type = typeAmong(
      urns.map((urn) => urn.replace(/^urn:message:/u, '')),
      options,
    )
    if (envelope === undefined || type === undefined) return undefined
    return {
      contract: contractOfType(type, options),
      messageId: textMember(envelope.json, 'messageId'),
      correlationId:
        textMember(envelope.json, 'correlationId') ?? textMember(envelope.json, 'conversationId'),
      traceparent: textMember(envelope.json['headers'], 'MT-Activity-Id'),
      body: jsonMember(envelope.text, ['message']),
      headers: headersOf(envelope.json['headers'], ''),
    }
  }
}

/**
 * Reads S3 event notifications. The contract is named by the kind of event, such as `s3:ObjectCreated`, and the payload
 * is the whole notification with its `Records`. The test event that S3 sends for a new configuration is ignored.
 */
export function fromS3(options: ForeignContracts = {}): ContractOf {
  return (message) => {
    const json = jsonBodyOf(message)?.json
    if (json?.['Event'] === 's3:TestEvent')
      return { contract: contractOfType('s3:TestEvent', options), ignore: true }
    const record: unknown = Array.isArray(json?.['Records']) ? json['Records'][0] : undefined
    const kind = textMember(record, 'eventName')?.split(':')[0]
    if (kind === undefined || textMember(record, 'eventSource') !== 'aws:s3') return undefined
    // A notification has no id, but it contains the time and the id of the request.
    return {
      contract: contractOfType(`s3:${kind}`, options),
      messageId: createHash('sha256').update(message.body).digest('hex'),
    }
  }
}

/**
 * Reads events in the Event Grid schema, alone or in an array of one: `eventType` names the contract, and `data` is the
 * payload.
 */
export function fromEventGrid(options: ForeignContracts = {}): ContractOf {
  return ({ body }) => {
    // The inside of an array of several events is not valid JSON, so none of them is dropped unnoticed.
    const inside =
      firstCharacterOf(body) === '[' ? body.subarray(body.indexOf(0x5b) + 1, body.lastIndexOf(0x5d)) : body
    const event = jsonBodyOf({ body: inside })
    const [type, id, time, topic = ''] = ['eventType', 'id', 'eventTime', 'topic'].map((name) =>
      textMember(event?.json, name),
    )
    if (event === undefined || type === undefined || id === undefined || time === undefined) return undefined
    return {
      contract: contractOfType(type, options),
      messageId: `${topic} ${id}`.trimStart(),
      body: jsonMember(event.text, ['data']) ?? 'null',
      headers: headersOf(event.json, 'eventgrid-', ['data']),
    }
  }
}

/** Tries each recognizer in order; the first that recognizes the message wins. */
export function firstOf(...readers: readonly ContractOf[]): ContractOf {
  return (message) => {
    for (const reader of readers) {
      const found = reader(message)
      if (found !== undefined) return found
    }
    return undefined
  }
}
