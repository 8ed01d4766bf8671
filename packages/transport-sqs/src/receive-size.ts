import type { Clock } from '@litebus/core'
import { maxEntries } from './calls.ts'
import type { HeldMessage } from './held-message.ts'

/**
 * How many messages a receive asks for. In a FIFO queue, the messages behind a failing one are received with it each
 * time, and would reach `maxReceiveCount` without ever being handled. So once it has used half of its receives,
 * messages are received one at a time until it is redelivered.
 */
export interface ReceiveSize {
  /** Most messages of the next receive. */
  readonly most: () => number
  /** Records that a message was requeued with this delay. */
  returned(held: HeldMessage, delayMs?: number): void
}

/** What the size depends on. */
export interface ReceiveSizeOptions {
  /** Redeliveries after which the queue moves a message. */
  readonly deliveryLimit: () => number | undefined
  /** Clock for timers and timestamps. */
  readonly clock: Clock
}

/** How long after its delay to wait for a redelivery, which may go to another consumer. */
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
