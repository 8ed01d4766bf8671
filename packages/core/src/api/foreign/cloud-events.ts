import type { InboundMessage } from '../../ports/transport/transport-message.ts'
import { readLenientText } from '../../transport-kit/wire/header-readers.ts'
import {
  contractOfType,
  headersOf,
  isJsonType,
  jsonBodyOf,
  textMember,
  type ContractOf,
  type ForeignContracts,
  type ForeignMessage,
} from './foreign-message.ts'
import { jsonMember } from './json-member.ts'

/** Prefixes of attributes in headers: HTTP, Kafka, AMQP 1.0 with either separator. */
const prefixes = ['ce-', 'ce_', 'cloudEvents_', 'cloudEvents:'] as const

interface EventAttributes {
  readonly type: string
  readonly id: string
  readonly source: string
  readonly partitionkey: string | undefined
  readonly traceparent: string | undefined
}

/**
 * Reads CloudEvents in binary mode (attributes in headers) and in structured mode (an envelope in JSON). The event's
 * `type` names the contract. Its `source` and `id` together identify the message, as the specification requires.
 */
export function fromCloudEvents(options: ForeignContracts = {}): ContractOf {
  return (message) => {
    for (const prefix of prefixes) {
      const attributes = attributesOf((name) => readLenientText(message.headers, prefix + name))
      if (attributes !== undefined)
        return {
          ...foreignOf(attributes, options),
          jsonBody: message.body.byteLength === 0 ? 'null' : undefined,
        }
    }
    return structured(message, options)
  }
}

function structured(message: InboundMessage, options: ForeignContracts): ForeignMessage | undefined {
  const envelope = jsonBodyOf(message)
  if (envelope === undefined || textMember(envelope.json, 'specversion') === undefined) return undefined
  const attributes = attributesOf((name) => textMember(envelope.json, name))
  if (attributes === undefined) return undefined
  const event = {
    ...foreignOf(attributes, options),
    headers: headersOf(envelope.json, 'ce-', ['data', 'data_base64']),
  }
  const binary = textMember(envelope.json, 'data_base64')
  if (binary !== undefined) return { ...event, body: Buffer.from(binary, 'base64') }
  const { data } = envelope.json
  const json = jsonMember(envelope.text, ['data'])
  const isText = typeof data === 'string' && !isJsonType(textMember(envelope.json, 'datacontenttype'))
  return { ...event, body: isText ? data : (json ?? ''), jsonBody: json ?? 'null' }
}

function attributesOf(read: (name: string) => string | undefined): EventAttributes | undefined {
  const [type, id, source] = [read('type'), read('id'), read('source')]
  if (type === undefined || id === undefined || source === undefined) return undefined
  return { type, id, source, partitionkey: read('partitionkey'), traceparent: read('traceparent') }
}

function foreignOf(
  { type, id, source, partitionkey, traceparent }: EventAttributes,
  options: ForeignContracts,
): ForeignMessage {
  // A source is a URI reference and has no spaces, so different source and id pairs never yield the same name.
  return {
    contract: contractOfType(type, options),
    messageId: `${source} ${id}`,
    orderingKey: partitionkey,
    traceparent,
  }
}
