import type { Clock, Logger } from '@litebus/core'
import type { Timer } from '@litebus/core/adapter'
import { withTimeout, type CompleteStore } from '@litebus/core/internal'

/** Logs how many ordering keys are blocked by dead letters, which could otherwise go unnoticed. */
export interface BlockedKeysLog {
  /** Schedules a query for blocked keys after a message was dead-lettered, at most once a minute. */
  deadLettered(): void
  /** Cancels the scheduled query and stops logging. */
  close(): void
}

/** Options of {@link createBlockedKeysLog}. */
export interface BlockedKeysOptions {
  /** The store. */
  readonly store: Pick<CompleteStore, 'queueStatistics'>
  /** Gets the warning. */
  readonly logger: Logger
  /** Time source. */
  readonly clock: Clock
  /** Name of the processor. */
  readonly name: string
}

/** Queue statistics may be 10 s stale: wait until they include the new dead letter. */
const firstLookMs = 11_000
const repeatMs = 60_000
const answerMs = 30_000

/** Creates the log, with no query scheduled. */
export function createBlockedKeysLog(options: BlockedKeysOptions): BlockedKeysLog {
  const { store, logger, clock, name } = options
  let next: Timer | undefined
  let lastLookMs = Number.NEGATIVE_INFINITY
  let isClosed = false

  const look = async (): Promise<void> => {
    next = undefined
    lastLookMs = clock.monotonic()
    try {
      const counts = await withTimeout(store.queueStatistics(), { clock, limitMs: answerMs })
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
      const sinceLastMs = clock.monotonic() - lastLookMs
      next = clock.schedule(Math.max(firstLookMs, repeatMs - sinceLastMs), () => void look())
    },
    close() {
      isClosed = true
      next?.cancel()
    },
  }
}
