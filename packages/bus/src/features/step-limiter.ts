/* What workflows need from the limits of groups. `limits/limiter.ts` explains how a step is admitted. */
import type { Priority } from '@litebus/core'
import type { Lease, RetryResult, TicketTerms } from '@litebus/core/adapter'

/**
 * What the lease of a job has taken from the limits of its own group, and can lend to a step there. Without the loan, a
 * concurrency of 1 would make the step wait for its own job. The limiter changes these members.
 */
export interface Loan {
  /** The key that the lease was counted under. */
  readonly key: string
  /** Whether no step is using the slot. */
  hasSlot: boolean
  /** Whether the token is unused. It is lent only until the first attempt of any step has ended. */
  hasToken: boolean
}

/** One attempt of a step that wants to start. */
export interface Ask extends TicketTerms {
  readonly lease: Lease
  readonly priority: Priority
  /** Present if the job is in the group that it asks. */
  readonly loan: Loan | undefined
  /** Whether it may wait a moment in its run, which it may not once that is interrupted or the step is aborted. */
  readonly mayStay: () => boolean
}

/** Admits the steps of one group. */
export interface StepLimiter {
  /** The key under which the group counts a `limitKey` or tenant: the empty one if it tells none apart. */
  keyOf(key: string): string
  /** The largest cost that fits into one period. */
  maxCost(): Promise<number>
  /** Resolves with the slots of the attempt, if it may start now. Disposing of them never rejects. */
  ask(ask: Ask): Promise<AsyncDisposable | 'refused' | 'leaseLost'>
  /** After a refusal, calls `resume` when the step should ask again. `resume` returns false if it cannot. */
  watch(ask: Ask, resume: () => boolean): void
  unwatch(ask: Ask): void
}

/** The group and key of a handler or step. */
export interface HoldTarget {
  readonly group: string
  readonly key: string
}

/** The limits of a bus. Except in `find`, a group has its stored name. */
export interface GroupLimits {
  /** The stored name of a group in the option `groups`, if it has a limit. */
  find(label: string): string | undefined
  /** Whether the options give a group this limit, or an operator has given it to its processor in this bus. */
  has(group: string, limit: 'rateLimit' | 'tenantLimits'): boolean
  limiterOf(group: string): StepLimiter
  /** Deletes the ticket that a step may have. */
  drop(lease: Lease, step: string): Promise<void>
  /** Stores the hold that a result of `postpone` asks for, and returns the result that applies. Never rejects. */
  hold(target: HoldTarget, result: RetryResult): Promise<RetryResult>
}

/** Whether a handler or step has returned `postpone` with `holdGroup` or `holdKey`. */
export function asksForHold(result: unknown): result is RetryResult {
  const { kind, holdGroup, holdKey } = (result ?? {}) as Partial<RetryResult>
  return kind === 'retry' && (holdGroup === true || holdKey === true)
}

/**
 * Whether the next lease of its job admits a step, since that lease obeys exactly the same limits. Such a step stores no ticket.
 * Its job returns to the front of its line instead.
 */
export function isAdmittedByLease({ loan, key }: Ask): boolean {
  return loan?.key === key
}
