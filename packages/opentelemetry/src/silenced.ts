import { createContextKey, type Context } from '@opentelemetry/api'

/** The context key that suppresses tracing in the SDK and all instrumentations. The API has no function to set it. */
const suppressed = createContextKey('OpenTelemetry SDK Context Key SUPPRESS_TRACING')

/** Returns a context in which tracing is suppressed until `ended` is aborted. */
export function silenced(context: Context, ended: AbortSignal | undefined): Context {
  return ended === undefined ? context.setValue(suppressed, true) : new SilencedUntil(context, ended)
}

/**
 * Sockets and timers keep the context in which they were created. This context stops suppressing when its signal is
 * aborted, so that a connection opened for housekeeping does not suppress the spans of the application when it is
 * reused.
 */
class SilencedUntil implements Context {
  readonly #context: Context
  readonly #ended: AbortSignal

  constructor(context: Context, ended: AbortSignal) {
    this.#context = context
    this.#ended = ended
  }

  getValue(key: symbol): unknown {
    return key === suppressed ? !this.#ended.aborted : this.#context.getValue(key)
  }

  setValue(key: symbol, value: unknown): Context {
    const context = this.#context.setValue(key, value)
    return key === suppressed ? context : new SilencedUntil(context, this.#ended)
  }

  deleteValue(key: symbol): Context {
    const context = this.#context.deleteValue(key)
    return key === suppressed ? context : new SilencedUntil(context, this.#ended)
  }
}
