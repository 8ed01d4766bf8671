import {
  InboxIngressError,
  isLiteBusError,
  wireHeaders,
  type InboundMessage,
  type Logger,
} from '@litebus/core'
import { readLenientText, storableId, type BoundedLines, type Delivery } from '@litebus/core/adapter'
import { uuidV7, isStorableText, type WireMetadata } from '@litebus/core/internal'

/** Whether a body is over the limit; 0 means no limit. */
export function isOversize(message: InboundMessage, maxMessageBytes: number): boolean {
  return maxMessageBytes > 0 && message.body.byteLength > maxMessageBytes
}

/**
 * Rejects an oversized body before it is parsed. Header limits are enforced where headers are read.
 *
 * @throws InboxIngressError naming the bound, never content.
 */
export function admit(message: InboundMessage, maxMessageBytes: number): void {
  if (isOversize(message, maxMessageBytes)) {
    const expected = `at most ${String(maxMessageBytes)} bytes`
    const found = message.body.byteLength
    throw new InboxIngressError(`expected a body of ${expected}, found ${String(found)}`, {
      deliveryFault: { part: 'size', expected, found },
    })
  }
}

/** Whether a built-in reader has refused an envelope. Any other error of `contractOf` is a fault of the application. */
export function isUnreadableEnvelope(error: unknown): boolean {
  return isLiteBusError(error) && error.deliveryFault?.part === 'envelope'
}

/** Logs that headers were omitted. Names and values are untrusted, so only a few names of inexact headers are logged. */
export type TellOmitted = (
  metadata: Pick<WireMetadata, 'omittedHeaders' | 'inexactHeaders'>,
  messageId?: string,
) => void

const mostNamed = 5

/** Creates the rate-limited warning about omitted headers. */
export function tellOmittedHeaders(options: {
  readonly source: string
  readonly logger: Logger
  readonly lines: BoundedLines
}): TellOmitted {
  const { source, logger, lines } = options
  return ({ omittedHeaders: headers = 0, inexactHeaders }, messageId) => {
    if (headers === 0) return
    lines.tell('omitted headers', (count) => {
      logger.warn('headers were omitted: too many, too long, not text, or numbers that may be rounded', {
        source,
        messageId,
        headers,
        ...(inexactHeaders && { inexact: inexactHeaders.slice(0, mostNamed).join(', ') }),
        count,
      })
    })
  }
}

const maxIdLength = 512

/**
 * The first valid id among the broker's message id, the id header and the delivery's own ids, else the hash of one that
 * is too long. Otherwise a new id: with a shared placeholder, a deduplicating dead-letter destination would keep only
 * one such message.
 */
export function messageIdOf({ message, identity, deliveryId }: Delivery): string {
  const own = [message.messageId, readLenientText(message.headers, wireHeaders.messageId)]
  const candidates = [...own, identity, deliveryId]
  return (
    candidates.find((id) => id !== undefined && isValid(id)) ??
    storableId(own[0]) ??
    storableId(own[1]) ??
    uuidV7()
  )
}

function isValid(id: string): boolean {
  return id !== '' && id.length <= maxIdLength && isStorableText(id)
}

/** The id used in reports: the message id, else the delivery id, else an empty string. */
export function nameOf({ message, deliveryId }: Delivery): string {
  return message.messageId ?? deliveryId ?? ''
}
