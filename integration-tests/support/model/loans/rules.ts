/* The rules of docs/reference/rules/sagas.md for keys that recur, and for failures. This file must import nothing from the packages. */
import type { Journal } from '../journal.ts'

/** How many steps and dead letters an instance shows. */
const shown = 20

const stepsOf = ({ loans, committed }: Journal) => loans.steps.filter(({ step }) => committed.has(step))

/** The committed steps and the dead letters of a label. */
function fateOf(journal: Journal, label: string): string {
  const steps = stepsOf(journal).filter((one) => one.label === label)
  const letters = journal.loans.deadLetters.filter((one) => one.label === label)
  return [...steps.map(({ action }) => action), ...letters.map(({ code }) => code)].join() || 'nothing'
}

function judgeFate(journal: Journal, label: string, ...expected: string[]): string | false {
  const found = fateOf(journal, label)
  return !expected.includes(found) && `${label} should have led to ${expected.join(' or ')}, not ${found}`
}

/** The committed messages, each with the status that it must find and the state that it must leave. */
function replay({ loans, committed }: Journal) {
  const instances = new Map<string, { status: 'missing' | 'running' | 'ended'; state: string[] }>()
  return loans.messages
    .filter(({ step }) => committed.has(step))
    .map((message) => {
      const { key, action, label, restarts } = message
      const { status, state } = instances.get(key) ?? { status: 'missing' as const, state: [] }
      const begins = action === 'start' && (status === 'missing' || (status === 'ended' && restarts))
      if (begins) instances.set(key, { status: 'running', state: [label] })
      else if (status === 'running' && !['start', 'reject'].includes(action))
        instances.set(key, { status: action === 'end' ? 'ended' : status, state: [...state, label] })
      return { ...message, status, begins, state: instances.get(key)?.state }
    })
}

function isReplacedAfter(journal: Journal, key: string, label: string): boolean {
  const own = replay(journal).filter((one) => one.key === key)
  return own.findLastIndex(({ begins }) => begins) > own.findIndex((one) => one.label === label)
}

/** With `restart`, a start after the end runs its step. */
function* restarts(journal: Journal) {
  for (const { label, status, begins } of replay(journal))
    if (begins && status === 'ended') yield judgeFate(journal, label, 'start')
}

/** Any other start runs, or becomes a dead letter. */
function* starts(journal: Journal) {
  const all = replay(journal).filter(({ action }) => action === 'start')
  for (const { label, status, restarts } of all) {
    if (status !== 'ended' || !restarts)
      yield judgeFate(
        journal,
        label,
        { missing: 'start', running: 'SAGA_ALREADY_STARTED', ended: 'SAGA_ENDED' }[status],
      )
  }
}

/** With `ignoreMissing`, a message has its step if the instance runs, and otherwise leaves no trace. */
function* ignoredMessages(journal: Journal) {
  for (const { label, action, status } of replay(journal)) {
    if (action === 'start' || action === 'ask') continue
    const fate = action === 'reject' ? 'DECLINED' : action
    yield judgeFate(journal, label, status === 'running' ? fate : 'nothing')
  }
}

/** A job gets the state after its step, which has nothing from a former instance. Without a running instance, it fails. */
function* sagaResults(journal: Journal) {
  for (const { label, action, status, state, answer } of replay(journal)) {
    if (action !== 'ask') continue
    yield judgeFate(
      journal,
      label,
      { missing: 'SAGA_NOT_STARTED', running: 'ask', ended: 'SAGA_ENDED' }[status],
    )
    const isTrue =
      status === 'running' ? String(answer?.result) === String(state) : answer?.state === 'failed'
    if (!isTrue) yield `${label} answered ${JSON.stringify(answer)}`
  }
}

/** A failed command returns only to the instance that has sent it, and its compensation runs without an operator. */
function* compensations(journal: Journal) {
  const steps = stepsOf(journal)
  for (const { key, action, label, instance } of steps)
    if (action === 'badCommand' || action === 'slowBadCommand')
      yield judgeFate(
        journal,
        `${label} work`,
        'failed',
        ...(isReplacedAfter(journal, key, label) ? ['SAGA_ENDED'] : []),
      )
    else if (action === 'failed') {
      yield !journal.loans.work.includes(`${label} undo`) && `${label} was never compensated`
      const sender = steps.find((one) => `${one.label} work` === label)?.instance
      yield sender !== instance && `${label} of ${String(sender)} was compensated in ${instance}`
    }
}

/** A reply runs once, in the instance that has asked for it, even if its key has started again. */
function* replies(journal: Journal) {
  for (const asker of journal.loans.inquiries) {
    const found = stepsOf(journal)
      .filter(({ label }) => label === `${asker} reply`)
      .map(({ instance }) => instance)
      .join()
    yield found !== asker && `the reply to ${asker} ran in ${found || 'no instance'}`
  }
}

/** A blocked step does not hold the timeouts of another instance. */
function* sagaIsolation(journal: Journal) {
  for (const { label, end } of journal.loans.bystanders)
    yield (
      !stepsOf(journal).some((one) => one.label === label && one.step < end) &&
      `${label} waited for another instance`
    )
}

/** Each job reports its true end once, and only to the instance that has sent it. */
function* reports(journal: Journal) {
  const { jobs, work, instances } = journal.loans
  for (const { key, label, action, isTargeted } of jobs.filter(({ step }) => journal.committed.has(step)))
    yield judgeFate(
      journal,
      label,
      ...(work.includes(label) ? [action === 'badJob' ? 'failed' : 'succeeded'] : []),
      ...(isTargeted ? ['cancelled'] : []),
      ...(isReplacedAfter(journal, key, label.replace(' work', '')) ? ['SAGA_ENDED'] : []),
    )
  for (const [key, { pendingJobs }] of instances)
    if (pendingJobs !== 0) yield `${key} still counts ${String(pendingJobs)} jobs`
}

/** However long an encryption key cannot be fetched, an instance keeps its order, and other tenants continue. */
function* keyOutages(journal: Journal) {
  const steps = stepsOf(journal)
  for (const { labels, bystander, ms, end } of journal.loans.outages) {
    const found = steps.map(({ label }) => label).filter((label) => labels.includes(label))
    yield found.join() !== labels.join() && `an instance ran ${found.join(', ')}`
    if (journal.isCalm && ms >= 45_000 && !steps.some(({ label, step }) => label === bystander && step < end))
      yield `${bystander} waited for the key of another tenant`
  }
}

/** An instance shows its dead letters. The list and `doctor` name it exactly if it runs, and one of them is neither late nor a second start. */
function* stuckSagas({ loans }: Journal) {
  for (const [key, { status, deadLetterIds, isListed, isInDoctor }] of loans.instances) {
    const letters = loans.deadLetters.filter((one) => one.key === key)
    const isStuck =
      status === 'running' &&
      letters.some(({ code }) => !['SAGA_ENDED', 'SAGA_ALREADY_STARTED'].includes(code))
    yield (
      (isListed !== isStuck || isInDoctor !== isStuck) && `${key} should ${isStuck ? '' : 'not '}be listed`
    )
    if (deadLetterIds.length < shown && letters.some(({ id }) => !deadLetterIds.includes(id)))
      yield `${key} hides a dead letter`
  }
}

export const loanRules = {
  restarts,
  starts,
  ignoredMessages,
  sagaResults,
  compensations,
  replies,
  sagaIsolation,
  reports,
  keyOutages,
  stuckSagas,
}
