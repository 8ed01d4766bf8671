/* The rules of retry options and short-lived workers. This file must import nothing from the packages. */
import { toleranceMs } from '../facts.ts'
import type { Errand } from '../history.ts'
import type { Journal } from '../journal.ts'
import type { Span } from '../observations.ts'
import { errandLimits } from './journal.ts'

const contains = ({ start, end }: Span, step: number): boolean => start < step && step < end

/** The runs of each message of a kind, unless a lost lease can have added some. */
function runsOf({ workers, isCalm }: Journal, kind: Errand) {
  const runs = workers.errands.filter((run) => isCalm && run.kind === kind)
  return [...Map.groupBy(runs, ({ messageId }) => messageId).values()]
}

function* judgeDelays(journal: Journal, kind: Errand, delayMs: (index: number) => number) {
  for (const runs of runsOf(journal, kind))
    for (const [index, { timeMs, isHurried }] of runs.slice(0, -1).entries()) {
      const gapMs = Math.round(Number(runs[index + 1]?.timeMs) - timeMs)
      if (!isHurried)
        yield (
          gapMs + toleranceMs(journal.isInstant) < delayMs(index) &&
          `a ${kind} errand ran again after ${String(gapMs)} ms instead of ${String(delayMs(index))}`
        )
    }
}

/** The invocations that did not run out of time. `runOnce` reserves a quarter of it for its stop. */
const unhurried = ({ workers }: Journal) =>
  workers.invocations.filter(({ startMs, endMs, timeoutMs }) => endMs - startMs < timeoutMs * 0.7)

/** Neither the default limit nor the default jitter shortens a fixed delay. */
function explicitDelays(journal: Journal) {
  return judgeDelays(journal, 'patient', () => errandLimits.patientDelayMs)
}

/** The attempts of an outage follow a written backoff, across instances. */
function outageDelays(journal: Journal) {
  return judgeDelays(journal, 'lenient', (index) => errandLimits.lenientDelayMs * 2 ** index)
}

/** A written `maxAttempts` also holds during an outage. */
function* strictAttempts(journal: Journal) {
  for (const runs of runsOf(journal, 'strict'))
    yield runs.length > 1 && 'a strict errand exceeded its maxAttempts'
  for (const runs of runsOf(journal, 'lenient'))
    yield runs.length > errandLimits.lenientAttempts && 'a lenient errand exceeded its maxAttempts'
}

/** An invocation that has time left has done the work that was due, including what its handlers have caused. */
function* dueWork(journal: Journal) {
  for (const { label, rows, timers, busyUntilMs } of journal.isCalm ? unhurried(journal) : []) {
    const left = [...rows.filter(({ isFree }) => isFree), ...timers].find(({ dueMs }) => dueMs <= busyUntilMs)
    yield left !== undefined && `${label} left ${left.name}`
  }
}

/** It has also deleted the payloads that had expired. */
function* housekeeping(journal: Journal) {
  for (const { label, expired } of unhurried(journal))
    for (const { hasPayload } of expired) yield hasPayload && `${label} left an expired payload`
}

/** `runOnce` counts the messages and due timers that it leaves. After `drain`, they keep changing. */
function* leftovers({ workers, isCalm, isInstant }: Journal) {
  for (const { label, method, report, rows, timers, outboxRows, busyUntilMs, endMs } of workers.invocations) {
    if (method === 'drain' || !isCalm) continue
    const leftAt = (ms: number): number => rows.length + timers.filter(({ dueMs }) => dueMs <= ms).length
    const { unhandled, unpublished } = report
    yield (
      (unhandled < leftAt(busyUntilMs) ||
        unhandled > leftAt(endMs + toleranceMs(isInstant)) ||
        unpublished !== outboxRows) &&
      `${label} answered ${JSON.stringify(report)}, but left ${String(leftAt(endMs))} and ${String(outboxRows)}`
    )
  }
}

/** Between invocations, a function holds no lease and takes none. */
function* idleFunctions({ workers: { invocations, orphans, phases }, batches, isCalm }: Journal) {
  for (const { label, method, rows } of isCalm ? invocations : [])
    if (method === 'runOnce') yield rows.some(({ isLeased }) => isLeased) && `${label} kept a lease`
  for (const { start, labels } of batches)
    if (
      phases.some((phase) => contains(phase, start)) &&
      ![...invocations, ...orphans].some((one) => contains(one, start))
    )
      yield `${labels.join()} was leased between invocations`
}

/** `runOnce` names a job that does not fit. Its aborts use attempts, or else the second one is logged. */
function* overruns(journal: Journal) {
  for (const runs of [...runsOf(journal, 'endless'), ...runsOf(journal, 'stuck')]) {
    const aborted = runs.filter(({ isAborted }) => isAborted)
    for (const { step, messageId } of aborted) {
      const call = journal.workers.invocations.find((one) => contains(one, step))
      if (call?.method === 'runOnce' && !call.report.unfinished?.some((one) => one.messageId === messageId))
        yield `${call.label} did not name the job that it aborted`
    }
    if (aborted.length > 1)
      yield (
        aborted.every(({ attempt }) => attempt === 1) &&
        !journal.warnings.some(({ fields }) => 'abortedRuns' in fields) &&
        'repeated aborts were not logged'
      )
  }
}

/** A script deletes nothing that its service keeps. */
function* scripts({ workers }: Journal) {
  for (const { hasPayload } of workers.published) yield !hasPayload && 'a script deleted a published payload'
}

/** The wait for a handler continues from one run to the next. */
function* orphans({ workers }: Journal) {
  for (const { isDead } of workers.orphans) yield !isDead && 'a message without a handler kept waiting'
}

export const workerRules = {
  scripts,
  orphans,
  explicitDelays,
  outageDelays,
  strictAttempts,
  dueWork,
  housekeeping,
  leftovers,
  idleFunctions,
  overruns,
}
