import type { TraceContext } from '@litebus/core'
import type { MessageMetadata, NewMessage } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'

/** Fields stored in one text column. */
type Metadata = Pick<
  NewMessage,
  | 'group'
  | 'topic'
  | 'correlationId'
  | 'causationId'
  | 'headers'
  | 'sourceId'
  | 'contentType'
  | 'lineage'
  | 'originalId'
  | 'timerId'
  | 'startsWithLease'
  | 'hasSagaKey'
  | 'hasSendKey'
  | 'sourceKey'
  | 'sagaInstance'
  | 'sagaRequests'
  | 'priority'
  | 'replayId'
  | 'rerunId'
  | 'rerunPosition'
>

/**
 * Writes the metadata. JSON escapes what PostgreSQL text cannot hold, so header values come
 * back as they were, whatever they contain.
 */
export function encodeMetadata(message: Metadata): string | null {
  const { lineage, originalId, timerId, topic, correlationId, causationId, headers, sourceId, contentType } =
    message
  const group = message.group === defaultGroup ? undefined : message.group
  // The order of the fields is a released format: earlier packages and the search indexes rely on it.
  const text = JSON.stringify({
    group,
    lineage,
    originalId,
    timerId,
    hasSagaKey: message.hasSagaKey,
    priority: message.priority,
    startsWithLease: message.startsWithLease,
    rerunId: message.rerunId,
    rerunPosition: message.rerunPosition,
    hasSendKey: message.hasSendKey,
    sagaInstance: message.sagaInstance,
    sagaRequests: message.sagaRequests,
    topic,
    correlationId,
    causationId,
    headers,
    sourceId,
    contentType,
    sourceKey: message.sourceKey,
    replayId: message.replayId,
  })
  return text === '{}' ? null : text
}

/**
 * Parses stored metadata.
 *
 * @throws SyntaxError when the text is not a JSON object.
 */
export function decodeMetadata(text: string): Metadata {
  const metadata: unknown = JSON.parse(text)
  if (typeof metadata === 'object' && metadata !== null && !Array.isArray(metadata)) return metadata
  throw new SyntaxError('expected the metadata of a message to be an object')
}

/** Lenient variant for inspection: unreadable metadata becomes empty, so the rest of the message stays visible. */
export function decodeMetadataIfAny(text: string): Metadata {
  try {
    return decodeMetadata(text)
  } catch {
    return {}
  }
}

/** Creates a parser that reuses its result for consecutive messages with the same metadata. */
export function createMetadataReader(): (text: string) => Metadata {
  let last: { readonly text: string; readonly metadata: Metadata } | undefined
  return (text) => {
    if (last?.text === text) return last.metadata
    const metadata = decodeMetadata(text)
    // Metadata that has headers is not reused: a handler could mutate the headers object.
    last = metadata.headers === undefined ? { text, metadata } : undefined
    return metadata
  }
}

/** Writes the trace context, which is kept apart because it outlives the rest of the metadata. */
export function encodeTrace({ trace }: MessageMetadata): string | null {
  return trace === undefined ? null : JSON.stringify(trace)
}

/** Parses a stored trace context. An unreadable one is omitted, so that the message can still be read. */
export function decodeTrace(text: string | null | undefined): TraceContext | undefined {
  if (text == null) return undefined
  try {
    const trace = JSON.parse(text) as TraceContext | null
    return typeof trace?.traceparent === 'string' ? trace : undefined
  } catch {
    return undefined
  }
}
