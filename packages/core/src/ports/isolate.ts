import { errorType } from '../errors/error-type.ts'
import type { TraceContext } from '../messages/trace-context.ts'
import { silentLogger, type Logger } from './logger.ts'
import { ignoreRejection } from '../time/ignore-rejection.ts'
import { noTelemetry, type Span, type Telemetry, type TelemetryAttributes } from './telemetry.ts'

/** A port as untyped code implements it: what returns nothing may return a promise. */
type Answering<T> = {
  readonly [K in keyof T]: T[K] extends (...args: infer A) => infer R
    ? (...args: A) => [R] extends [void] ? unknown : R
    : T[K]
}

/**
 * A logger that never throws. A line that the given one cannot write is lost; the first time a warning of the process
 * says so, since there is no other place left to say it.
 */
export function isolateLogger(given: Logger): Logger {
  if (given === silentLogger || isIsolated(given)) return given
  const logger: Answering<Logger> = given
  const guard = new Guard('logger')
  const fieldsFirst = isPino(given)
  const level = (name: keyof Logger): Logger['info'] => {
    return (message, fields) => {
      guard.call(() => {
        // Not every caller has fields, and loggers may look at how many arguments they get.
        if (fields === undefined) return logger[name](message)
        return fieldsFirst
          ? (Reflect.apply(logger[name], logger, [fields, message]) as unknown)
          : logger[name](message, fields)
      })
    }
  }
  return branded({
    debug: level('debug'),
    info: level('info'),
    warn: level('warn'),
    error: level('error'),
  })
}

/** Pino, also as Fastify has it, takes the fields first and would drop those that come after the message. */
function isPino(logger: object): boolean {
  return 'bindings' in logger && typeof logger.bindings === 'function'
}

/** Telemetry that never throws, likewise: a measurement that the given one cannot take is lost. */
export function isolateTelemetry(given: Telemetry): Telemetry {
  if (given === noTelemetry || isIsolated(given)) return given
  const telemetry: Answering<Telemetry> = given
  const guard = new Guard('telemetry')
  return branded<Telemetry>({
    count(...measurement) {
      guard.call(() => telemetry.count(...measurement))
    },
    // What is called for each message goes without the closure of `guard.call`.
    record(instrument, value, attributes) {
      try {
        ignoreRejection(telemetry.record(instrument, value, attributes), guard.report)
      } catch (error) {
        guard.report(error)
      }
    },
    observe(...gauge) {
      const unregister = guard.call(() => telemetry.observe(...gauge))
      return () => {
        guard.call(() => unregister?.())
      }
    },
    startSpan(name, options) {
      try {
        const span = telemetry.startSpan(name, options)
        ignoreRejection(span, guard.report)
        return new IsolatedSpan(span, guard)
      } catch (error) {
        guard.report(error)
        return noTelemetry.startSpan(name, options)
      }
    },
    currentTrace: () => guard.call(() => telemetry.currentTrace?.()),
    // Without it others record, and those who ask whether it is there have to see that.
    ...(telemetry.unrecorded === undefined
      ? {}
      : {
          unrecorded: <T>(work: () => T, ended?: AbortSignal): T =>
            runOnce(work, { run: (inner) => telemetry.unrecorded?.(inner, ended) }, guard),
        }),
  })
}

/** Marks what is isolated, so that a part that is handed the ports of a whole does not wrap them again. */
const isolated = Symbol('isolated')

function branded<T extends object>(port: T): T {
  Object.defineProperty(port, isolated, { value: true })
  return Object.freeze(port)
}

function isIsolated(port: object): boolean {
  return isolated in port
}

/** A class, since there is one for each message. */
class IsolatedSpan implements Span {
  readonly #span: Answering<Span>
  readonly #guard: Guard

  constructor(span: Answering<Span>, guard: Guard) {
    this.#span = span
    this.#guard = guard
  }

  setAttributes(attributes: TelemetryAttributes): void {
    this.#guard.call(() => this.#span.setAttributes(attributes))
  }

  fail(type: string): void {
    this.#guard.call(() => this.#span.fail(type))
  }

  end(): void {
    try {
      ignoreRejection(this.#span.end(), this.#guard.report)
    } catch (error) {
      this.#guard.report(error)
    }
  }

  trace(): TraceContext | undefined {
    return this.#guard.call(() => this.#span.trace?.())
  }

  run<T>(work: () => T): T {
    return runOnce(work, this.#span, this.#guard)
  }
}

/** Runs work within what telemetry makes of it. Where that fails the work still runs, once, and what it throws is its own. */
function runOnce<T>(work: () => T, within: { run?(inner: () => void): unknown }, guard: Guard): T {
  let answer: { readonly value: T } | { readonly error: unknown } | undefined
  const inner = (): void => {
    try {
      answer = { value: work() }
    } catch (error) {
      answer = { error }
    }
  }
  try {
    ignoreRejection(within.run?.(inner), guard.report)
  } catch (error) {
    guard.report(error)
  }
  if (answer === undefined) return work()
  if ('error' in answer) throw answer.error
  return answer.value
}

/** Runs calls into code of the application that must not matter: what they throw or reject with is reported once. */
class Guard {
  readonly #port: string
  #reported = false

  constructor(port: string) {
    this.#port = port
  }

  call<T>(call: () => T): T | undefined {
    try {
      const result = call()
      // An async implementation of a port that returns nothing rejects where nobody waits.
      ignoreRejection(result, this.report)
      return result
    } catch (error) {
      this.report(error)
      return undefined
    }
  }

  /** Once: whatever fails here fails for every message. */
  readonly report = (error: unknown): void => {
    if (this.#reported) return
    this.#reported = true
    process.emitWarning(
      `the ${this.#port} given to LiteBus failed (${errorType(error)}); further failures of it are not reported`,
      { code: 'LITEBUS_PORT_FAILED' },
    )
  }
}
