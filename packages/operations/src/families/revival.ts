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
import { noteOn, noteOnSteps } from './notes.ts'

/** Why a dead letter may not run, and what to do instead. */
export function describeRefusal(refusal: Refusal): string {
  const { parent, step } = refusal.link
  const alone = 'or redrive the child alone (--alone)'
  const rerun = `Rerun the parent from the step ${JSON.stringify(step.name)}, ${alone}`
  if (refusal.cause === 'gaveResult')
    return `its parent ${parent.id} has given its result to ${refusal.above.parent.id}, which may have compensated the failure. ${rerun}`
  if (refusal.cause === 'isCancelled')
    return `its parent ${parent.id} is cancelled for good. Send a new job, ${alone}`
  const [later = ''] = noteOnSteps('Steps since then', laterSteps(parent.steps, step))
  return `its parent ${parent.id} has run further steps after the failure, and may have compensated it. ${later} ${rerun}`
}

/** What the plan of a redrive says about families and steps. */
export function revivalNotes({ members, links }: Revival, relatives: readonly FamilyMember[]): string[] {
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
      'Warning: cancelled messages that run again',
      members.filter(({ state }) => state === 'setAside'),
      'They continue as if they had never been cancelled.',
    ),
    ...noteOn(
      'Warning: workflows that have failed after their cancellation',
      members.filter(({ state, hasCancellation }) => state === 'failed' && hasCancellation === true),
      'They stay cancelled, but a failed step with mustFinish, such as a charge, can still have its effect.',
    ),
    ...noteOn('Parents and child jobs that are redriven too', relatives),
    ...noteOn(
      'Parents that continue with the new outcome',
      parents(others.filter(isListening)).filter(isQueued),
    ),
    ...noteOn('Parents that stay dead letters', parents(others).filter(isDead), 'Redrive them to continue.'),
    ...noteOn(
      'Parents that have gone on without their child',
      parents(links.filter((link) => !isListening(link))),
      'They may have compensated it.',
    ),
    ...noteOnSteps(
      'Failed steps that get new attempts',
      failures.filter(({ hasFailures }) => hasFailures === true),
    ),
    ...noteOnSteps(
      'Failed steps that stay failed',
      final,
      'A later step may have undone an earlier one, so choose the step from which to rerun such a workflow (rerun --from-step), as "Redrive a failed workflow" of the manual explains.',
    ),
    ...noteOnSteps(
      'Steps that began after those failures, and may have compensated them',
      final.flatMap(({ later }) => later),
    ),
    ...noteOnSteps(
      'Steps of resumable handlers that began after a failure',
      failures.flatMap(({ isOfWorkflow, later }) => (isOfWorkflow ? [] : later)),
      'The failed step can run again even if these later steps have compensated it.',
    ),
  ]
}
