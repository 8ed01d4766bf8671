import { errorType } from '../../api/errors/error-type.ts'
import type { Logger } from '../../ports/runtime/logger.ts'
import { silentLogger } from './loggers.ts'
import { ignoreRejection } from '../time/ignore-rejection.ts'
import type { Span, Telemetry } from '../../ports/runtime/telemetry.ts'
import { noTelemetry } from '../telemetry/no-telemetry.ts'

/** Runs application code whose failure must not affect the caller: a throw or rejection is reported once. */
type Guard = <T>(call: () => T) => T | undefined

/**
 * The interface `T` as JavaScript code may implement it: a method that is declared `void` may in fact return a
 * promise.
 */
type Answering<T> = {
  readonly [K in keyof T]: T[K] extends (...args: infer A) => infer R
    ? (...args: A) => [R] extends [void] ? unknown : R
    : T[K]
}

/**
 * Wraps a logger so that it never throws. A line that fails to be written is lost; the first failure emits a process
 * warning, since there is nowhere else to report it.
 */
export function isolateLogger(given: Logger): Logger {
  if (given === silentLogger || isIsolated(given)) return given
  const logger: Answering<Logger> = given
  const guarded = createGuard('logger')
  const fieldsFirst = isPino(given)
  const level = (name: keyof Logger): Logger['info'] => {
    return (message, fields) => {
      guarded(() => {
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

/** Pino, including Fastify's, takes the fields first and would drop fields passed after the message. */
function isPino(logger: object): boolean {
  return 'bindings' in logger && typeof logger.bindings === 'function'
}

/** Wraps telemetry so that it never throws: a measurement that fails is lost. */
export function isolateTelemetry(given: Telemetry): Telemetry {
  if (given === noTelemetry || isIsolated(given)) return given
  const telemetry: Answering<Telemetry> = given
  const guarded = createGuard('telemetry')
  return branded<Telemetry>({
    count(...measurement) {
      guarded(() => telemetry.count(...measurement))
    },
    record(...measurement) {
      guarded(() => telemetry.record(...measurement))
    },
    observe(...gauge) {
      const unregister = guarded(() => telemetry.observe(...gauge))
      return () => {
        guarded(() => unregister?.())
      }
    },
    startSpan(...start) {
      const span = guarded(() => telemetry.startSpan(...start))
      return span === undefined ? noTelemetry.startSpan(...start) : isolateSpan(span, guarded)
    },
    currentTrace: () => guarded(() => telemetry.currentTrace?.()),
    // `unrecorded` hides LiteBus's calls to a broker or store from other instrumentations, such as that of a database
    // driver. The wrapper gets this method only if the wrapped telemetry has it. Callers check whether the method
    // exists, and skip their own setup for hiding calls if it does not.
    ...(telemetry.unrecorded === undefined
      ? {}
      : {
          unrecorded: <T>(work: () => T, ended?: AbortSignal): T =>
            runOnce(work, (inner) => telemetry.unrecorded?.(inner, ended), guarded),
        }),
  })
}

/**
 * Marks a logger or telemetry that this file has already wrapped, so that it is not wrapped again when one
 * component passes it to another.
 */
const isolated = Symbol.for('litebus.isolated')

function branded<T extends object>(port: T): T {
  Object.defineProperty(port, isolated, { value: true })
  return Object.freeze(port)
}

function isIsolated(port: object): boolean {
  return isolated in port
}

function isolateSpan(span: Answering<Span>, guarded: Guard): Span {
  return {
    setAttributes(attributes) {
      guarded(() => span.setAttributes(attributes))
    },
    fail(type) {
      guarded(() => span.fail(type))
    },
    end() {
      guarded(() => span.end())
    },
    trace: () => guarded(() => span.trace?.()),
    run: <T>(work: () => T): T => runOnce(work, (inner) => span.run?.(inner), guarded),
  }
}

/**
 * Runs work inside a telemetry wrapper. If the wrapper fails, the work still runs exactly once; errors of the work
 * propagate unchanged.
 */
function runOnce<T>(work: () => T, within: (inner: () => void) => unknown, guarded: Guard): T {
  let answer: { readonly value: T } | { readonly error: unknown } | undefined
  guarded(() =>
    within(() => {
      try {
        answer = { value: work() }
      } catch (error) {
        answer = { error }
      }
    }),
  )
  if (answer === undefined) return work()
  if ('error' in answer) throw answer.error
  return answer.value
}

function createGuard(port: string): Guard {
  let reported = false
  const report = (error: unknown): void => {
    if (reported) return
    reported = true
    // Report only once: a failure here repeats for every message.
    process.emitWarning(
      `the ${port} given to LiteBus failed (${errorType(error)}); further failures of it are not reported`,
      { code: 'LITEBUS_PORT_FAILED' },
    )
  }
  return (call) => {
    try {
      const result = call()
      // An async implementation of a void method would cause an unhandled rejection.
      ignoreRejection(result, report)
      return result
    } catch (error) {
      report(error)
      return undefined
    }
  }
}
