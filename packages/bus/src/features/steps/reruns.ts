/*
 * Applies an operator's `sends` list to the steps and child jobs of a workflow. `features/reruns/reruns.ts`
 * explains reruns.
 */
import type { HandlerContext } from '@litebus/core'
import { executionOf, type RerunScope } from '@litebus/core/internal'
import { RunEnd } from './run-end.ts'
import type { RunParts } from './run-parts.ts'
import type { NewStep } from './step-log.ts'

/**
 * Returns the limit on sends that the steps inherit from their message. A message has such a limit if a rerun
 * has created it, and the operator has listed the contracts that it may send (`sends`).
 *
 * Returns undefined if the message has no limit. Also returns undefined if a later rerun from a step has
 * replaced the message's list (`overridesCopy`), since each repeated step then has its own list.
 */
function inheritedScope<TTransaction>({ context, log }: RunParts<TTransaction>): RerunScope | undefined {
  const [repeated] = log.repeated.values()
  return repeated?.overridesCopy === true ? undefined : executionOf(context).rerun
}

/**
 * Sets which contracts a step may send. A step that is repeated by a rerun with a `sends` list gets that
 * list. Any other step is limited only if the whole message is the copy of such a rerun.
 */
export function limitSends<TTransaction>(
  parts: RunParts<TTransaction>,
  name: string,
  step: HandlerContext,
): void {
  const { id, context, log } = parts
  const { rerunId = '', sends } = log.repeated.get(name) ?? {}
  const { rerun: ofCopy } = executionOf(context)
  if (sends === undefined) executionOf(step).rerun = inheritedScope(parts)
  // Here one rerun has both created this copy of the message and made the step repeat. The step shares the
  // message's `RerunScope`, because only the withheld sends that are counted in that object are stored.
  else if (ofCopy?.rerunId === rerunId) executionOf(step).rerun = ofCopy
  else executionOf(step).rerun = { id, originalId: id, rerunId, sends, withheld: new Map(), isRunning: true }
}

/**
 * After the work of a step, ends the limit on sends that `limitSends` has created for that step, and logs the
 * sends that were withheld.
 */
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
 * Handles a step with child jobs if a rerun withholds the contract of these jobs, so that no child is sent. The
 * step then returns the outcomes that its children had when the workflow last succeeded. A made-up outcome,
 * such as `cancelled`, could make the workflow run a compensation.
 *
 * Returns undefined if the contract is not withheld. Otherwise resolves with a function that builds the
 * finished step. That function takes the ids of the withheld children, and looks up their former outcomes by
 * these ids.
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
    // If the step has a single child, the step name identifies that child, even if corrected code has changed
    // its payload and so its id.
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
