import type { MessageContract } from '@litebus/core'
import { failurePrefix, isJob } from '@litebus/core/internal'
import type { PlanRule } from '../../plan/plan.ts'
import { capabilitiesOf, unsupported } from '../../plan/storage.ts'

/** Whether a contract comes from `failureOf`. The store writes its messages only for a recorded subscription. */
export function isReaction({ name }: MessageContract<unknown>): boolean {
  return name.startsWith(failurePrefix)
}

/** Checks the jobs and reactions among the contracts of a service's inbox. */
export const jobRule: PlanRule = ({ options, groups, handled, local }) => {
  const faults = groups
    .flatMap(({ handlers }) => handlers)
    .filter(({ contract, batch }) => batch !== undefined && isJob(contract))
    .map(
      ({ contract }) =>
        `expected a handler that returns one result for the job ${contract.name}, found a batch handler; use maxPerCommit`,
    )
  if (
    local.some((contract) => isJob(contract) || isReaction(contract)) &&
    !capabilitiesOf(options.storage).jobs
  )
    faults.push(unsupported('jobs'))
  return { faults, sharesSubscriptions: handled.some(isReaction) }
}
