import { definedOptions } from '../options/defined-options.ts'
import type { InboundMessage } from '../ports/transport-message.ts'
import { readLenientText } from '../wire/header-readers.ts'
import {
  contractOfType,
  jsonBodyOf,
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
    const type = typeof pattern === 'string' ? pattern : JSON.stringify(pattern)
    return {
      contract: contractOfType(type, options),
      messageId: textMember(packet.json, 'id'),
      body: jsonMember(packet.text, ['data']),
    }
  }
}

/**
 * Reads SNS notifications that arrive in their envelope. Message attributes named like LiteBus headers supply contract,
 * id, ordering key, correlation id and trace. If they name no contract, `inner` (for example `fromCloudEvents()`) reads
 * the message, with the attributes as its headers. If neither yields a contract, the subject is the contract name.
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
    const subject = textMember(json, 'Subject')
    if (inner === undefined && name === undefined && subject === undefined) return undefined
    return {
      contract: name === undefined ? contractOfType(subject ?? '', options) : { name, version },
      messageId: readLenientText(headers, 'litebus-message-id') ?? textMember(json, 'MessageId'),
      orderingKey: readLenientText(headers, 'litebus-ordering-key'),
      correlationId: readLenientText(headers, 'correlation-id'),
      traceparent: readLenientText(headers, 'traceparent'),
      body,
      ...definedOptions<Partial<ForeignMessage>>(inner ?? {}),
    }
  }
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
    }
  }
}

/**
 * Reads MassTransit envelopes. The first message type names the contract, without `urn:message:`:
 * `Company.Project:SubmitOrder`.
 */
export function fromMassTransit(options: ForeignContracts = {}): ContractOf {
  return (message) => {
    const envelope = jsonBodyOf(message)
    const types = envelope?.json['messageType']
    const type: unknown = Array.isArray(types) ? types[0] : undefined
    if (envelope === undefined || typeof type !== 'string') return undefined
    return {
      contract: contractOfType(type.replace(/^urn:message:/u, ''), options),
      messageId: textMember(envelope.json, 'messageId'),
      correlationId:
        textMember(envelope.json, 'correlationId') ?? textMember(envelope.json, 'conversationId'),
      body: jsonMember(envelope.text, ['message']),
    }
  }
}

/**
 * Reads Debezium messages. An outbox row from its event router uses the row's id, and takes its contract name from the
 * `eventType` header (`table.fields.additional.placement: type:header:eventType`), or else from its topic. A change
 * event of another table is named by table and operation (`orders.created`, `.updated`, `.deleted`, `.read`); its
 * payload is the change, with `before` and `after`.
 */
export function fromDebezium(options: ForeignContracts = {}): ContractOf {
  return (message) => {
    const change = jsonBodyOf(message)
    const wrapped =
      change !== undefined && Object.hasOwn(change.json, 'schema') && Object.hasOwn(change.json, 'payload')
    const payload = wrapped ? change.json['payload'] : change?.json
    const operation = operations[textMember(payload, 'op') ?? '']
    const table = textMember((payload as JsonObject | undefined)?.['source'], 'table')
    if (change !== undefined && operation !== undefined && table !== undefined) {
      return {
        contract: contractOfType(`${table}.${operation}`, options),
        body: wrapped ? jsonMember(change.text, ['payload']) : undefined,
      }
    }
    const id = readLenientText(message.headers, 'id')
    if (id === undefined) return undefined
    return {
      contract: contractOfType(readLenientText(message.headers, 'eventType') ?? message.destination, options),
      messageId: id,
      body: wrapped
        ? (textMember(change.json, 'payload') ?? jsonMember(change.text, ['payload']))
        : textInside(message),
    }
  }
}

const operations: Readonly<Record<string, string>> = { c: 'created', u: 'updated', d: 'deleted', r: 'read' }

/** The event router writes a JSON column as a JSON-encoded string, unless it is configured to expand it. */
function textInside({ body }: InboundMessage): string | undefined {
  if (body[0] !== 34) return undefined
  try {
    const inner: unknown = JSON.parse(Buffer.from(body).toString())
    return typeof inner === 'string' ? inner : undefined
  } catch {
    return undefined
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
