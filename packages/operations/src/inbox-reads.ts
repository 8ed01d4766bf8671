/* Reads of what only the messages of an inbox have. */
import type { Axis, JobRecord, StepRecord } from '@litebus/core/adapter'
import type { Context } from './options.ts'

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
