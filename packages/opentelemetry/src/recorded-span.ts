import { context, SpanStatusCode, trace, type Context, type Span as ApiSpan } from '@opentelemetry/api'
import type { TraceContext } from '@litebus/core'
import type { Span, TelemetryAttributes } from '@litebus/core/adapter'
import { headersOf } from './trace-headers.ts'

/** A span of the API behind the port. A class, since there is one for each message. */
export class RecordedSpan implements Span {
  readonly #span: ApiSpan
  readonly #within: Context

  /** `parent` is the context in which the span was started. */
  constructor(span: ApiSpan, parent: Context) {
    this.#span = span
    this.#within = new SpanScope(parent, span)
  }

  setAttributes(attributes: TelemetryAttributes): void {
    this.#span.setAttributes(attributes)
  }

  fail(errorType: string): void {
    this.#span.setAttribute('error.type', errorType)
    this.#span.setStatus({ code: SpanStatusCode.ERROR })
  }

  end(): void {
    this.#span.end()
  }

  trace(): TraceContext | undefined {
    return headersOf(this.#within)
  }

  run<T>(work: () => T): T {
    return context.with(this.#within, work)
  }
}

/** The parent context with a span, copied on first use: a handler that calls nothing instrumented never reads it. */
class SpanScope implements Context {
  readonly #parent: Context
  readonly #span: ApiSpan
  #copied: Context | undefined

  constructor(parent: Context, span: ApiSpan) {
    this.#parent = parent
    this.#span = span
  }

  get #context(): Context {
    return (this.#copied ??= trace.setSpan(this.#parent, this.#span))
  }

  getValue(key: symbol): unknown {
    return this.#context.getValue(key)
  }

  setValue(key: symbol, value: unknown): Context {
    return this.#context.setValue(key, value)
  }

  deleteValue(key: symbol): Context {
    return this.#context.deleteValue(key)
  }
}
