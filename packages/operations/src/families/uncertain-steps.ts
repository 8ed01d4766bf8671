/*
 * Warns of the effects that a rerun can repeat. Even an attempt that has failed may have had its effect, as when a provider books a
 * charge and its answer is lost.
 */
import type { StepOutline } from '@litebus/core/adapter'
import { isAbortedStep } from '@litebus/core/internal'
import { noteOnSteps, type Note } from '../notes/note.ts'

/** Whether the work of a step has been attempted without a stored value, and no rollback is known to have undone each attempt. */
export function mayHaveHadEffect(step: StepOutline): boolean {
  const { kind, endedAt, attemptLog = [] } = step
  if (kind !== 'step' || (endedAt !== undefined && !isAbortedStep(step))) return false
  return attemptLog.length === 0 || attemptLog.some(({ isRolledBack }) => isRolledBack !== true)
}

/** The warning of a repair that gives these steps a new `stepId`, unless none of them may have had an effect. */
export function warnOfRenewedFailures(renewed: readonly StepOutline[]): Note[] {
  return noteOnSteps('failuresRenewed', renewed.filter(mayHaveHadEffect))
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
export function noteOnRepeatedWrites(repeated: readonly StepOutline[]): Note[] {
  return noteOnSteps(
    'writesRepeated',
    repeated.filter((step) => hasFinishedWork(step) && hasCommitted(step)),
  )
}

/** The warning of a rerun that repeats other finished steps. The store does not record what a step has done, so each is named. */
export function warnOfRepeatedEffects(repeated: readonly StepOutline[], isRenewed: boolean): Note[] {
  return noteOnSteps(
    isRenewed ? 'effectsWithNewId' : 'effectsWithSameId',
    repeated.filter((step) => hasFinishedWork(step) && !hasCommitted(step)),
  )
}
