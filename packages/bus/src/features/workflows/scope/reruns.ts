/*
 * Limits what a workflow may send during a rerun. An operator who starts a rerun can list the contracts that may be
 * sent, in the option `sends`. Messages of other contracts are withheld. This file applies that list to the steps and
 * child jobs of a workflow. `features/reruns/reruns.ts` explains reruns.
 */
import type { Clock, HandlerContext } from '@litebus/core'
import { executionOf, type RerunScope } from '@litebus/core/internal'
import { RunEnd } from '../engine/run-end.ts'
import type { NewStep, StepLog } from '../log/step-log.ts'
import type { LeasedJob } from './leased-job.ts'
import type { Obstacles } from './obstacles.ts'

/** The part of a `RunScope` that reruns concern. */
interface Run<TTransaction> {
  readonly context: HandlerContext
  readonly clock: Clock
  readonly log: StepLog<TTransaction>
  readonly job: LeasedJob<TTransaction>
  readonly obstacles: Obstacles<TTransaction>
}

/**
 * Returns the `RerunScope` (the list of contracts that may be sent) that the steps inherit from their message. A
 * message has a scope if it was created by a rerun with the option `sends`.
 *
 * Returns undefined if the message has no scope. Also returns undefined if an operator has since rerun the workflow
 * from a step (`overridesCopy` on the repeated step), because the list of that second rerun applies instead.
 */
function inheritedScope<TTransaction>({ context, log }: Run<TTransaction>): RerunScope | undefined {
  const [repeated] = log.repeated.values()
  return repeated?.overridesCopy === true ? undefined : executionOf(context).rerun
}

/**
 * Sets which contracts a step may send. An operator who starts a rerun can list the allowed contracts in the option
 * `sends`. A `RerunScope` holds that list, and counts the sends that are withheld. The first matching case applies:
 * - If a rerun with `sends` repeats this step, the list of that rerun applies.
 * - If a rerun with `sends` has created the workflow's message, the step inherits that list (see `inheritedScope`).
 * - Otherwise the step may send anything.
 */
export function limitSends<TTransaction>(run: Run<TTransaction>, name: string, step: HandlerContext): void {
  const {
    context,
    log,
    job: { id },
  } = run
  const { rerunId = '', sends } = log.repeated.get(name) ?? {}
  const { rerun: ofCopy } = executionOf(context)
  if (sends === undefined) executionOf(step).rerun = inheritedScope(run)
  // The rerun `rerunId` repeats this step, so the step needs a scope, which says which sends are allowed and counts
  // the withheld ones. If the workflow's message is a copy made by that rerun, reuse the copy's scope (`ofCopy`). Its
  // counts are stored when the handler ends, whereas those of a new scope would only be logged.
  else if (ofCopy?.rerunId === rerunId) executionOf(step).rerun = ofCopy
  else executionOf(step).rerun = { id, originalId: id, rerunId, sends, withheld: new Map(), isRunning: true }
}

/**
 * After the work of a step, closes the `RerunScope` that `limitSends` has created for that step, and logs the sends
 * that were withheld.
 */
export function closeSends<TTransaction>(
  { context, job, obstacles }: Run<TTransaction>,
  step: HandlerContext,
): void {
  const scope = executionOf(step).rerun
  if (scope === undefined || scope === executionOf(context).rerun) return
  scope.isRunning = false
  for (const { counts } of scope.withheld.values())
    for (const [contract, count] of counts)
      obstacles.warn('a repeated step has withheld sends, since its rerun does not name their contract', {
        messageId: job.id,
        contract,
        count,
      })
}

/**
 * Supplies the outcomes of child jobs that a rerun withholds. A rerun can list the contracts whose messages it may
 * send. If the children's contract is not listed, `run` or `runAll` sends no child, but the step still needs
 * outcomes. It gets the outcomes that its children had when the workflow last succeeded. Inventing an outcome
 * instead, such as `cancelled`, could make the workflow run a compensation.
 *
 * Returns undefined if the children may be sent. Otherwise loads the steps of the original message, and resolves with
 * a function. Call that function with the ids of the withheld children. It looks up their former outcomes, and
 * returns the finished step.
 */
export function formerChildren<TTransaction>(
  run: Run<TTransaction>,
  step: NewStep,
  contract: string,
): Promise<(ids: readonly string[]) => NewStep> | undefined {
  const { clock, job } = run
  const scope = inheritedScope(run)
  if (scope === undefined || scope.sends.includes(contract)) return undefined
  return job.stepsOf(scope.originalId).then((steps) => (ids) => {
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
        `The step "${step.name}" cannot reuse the outcomes of the original run, because one of its children is new, changed, unfinished or expired. Skip this copy. To run those children, rerun the original with ${contract} in sends`,
      )
    return { ...step, children, endedAt: clock.now(), value: JSON.stringify({ contract, ends }) }
  })
}
