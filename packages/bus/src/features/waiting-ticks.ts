/*
 * By default, a tick waits for the previous one. If that is a workflow which sleeps for days or waits for a signal, the schedule
 * stands still. Letting the ticks overlap instead could repeat their effects. Only the author knows which is right.
 */
import type { AnyMessageHandler } from '@litebus/core'
import { processWide, type WorkflowTerms } from '@litebus/core/adapter'
import { workflowTerms } from '@litebus/processing/internal'

/** The terms of the workflows that wait, and have no `onWait`. */
export const unchosenWaits: WeakSet<WorkflowTerms> = processWide('unchosenWaits', () => new WeakSet())

/** Why the ticks of this contract need the option `overlap`, if they do. */
export function overlapFault<TTransaction>(
  contractName: string,
  handlers: readonly AnyMessageHandler<TTransaction>[],
): string | undefined {
  const waits = handlers.some(
    ({ contract, handle }) =>
      contract.name === contractName && unchosenWaits.has(workflowTerms.get(handle) ?? {}),
  )
  return waits
    ? `expected overlap for the ticks of ${contractName}, whose workflow sleeps or waits for a signal, found none; set overlap: 'allow' to start each tick on time, or 'skip' to omit ticks while a job waits, or give the workflow onWait: 'holdKey' to let them queue`
    : undefined
}
