/*
 * Warns of the effects that a rerun can repeat. Even an attempt that has failed may have had its effect, as when a provider books a
 * charge and its answer is lost.
 */
import type { StepOutline } from '@litebus/core/adapter'
import { isAbortedStep } from '@litebus/core/internal'
import { noteOnSteps } from './notes.ts'

/** Whether the work of a step has been attempted without a stored value, and no rollback is known to have undone each attempt. */
export function mayHaveHadEffect(step: StepOutline): boolean {
  const { kind, endedAt, attemptLog = [] } = step
  if (kind !== 'step' || (endedAt !== undefined && !isAbortedStep(step))) return false
  return attemptLog.length === 0 || attemptLog.some(({ isRolledBack }) => isRolledBack !== true)
}

/** The warning of a repair that gives these steps a new `stepId`, unless none of them may have had an effect. */
export function warnOfRenewedFailures(renewed: readonly StepOutline[]): string[] {
  return noteOnSteps(
    'Warning: steps that have failed or were aborted, and get a new stepId',
    renewed.filter(mayHaveHadEffect),
    'Such a step may have had its effect, for example if only the answer of a provider was lost. With a new stepId, it would have that effect a second time. Before you confirm, look up the present stepId of each step, and ask the provider whether it has booked that id.',
  )
}

/** Whether the work of a step has returned its value. */
function hasFinishedWork(step: StepOutline): boolean {
  return step.kind === 'step' && step.endedAt !== undefined && !isAbortedStep(step)
}

/** Whether a step is known to have finished in a transaction. */
function hasCommitted({ attemptLog }: StepOutline): boolean {
  return attemptLog?.at(-1)?.isCommitted === true
}

/** The note of a rerun that repeats finished transactional steps. */
export function noteOnRepeatedWrites(repeated: readonly StepOutline[]): string[] {
  return noteOnSteps(
    'Transactional steps that write a second time',
    repeated.filter((step) => hasFinishedWork(step) && hasCommitted(step)),
    'Their earlier writes stay.',
  )
}

/** The warning of a rerun that repeats other finished steps. The store does not record what a step has done, so each is named. */
export function warnOfRepeatedEffects(repeated: readonly StepOutline[], isRenewed: boolean): string[] {
  return noteOnSteps(
    `Warning: finished steps that can repeat an effect, with ${isRenewed ? 'a new' : 'the same'} stepId`,
    repeated.filter((step) => hasFinishedWork(step) && !hasCommitted(step)),
    `${
      isRenewed
        ? 'If such a step calls a provider, that sees a new request, and acts a second time: a customer is charged again, unless you refund the first charge.'
        : 'If such a step calls a provider that remembers this id, it corrects nothing: the provider returns its first answer, or refuses changed data, which fails the step and starts any cleanup. A provider that has forgotten or ignores the id acts a second time. So does the provider of a step that a release has renamed since, because that step gets a new id.'
    } Try one workflow first, as in "Correct a wrong amount" of the manual.`,
  )
}
