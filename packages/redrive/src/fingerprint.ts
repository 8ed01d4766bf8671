import { createHash } from 'node:crypto'
import { types } from 'node:util'
import type { InboundMessage } from '@litebus/core'

/** RabbitMQ quorum queues increment these on each read. */
const deliveryCounters: ReadonlySet<string> = new Set(['x-delivery-count', 'x-acquired-count'])

/** A digest of the dead letter's content, without the parts that change between deliveries. */
export function fingerprintOf(message: InboundMessage): string {
  const { body, headers, contentType, orderingKey, timestamp, brokerProperties } = message
  const lasting = Object.fromEntries(Object.entries(headers).filter(([name]) => !deliveryCounters.has(name)))
  const about = canonical([lasting, contentType, orderingKey, timestamp, brokerProperties])
  return createHash('sha256').update(JSON.stringify(about)).update(body).digest('hex').slice(0, 32)
}

/** Keeps types apart, and sorts names: brokers promise no order of headers. */
function canonical(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return [typeof value, String(value)]
  if (types.isUint8Array(value)) return ['bytes', Buffer.from(value).toString('base64')]
  if (types.isDate(value)) return ['date', value.getTime()]
  if (Array.isArray(value)) return ['list', value.map(canonical)]
  const entries = Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1))
  return ['table', entries.map(([name, inner]) => [name, canonical(inner)])]
}
