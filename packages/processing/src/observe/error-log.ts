import type { Clock, Failure, Logger, StoredMessage, Telemetry, MessageStore } from '@litebus/core'
import {
  absenceOf,
  errorFields,
  type Timer,
  type GivenUpMessage,
  createLogThrottle,
  withTimeout,
} from '@litebus/core/adapter'
import { createOutageLog, type SlowRetry, timerOrderingKey, createGivenUpLog } from '@litebus/core/internal'
import { stackFrames } from '../policies/stack-frames.ts'

/** The store operations of a processor. */
export type StoreOperation =
  'lease' | 'renewal' | 'settle' | 'settle of failures' | 'release' | 'count of runs'

/**
 * Logs recurring errors, each kind at most every 10 s, and tracks failing store operations for the health check. Errors
 * in application code do not affect health.
 */
export interface ErrorLog {
  /** Marks an operation as failing. Logs the kind of error, never its text. */
  failed(operation: StoreOperation, error: unknown): void
  /** Marks an operation as healthy again. */
  recovered(operation: StoreOperation): void
  /**
   * Clears the failure of an operation that has no pending calls. Normally a successful call clears the failure,
   * but without further calls, the health check would keep reporting it.
   */
  forget(operation: StoreOperation): void
  /** Logs that a message was not dead-lettered because the broker seems to be down. */
  keptAlive(messageId: string, failure: Failure): void
  /** Logs and counts that a message or step waits out an outage. */
  readonly slowRetry: (retry: SlowRetry) => void
  /**
   * Logs and counts dead letters. If `onKeyDeadLetter` is `'block'`, it also schedules a separate warning with the
   * number of blocked ordering keys, which follows within about a minute.
   */
  deadLettered(letters: DeadLetters): void
  /**
   * Logs a warning, once per contract, if the postponed message is a unique or debounced job. The later jobs with
   * the same key have to wait for such a job.
   */
  postponed(message: StoredMessage): void
  /** Logs that the handler of one message was aborted several times, each time because its processor was stopping. */
  abortedAgain(message: StoredMessage, abortedRuns: number, elapsedMs: number): void
  /** Logs that all slots are occupied by long-running dispatches. */
  standstill(concurrency: number): void
  /** Logs a retry with the kind of failure and its stack frames. The error text goes only to `onError` and the store. */
  retried(message: RetriedMessage, error: unknown): void
  /** Logs that this processor drops a message without a stored outcome. */
  unsettled(message: Pick<StoredMessage, 'id' | 'contractName'>, cause: UnsettledCause): void
  /** Logs an error that does not affect health. */
  report(what: string, error: unknown): void
  /** Operations that fail now. */
  readonly current: readonly StoreOperation[]
  /** Writes the log lines that throttling has held back, and cancels this log's timers. */
  close(): void
}

/** Dead letters of one cause. */
type DeadLetters = Omit<GivenUpMessage, 'as' | 'place'>

/** A message whose attempt has failed. */
interface RetriedMessage {
  readonly messageId: string
  readonly contract: string
  readonly attempt: number
  readonly failure: Failure
}

/** Why no outcome of a message was stored. */
type UnsettledCause = 'leaseLost' | 'persistFailed' | 'unfinished'

const unsettledCodes: Readonly<Record<UnsettledCause, string>> = {
  leaseLost: 'LEASE_LOST',
  persistFailed: 'PERSIST_FAILED',
  unfinished: 'UNFINISHED_AT_STOP',
}

interface ErrorLogOptions {
  readonly logger: Logger
  readonly clock: Clock
  /** Name of the processor. */
  readonly name: string
  readonly store: Pick<MessageStore, 'axis' | 'queueStatistics'>
  readonly telemetry: Telemetry
  readonly onKeyDeadLetter: string
}

/** Creates the log, with no operation marked as failing. */
export function createErrorLog(options: ErrorLogOptions): ErrorLog {
  const { logger, clock, name: processor, store } = options
  const scope = store.axis === 'inbox' ? 'LiteBus.Inbox' : 'LiteBus.Outbox'
  const givenUp = createGivenUpLog({ ...options, scope })
  const blockedKeys = createBlockedKeysLog(options)
  const absence = absenceOf(store, { logger, clock })
  const throttle = createLogThrottle(clock)
  /** Failing operations, and whether the failure was logged; only then is the recovery logged too. */
  const failing = new Map<StoreOperation, boolean>()
  const once = createLogThrottle(clock, Number.POSITIVE_INFINITY)

  const log = (what: string, error: unknown): boolean => {
    const count = throttle(what)
    if (count === 0 || !absence.isNews(error)) return false
    logger.error(`${what} failed`, { processor, ...errorFields(error), count })
    return true
  }
  return {
    get current() {
      return [...failing.keys()]
    },
    failed(operation, error) {
      failing.set(operation, log(operation, error) || failing.get(operation) === true)
    },
    recovered(operation) {
      absence.end()
      const wasLogged = failing.get(operation) === true
      failing.delete(operation)
      if (wasLogged) logger.info(`${operation} works again`, { processor })
    },
    forget(operation) {
      failing.delete(operation)
    },
    keptAlive(messageId, { category, code }) {
      const text =
        'messages on their last attempt are retried, not dead-lettered: the broker seems to be down; timeoutBudget: false turns this off'
      const count = throttle(text)
      if (count > 0) logger.error(text, { processor, code, count })
      // Count the message as `skipped`, so that it shows up in the metrics. The gauge for the age of the oldest
      // message would not show it: the message is released after each run, and then looks new to that gauge.
      givenUp.report({ as: 'skipped', messageId, place: store.axis, category, code })
    },
    deadLettered(letters) {
      const fields = { processor, ...letters.fields }
      givenUp.report({ ...letters, as: 'deadLettered', place: store.axis, fields })
      if (options.onKeyDeadLetter === 'block') blockedKeys.deadLettered()
    },
    slowRetry: createOutageLog({ ...options, scope }),
    postponed({ id: messageId, contractName, topic, orderingKey }) {
      if (topic === undefined || orderingKey !== timerOrderingKey(contractName, topic)) return
      if (once(`${contractName} postponed`) > 0)
        logger.warn(
          "a tick, or a unique or debounced job, is postponed or waits, and the later jobs of its key wait for it or are skipped: unless that is intended, let it succeed once it is outdated, or give its schedule overlap: 'allow'",
          { processor, messageId, contractName },
        )
    },
    abortedAgain({ id: messageId, contractName }, abortedRuns, elapsedMs) {
      if (throttle(`${contractName} aborted`) > 0)
        logger.warn(
          "stops keep aborting this message, so it may never finish: give the worker more time, split the job, or set the handler's timeoutMs so that such runs use attempts",
          { processor, messageId, contractName, abortedRuns, elapsedMs: Math.round(elapsedMs) },
        )
    },
    standstill(concurrency) {
      logger.warn('every dispatch has been running for more than five minutes: nothing else is started', {
        processor,
        concurrency,
      })
    },
    retried({ failure, ...message }, error) {
      const count = throttle(`${message.contract} ${failure.code}`)
      if (count > 0)
        logger.warn('a message failed and will be retried', {
          processor,
          ...message,
          contractName: message.contract,
          ...failure,
          ...stackFrames(error),
          count,
        })
    },
    unsettled({ id: messageId, contractName: contract }, cause) {
      const code = unsettledCodes[cause]
      const count = throttle(code)
      if (count > 0)
        logger.warn('a message was not settled and may run again', {
          processor,
          messageId,
          contract,
          code,
          count,
        })
    },
    report(what, error) {
      log(what, error)
    },
    close() {
      givenUp.close()
      blockedKeys.close()
    },
  }
}

/** Logs how many ordering keys are blocked by dead letters, which could otherwise go unnoticed. */
interface BlockedKeysLog {
  /** Schedules a query for blocked keys after a message was dead-lettered, at most once a minute. */
  deadLettered(): void
  /** Cancels the scheduled query and stops logging. */
  close(): void
}

/** Queue statistics may be 10 s stale: wait until they include the new dead letter. */
const firstQueryMs = 11_000
const repeatMs = 60_000
const queryTimeoutMs = 30_000

/**
 * Creates the log that warns about blocked ordering keys. Some time after a message is dead-lettered, it queries the
 * store for the number of blocked keys, and logs that number if it is above zero.
 */
function createBlockedKeysLog(options: ErrorLogOptions): BlockedKeysLog {
  const { store, logger, clock, name } = options
  let next: Timer | undefined
  let lastQueryMs = Number.NEGATIVE_INFINITY
  let isClosed = false

  const query = async (): Promise<void> => {
    next = undefined
    lastQueryMs = clock.monotonic()
    try {
      const counts = await withTimeout(store.queueStatistics(), { clock, limitMs: queryTimeoutMs })
      if (isClosed || counts === undefined || counts.keysBlocked === 0) return
      logger.warn('ordering keys are blocked by dead letters: requeue or purge the dead letters', {
        processor: name,
        keysBlocked: counts.keysBlocked,
      })
    } catch {
      // Store failures are already logged by the lease, renew and settle calls.
    }
  }
  return {
    deadLettered() {
      if (isClosed || next !== undefined) return
      const sinceLastMs = clock.monotonic() - lastQueryMs
      next = clock.schedule(Math.max(firstQueryMs, repeatMs - sinceLastMs), () => void query())
    },
    close() {
      isClosed = true
      next?.cancel()
    },
  }
}
