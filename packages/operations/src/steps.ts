import { definedOptions, type MessageSummary } from '@litebus/core/adapter'
import { isUnfinished, readJobs } from '@litebus/core/internal'
import type { Context } from './options.ts'
import type { StepSummary } from './types.ts'

/** The steps of a message in the order of their start, without their values. Undefined if it has none. */
export async function stepsOf(
  { storage }: Context,
  { axis, id, state }: MessageSummary,
): Promise<StepSummary[] | undefined> {
  const { steps, jobs } = storage[axis]
  const summaries: StepSummary[] = []
  for (const { name, kind, startedAt, endedAt, dueAt, children } of (await steps?.read(id)) ?? []) {
    if (kind === 'correction') continue
    const records = endedAt === undefined && children && jobs ? await readJobs(jobs, children) : undefined
    const unfinished = [...(records?.values() ?? [])].filter((job) => job && isUnfinished(job))
    const wait = children
      ? `waits for ${String(unfinished.length)} of ${String(children.length)} child jobs`
      : `sleeps until ${new Date(dueAt ?? 0).toISOString()}`
    const open = kind === 'step' ? 'failed' : state === 'succeeded' ? 'abandoned' : wait
    summaries.push(
      definedOptions<StepSummary>({
        name,
        kind,
        startedAt: new Date(startedAt),
        endedAt: endedAt === undefined ? endedAt : new Date(endedAt),
        text: endedAt === undefined ? open : 'finished',
        waitsFor: unfinished[0]?.id,
      }),
    )
  }
  return summaries.length === 0
    ? undefined
    : summaries.sort((a, b) => a.startedAt.getTime() - b.startedAt.getTime())
}
