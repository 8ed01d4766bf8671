/* What follows from a journal, for all rules. This file must import nothing from the packages. */
import type { Call, Journal, Run, Scope, Subscriber } from './journal.ts'
import type { Span } from './observations.ts'

export type Facts = ReturnType<typeof factsOf>
export const rootOf = (scope: Scope): Scope => (scope.parent === undefined ? scope : rootOf(scope.parent))
/** The step by which the effect of a call was visible to others. */
export const visibleAt = (call: Call): number =>
  call.scope === undefined ? call.end : rootOf(call.scope).end
export const isBefore = (a: Call, b: Call): boolean =>
  (a.scope && b.scope && rootOf(a.scope) === rootOf(b.scope) ? a.end : visibleAt(a)) < b.start
export const overlap = (a: Span, b: Span): boolean => a.start < b.end && b.start < a.end

/** If a postponement is lost in a crash, the calls of the next run count as repeats. */
export const isCertain = ({ answer, label }: Call, isCalm: boolean): boolean =>
  answer !== undefined && (isCalm || !label.includes('round'))
/** A `Date` drops fractions of a millisecond, and the clock of a database can differ a little. */
export const toleranceMs = (isInstant: boolean): number => (isInstant ? 1 : 250)

export function factsOf({ calls, runs, committed, subscribers, actions }: Journal) {
  const commits = (scope: Scope | undefined): boolean =>
    scope === undefined ||
    (scope.result !== 'rejected' && (scope.parent ? commits(scope.parent) : committed.has(scope.start)))
  /** Calls that took effect or, without an answer, may have. */
  const durable = calls.filter(({ scope, answer }) => answer !== 'refused' && commits(scope))
  const byLabel = Map.groupBy(durable, ({ label }) => label)
  const effective = runs.filter(({ succeeded, scope }) => succeeded && commits(scope))
  const effectsByLabel = Map.groupBy(effective, ({ label }) => label)
  const subscribersOf = ({ contract, receivers }: Call): Subscriber[] =>
    subscribers.filter((one) => one.contract === contract && receivers.includes(one.service))
  const underwent = ({ label }: Call, ...kinds: string[]): boolean =>
    actions.some((one) => one.label === label && kinds.includes(one.action))
  return {
    isDisplaced: (call: Call): boolean => underwent(call, 'cancel', 'skip', 'purge', 'erase'),
    commits,
    byLabel,
    effective,
    subscribersOf,
    /** The first durable call of each label. */
    firsts: durable.filter((call) => byLabel.get(call.label)?.[0] === call),
    dueTo: (call: Call): Subscriber[] =>
      underwent(call, 'purge', 'erase') ? [] : subscribersOf(call).filter(({ since }) => since < call.start),
    effectsOf: (label: string, subscriber: Subscriber): Run[] =>
      (effectsByLabel.get(label) ?? []).filter((run) => run.subscriber === subscriber),
  }
}
