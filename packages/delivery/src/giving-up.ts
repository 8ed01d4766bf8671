import type { Intake } from './intake.ts'

/**
 * Held deliveries are returned together, since they share one subscription: suspending it would revoke any that were
 * still held.
 */
export interface GivingUp {
  /** Aborts when the currently held deliveries must be requeued. A later subscription gets a new signal. */
  readonly signal: AbortSignal
  /** Ends the subscription, and resubscribes when `until` resolves. */
  giveUp(until: Parameters<Intake['suspend']>[0]): void
}

/** Creates the `GivingUp` of an intake. */
export function createGivingUp(intake: Pick<Intake, 'suspend'>): GivingUp {
  let present = new AbortController()
  return {
    get signal() {
      return present.signal
    },
    giveUp(until) {
      const past = present
      present = new AbortController()
      intake.suspend(until)
      past.abort()
    },
  }
}
