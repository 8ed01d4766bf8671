/* Reads of messages by id, and of what only those of an inbox have. */
import type { Axis, JobRecord, StepRecord, WorkItem } from '@litebus/core/adapter'
import { portionsOf } from '@litebus/processing/internal'
import type { Context } from './options.ts'
import { collect } from './partitions/merge.ts'

/** The messages with some ids, however many there are. */
export async function itemsOf({ work }: Context, axis: Axis, ids: readonly string[]): Promise<WorkItem[]> {
  const items: WorkItem[] = []
  for (const some of portionsOf(ids))
    items.push(...collect(await work.browse(axis, { ids: some }, { limit: some.length }), 'item'))
  return items
}

/** The stored steps of a message. */
export async function readStepRecords(
  { storage }: Context,
  axis: Axis,
  id: string,
): Promise<readonly StepRecord[]> {
  return axis === 'inbox' ? storage.inbox.steps.read(id) : []
}

/** The course of a message as a job. */
export async function readJobRecord(
  { storage }: Context,
  axis: Axis,
  id: string,
): Promise<JobRecord | undefined> {
  return axis === 'inbox' ? (await storage.inbox.jobs.read([id]))[0] : undefined
}
