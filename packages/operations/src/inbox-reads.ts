/* Reads of what only the messages of an inbox have. */
import type { Axis, JobRecord, StepRecord } from '@litebus/core/adapter'
import type { Context } from './options.ts'
import type { MessagePayload } from './types.ts'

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

/** Reads and decrypts the start of a job's output. */
export async function readOutput(
  { storage, cipher }: Context,
  id: string,
): Promise<Pick<MessagePayload, 'output' | 'decryptionError'>> {
  const [page] = await storage.inbox.output.read([{ id, after: 0 }], {
    maxEntries: 5000,
    maxBytes: 256 * 1024,
  })
  const batches = new Map<string, string[]>()
  try {
    for (const { step, value } of page?.entries ?? []) {
      if (value === undefined) continue
      const ofStep = batches.get(step) ?? []
      ofStep.push((await cipher.decryptText('output', value)).slice(1, -1))
      batches.set(step, ofStep)
    }
  } catch (error) {
    return { decryptionError: (error as Error).message }
  }
  const steps = [...batches].map(([step, values]) => ({ step, values: `[${values.join()}]` }))
  return { output: { steps, hasMore: page?.hasMore === true } }
}
