/*
 * The attempts of a message, step or delivery for which nobody has written `maxAttempts`.
 *
 * The first ten take about four minutes, which outlasts a restart but not an outage. So while the latest failure is an outage, up
 * to twenty slow attempts follow. Each of their delays is about a quarter of the time waited so far, and they add up to a day.
 */
import { optional, type DefaultedRule } from '../util/options/option-rules.ts'
import { backoffDelayMs, type BackoffOptions } from './backoff.ts'
import type { Failure } from './failure.ts'

/** The number of attempts without `maxAttempts`. */
export const defaultAttempts: { readonly usual: 10; readonly inOutage: 30 } = Object.freeze({
  usual: 10,
  inOutage: 30,
})

const firstSlowDelayMs = 300_000
const slowGrowth = 1.25
/** Little jitter, so that the attempts of every message span about a day. */
const slowJitter = 0.2

/** Whether a failure says that a dependency is down, slow or throttling. */
export function isOutage({ category }: Pick<Failure, 'category'>): boolean {
  return category === 'TIMEOUT' || category === 'DEPENDENCY'
}

/** Whether a slow attempt follows this failed one, provided that nobody has written `maxAttempts`. */
export function hasSlowAttempt(attempt: number, failure: Pick<Failure, 'category'>): boolean {
  return isOutage(failure) && attempt >= defaultAttempts.usual && attempt < defaultAttempts.inOutage
}

/**
 * The delay before the slow attempt that follows `attempt`. A backoff that states its longest delay applies to these attempts too.
 * Any other can only lengthen them, since a first delay says nothing about how long an outage may last.
 */
export function slowDelayMs(attempt: number, backoff: BackoffOptions, random: () => number): number {
  const { kind, initialDelayMs, multiplier, maxDelayMs, jitter } = backoff
  if (kind === 'fixed' || multiplier === 1 || maxDelayMs !== undefined)
    return backoffDelayMs(attempt, backoff, random)
  const delayMs = firstSlowDelayMs * slowGrowth ** (attempt - defaultAttempts.usual)
  return Math.max(
    jitter === 'none' ? delayMs : delayMs * (1 - slowJitter * random()),
    initialDelayMs === undefined ? 0 : backoffDelayMs(attempt, backoff, random),
  )
}

/** Refuses the option `timeoutBudget`, which only a relay has, and says what to write instead. */
export const noTimeoutBudget: { readonly timeoutBudget: DefaultedRule } = {
  timeoutBudget: optional.checked(optional.any(undefined), (checks, name) => {
    checks.faults.push(
      `expected no ${name}, found it; for an exact limit, write maxAttempts, and to wait out an outage for about a day, write neither`,
    )
  }),
}
