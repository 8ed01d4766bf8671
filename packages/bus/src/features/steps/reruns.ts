/* What the rerun of a workflow withholds. */
import type { HandlerContext } from '@litebus/core'
import { executionOf, type RerunScope } from '@litebus/core/internal'
import { RunEnd } from './run-end.ts'
import type { RunParts } from './run-parts.ts'
import type { NewStep } from './step-log.ts'

/** The choice of sends that the steps of a copy inherit. After a rerun from a step, each has its own. */
function inheritedScope<TTransaction>({ context, log }: RunParts<TTransaction>): RerunScope | undefined {
  const [repeated] = log.repeated.values()
  return repeated?.overridesCopy === true ? undefined : executionOf(context).rerun
}

/** Applies an operator's choice of sends to the context of a step that had finished. Other steps are new work. */
export function limitSends<TTransaction>(
  parts: RunParts<TTransaction>,
  name: string,
  step: HandlerContext,
): void {
  const { id, context, log } = parts
  const { rerunId = '', sends } = log.repeated.get(name) ?? {}
  const { rerun: ofCopy } = executionOf(context)
  if (sends === undefined) executionOf(step).rerun = inheritedScope(parts)
  // The scope of a copy also counts what is withheld.
  else if (ofCopy?.rerunId === rerunId) executionOf(step).rerun = ofCopy
  else executionOf(step).rerun = { id, originalId: id, rerunId, sends, withheld: new Map(), isRunning: true }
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
  parts: RunParts<TTransaction>,
  step: NewStep,
  contract: string,
): Promise<(ids: readonly string[]) => NewStep> | undefined {
  const { clock, stepsOf, reach } = parts
  const scope = inheritedScope(parts)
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
