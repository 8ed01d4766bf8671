import {
  baggageEntryMetadataFromString,
  createTraceState,
  isSpanContextValid,
  propagation,
  ROOT_CONTEXT,
  trace,
  TraceFlags,
  type Baggage,
  type BaggageEntry,
  type Context,
} from '@opentelemetry/api'
import type { TraceContext } from '@litebus/core'

/**
 * Converts W3C headers to a context. The global propagator is not used: messages always carry W3C headers, whichever
 * propagator the service uses for HTTP, and even if none is registered.
 */
export function contextOf({ traceparent, tracestate, baggage }: TraceContext): Context {
  const [, traceId = '', spanId = '', flags = ''] = traceparent.split('-')
  const spanContext = {
    traceId,
    spanId,
    traceFlags: Number.parseInt(flags, 16) & TraceFlags.SAMPLED,
    isRemote: true,
    // eslint-disable-next-line @typescript-eslint/no-deprecated -- its successor is in a package that allows one minor of the API only
    ...(tracestate === undefined ? {} : { traceState: createTraceState(tracestate) }),
  }
  const context = isSpanContextValid(spanContext)
    ? trace.setSpanContext(ROOT_CONTEXT, spanContext)
    : ROOT_CONTEXT
  return baggage === undefined ? context : propagation.setBaggage(context, baggageOf(baggage))
}

/** The W3C headers of a context's span; undefined if it has no valid span. */
export function headersOf(context: Context): TraceContext | undefined {
  const spanContext = trace.getSpanContext(context)
  if (spanContext === undefined || !isSpanContextValid(spanContext)) return undefined
  const { traceId, spanId, traceFlags, traceState } = spanContext
  const tracestate = traceState?.serialize() ?? ''
  const baggage = baggageText(propagation.getBaggage(context))
  return {
    traceparent: `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, '0')}`,
    ...(tracestate === '' ? {} : { tracestate }),
    ...(baggage === '' ? {} : { baggage }),
  }
}

/** The baggage size that the W3C recommendation requires every service to propagate, in bytes. */
const longestBaggage = 8192

function baggageText(baggage: Baggage | undefined): string {
  let text = ''
  for (const [key, { value, metadata }] of baggage?.getAllEntries() ?? []) {
    const properties = metadata === undefined ? '' : `;${metadata.toString()}`
    const entry = `${text === '' ? '' : ','}${encodeURIComponent(key)}=${encodeURIComponent(value)}${properties}`
    if (text.length + entry.length <= longestBaggage) text += entry
  }
  return text
}

function baggageOf(header: string): Baggage {
  const entries: Record<string, BaggageEntry> = {}
  for (const member of header.split(',')) {
    const [pair = '', ...properties] = member.split(';')
    const at = pair.indexOf('=')
    const key = decoded(pair.slice(0, Math.max(0, at)).trim())
    if (key === '') continue
    const metadata = properties.join(';').trim()
    entries[key] = {
      value: decoded(pair.slice(at + 1).trim()),
      ...(metadata === '' ? {} : { metadata: baggageEntryMetadataFromString(metadata) }),
    }
  }
  return propagation.createBaggage(entries)
}

/** Decodes a percent-encoded value; a malformed one is returned unchanged. */
function decoded(value: string): string {
  try {
    return decodeURIComponent(value)
  } catch {
    return value
  }
}
