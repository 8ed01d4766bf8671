/* Decides which repair is advisable for a dead letter, and explains it. */
import type { MessageSummary } from '@litebus/core/adapter'
import { cancelledByOperator } from '@litebus/core/internal'

/**
 * - `redrive`: a redrive only continues work that is still wanted.
 * - `chooseStep`: a later step may have undone an earlier one, so only the operator knows from which step to rerun it.
 * - `none`: it was cancelled, and a redrive or rerun would do work that somebody has withdrawn.
 */
type Repair = 'redrive' | 'chooseStep' | 'none'

/** The repair of a dead letter. `finalStep` is a failed step that no redrive repeats, if the caller has read the steps. */
export function repairOf({ outcome, failures, step }: MessageSummary, finalStep?: string): Repair {
  if (outcome === 'failedAfterCancel' || failures.at(-1)?.code === cancelledByOperator.code) return 'none'
  return step?.activity === 'failedFinally' || finalStep !== undefined ? 'chooseStep' : 'redrive'
}

/** What to do about a dead letter that is not set aside. */
export function describeDeadLetter(message: MessageSummary, finalStep?: string): string {
  const { step } = message
  const failed = step?.activity === 'failed' || step?.activity === 'failedFinally' ? step.name : undefined
  const ofPayload =
    message.failures.at(-1)?.code === 'PAYLOAD_INVALID'
      ? ' A redrive helps only once the payload fits the schema: follow the runbook "A producer sent incompatible payloads" of the manual.'
      : ''
  return {
    redrive: `It is a dead letter${failed === undefined ? '' : `, since its step "${failed}" has failed`}. Fix the cause, then redrive it.${ofPayload}`,
    chooseStep: `Its step "${String(finalStep ?? failed)}" has failed, and a later step may have compensated that by undoing an earlier one, so a redrive would not repeat it. If the work is still wanted, choose the step from which to rerun it. The manual explains that choice in the runbook "A provider is down", and for other failures in "Redrive a failed workflow".`,
    none: `It was cancelled, and has then failed${failed === undefined ? '' : ` in its step "${failed}"`}. A failed step may have had its effect, and the cleanup may be incomplete: follow the runbook "Cancel many workflows" of the manual.`,
  }[repairOf(message, finalStep)]
}

/** Describes a dead letter that blocks nothing. */
export function describeSetAside(message: MessageSummary): string {
  if (message.outcome === 'failedAfterCancel') return describeDeadLetter(message)
  return repairOf(message) === 'none'
    ? 'An operator has cancelled it. It blocks nothing, and is kept until it is purged.'
    : 'It is a dead letter that blocks nothing, since its ordering key has gone on without it. It can be redriven or purged.'
}
