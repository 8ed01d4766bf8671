/* In a workflow that is rerun in place, only the steps that had finished withhold their sends. The others are new work. */
import type { HandlerContext } from '@litebus/core'
import type { RepeatedStep } from '@litebus/core/adapter'
import { executionOf } from '@litebus/core/internal'
import type { RunParts } from './run-parts.ts'

/** Applies an operator's choice of sends to the new context of a step. */
export function limitSends(id: string, step: HandlerContext, repeated: RepeatedStep | undefined): void {
  if (repeated?.sends === undefined) return
  const { rerunId, sends } = repeated
  executionOf(step).rerun = { id, originalId: id, rerunId, sends, withheld: new Map(), isRunning: true }
}

/** Ends that limit after the work of the step, and logs what it has withheld. */
export function closeSends(
  { id, context, warn }: Pick<RunParts<unknown>, 'id' | 'warn'> & { readonly context: HandlerContext },
  step: HandlerContext,
): void {
  const scope = executionOf(step).rerun
  if (scope === undefined || scope === executionOf(context).rerun) return
  scope.isRunning = false
  for (const { counts } of scope.withheld.values())
    for (const [contract, count] of counts)
      warn('a repeated step has withheld sends, since its rerun does not name their contract', {
        messageId: id,
        contract,
        count,
      })
}
