import type { Clock, Logger } from '@litebus/core'
import type { Timer } from '@litebus/core/adapter'
import type { BatchAnswer } from './batch-answer.ts'
import { maxEntries, type HeldEntry } from './calls.ts'
import { sendEntries } from './entry-batcher.ts'
import type { HeldMessage } from './held-message.ts'

/** The SQS limit on hiding a message, counted from its receive, minus a margin for the request. */
const longestHoldMs = 12 * 3_600_000 - 60_000
/** Checks per visibility timeout, so that a failed extension can be retried in time. */
const looksInTimeout = 6

/** Keeps messages hidden for as long as they are held. */
export interface VisibilityKeeper {
  /** Starts extending a message's visibility timeout. */
  keep(held: HeldMessage): void
  /** Stops extending it, and returns the pending extension, if any. */
  release(held: HeldMessage): Promise<void> | undefined
}

/** Dependencies and settings of a visibility keeper. */
export interface VisibilityKeeperOptions {
  /** Hides up to ten messages for so many seconds from now. */
  readonly hide: (entries: readonly HeldEntry[]) => Promise<BatchAnswer>
  /** How long one extension lasts. */
  readonly visibilityTimeoutMs: number
  /** Queue, for log lines. */
  readonly source: string
  /** Where log lines go. */
  readonly logger: Logger
  /** Clock for timers and timestamps. */
  readonly clock: Clock
}

/** Extends a message when between one and two thirds of its visibility timeout remain. */
export function createVisibilityKeeper(options: VisibilityKeeperOptions): VisibilityKeeper {
  const { hide, visibilityTimeoutMs, source, logger, clock } = options
  const kept = new Set<HeldMessage>()
  let timer: Timer | undefined

  const look = (): void => {
    timer = undefined
    const now = clock.monotonic()
    const due: HeldMessage[] = []
    const late: HeldMessage[] = []
    for (const held of kept) {
      if (held.extension !== undefined || held.hiddenUntilMs - now > (visibilityTimeoutMs * 2) / 3) continue
      // A late extension could hide a message that another consumer has received, and SQS allows twelve hours at most.
      const isLate = held.hiddenUntilMs <= now || now - held.receivedAtMs >= longestHoldMs
      if (isLate) late.push(held)
      else due.push(held)
    }
    lose(
      late,
      'their visibility timeout could not be extended in time, or the twelve-hour limit of SQS was reached',
    )
    for (let from = 0; from < due.length; from += maxEntries) extend(due.slice(from, from + maxEntries))
    schedule()
  }
  const schedule = (): void => {
    if (kept.size > 0) timer ??= clock.schedule(visibilityTimeoutMs / looksInTimeout, look)
  }
  const extend = (batch: readonly HeldMessage[]): void => {
    const now = clock.monotonic()
    const entries = batch.map(({ receiptHandle, receivedAtMs }) => {
      const leftMs = longestHoldMs - (now - receivedAtMs)
      return { receiptHandle, hiddenS: Math.max(1, Math.floor(Math.min(visibilityTimeoutMs, leftMs) / 1000)) }
    })
    const extension = sendEntries(hide, entries).then((results) => {
      const refused = batch.filter((held, index) => {
        held.extension = undefined
        if (results[index] === 'done') held.hiddenUntilMs = now + (entries[index]?.hiddenS ?? 0) * 1000
        return results[index] === 'refused'
      })
      for (const held of refused) held.isLost = true
      lose(refused, 'their receipt handles are not valid any more')
    })
    for (const held of batch) held.extension = extension
  }
  /** Logs one line for all messages lost together; each one's result is reported when it is settled. */
  const lose = (lost: readonly HeldMessage[], reason: string): void => {
    for (const held of lost) kept.delete(held)
    const [first] = lost
    if (first === undefined) return
    const { deliveryId, message } = first.facts
    const fields = { source, reason, count: lost.length, deliveryId, messageId: message.messageId }
    logger.warn(
      'messages are visible to other consumers again, and may be redelivered while still being handled',
      fields,
    )
  }
  return {
    keep(held) {
      kept.add(held)
      schedule()
    },
    release(held) {
      kept.delete(held)
      if (kept.size === 0) {
        timer?.cancel()
        timer = undefined
      }
      return held.extension
    },
  }
}
