import type { MessageContract } from '@litebus/core'
import { failurePrefix, isJob } from '@litebus/core/internal'
import type { ResolvedBusOptions } from '../../bus-options.ts'
import type { HandlerGroup } from '../../groups.ts'

/** Whether a contract comes from `failureOf`. The store writes its messages only for a recorded subscription. */
export function isReaction({ name }: MessageContract<unknown>): boolean {
  return name.startsWith(failurePrefix)
}

/** The faults in the jobs and reactions among the contracts of a service's inbox. */
export function jobFaults<TTransaction>(
  { storage }: ResolvedBusOptions<TTransaction>,
  groups: readonly HandlerGroup<TTransaction>[],
  contracts: readonly MessageContract<unknown>[],
): string[] {
  const faults = groups
    .flatMap(({ handlers }) => handlers)
    .filter(({ contract, batch }) => batch !== undefined && isJob(contract))
    .map(
      ({ contract }) =>
        `expected a handler that returns one result for the job ${contract.name}, found a batch handler; use maxPerCommit`,
    )
  if (
    contracts.some((contract) => isJob(contract) || isReaction(contract)) &&
    storage.inbox.jobs === undefined
  )
    faults.push(
      'expected a storage with inbox.jobs for defineJob and failureOf, found one without; update the storage package',
    )
  return faults
}
