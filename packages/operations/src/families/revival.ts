/* What a redrive tells an operator about the relatives of its dead letters. */
import type { FamilyMember } from '@litebus/core/adapter'
import {
  hasFailed,
  isDead,
  isFinalFailure,
  isQueued,
  isUndecided,
  isWorkflow,
  laterSteps,
  type Link,
  type Refusal,
  type Revival,
} from '@litebus/processing/internal'
import { note, noteOn, noteOnSteps, tally, type Note } from '../notes/note.ts'
import { listed } from '../notes/describe.ts'
import { collect } from '../partitions/merge.ts'

/** Why a dead letter may not run, and what to do instead. */
export function noteOnRefusal(refusal: Refusal): Note {
  const { parent, step } = refusal.link
  const values = { parent: parent.id, step: JSON.stringify(step.name) }
  if (refusal.cause === 'gaveResult')
    return note('parentGaveResult', { ...values, above: refusal.above.parent.id })
  if (refusal.cause === 'isCancelled') return note('parentIsCancelled', values)
  const later = tally(laterSteps(parent.steps, step).map(({ name }) => JSON.stringify(name)))
  return note('parentWentOn', { ...values, later: listed(later) || 'none' })
}

/** What the plan of a redrive says about families and steps. */
export function revivalNotes({ members, links }: Revival, relatives: readonly FamilyMember[]): Note[] {
  const revived = new Set(members)
  const others = links.filter(({ parent }) => !revived.has(parent))
  const parents = (some: readonly Link[]): FamilyMember[] => some.map(({ parent }) => parent)
  const isListening = (link: Link): boolean =>
    isUndecided(link) && (isQueued(link.parent) || isDead(link.parent))
  const failures = members.flatMap((member) =>
    member.steps
      .map((step) => ({
        ...step,
        isOfWorkflow: isWorkflow(member),
        isFinal: isFinalFailure(step, isWorkflow(member)),
      }))
      .filter((step) => hasFailed(step) || step.isFinal)
      .map((step) => ({ ...step, later: laterSteps(member.steps, step) })),
  )
  const final = failures.filter(({ isFinal }) => isFinal)
  return [
    ...noteOn(
      'cancelledRunAgain',
      members.filter(({ state }) => state === 'setAside'),
    ),
    ...noteOn(
      'failedAfterCancel',
      members.filter(({ state, hasCancellation }) => state === 'failed' && hasCancellation === true),
    ),
    ...noteOn('relativesRedriven', relatives),
    ...noteOn('parentsContinue', parents(others.filter(isListening)).filter(isQueued)),
    ...noteOn('parentsStayDead', parents(others).filter(isDead)),
    ...noteOn('parentsWentOn', parents(links.filter((link) => !isListening(link)))),
    ...noteOnSteps(
      'stepsRetried',
      failures.filter(({ hasFailures }) => hasFailures === true),
    ),
    ...noteOnSteps('stepsStayFailed', final),
    ...noteOnSteps('stepsAfterFailures', collect(final, 'later')),
    ...noteOnSteps(
      'resumableStepsAfterFailure',
      failures.flatMap(({ isOfWorkflow, later }) => (isOfWorkflow ? [] : later)),
    ),
  ]
}
