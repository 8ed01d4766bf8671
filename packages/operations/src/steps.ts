import { definedOptions, type MessageSummary, type StepRecord } from '@litebus/core/adapter'
import { keepsWorkflowWaiting, readJobs } from '@litebus/core/internal'
import type { Context } from './options.ts'
import type { StepSummary } from './types.ts'

const maxSignals = 20

/**
 * The steps of a message, and its oldest signals that no step has received, in the order of their start and without their values.
 * Undefined if it has none.
 */
export async function stepsOf(
  { storage }: Context,
  { axis, id, state }: MessageSummary,
): Promise<StepSummary[] | undefined> {
  const { steps, jobs } = storage[axis]
  const summaries: StepSummary[] = []
  for (const step of (await steps?.read(id)) ?? []) {
    const { name, kind, startedAt, endedAt, children } = step
    if (kind === 'correction') continue
    const records = endedAt === undefined && children && jobs ? await readJobs(jobs, children) : undefined
    const unfinished = [...(records?.values() ?? [])].filter((job) => job && keepsWorkflowWaiting(job))
    summaries.push(
      definedOptions<StepSummary>({
        name,
        kind,
        startedAt: new Date(startedAt),
        endedAt: endedAt === undefined ? endedAt : new Date(endedAt),
        text: endOf(step) ?? (state === 'succeeded' ? 'abandoned' : waitOf(step, unfinished.length)),
        waitsFor: unfinished[0]?.id,
      }),
    )
  }
  for (const { name, sentAt } of (await steps?.workflows?.readSignals(id, { limit: maxSignals })) ?? [])
    summaries.push({
      name,
      kind: 'sleep',
      startedAt: new Date(sentAt),
      text: 'a signal that no step has received',
    })
  return summaries.length === 0
    ? undefined
    : summaries.sort((a, b) => a.startedAt.getTime() - b.startedAt.getTime())
}

function endOf(step: StepRecord): string | undefined {
  const { kind, endedAt, dueAt, signals, received } = step
  if (endedAt === undefined)
    return kind === 'step' && dueAt === undefined ? (failureOf(step) ?? 'failed') : undefined
  if (signals === undefined) return 'finished'
  return received === undefined ? 'timed out' : 'received its signal'
}

function waitOf(step: StepRecord, unfinished: number): string {
  const { kind, dueAt, children, signals } = step
  const until = dueAt === undefined ? '' : ` until ${new Date(dueAt).toISOString()}`
  if (children) return `waits for ${String(unfinished)} of ${String(children.length)} child jobs${until}`
  if (signals) return `waits for the signal ${signals.join(' or ')}${until}`
  return kind === 'step' ? `${failureOf(step) ?? 'postponed'}; waits${until}` : `sleeps${until}`
}

function failureOf({ attempts, failureCode }: StepRecord): string | undefined {
  return failureCode && `failed with ${failureCode} at attempt ${String(attempts)}`
}
