import { errorFields } from '../../api/errors/error-type.ts'
import { isLiteBusError } from '../../api/errors/litebus-error.ts'
import { sleep } from '../time/waits.ts'
import type { Clock, Timer } from '../../ports/clock.ts'
import type { LogFields, Logger } from '../../ports/logger.ts'
import { createLogThrottle, type LogThrottle } from './log-throttle.ts'
import { silentLogger } from './loggers.ts'
import { processWide } from '../process/process-wide.ts'

/**
 * One component's handle for reporting that a storage or transport is unavailable at startup. All its users hit the
 * same cause, and only the first logs it. After its first success, a component logs its own failures.
 */
export interface Absence {
  /** Whether this component should log the error; if so, its cause counts as logged for a minute. */
  isNews(error: unknown): boolean
  /**
   * Whether the outage was logged in the last minute and no component has succeeded since; resulting errors then need
   * no warning.
   */
  isReported(): boolean
  /** Records that this component has used the resource successfully. */
  end(): void
  /** Logs the warning unless the timer is cancelled in time: connecting to a firewalled host hangs instead of failing. */
  warnOfSilence(message: string, fields: LogFields): Timer
  /**
   * Retries an attempt while the resource is unavailable, and meanwhile reports on behalf of all components: the
   * attempt may be about to create what they are missing.
   *
   * @throws any other error of the attempt, and the last one when the signal has aborted.
   */
  retry<T>(attempt: () => Promise<T>, options: AbsenceRetry): Promise<T>
}

/** Options of {@link Absence.retry}. */
export interface AbsenceRetry {
  /** The warning for each cause. */
  readonly message: string
  /** Ends the attempts. */
  readonly signal: AbortSignal
  /** Called after each failed attempt that will be retried. */
  readonly onMissing?: () => void
}

/** State shared by all components that use one resource. */
interface Shared {
  throttle?: LogThrottle
  retrying: number
  reportedUntil: number
}

const remindMs = 60_000
const warnAfterMs = 3500
const retryMs = 2000

const known = processWide('startupOutages', () => new WeakMap<object, Shared>())

function sharedOf(thing: object): Shared {
  const shared = known.get(thing) ?? { retrying: 0, reportedUntil: Number.NEGATIVE_INFINITY }
  known.set(thing, shared)
  return shared
}

/** Makes objects share the outage reports of the first one, such as the stores of one storage. */
export function shareAbsence(thing: object, members: readonly object[]): void {
  for (const member of members) known.set(member, sharedOf(thing))
}

/** Creates one component's handle for outage reports about a store, schema or transport. */
export function absenceOf(
  thing: object,
  { logger, clock }: { readonly logger: Logger; readonly clock: Clock },
): Absence {
  const shared = sharedOf(thing)
  let hasWorked = false
  const claim = (cause: string): boolean => {
    // A silent logger must not claim the report, or the outage would never be logged.
    if (logger === silentLogger) return false
    shared.throttle ??= createLogThrottle(clock, remindMs)
    if (shared.throttle(cause) === 0) return false
    shared.reportedUntil = clock.monotonic() + remindMs
    return true
  }
  return {
    isNews: (error) => hasWorked || !isUnavailable(error) || (shared.retrying === 0 && claim(causeOf(error))),
    isReported: () => clock.monotonic() < shared.reportedUntil,
    end() {
      hasWorked = true
      shared.reportedUntil = Number.NEGATIVE_INFINITY
    },
    warnOfSilence: (message, fields) =>
      clock.schedule(warnAfterMs, () => {
        if (claim(unreachable)) logger.warn(message, { ...fields, waitedMs: warnAfterMs })
      }),
    async retry(attempt, { message, signal, onMissing }) {
      const isOver = (): boolean => signal.aborted
      // A component with a silent logger cannot report for the others.
      const share = logger === silentLogger ? 0 : 1
      shared.retrying += share
      try {
        for (;;) {
          try {
            return await attempt()
          } catch (error) {
            if (!isUnavailable(error) || isOver()) throw error
            if (claim(causeOf(error))) logger.warn(message, errorFields(error))
            onMissing?.()
            await sleep(clock, retryMs, signal)
            if (isOver()) throw error
          }
        }
      } finally {
        shared.retrying -= share
        shared.reportedUntil = Number.NEGATIVE_INFINITY
      }
    },
  }
}

function isUnavailable(error: unknown): boolean {
  return isLiteBusError(error, 'STORE_UNAVAILABLE') || isLiteBusError(error, 'TRANSPORT_UNAVAILABLE')
}

const unreachable = 'unreachable'

/** Network errors count as one cause: the same unreachable server may refuse, reset or time out on different attempts. */
const ofTheNetwork =
  /\bE(?:CONN[A-Z]+|PIPE|TIMEDOUT|HOSTUNREACH|NETUNREACH|NOTFOUND|AI_AGAIN)\b|connection (?:terminated|timeout)|found no connection|socket closed|timeout exceeded|within \d+ ms/i

const maxDepth = 8

/** The text of the innermost error: its wrappers only describe what each component was doing. */
function causeOf(error: unknown): string {
  let text = ''
  let link = error
  for (let depth = 0; depth < maxDepth && typeof link === 'object' && link !== null; depth += 1) {
    const { code, message, cause } = link as Partial<Record<'code' | 'message' | 'cause', unknown>>
    text = `${String(code)} ${String(message)}`
    if (ofTheNetwork.test(text)) return unreachable
    link = cause
  }
  return text
}
