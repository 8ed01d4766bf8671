/* What the rerun of a workflow withholds. */
import type { HandlerContext } from '@litebus/core'
import type { RepeatedStep } from '@litebus/core/adapter'
import { executionOf } from '@litebus/core/internal'
import { RunEnd } from './run-end.ts'
import type { RunParts } from './run-parts.ts'
import type { NewStep } from './step-log.ts'

/** Applies an operator's choice of sends to the context of a step that had finished. Other steps are new work. */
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

/**
 * If a rerun withholds a child job, the workflow gets the outcome of its last successful run: an invented one could cause a
 * compensation. Undefined for any other job. The function takes the ids that the first run would have given the children.
 */
export function formerChildren<TTransaction>(
  { context, clock, stepsOf, reach }: RunParts<TTransaction>,
  step: NewStep,
  contract: string,
): Promise<(ids: readonly string[]) => NewStep> | undefined {
  const scope = executionOf(context).rerun
  if (scope === undefined || scope.sends.includes(contract)) return undefined
  return reach(stepsOf(scope.originalId)).then((steps) => (ids) => {
    const { children: known = [], value = '{}' } =
      steps.find(({ name, kind }) => name === step.name && kind === 'children') ?? {}
    const former = JSON.parse(value) as { readonly contract?: string; readonly ends: readonly unknown[] }
    const endsById = new Map(
      former.contract === contract ? known.map((id, index) => [id, former.ends[index]]) : [],
    )
    // The name of the step identifies an only child, even if the fix has changed its payload.
    const children = ids.length === 1 && known.length === 1 ? known : ids
    const ends = children.map((id) => endsById.get(id))
    if (ends.some((end) => end == null))
      throw RunEnd.rejected(
        'RERUN_CHILD_WITHHELD',
        `expected a former outcome for each child of the step "${step.name}", found a child that is new, changed, unfinished or expired; skip this copy, and to run those children, rerun the original with ${contract} in sends`,
      )
    return { ...step, children, endedAt: clock.now(), value: JSON.stringify({ contract, ends }) }
  })
}
