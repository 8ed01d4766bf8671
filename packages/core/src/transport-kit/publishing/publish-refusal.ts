import type { Failure } from '../../policies/failure.ts'
import type { OutboundMessage } from '../../ports/transport/transport-message.ts'
import type { TransportCapabilities } from '../../ports/transport/transport.ts'
import { hasMessageShape } from './has-message-shape.ts'
import { publishFailures } from './publish-failures.ts'

/**
 * Why a message cannot be sent to a destination: it is malformed, has a header or id that the protocol cannot carry, or
 * exceeds the destination's size or delay limit. Undefined if it may be sent.
 */
export function publishRefusal(
  message: OutboundMessage,
  capabilities: Pick<TransportCapabilities, 'maxMessageBytes' | 'maxDelayMs'>,
  carriedBytes: (message: OutboundMessage) => number | undefined,
): Failure | undefined {
  if (!hasMessageShape(message)) return publishFailures.messageInvalid
  const bytes = carriedBytes(message)
  if (bytes === undefined) return publishFailures.headerInvalid
  if (bytes > capabilities.maxMessageBytes) return publishFailures.messageTooLarge
  return (message.delayMs ?? 0) > capabilities.maxDelayMs ? publishFailures.delayUnsupported : undefined
}

/** The minimal capabilities of any queue. Adapters extend these, so that they claim no capability by mistake. */
export const plainQueue: TransportCapabilities = Object.freeze({
  orderedStream: false,
  pausable: false,
  delayedDelivery: false,
  maxDelayMs: 0,
  nativeDeadLetter: false,
  perMessageAck: true,
  deliveryCount: false,
  batchPublish: false,
  maxBatchMessages: 1,
  maxBatchBytes: 65_536,
  maxMessageBytes: 65_536,
  binaryBody: true,
  deduplication: false,
  sessions: false,
})
