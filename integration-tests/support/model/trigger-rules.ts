/* The rules of unique and debounced jobs. Each kind has one key, named after it. This file must import nothing from the packages. */
import { isBefore, isCertain, overlap, rootOf, type Facts } from './facts.ts'
import { triggerKeys } from './history.ts'
import type { Call, Journal } from './journal.ts'

/** Within this time, a running scheduler merges a committed trigger. */
const mergeMs = 6000

/** The committed triggers of each key and service, with their runs. */
function keysOf({ runs }: Journal, { firsts }: Facts) {
  const triggers = firsts.filter(({ key = '' }) => triggerKeys.includes(key))
  return [...Map.groupBy(triggers, ({ service, key }) => [service, key].join()).values()].map((calls) => ({
    calls: calls.filter(({ method }) => method === 'schedule'),
    cancels: calls.filter(({ method }) => method === 'cancel'),
    isUnique: calls[0]?.key !== 'debounce',
    runs: runs.filter((run) => calls.some(({ label }) => label === run.label)),
  }))
}

/** A run starts after the commit of each trigger that no cancel follows, and the runs of a handler do not overlap. */
function* triggers(journal: Journal, facts: Facts) {
  const { isCalm } = journal
  for (const { calls, cancels, runs } of keysOf(journal, facts)) {
    for (const { label, scope, start } of calls.filter((call) => isCertain(call, isCalm))) {
      if (cancels.some(({ end }) => end > start)) continue
      const beforeCommit = (scope && rootOf(scope).workEnd) ?? start
      yield !runs.some((run) => run.start > beforeCommit) && `the trigger ${label} was lost`
    }
    for (const run of runs.filter(({ end, subscriber }) => isCalm && end < subscriber.movedAt))
      if (runs.some((other) => other !== run && other.subscriber === run.subscriber && overlap(run, other)))
        yield `${run.label} overlapped another run`
  }
}

/** A trigger joins the unique job that is waiting. */
function* unique(journal: Journal, facts: Facts) {
  const { batches, isCalm, workers } = journal
  if (!isCalm || workers.phases.length > 0) return
  const leasedMs = ({ label }: Call): number =>
    batches.find(({ labels }) => labels.includes(label))?.startMs ?? -Infinity
  for (const { calls, runs } of keysOf(journal, facts).filter(({ isUnique }) => isUnique))
    for (const call of calls.filter(({ scope }) => scope === undefined))
      if (calls.some((job) => isBefore(job, call) && leasedMs(job) > call.endMs + mergeMs))
        yield runs.some(({ label }) => label === call.label) && `${call.label} became a second waiting job`
}

/** The last trigger of a debounce runs. Only a redrive lets a job take effect after its successor. */
function* successors(journal: Journal, facts: Facts) {
  const { deadLetters, isCalm } = journal
  for (const { calls, runs, isUnique } of keysOf(journal, facts)) {
    const last = calls.find((call) => calls.every((other) => other === call || isBefore(other, call)))
    if (last && !isUnique && isCertain(last, isCalm) && !runs.some(({ label }) => label === last.label))
      yield `the payload of ${last.label} was lost`
    for (const call of calls.filter(({ label }) => isCalm && !deadLetters.some((one) => one.label === label)))
      for (const { subscriber, start } of facts.effective.filter(({ label }) => label === call.label))
        for (const { label } of calls.filter((later) => isBefore(call, later) && start < subscriber.movedAt))
          for (const effect of facts.effectsOf(label, subscriber))
            yield effect.start < start && `${call.label} overwrote ${label}`
  }
}

/** The callers of a `burst` finish and its job runs, beside an open transaction with a trigger, and after a dead letter. */
function* bursts({ bursts, calls, runs }: Journal) {
  for (const { label, end } of bursts) {
    const isOwn = (one: { label: string }): boolean => one.label.startsWith(`${label}.`)
    if (calls.some((call) => isOwn(call) && (call.end > end || call.answer === 'refused')))
      yield `the callers of ${label} were held up`
    yield !runs.some((run) => isOwn(run) && run.start < end) && `the job of ${label} was held up`
  }
}

export const triggerRules = { triggers, unique, successors, bursts }
