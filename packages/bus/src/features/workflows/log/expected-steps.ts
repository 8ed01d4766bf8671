/*
 * Decides which stored steps the function of a workflow has to call again. If it omits one of them, its code has changed.
 *
 * Normally these are all steps. But after an operator has corrected a job or rerun it from a step, the function may
 * rightly take another path. So the first run after a repair expects no step, and records the path that it has taken.
 * Later runs expect all steps again, except those from before the repair that no run has called since.
 *
 * Example: a job has stored `gift wrap`, `charge` and `delivery`. A correction removes the gift option. The next run
 * calls only `charge` and `delivery`, so it records that `gift wrap` is uncalled, and that `charge` has moved to the
 * start. A release that renames `charge` is then noticed.
 */
import { isDeepStrictEqual } from 'node:util'
import type { OpenedJob, RepairedPath, StepRecord } from '@litebus/core/adapter'

type Job = Pick<OpenedJob, 'steps' | 'isRepaired' | 'repairedPath'>

/** Lists the stored steps that the function has to call again, each with the outcome that it now follows. */
export function expectedSteps(job: Job): StepRecord[] {
  const steps = workflowSteps(job)
  if (!job.isRepaired) return steps
  const path = currentPath(job)
  if (path === undefined) return []
  const uncalled = new Set(path.uncalled)
  const moved = new Map(path.moved.map(({ name, follows }) => [name, { follows }]))
  return steps.filter(({ name }) => !uncalled.has(name)).map((step) => ({ ...step, ...moved.get(step.name) }))
}

/** Whether a repair still allows the function to omit some of the stored steps. */
export function hasExemptSteps(job: Job): boolean {
  return job.isRepaired && currentPath(job)?.uncalled.length !== 0
}

/**
 * Returns the path of a repaired job after a run, or undefined if the stored path is still right. `calls` maps the name
 * of each call of that run to the call whose outcome the function had got last.
 */
export function pathAfterRun(
  job: Job,
  calls: ReadonlyMap<string, string | undefined>,
): RepairedPath | undefined {
  const former = currentPath(job)
  const steps = workflowSteps(job)
  const exempt = new Set(former?.uncalled ?? steps.map(({ name }) => name))
  const moved = steps
    .filter(({ name, follows }) => exempt.has(name) && calls.has(name) && calls.get(name) !== follows)
    .map(({ name }) => ({ name, follows: calls.get(name) }))
  const uncalled = [...exempt].filter((name) => !calls.has(name))
  if (uncalled.length === former?.uncalled.length) return undefined
  return { rerunIds: rerunIdsOf(job), uncalled, moved: [...(former?.moved ?? []), ...moved] }
}

function workflowSteps({ steps }: Job): StepRecord[] {
  return steps.filter(({ writer }) => writer === 'workflow')
}

/** The stored path, unless the job has been rerun since. */
function currentPath(job: Job): RepairedPath | undefined {
  return isDeepStrictEqual(job.repairedPath?.rerunIds, rerunIdsOf(job)) ? job.repairedPath : undefined
}

function rerunIdsOf({ steps }: Job): string[] {
  const { rewind = [] } = steps.find(({ kind }) => kind === 'correction') ?? {}
  return [...new Set(rewind.map(({ rerunId }) => rerunId))].sort()
}
