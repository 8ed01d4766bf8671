/* The rules of docs/reference/rules/sagas.md. This file must import nothing from the packages. */
import type { Journal, SagaRun } from './journal.ts'

/** State and rows commit together. After the start, each message and job has one step; messages keep their order. */
export function* sagas({ sagaStates, sagaRuns, sagaMessages, committed }: Journal) {
  for (const [key, state] of sagaStates) {
    const runs = sagaRuns.filter((run) => run.key === key && committed.has(run.step))
    const sent = sagaMessages.filter((message) => message.key === key)
    if (state.join() !== runs.map(({ step }) => step).join())
      yield `the state of ${key} differs from its rows`
    if (runs.length === 0) {
      if (sent.some(({ action }) => action === 'open')) yield `${key} never started`
      continue
    }
    const labels = runs.map(({ label }) => label)
    const notes = sent.filter(({ action }) => action !== 'open')
    const reports = runs
      .filter(({ action, isLate }) => action === 'job' && !isLate)
      .map(({ label }) => `${label} report`)
    for (const label of [...notes.map((note) => note.label), ...reports])
      yield labels.filter((one) => one === label).length !== 1 && `${label} did not have one step in ${key}`
    const ordered = notes
      .filter(({ action }) => !['reject', 'linger', 'race'].includes(action))
      .map(({ label }) => label)
    if (labels.filter((label) => ordered.includes(label)).join() !== ordered.join())
      yield `${key} ran out of order: ${labels.join()}`
    yield* lifeCycle(key, runs)
    yield* punctuality(notes, runs)
  }
}

/** One start comes first, exactly the steps after the end are late, and a timeout runs if and only if it is set. */
function* lifeCycle(key: string, runs: readonly SagaRun[]) {
  let isSet = false
  let hasEnded = false
  for (const [index, { action, isLate = false }] of runs.entries()) {
    if ((action === 'open') !== (index === 0)) yield `${key} did not start exactly once`
    if (isLate !== hasEnded) yield `${key} ran the wrong step for ${action}`
    if (action === 'due' && !isSet) yield `${key} ran a stale timeout`
    hasEnded ||= action === 'end'
    if (hasEnded || action === 'due' || action === 'clear') isSet = false
    else isSet ||= action === 'open' || action === 'set'
  }
  if (isSet) yield `${key} lost a timeout`
}

/** For 15 minutes, a timeout does not pass a message that was sent before it was set, unless that was a dead letter. */
function* punctuality(notes: Journal['sagaMessages'], runs: readonly SagaRun[]) {
  for (const due of runs.filter(({ action }) => action === 'due')) {
    const earlier = runs.filter(({ step }) => step < due.step)
    const set = earlier.findLast(({ action }) => action === 'open' || action === 'set')
    if (set === undefined || due.atMs - set.atMs >= 15 * 60_000) continue
    for (const { action, label, step } of notes)
      if (action !== 'reject' && step < set.step && !earlier.some((run) => run.label === label))
        yield `a timeout of ${due.key} passed ${label}`
  }
}
