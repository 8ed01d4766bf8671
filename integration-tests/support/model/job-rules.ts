/* The rules of docs/reference/rules/jobs.md. This file must import nothing from the packages. */
import type { Facts } from './facts.ts'
import type { Journal } from './journal.ts'

const underwent = ({ actions }: Journal, label: string, action: string): boolean =>
  actions.some((one) => one.label === label && one.action === action)

/** A caller gets the result of a run that took effect, or a true reason. In the end, each committed job has its result. */
export function* results(journal: Journal, { effective, commits }: Facts) {
  for (const { label, scope, answers } of journal.jobs)
    for (const { state, result, start } of answers) {
      const isRemoved = underwent(journal, label, 'purge') || underwent(journal, label, 'erase')
      const isEarly = start < Infinity
      const isTrue = {
        succeeded: effective.some((run) => run.label === label && run.start === result),
        failed: isEarly && (isRemoved || journal.deadLetters.some((one) => one.label === label)),
        cancelled: isRemoved || (isEarly && underwent(journal, label, 'cancel')),
        // The transaction of a handler may still have been open.
        unknown: isRemoved || !commits(scope) || (scope !== undefined && isEarly && label.includes('>')),
        noResult: underwent(journal, label, 'erase'),
        timedOut: true,
        stopped: true,
      }[state]
      yield !isTrue && `${label} answered ${state}, which was untrue`
    }
}

/** A cancelled job stays cancelled. It does not start again, and no transaction commits for it. */
export function* cancellations({ jobs, runs, isExact }: Journal, { effective }: Facts) {
  for (const { id, label, cancelledAt, answers } of jobs) {
    if (cancelledAt === undefined) continue
    yield (
      effective.some(({ messageId, scope }) => messageId === id && scope) &&
      `${label} took effect although it was cancelled`
    )
    if (isExact && runs.some(({ messageId, start }) => messageId === id && start > cancelledAt))
      yield `${label} started after it was cancelled`
    if (answers.some(({ state }) => state === 'succeeded')) yield `${label} was cancelled, but succeeded`
  }
}

/** One reaction commits each time a job becomes a dead letter. A purge can hide a dead letter from the journal. */
export function* reactions(journal: Journal) {
  for (const { label } of journal.jobs) {
    if (underwent(journal, label, 'erase')) continue
    const failed = journal.deadLetters.filter((one) => one.label === label).length
    const reacted = journal.reactions.filter(
      (one) => one.label === label && journal.committed.has(one.step),
    ).length
    if (failed + reacted > 0)
      yield (
        (reacted < failed || (reacted > failed && !underwent(journal, label, 'purge'))) &&
        `${label} failed ${String(failed)} times, and had ${String(reacted)} reactions`
      )
  }
}
