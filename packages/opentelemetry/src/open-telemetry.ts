import {
  context,
  propagation,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  trace,
  type Context,
  type MeterProvider,
  type Tracer,
  type TracerProvider,
} from '@opentelemetry/api'
import { OptionsError, type Telemetry } from '@litebus/core'
import { optional, resolveOptions, type Span, type SpanOptions } from '@litebus/core/adapter'
import { createMeters } from './meters.ts'
import { silenced } from './silenced.ts'
import { contextOf, headersOf } from './trace-headers.ts'

/** Options of {@link openTelemetry}. */
export interface OpenTelemetryOptions {
  /**
   * Receives the metrics. If the global provider is registered after the bus has started, the gauges appear only with the
   * next message, so an idle service exports none until then.
   * @defaultValue the global provider, even if it is registered later
   */
  readonly meterProvider?: MeterProvider
  /** Receives the spans. @defaultValue the global provider, even if it is registered later */
  readonly tracerProvider?: TracerProvider
  /**
   * How the spans that publish and handle a message relate to its trace context. `parent`: they are its children, so
   * one trace shows the whole path. `link`: they start their own trace and link to it, which suits messages that wait
   * for days or fan out to thousands of receivers.
   * @defaultValue 'parent'
   */
  readonly messageTrace?: 'parent' | 'link'
}

const kinds = { producer: SpanKind.PRODUCER, consumer: SpanKind.CONSUMER } as const

/**
 * Builds telemetry that records through OpenTelemetry. It needs no cleanup, and one instance can serve the whole
 * process.
 *
 * @throws OptionsError naming every fault.
 */
export function openTelemetry(given: OpenTelemetryOptions = {}): Telemetry {
  const { options, checks } = resolveOptions<OpenTelemetryOptions, 'meterProvider' | 'tracerProvider'>(
    'openTelemetry',
    given,
    {
      shape: {
        meterProvider: { members: ['getMeter'], optional: true },
        tracerProvider: { members: ['getTracer'], optional: true },
        messageTrace: optional.oneOf('parent', ['parent', 'link']),
      },
    },
  )
  if (checks.faults.length > 0) throw new OptionsError('openTelemetry', checks.faults)
  const { messageTrace } = options
  const tracers = new Map<string, { readonly provider: TracerProvider; readonly tracer: Tracer }>()
  const tracerOf = (scope: string): Tracer => {
    const provider = options.tracerProvider ?? trace.getTracerProvider()
    const known = tracers.get(scope)
    if (known?.provider === provider) return known.tracer
    const tracer = provider.getTracer(scope)
    tracers.set(scope, { provider, tracer })
    return tracer
  }
  const startSpan = (name: string, from: SpanOptions): Span => {
    const { scope, kind, attributes = {} } = from
    const message = messageContext(from)
    const isLink = messageTrace === 'link' && message !== undefined
    const parent = isLink ? withBaggageOf(message) : (message ?? ambient(kind))
    const links = [isLink ? message : undefined, from.link && contextOf(from.link)].flatMap((cause) => {
      const linked = cause && trace.getSpanContext(cause)
      return linked === undefined ? [] : [{ context: linked }]
    })
    const spanKind = from.isInternal === true ? SpanKind.INTERNAL : kinds[kind]
    const span = tracerOf(scope).startSpan(name, { kind: spanKind, attributes, links }, parent)
    const within = trace.setSpan(parent, span)
    return {
      setAttributes: (more) => span.setAttributes(more),
      fail(errorType) {
        span.setAttribute('error.type', errorType)
        span.setStatus({ code: SpanStatusCode.ERROR })
      },
      end: () => {
        span.end()
      },
      trace: () => headersOf(within),
      run: (work) => context.with(within, work),
    }
  }
  return {
    ...createMeters(options.meterProvider),
    startSpan,
    currentTrace: () => headersOf(context.active()),
    unrecorded: (work, ended) => context.with(silenced(context.active(), ended), work),
  }
}

function messageContext({
  trace: given,
  traceparent,
}: Pick<SpanOptions, 'trace' | 'traceparent'>): Context | undefined {
  if (given !== undefined) return contextOf(given)
  return traceparent === undefined ? undefined : contextOf({ traceparent })
}

/**
 * Consumer spans ignore the active context: the context in which a processor was started is unrelated to the messages
 * that it handles later.
 */
function ambient(kind: SpanOptions['kind']): Context {
  return kind === 'producer' ? context.active() : ROOT_CONTEXT
}

function withBaggageOf(message: Context): Context {
  const baggage = propagation.getBaggage(message)
  return baggage === undefined ? ROOT_CONTEXT : propagation.setBaggage(ROOT_CONTEXT, baggage)
}
