/* Reads of messages by id, and of what only those of an inbox have. */
import type { Axis, JobRecord, OutputEntry, StepRecord, WorkItem } from '@litebus/core/adapter'
import { portionsOf } from '@litebus/processing/internal'
import type { Context } from './options.ts'
import { collect } from './partitions/merge.ts'
import type { MessagePayload } from './types.ts'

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

const shownBytes = 256 * 1024

/** Reads and decrypts the newest part of a job's output. */
export async function readOutput(
  { storage, cipher }: Context,
  id: string,
): Promise<Pick<MessagePayload, 'output' | 'decryptionError'>> {
  let newest: readonly OutputEntry[] = []
  let isCut = false
  for (let after = 0, hasMore = true; hasMore;) {
    const [page] = await storage.inbox.output.read([{ id, after }], { maxEntries: 5000, maxBytes: 2 ** 20 })
    const entries = [...newest, ...(page?.entries ?? [])]
    let bytes = 0
    // The entry that passes the limit is kept whole.
    const first = entries.findLastIndex(({ size }) => (bytes += size) >= shownBytes)
    newest = entries.slice(Math.max(0, first))
    isCut ||= first > 0
    after = entries.at(-1)?.position ?? after
    hasMore = page?.hasMore === true
  }
  const batches = new Map<string, string[]>()
  try {
    for (const { step, value } of newest)
      if (value !== undefined)
        batches.getOrInsert(step, []).push((await cipher.decryptText('output', value)).slice(1, -1))
  } catch (error) {
    return { decryptionError: (error as Error).message }
  }
  // An entry without values stands for a gap.
  const steps = [...batches].map(([step, values]) => ({
    step,
    values: `[${values.filter(Boolean).join()}]`,
    ...(values.includes('') && { hasGap: true as const }),
  }))
  return { output: { steps, hasMore: isCut } }
}
