import type { StepOutline } from '@litebus/core/adapter'
import { isAbortedStep } from '@litebus/core/internal'

/** Whether a step has failed, and has no further attempt. */
export function hasFailed({ kind, endedAt, dueAt, hasValue }: StepOutline): boolean {
  return kind === 'step' && endedAt === undefined && dueAt === undefined && hasValue
}

/** Whether a step of a workflow, or one of its children, has failed before another step began. No redrive reopens it. */
export function isFinalFailure(step: StepOutline, isOfWorkflow: boolean): boolean {
  const { hasFailures, endedAt, children = [] } = step
  return (
    isOfWorkflow &&
    !isAbortedStep(step) &&
    hasFailures === undefined &&
    (hasFailed(step) || (endedAt !== undefined && children.length > 0))
  )
}

/** The steps that began after the handler had got the outcome of `first`, and so may depend on it. */
export function laterSteps(all: readonly StepOutline[], first: StepOutline): StepOutline[] {
  if (first.endedAt === undefined && !hasFailed(first) && first.hasFailures !== true) return []
  const steps = new Map(all.flatMap((step) => (step.kind === 'correction' ? [] : [[step.name, step]])))
  const earlier = new Set([first.name])
  for (const name of earlier) earlier.add(steps.get(name)?.follows ?? name)
  const others = [...steps.values()].filter(({ name }) => !earlier.has(name))
  const followers = Map.groupBy(others, ({ follows }) => follows)
  // A workflow leaves a failure open only while no other branch can have learned of it.
  const isOpenFailure = first.kind === 'step' && first.writer === 'workflow' && first.hasFailures === true
  const endedLater = isOpenFailure ? [] : others.filter(({ position }) => position > first.position)
  const later = new Set([
    ...[first, ...endedLater].flatMap(({ name }) => followers.get(name) ?? []),
    // Release 1.1 records only the order of the ends.
    ...endedLater.filter(({ writer }) => writer === undefined),
  ])
  for (const { name } of later) for (const step of followers.get(name) ?? []) later.add(step)
  return others.filter((step) => later.has(step))
}
