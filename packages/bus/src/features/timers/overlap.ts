/*
 * By default, a tick waits for the previous one. A workflow can wait for days, and its schedule would then stand still. Letting
 * the ticks overlap instead could repeat their effects. Only the author knows which is right.
 */
import type { AnyMessageHandler } from '@litebus/core'
import { workflowTerms } from '@litebus/processing/internal'

/** Why the ticks of this contract need the option `overlap`, if they do. */
export function overlapFault<TTransaction>(
  contractName: string,
  handlers: readonly AnyMessageHandler<TTransaction>[],
): string | undefined {
  return handlers.some(({ contract, handle }) => contract.name === contractName && workflowTerms.has(handle))
    ? `expected overlap for the ticks of ${contractName}, which start a workflow, found none; set overlap: 'allow' to start each tick on time, 'wait' to start it after the previous job has ended, or 'skip' to omit it until then`
    : undefined
}
