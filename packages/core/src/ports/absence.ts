import { errorFields } from '../errors/error-type.ts'
import { isLiteBusError } from '../errors/litebus-error.ts'
import { sleep } from '../time/sleep.ts'
import type { Clock, Timer } from './clock.ts'
import { silentLogger, type LogFields, type Logger } from './logger.ts'

/**
 * One part's share in reporting that a storage or a transport is missing at the start. All parts that use it meet the same
 * cause, and only the first of them logs it. A part that has worked once reports its failures by itself.
 */
export interface Absence {
  /** Whether this part is to log an error; if so, its cause counts as logged for a minute. */
  isNews(error: unknown): boolean
  /** Whether it was logged as missing within a minute, and no part has worked since: what follows from it needs no warning. */
  isReported(): boolean
  /** This part has worked. */
  end(): void
  /** Logs the warning unless the timer is cancelled in time: a host behind a firewall refuses nothing. */
  warnOfSilence(message: string, fields: LogFields): Timer
  /**
   * Repeats an attempt while it finds the thing unavailable, and reports for all parts meanwhile: what they miss may be
   * what the attempt is about to make.
   *
   * @throws any other error of the attempt, and the last one when the signal has aborted.
   */
  retry<T>(attempt: () => Promise<T>, options: AbsenceRetry): Promise<T>
}

/** How {@link Absence.retry} goes on. */
export interface AbsenceRetry {
  /** The warning for each cause. */
  readonly message: string
  /** Ends the attempts. */
  readonly signal: AbortSignal
  /** Called after each failed attempt that another one follows. */
  readonly onMissing?: () => void
}

/** What the parts know together. */
interface Shared {
  readonly loggedAt: Map<string, number>
  retrying: number
  reportedUntil: number
}

const remindMs = 60_000
const patienceMs = 3500
const retryMs = 2000
const maxCauses = 100

const known = new WeakMap<object, Shared>()

function sharedOf(thing: object): Shared {
  const shared = known.get(thing) ?? {
    loggedAt: new Map<string, number>(),
    retrying: 0,
    reportedUntil: Number.NEGATIVE_INFINITY,
  }
  known.set(thing, shared)
  return shared
}

/** Makes objects count as the same thing as the first, such as the stores of one storage. */
export function shareAbsence(thing: object, members: readonly object[]): void {
  for (const member of members) known.set(member, sharedOf(thing))
}

/** Gives a part its share in the reports about a store, a schema or a transport. */
export function absenceOf(
  thing: object,
  { logger, clock }: { readonly logger: Logger; readonly clock: Clock },
): Absence {
  const shared = sharedOf(thing)
  let hasWorked = false
  const claim = (cause: string): boolean => {
    // Its line would reach nobody.
    if (logger === silentLogger) return false
    const now = clock.monotonic()
    if (now - (shared.loggedAt.get(cause) ?? Number.NEGATIVE_INFINITY) < remindMs) return false
    if (shared.loggedAt.size >= maxCauses) shared.loggedAt.clear()
    shared.loggedAt.set(cause, now)
    shared.reportedUntil = now + remindMs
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
      clock.schedule(patienceMs, () => {
        if (claim(unreachable)) logger.warn(message, { ...fields, waitedMs: patienceMs })
      }),
    async retry(attempt, { message, signal, onMissing }) {
      const isOver = (): boolean => signal.aborted
      // One that logs nothing cannot report for the others.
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

/** One missing server is refused, reset or silent from one attempt to the next. */
const ofTheNetwork =
  /\bE(?:CONN[A-Z]+|PIPE|TIMEDOUT|HOSTUNREACH|NETUNREACH|NOTFOUND|AI_AGAIN)\b|connection (?:terminated|timeout)|found no connection|socket closed|timeout exceeded|within \d+ ms/i

const maxDepth = 8

/** The text of the innermost error: those around it say what each part was doing. */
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
