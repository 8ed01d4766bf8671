import type { Failure } from '../../policies/failure.ts'

/**
 * Reasons why a publish was not confirmed. All adapters return these, so that other code is independent of the broker.
 * Adapters may add codes of their own.
 */
export const publishFailures: Readonly<
  Record<
    | 'unroutable'
    | 'destinationMissing'
    | 'messageTooLarge'
    | 'headerInvalid'
    | 'messageInvalid'
    | 'delayUnsupported'
    | 'brokerRefused'
    | 'topologyMismatch'
    | 'timeout'
    | 'cancelled'
    | 'connectionLost'
    | 'connectionBlocked'
    | 'orderHeld'
    | 'closed',
    Failure
  >
> = Object.freeze({
  /** The broker took it and found no queue for it. */
  unroutable: { category: 'DEPENDENCY', code: 'UNROUTABLE' },
  /** The queue, topic or exchange does not exist. */
  destinationMissing: { category: 'DEPENDENCY', code: 'DESTINATION_MISSING' },
  /** Larger than the destination takes; nothing was sent. */
  messageTooLarge: { category: 'VALIDATION', code: 'MESSAGE_TOO_LARGE' },
  /** A header, id or name that the protocol cannot carry; nothing was sent. */
  headerInvalid: { category: 'VALIDATION', code: 'HEADER_INVALID' },
  /** A message without a destination, an id, headers or a body of bytes; nothing was sent. */
  messageInvalid: { category: 'VALIDATION', code: 'MESSAGE_INVALID' },
  /** The destination cannot delay this long; nothing was sent. */
  delayUnsupported: { category: 'CONFIGURATION', code: 'DELAY_UNSUPPORTED' },
  /** The broker refused this message, for example because a queue is full. */
  brokerRefused: { category: 'THROTTLED', code: 'BROKER_REFUSED' },
  /** The broker's topology differs from the destination's declaration; nothing was sent. */
  topologyMismatch: { category: 'CONFIGURATION', code: 'TOPOLOGY_MISMATCH' },
  /** No answer in time. */
  timeout: { category: 'TIMEOUT', code: 'PUBLISH_TIMEOUT' },
  /** The caller aborted the publish. */
  cancelled: { category: 'CANCELLED', code: 'PUBLISH_CANCELLED' },
  /** There is no connection, or it was lost before the response. */
  connectionLost: { category: 'DEPENDENCY', code: 'CONNECTION_LOST' },
  /** The broker is blocking publishes, and did not unblock in time. */
  connectionBlocked: { category: 'THROTTLED', code: 'CONNECTION_BLOCKED' },
  /** An earlier message of the same ordering key was not confirmed; nothing was sent. */
  orderHeld: { category: 'DEPENDENCY', code: 'ORDER_HELD' },
  /** The transport was closed by its owner. */
  closed: { category: 'CANCELLED', code: 'TRANSPORT_CLOSED' },
})
