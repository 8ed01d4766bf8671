import { isolateLogger } from '@litebus/core/internal'
import type { BusPlan } from './plan.ts'

/**
 * Warns of each handler whose messages will fail because its storage cannot open transactions. The bus starts all the same, since
 * its other handlers work.
 */
export function warnOfUnmetNeeds<TTransaction>({ options, groups, storage }: BusPlan<TTransaction>): void {
  if (options.sendOnly) return
  const logger = isolateLogger(options.logger)
  for (const { name: group, handlers } of groups)
    for (const { contract, transactional } of handlers) {
      const fields = { contractName: contract.name, group }
      if (transactional === true && !storage.lendsTransactions)
        logger.warn(
          'the messages of a transactional handler will fail, because the storage cannot open transactions for it: open the transaction in the handler, and call context.completeIn',
          fields,
        )
    }
}
