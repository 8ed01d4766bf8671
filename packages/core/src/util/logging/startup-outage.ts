import { errorFields } from '../../api/errors/error-type.ts'
import { isLiteBusError, type LiteBusError } from '../../api/errors/litebus-error.ts'
import { sleep } from '../time/waits.ts'
import type { Clock, Timer } from '../../ports/runtime/clock.ts'
import type { LogFields, Logger } from '../../ports/runtime/logger.ts'
import { createLogThrottle, type LogThrottle } from './log-throttle.ts'
import { silentLogger } from './loggers.ts'
import { processWide } from '../process/process-wide.ts'

/**
 * Keeps several components from logging the same outage at startup. If a storage or transport (the resource) is
 * unavailable, every component that uses it gets the same error, and only the first component logs that error. Each
 * component has its own `Absence`. Once a component has used the resource successfully, it logs all its later
 * failures itself.
 */
export interface Absence {
  /**
   * Returns true if this component should log the error. During an outage at startup, only the first caller gets true.
   * For the next minute, every component that is still starting gets false for the same kind of error.
   */
  isNews(error: unknown): boolean
  /**
   * True if some component has logged the outage in the last minute, and no component has used the resource
   * successfully since. The caller then need not warn about errors that result from the outage.
   */
  isReported(): boolean
  /** Records that this component has used the resource successfully. */
  end(): void
  /**
   * Starts a timer that logs `message` as a warning after `warnAfterMs`. The caller cancels the timer when the
   * resource responds. This is needed because a connection to a host behind a firewall hangs, and so gives no error
   * to log.
   */
  warnOfSilence(message: string, fields: LogFields): Timer
  /**
   * Calls `attempt` again and again for as long as it fails because the resource is unavailable. During that time,
   * this method logs the outage, and the other components stay silent. The reason is that `attempt` may be about to
   * create something that they need, such as a schema, so their errors are expected until it has succeeded.
   *
   * @throws any other error of `attempt`. If the signal aborts, throws the most recent error of `attempt`.
   */
  retry<T>(attempt: () => Promise<T>, options: AbsenceRetry): Promise<T>
}

/** Options of {@link Absence.retry}. */
interface AbsenceRetry {
  /** The text of the warning that is logged for each distinct cause of failure. */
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

/**
 * Makes `members` count as the same resource as `thing`, so that an outage is logged once for all of them. An
 * example is a storage and its stores.
 */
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
    // A component with a silent logger must not mark the outage as logged. The other components would then stay
    // quiet, and the outage would appear in no log.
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
      // While `retrying` is above 0, the other components leave the logging of the outage to this one. A component
      // with a silent logger is therefore not counted, or nobody would log the outage.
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

/**
 * Network errors count as one cause: the same unreachable server may refuse, reset or time out on different attempts. These are
 * the codes of Node, and the texts of clients that give no code. Our own errors have the reason `unreachable`.
 */
const ofTheNetwork =
  /\bE(?:CONN[A-Z]+|PIPE|TIMEDOUT|HOSTUNREACH|NETUNREACH|NOTFOUND|AI_AGAIN)\b|connection (?:terminated|timeout)|socket closed|timeout exceeded/i

const maxDepth = 8

/** The text of the innermost error: its wrappers only describe what each component was doing. */
function causeOf(error: unknown): string {
  let text = ''
  let link = error
  for (let depth = 0; depth < maxDepth && typeof link === 'object' && link !== null; depth += 1) {
    const { code, message, reason, cause } = link as Partial<LiteBusError>
    text = `${String(code)} ${String(message)}`
    if (reason === unreachable || ofTheNetwork.test(text)) return unreachable
    link = cause
  }
  return text
}
