import type { Clock, Logger } from '@litebus/core'
import type { Timer } from '@litebus/core/adapter'
import { maxEntries, type BatchAnswer, type HeldEntry } from './calls.ts'
import { sendEntries } from './entry-batcher.ts'
import type { HeldMessage } from './held-message.ts'

/** A message cannot be hidden for longer, counted from its receive; less what a request may take. */
const longestHoldMs = 12 * 3_600_000 - 60_000
/** Looks so many times in one visibility timeout, so that an extension that fails is tried again. */
const looksInTimeout = 6

/** Keeps messages hidden for as long as they are held. */
export interface VisibilityKeeper {
  /** Extends a message from now on. */
  keep(held: HeldMessage): void
  /** Extends it no more, and returns the extension that is under way, if any. */
  release(held: HeldMessage): Promise<void> | undefined
}

/** What a keeper works with. */
export interface VisibilityKeeperOptions {
  /** Hides up to ten messages for so many seconds from now. */
  readonly hide: (entries: readonly HeldEntry[]) => Promise<BatchAnswer>
  /** How long one extension lasts. */
  readonly visibilityTimeoutMs: number
  /** Queue, for log lines. */
  readonly source: string
  /** Where log lines go. */
  readonly logger: Logger
  /** Time. */
  readonly clock: Clock
}

/** Extends what it keeps while between a third and two thirds of the time are left. */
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
      // Asked for late, it might hide what somebody else has received; and nothing is hidden for over twelve hours.
      const isLate = held.hiddenUntilMs <= now || now - held.receivedAtMs >= longestHoldMs
      if (isLate) late.push(held)
      else due.push(held)
    }
    lose(late, 'their visibility timeout could not be extended in time, or the twelve hours of SQS are over')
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
  /** One line for all that are lost at once: what becomes of each is told when it is settled. */
  const lose = (lost: readonly HeldMessage[], reason: string): void => {
    for (const held of lost) kept.delete(held)
    const [first] = lost
    if (first === undefined) return
    const { deliveryId, message } = first.facts
    const fields = { source, reason, count: lost.length, deliveryId, messageId: message.messageId }
    logger.warn(
      'messages are not hidden from others any more; they come again beside the work on them',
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
