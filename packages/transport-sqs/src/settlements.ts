import type { Clock } from '@litebus/core'
import { backoffDelayMs, sleep, type SendResult } from '@litebus/core/adapter'
import type { HeldEntry, SqsCalls } from './calls.ts'
import { createEntryBatcher, type EntryBatcher } from './entry-batcher.ts'
import { isHidden, type HeldMessage } from './held-message.ts'
import type { VisibilityKeeper } from './visibility.ts'

/** Deletes and requeues a subscription's messages. */
export interface Settlements {
  /** Deletes a message. */
  remove(held: HeldMessage): Promise<SendResult>
  /** Requeues a message, optionally with a delay. */
  giveBack(held: HeldMessage, delayMs?: number): Promise<SendResult>
}

/** Dependencies and settings for settling messages. */
export interface SettlementsOptions {
  /** The SQS requests. */
  readonly calls: Pick<SqsCalls, 'remove' | 'hide'>
  /** URL of the queue. */
  readonly url: () => string
  /** How long a settlement waits for others. */
  readonly lingerMs: number
  /** Extends the visibility timeout of held messages. */
  readonly keeper: VisibilityKeeper
  /** Aborts when the transport is closed: nothing is tried again then. */
  readonly closedSignal: AbortSignal
  /** Clock for timers and timestamps. */
  readonly clock: Clock
  /** Uniform in [0, 1). */
  readonly random: () => number
}

const pauses = { initialDelayMs: 50, maxDelayMs: 2000, jitter: 'equal' } as const
const longestDelayS = 12 * 3600

/** Settles in requests of up to ten, and tries again for as long as the queue hides the message. */
export function createSettlements(options: SettlementsOptions): Settlements {
  const { calls, url, lingerMs, keeper, closedSignal, clock, random } = options
  const removals = createEntryBatcher({ send: (entries) => calls.remove(url(), entries), lingerMs, clock })
  const returns = createEntryBatcher({ send: (entries) => calls.hide(url(), entries), lingerMs, clock })

  /** Not async, like `settle`: each message passes here, and each `await` costs it a promise. */
  const send = (
    held: HeldMessage,
    batcher: EntryBatcher,
    entry: HeldEntry,
    attempt = 1,
  ): Promise<SendResult> => {
    // It is already visible again, and an expired handle could expose it while another consumer is processing it.
    if (batcher === returns && !isHidden(held, clock)) return Promise.resolve('unknown')
    return batcher.add(entry).then((result) => {
      // SQS may report success for an expired handle without settling anything.
      const isOurs = isHidden(held, clock)
      if (result === 'done') return isOurs ? 'settled' : 'unknown'
      if (result === 'refused' || !isOurs || closedSignal.aborted) return 'unknown'
      const pauseMs = backoffDelayMs(attempt, pauses, random)
      return sleep(clock, pauseMs, closedSignal).then(() => send(held, batcher, entry, attempt + 1))
    })
  }
  const settle = (held: HeldMessage, batcher: EntryBatcher, entry: HeldEntry): Promise<SendResult> => {
    held.isLeaving = true
    // Wait for a pending extension: if it arrived later, it would overwrite the requeue delay.
    return keeper.release(held)?.then(() => send(held, batcher, entry)) ?? send(held, batcher, entry)
  }
  return {
    remove: (held) => settle(held, removals, { receiptHandle: held.receiptHandle }),
    giveBack(held, delayMs = 0) {
      const heldS = Math.ceil((clock.monotonic() - held.receivedAtMs) / 1000)
      const hiddenS = Math.max(0, Math.min(Math.ceil(delayMs / 1000), longestDelayS - heldS - 60))
      return settle(held, returns, { receiptHandle: held.receiptHandle, hiddenS })
    },
  }
}
