import type { Clock } from '@litebus/core'
import { maxEntries } from './calls.ts'
import type { HeldMessage } from './held-message.ts'

/**
 * How many messages a receive asks for. Those behind a message of a FIFO queue are received whenever it is, and would
 * reach `maxReceiveCount` with it although nobody has seen them. So once it has spent half of its receives, messages
 * are received one by one until it is back.
 */
export interface ReceiveSize {
  /** Most messages of the next receive. */
  readonly most: () => number
  /** A message goes back for so long. */
  returned(held: HeldMessage, delayMs?: number): void
}

/** What the size depends on. */
export interface ReceiveSizeOptions {
  /** Redeliveries after which the queue moves a message. */
  readonly deliveryLimit: () => number | undefined
  /** Time. */
  readonly clock: Clock
}

/** How long a message is expected after its delay; another consumer may have received it. */
const expectedForMs = 30_000

/** Starts with full receives. */
export function createReceiveSize({ deliveryLimit, clock }: ReceiveSizeOptions): ReceiveSize {
  let singleUntilMs = Number.NEGATIVE_INFINITY
  return {
    most: () => (clock.monotonic() < singleUntilMs ? 1 : maxEntries),
    returned({ group, facts: { deliveryCount = 1 } }, delayMs = 0) {
      const limit = deliveryLimit()
      if (group === undefined || limit === undefined || deliveryCount < limit / 2) return
      singleUntilMs = Math.max(singleUntilMs, clock.monotonic() + delayMs + expectedForMs)
    },
  }
}
