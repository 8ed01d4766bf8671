import type { ServiceBusReceivedMessage } from '@azure/service-bus'

/**
 * The body as bytes. The SDK sends one data section; other clients may send several, which are concatenated. An AMQP
 * string value is encoded as UTF-8, and any other value or sequence as JSON.
 */
export function readBody({ body }: Pick<ServiceBusReceivedMessage, 'body'>): Uint8Array {
  const given: unknown = body
  if (given instanceof Uint8Array) return given
  if (typeof given === 'string') return Buffer.from(given)
  if (Array.isArray(given) && given.length > 0 && given.every((part) => part instanceof Uint8Array))
    return Buffer.concat(given)
  return Buffer.from(JSON.stringify(given ?? null, jsonValue))
}

function jsonValue(_name: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value
}
