import { isolateLogger, type WorkflowTerms } from '@litebus/core/adapter'
import { workflowTerms } from '@litebus/core/internal'
import type { BusPlan } from './plan.ts'
import type { CompleteStorage } from './storage.ts'

/** Whether a workflow has an option that only a step store with `workflows.lifetime` can record. */
export function needsLifetime({ revision, onCancel, onWait }: WorkflowTerms): boolean {
  return revision !== undefined || onCancel === 'throw' || onWait === 'releaseKey'
}

/**
 * Warns of each handler whose messages will fail because the storage lacks a feature. The bus starts all the same, since
 * its other handlers work.
 */
export function warnOfUnmetNeeds<TTransaction>({ options, groups, storage }: BusPlan<TTransaction>): void {
  if (options.sendOnly) return
  const logger = isolateLogger(options.logger)
  for (const { name: group, handlers } of groups)
    for (const { contract, handle, acceptsSteps, transactional } of handlers) {
      const fields = { contractName: contract.name, group }
      const missing = acceptsSteps === true ? missingForSteps(storage, workflowTerms.get(handle)) : undefined
      if (missing !== undefined)
        logger.warn(
          `the messages of a workflow will fail, because the storage has no ${missing}: use a storage that has this feature, or a handler that does not need it`,
          fields,
        )
      if (transactional === true && !storage.supports.lentTransactions)
        logger.warn(
          'the messages of a transactional handler will fail, because the storage cannot open transactions for it: open the transaction in the handler, and call context.completeIn',
          fields,
        )
    }
}

function missingForSteps<TTransaction>(
  { steps }: CompleteStorage<TTransaction>,
  terms: WorkflowTerms | undefined,
): string | undefined {
  if (steps === undefined) return 'inbox.steps'
  if (terms === undefined) return undefined
  if (steps.workflows === undefined) return 'inbox.steps.workflows'
  return needsLifetime(terms) && steps.lifetime === undefined
    ? 'inbox.steps.workflows.lifetime for revision, onCancel and onWait'
    : undefined
}
