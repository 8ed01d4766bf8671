import { isStorableText } from '../../api/messages/storable.ts'
import type { TraceContext } from '../../api/messages/trace-context.ts'
import type { Headers } from '../../ports/transport/transport-message.ts'
import { readLenientText } from './header-readers.ts'
import { wireHeaders } from './header-names.ts'

const traceparentPattern = /^[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}$/

/** Writes the trace context twice: in the W3C headers for other frameworks, and in one LiteBus header. */
export function writeTrace(trace: TraceContext | undefined, headers: Record<string, string>): void {
  if (trace === undefined) return
  headers[wireHeaders.traceparent] = trace.traceparent
  if (trace.tracestate !== undefined) headers[wireHeaders.tracestate] = trace.tracestate
  if (trace.baggage !== undefined) headers[wireHeaders.baggage] = trace.baggage
  headers[wireHeaders.traceContext] =
    trace.tracestate === undefined
      ? trace.traceparent
      : JSON.stringify({ traceparent: trace.traceparent, tracestate: trace.tracestate })
}

/**
 * Reads the trace context from the LiteBus header, which survives brokers and proxies that rewrite the W3C headers, or
 * else from those, from `Diagnostic-Id` (Azure SDKs) or from `AWSTraceHeader` (X-Ray).
 * A malformed value counts as absent: a bad trace must never block a message.
 */
export function readTrace(headers: Headers): TraceContext | undefined {
  const own = parseOwn(readLenientText(headers, wireHeaders.traceContext))
  const traceparent =
    own?.traceparent ??
    valid(readLenientText(headers, wireHeaders.traceparent)) ??
    valid(readLenientText(headers, 'Diagnostic-Id')) ??
    parseXRay(readLenientText(headers, 'AWSTraceHeader'))
  if (traceparent === undefined) return undefined
  const tracestate = storable(own?.tracestate ?? readLenientText(headers, wireHeaders.tracestate))
  const baggage = storable(readLenientText(headers, wireHeaders.baggage))
  return {
    traceparent,
    ...(tracestate === undefined ? {} : { tracestate }),
    ...(baggage === undefined ? {} : { baggage }),
  }
}

function parseOwn(text: string | undefined): { traceparent: string; tracestate?: string } | undefined {
  if (text === undefined) return undefined
  if (!text.startsWith('{')) {
    const traceparent = valid(text)
    return traceparent === undefined ? undefined : { traceparent }
  }
  try {
    const parsed = JSON.parse(text) as { readonly traceparent?: unknown; readonly tracestate?: unknown }
    const traceparent = typeof parsed.traceparent === 'string' ? valid(parsed.traceparent) : undefined
    if (traceparent === undefined) return undefined
    return typeof parsed.tracestate === 'string'
      ? { traceparent, tracestate: parsed.tracestate }
      : { traceparent }
  } catch {
    return undefined
  }
}

/** Converts `Root=1-<time>-<id>;Parent=<span>;Sampled=<0|1>`. A `traceparent` needs all three fields. */
function parseXRay(text: string | undefined): string | undefined {
  if (text === undefined) return undefined
  const fields = text.split(';').map((field) => field.trim())
  const after = (prefix: string): string =>
    fields.find((field) => field.startsWith(prefix))?.slice(prefix.length) ?? ''
  return valid(`00-${after('Root=1-').replace('-', '')}-${after('Parent=')}-0${after('Sampled=')}`)
}

/** Stores reject NUL and lone surrogates in text, so such a value would cause the whole message to be rejected. */
function storable(text: string | undefined): string | undefined {
  return text === undefined || !isStorableText(text) ? undefined : text
}

function valid(traceparent: string | undefined): string | undefined {
  const lower = traceparent?.toLowerCase()
  return lower !== undefined && traceparentPattern.test(lower) ? lower : undefined
}
