import { isolateLogger } from '@litebus/core/adapter'
import { callingGroup, createLogThrottle } from '@litebus/core/internal'
import type { BusPlan } from '../../plan.ts'

/** Warns of a handler that waits for a job which needs a slot of the same group. */
export function createOwnGroupWarning<TTransaction>({
  groups,
  options,
  transactions: bus,
}: BusPlan<TTransaction>): (contractName: string) => void {
  const once = createLogThrottle(options.clock, Number.POSITIVE_INFINITY)
  return (contractName) => {
    const caller = callingGroup.getStore()
    if (caller?.bus !== bus) return
    const handlers = groups.find(({ name }) => name === caller.group)?.handlers ?? []
    if (handlers.some(({ contract }) => contract.name === contractName) && once(contractName) > 0)
      isolateLogger(options.logger).warn(
        'a handler waits for a job of its own group, which stalls once such handlers fill its slots: use context.run of defineWorkflow, or give the job another group',
        { contractName, group: caller.group },
      )
  }
}
