import { createHash } from 'node:crypto'
import type { InboundMessage } from '../../ports/transport/transport-message.ts'
import { readLenientText } from '../../transport-kit/wire/header-readers.ts'
import {
  contractOfType,
  firstCharacterOf,
  jsonBodyOf,
  textMember,
  type ContractOf,
  type ForeignContracts,
  type JsonObject,
} from './foreign-message.ts'
import { jsonMember, replaceMember } from './json-member.ts'

/**
 * Reads Debezium messages. An outbox row from its event router uses the row's id, and takes its contract name from the
 * `eventType` header (`table.fields.additional.placement: type:header:eventType`), or else from its topic. A change
 * event of another table is named by table and operation (`orders.created`, `.updated`, `.deleted`, `.read`); its
 * payload is the change, with `before` and `after`, and with `ts_ns` as text.
 */
export function fromDebezium(options: ForeignContracts = {}): ContractOf {
  return (message) => {
    // A tombstone of the event router has the headers of its row.
    if (message.body.byteLength === 0 && message.orderingKey !== undefined) return undefined
    const change = jsonBodyOf(message)
    const wrapped =
      change !== undefined && Object.hasOwn(change.json, 'schema') && Object.hasOwn(change.json, 'payload')
    const payload = wrapped ? change.json['payload'] : change?.json
    const operation = operations[textMember(payload, 'op') ?? '']
    const table = textMember((payload as JsonObject | undefined)?.['source'], 'table')
    if (change !== undefined && operation !== undefined && table !== undefined) {
      const body = wrapped ? jsonMember(change.text, ['payload']) : undefined
      return {
        contract: contractOfType(`${table}.${operation}`, options),
        messageId: idOfChange(body ?? change.text, message.orderingKey),
        // A change carries the time at which the connector processed it.
        bodyMayDiffer: true,
        body: withNanosAsText(body ?? change.text) ?? body,
      }
    }
    const id = headerOf(message, 'id')
    if (id === undefined) return undefined
    return {
      contract: contractOfType(headerOf(message, 'eventType') ?? message.destination, options),
      messageId: id,
      body: wrapped
        ? (textMember(change.json, 'payload') ?? jsonMember(change.text, ['payload']))
        : textInside(message),
    }
  }
}

/**
 * Debezium adds the time in nanoseconds to each change and to its `source`. JavaScript would round these numbers, so no
 * change could be handled. Returns undefined if the change has neither.
 */
function withNanosAsText(change: string): string | undefined {
  if (!change.includes('"ts_ns"')) return undefined
  const quoted = (text: string): string =>
    replaceMember(text, 'ts_ns', (nanos) => nanos.replace(/^\d+$/u, '"$&"'))
  return replaceMember(quoted(change), 'source', quoted)
}

const operations: Readonly<Record<string, string>> = { c: 'created', u: 'updated', d: 'deleted', r: 'read' }

/** The event router writes a JSON column as a JSON-encoded string, unless it is configured to expand it. */
function textInside({ body }: Pick<InboundMessage, 'body'>): string | undefined {
  if (firstCharacterOf(body) !== '"') return undefined
  try {
    const inner: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(body))
    return typeof inner === 'string' ? inner : undefined
  } catch {
    return undefined
  }
}

/** Debezium Server writes headers as JSON, with or without a schema; Kafka Connect writes plain text. */
function headerOf({ headers }: InboundMessage, name: string): string | undefined {
  const text = readLenientText(headers, name)
  if (text === undefined) return undefined
  const body = Buffer.from(text)
  const wrapper = jsonBodyOf({ body })
  if (wrapper === undefined) return textInside({ body }) ?? text
  return textMember(wrapper.json, 'payload') ?? jsonMember(wrapper.text, ['payload']) ?? text
}

/**
 * Identifies a PostgreSQL change by its log position and its row. Other changes get no id, since a wrong one would drop
 * a message: rows of a snapshot share a position, and so can equal rows of a table without a key.
 */
function idOfChange(change: string, key: string | undefined): string | undefined {
  const source = jsonMember(change, ['source']) ?? '{}'
  const position = ['lsn', 'txId', 'name', 'schema', 'table'].map((name) => jsonMember(source, [name]))
  const row = ['op', 'before', 'after'].map((name) => jsonMember(change, [name]))
  if (key === undefined || (position[0] ?? 'null') === 'null' || row[0] === '"r"') return undefined
  return createHash('sha256')
    .update(JSON.stringify([key, position, row]))
    .digest('hex')
}
