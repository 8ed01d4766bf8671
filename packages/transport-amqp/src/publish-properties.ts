import { defaultContentType, errorFields, hopHeaders, type OutboundMessage } from '@litebus/core/adapter'
import { writeCarriedProperties } from './carried-properties.ts'
import { headerTableBytes, maxHeaderTableBytes } from './headers.ts'
import type { AmqpPublishProperties, ResolvedAmqpOptions } from './options.ts'
import { writeTable } from './typed-headers.ts'

/** The broker takes an expiration of 32 bits. */
const maxExpirationMs = 4_294_967_295
/** The direct reply-to pseudo-queue. It needs a consumer on the publishing channel, which a transport never has. */
const replyPseudoQueue = 'amq.rabbitmq.reply-to'
/** Size of a header frame without its table and strings: framing; class, size and flags; fixed-size properties. */
const fixedBytes = 8 + 14 + 10
/** Maximum number of short-string properties (up to 255 bytes each) in a publish. */
const maxTexts = 9

/** Settings for building publish properties. */
export interface PublishSettings {
  /** Options of the transport. */
  readonly options: ResolvedAmqpOptions
  /** Largest frame that broker and client agreed on. */
  readonly frameMax: number
}

/**
 * Builds the properties of a publish. Returns undefined if they would make the broker close the channel or connection,
 * which would make every other pending publish ambiguous.
 */
export function publishProperties(
  message: OutboundMessage,
  { options, frameMax }: PublishSettings,
): Record<string, unknown> | undefined {
  const own = ownProperties(message, options)
  if (own === undefined) return undefined
  const { expirationMs, persistent = true, ...properties } = own
  if (properties.replyTo === replyPseudoQueue) return undefined
  if (expirationMs !== undefined && !isExpiration(expirationMs)) return undefined
  const all = {
    ...properties,
    ...(expirationMs === undefined || !mayExpire(message) ? {} : { expiration: String(expirationMs) }),
    mandatory: true,
    persistent,
    messageId: message.messageId,
    contentType: message.contentType ?? defaultContentType,
    timestamp: Math.floor(options.clock.now() / 1000),
    headers:
      message.typedHeaders === undefined
        ? message.headers
        : { ...message.headers, ...writeTable(message.typedHeaders) },
    // A copy keeps its original properties, overriding those configured for new messages.
    ...(message.brokerProperties === undefined ? {} : writeCarriedProperties(message.brokerProperties)),
  }
  return fitsInFrame(message, all, frameMax) ? all : undefined
}

function ownProperties(
  message: OutboundMessage,
  { properties, logger }: ResolvedAmqpOptions,
): AmqpPublishProperties | undefined {
  try {
    return properties(message)
  } catch (error) {
    const { messageId, destination } = message
    logger.error('the function for AMQP properties threw; the message is rejected', {
      messageId,
      destination,
      ...errorFields(error),
    })
    return undefined
  }
}

/** Dead letters must not expire, since they wait for an operator; a delayed message that expired would arrive early. */
function mayExpire({ headers, delayMs = 0 }: OutboundMessage): boolean {
  return delayMs <= 0 && headers[hopHeaders.deadLetter] !== 'true'
}

function isExpiration(ms: unknown): boolean {
  return Number.isInteger(ms) && Number(ms) >= 0 && Number(ms) <= maxExpirationMs
}

/** The body can span several frames, but the properties must fit in one. */
function fitsInFrame(
  message: OutboundMessage,
  properties: Readonly<Record<string, unknown>>,
  frameMax: number,
): boolean {
  // Fast path: with the usual frame size, no valid message can exceed it.
  if (maxHeaderTableBytes + fixedBytes + maxTexts * 256 <= frameMax) return true
  let bytes = fixedBytes + headerTableBytes(message)
  for (const text of Object.values(properties))
    if (typeof text === 'string') bytes += 1 + Buffer.byteLength(text)
  return bytes <= frameMax
}
