import type { OutboundMessage } from '../../ports/transport/transport-message.ts'

/**
 * Whether a message's fields have the right types, since untyped callers can pass anything. Transports check this
 * before sending: one message that the client cannot encode would fail its whole request.
 */
export function hasMessageShape(message: OutboundMessage): boolean {
  const given: { readonly [Part in keyof OutboundMessage]: unknown } = message
  const { destination, messageId, body, headers, orderingKey, delayMs } = given
  return (
    typeof destination === 'string' &&
    destination !== '' &&
    typeof messageId === 'string' &&
    isBytes(body) &&
    typeof headers === 'object' &&
    headers !== null &&
    (orderingKey === undefined || typeof orderingKey === 'string') &&
    (delayMs === undefined || typeof delayMs === 'number')
  )
}

/** Also accepts values from another realm, which `instanceof` does not recognize. */
function isBytes(value: unknown): boolean {
  return ArrayBuffer.isView(value) && 'BYTES_PER_ELEMENT' in value && value.BYTES_PER_ELEMENT === 1
}
