import { isolateLogger } from '@litebus/core/adapter'
import type { BusPlan } from './plan.ts'

/**
 * Warns of each handler that has a single attempt, and that `timeoutBudget` can repeat all the same. A single attempt is often
 * chosen because a second call would repeat an effect, as with a provider that has no idempotency keys.
 */
export function warnOfRepeatedSingleAttempts<TTransaction>({ options, groups }: BusPlan<TTransaction>): void {
  if (options.sendOnly) return
  const logger = isolateLogger(options.logger)
  for (const { name: group, handlers, options: inherited } of groups)
    for (const { contract, maxAttempts = inherited.maxAttempts, timeoutBudget } of handlers)
      if (maxAttempts === 1 && (timeoutBudget ?? inherited.timeoutBudget) !== false)
        logger.warn(
          'a handler with maxAttempts: 1 can still run again, because timeoutBudget repeats it during an outage of a dependency: if it must not, set timeoutBudget: false on the handler; otherwise raise its maxAttempts',
          { contractName: contract.name, group },
        )
}
