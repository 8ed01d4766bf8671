/*
 * Limits what a workflow may send during a rerun. An operator who starts a rerun can list the contracts that may be
 * sent, in the option `sends`. Messages of other contracts are withheld. This file applies that list to the steps and
 * child jobs of a workflow. `features/reruns/reruns.ts` explains reruns.
 */
import type { HandlerContext } from '@litebus/core'
import { executionOf, type RerunScope } from '@litebus/core/internal'
import { RunEnd } from './run-end.ts'
import type { RunParts } from './run-parts.ts'
import type { NewStep } from './step-log.ts'

/**
 * Returns the `RerunScope` that the steps inherit from their message, which lists the contracts that they may send. A
 * message has a scope if a rerun has created the message, and the operator has given such a list (`sends`).
 *
 * Returns undefined if the message has no scope. Also returns undefined if `overridesCopy` is set. In that case, an
 * operator has since rerun the workflow from a step, and the list of that second rerun replaces the message's list.
 */
function inheritedScope<TTransaction>({ context, log }: RunParts<TTransaction>): RerunScope | undefined {
  const [repeated] = log.repeated.values()
  return repeated?.overridesCopy === true ? undefined : executionOf(context).rerun
}

/**
 * Sets which contracts a step may send. An operator who starts a rerun can list the allowed contracts in the option
 * `sends`. A `RerunScope` holds that list, and counts the sends that are withheld. There are two cases:
 * - If a rerun with `sends` repeats this step, the list of that rerun applies.
 * - Any other step has the same limit as the workflow's message. That message has a limit only if it was created by a
 *   rerun with `sends`.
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
  // In this case, a single rerun has both created the workflow's message and made this step repeat. The step then
  // shares `ofCopy`, the object in which the message counts its withheld sends. The bus stores the counts from that
  // object when the handler ends. Counts in a separate object would only be logged.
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
 * Handles a `run` or `runAll` in a rerun that does not allow the contract of the child jobs to be sent. No child is
 * sent in that case, but the step still needs outcomes. It gets the outcomes that its children had when the workflow
 * last succeeded. Inventing an outcome instead, such as `cancelled`, could make the workflow run a compensation.
 *
 * Returns undefined if the children may be sent. Otherwise loads the steps of the original message, and resolves with
 * a function. Call that function with the ids of the withheld children. It looks up their former outcomes, and
 * returns the finished step.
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
