import type { MessageSummary, WaitReason } from '@litebus/core/adapter'
import { cancelledByOperator } from '@litebus/core/internal'
import type { Context } from '../options.ts'
import type { MessageDetails } from '../types.ts'
import { isFinalFailure } from './later-steps.ts'

/** Explains a dead letter whose failed step a redrive would not repeat. */
export async function explainFinalFailure(
  { reads }: Context,
  { axis, id, state, failures, step: current }: MessageSummary,
  reason: WaitReason | undefined,
): Promise<Pick<MessageDetails, 'reason' | 'rerunFrom'>> {
  if (reason === undefined || state !== 'parked' || failures.at(-1)?.code === cancelledByOperator.code)
    return {}
  const steps = await reads.steps(axis, id)
  const final = steps.findLast(
    (step) =>
      isFinalFailure({ ...step, hasValue: step.value !== undefined }) &&
      (current?.activity !== 'failed' || current.name === step.name),
  )
  if (final === undefined || steps.some(({ hasFailures }) => hasFailures)) return {}
  const text = `It is a dead letter. A redrive does not repeat its step ${JSON.stringify(final.name)}, since a later step may have compensated the failure. Check the later steps, then rerun it from that step or an earlier one.`
  return { reason: { ...reason, text }, rerunFrom: final.name }
}
