/* A rerun that withholds a child job gives the workflow the outcome of its last successful run. An invented one could cause a compensation. */
import { executionOf } from '@litebus/core/internal'
import { RunEnd } from './run-end.ts'
import type { RunParts } from './run-parts.ts'
import type { NewStep } from './step-log.ts'

/** Undefined unless the contract is withheld. The function gets the ids that the first run would have given the children. */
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
