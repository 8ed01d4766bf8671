/* An attempt that has failed may still have had its effect, as when a provider books a charge and its answer is lost. */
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
