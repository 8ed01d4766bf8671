import type { MessageContract } from '@litebus/core'
import { failurePrefix, isJob } from '@litebus/core/internal'
import type { PlanRule } from '../../plan/plan.ts'

/** Whether a contract comes from `failureOf`. The store writes its messages only for a recorded subscription. */
export function isReaction({ name }: MessageContract<unknown>): boolean {
  return name.startsWith(failurePrefix)
}

/** Checks the jobs and reactions among the contracts of a service's inbox. */
export const jobRule: PlanRule = ({ groups, handled }) => {
  const faults = groups
    .flatMap(({ handlers }) => handlers)
    .filter(({ contract, batch }) => batch !== undefined && isJob(contract))
    .map(
      ({ contract }) =>
        `expected a handler that returns one result for the job ${contract.name}, found a batch handler; use maxPerCommit`,
    )
  return { faults, sharesSubscriptions: handled.some(isReaction) }
}
