import type { RedriveAudit, RedriveRecord } from '@litebus/core/adapter'
import type { Clock } from '@litebus/core'
import type { OpenPlace } from './place.ts'

/** The outcome of a `settled` record that a resumed redrive wrote because the dead letter was no longer there. */
export const inferred = 'INFERRED'

/** The last record of each dead letter that a redrive has started, and that no redrive or purge has finished. */
export async function unfinishedRecords(
  audit: RedriveAudit,
  redrive: { readonly place: string; readonly redriveId: string },
): Promise<readonly RedriveRecord[]> {
  const unfinished = new Map<string, RedriveRecord>()
  for await (const record of audit.read(redrive)) {
    if (record.step === 'intended' || record.step === 'published') unfinished.set(record.letterId, record)
    else unfinished.delete(record.letterId)
  }
  if (unfinished.size === 0) return []
  const messageIds = [...unfinished.values()].map(({ messageId }) => messageId)
  const settledSince = new Set<string>()
  for await (const { redriveId, letterId, step } of audit.read({ place: redrive.place, messageIds })) {
    if (redriveId === redrive.redriveId) settledSince.delete(letterId)
    else if (step === 'settled') settledSince.add(letterId)
  }
  return [...unfinished.values()].filter(({ letterId }) => !settledSince.has(letterId))
}

/** Writes the `settled` records that are missing because a process ended between a move and its audit. */
export async function completeAudit(
  unfinished: readonly RedriveRecord[],
  { open, audit, clock }: { readonly open: OpenPlace; readonly audit: RedriveAudit; readonly clock: Clock },
): Promise<void> {
  // A redrive removes a dead letter from a broker only after it has recorded the confirm.
  const candidates = unfinished.filter(({ step }) => step === 'published' || open.settlesOnPublish === true)
  const removed = new Set(await open.removedOf?.(candidates.map(({ letterId }) => letterId)))
  if (removed.size === 0) return
  const at = new Date(clock.now())
  await audit.append(
    candidates
      .filter(({ letterId }) => removed.has(letterId))
      .map((record) => ({ ...record, at, step: 'settled', outcome: inferred })),
  )
}
