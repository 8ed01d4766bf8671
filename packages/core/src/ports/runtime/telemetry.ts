import type { TraceContext } from '../../api/messages/trace-context.ts'

/** Attributes of a measurement or span. */
export type TelemetryAttributes = Readonly<Record<string, string | number | boolean>>

/** The three meters of LiteBus; tracers have the same names. */
export type TelemetryScope = 'LiteBus.Inbox' | 'LiteBus.Outbox' | 'LiteBus.Transport'

/** Which instrument, in which scope. */
export interface InstrumentId {
  /** Meter that owns the instrument. */
  readonly scope: TelemetryScope
  /** Name of the instrument; part of the public API. */
  readonly name: string
  /** Unit in UCUM, for example `ms`. */
  readonly unit?: string
  /** What it measures, in a sentence. */
  readonly description?: string
}

/** An operation in progress. */
export interface Span {
  /** Adds attributes. */
  setAttributes(attributes: TelemetryAttributes): void
  /** Marks the span failed with an `error.type`; error text is never recorded. */
  fail(errorType: string): void
  /** Ends the span. */
  end(): void
  /** Trace context for messages sent within the span; absent if the span is not recorded. */
  trace?(): TraceContext | undefined
  /** Runs work with this span as the parent of any spans that it starts. @defaultValue the work is called directly */
  run?<T>(work: () => T): T
}

/** Options for starting a span. */
export interface SpanOptions {
  /** Tracer that owns the span. */
  readonly scope: TelemetryScope
  /** `producer` for sends, `consumer` for processing. */
  readonly kind: 'producer' | 'consumer'
  /** Marks a `producer` span that sends nothing itself, as that of a step. @defaultValue false */
  readonly isInternal?: boolean
  /** A further cause of the span, besides its parent. */
  readonly link?: TraceContext
  /** Attributes known at the start. */
  readonly attributes?: TelemetryAttributes
  /** `traceparent` of {@link SpanOptions.trace}. */
  readonly traceparent?: string
  /** Trace context of the message. */
  readonly trace?: TraceContext
}

/** Where measurements go. Off unless an adapter is passed. */
export interface Telemetry {
  /** Adds to a counter. */
  count(instrument: InstrumentId, value: number, attributes?: TelemetryAttributes): void
  /** Records one value of a histogram. */
  record(instrument: InstrumentId, value: number, attributes?: TelemetryAttributes): void
  /**
   * Registers a gauge that is read when the backend collects; returns a function that unregisters it. A backend that can
   * wait should await `refresh` before it reads, or else it gets the value of its previous collection.
   */
  observe(
    instrument: InstrumentId,
    read: () => number | undefined,
    attributes?: TelemetryAttributes,
    refresh?: () => Promise<void>,
  ): () => void
  /** Starts a span. */
  startSpan(name: string, options: SpanOptions): Span
  /** The active trace context, which is attached to written messages. @defaultValue none */
  currentTrace?(): TraceContext | undefined
  /**
   * Runs work whose calls to a broker or store other instrumentations should not record. Either `startSpan` already
   * records those calls, or they are housekeeping. This applies to everything that the work starts, until `ended`
   * aborts.
   * @defaultValue the work is called directly, so other instrumentations record it, even if LiteBus has no span for it
   */
  unrecorded?<T>(work: () => T, ended?: AbortSignal): T
}
