import type { StreamNotes } from '@litebus/core/adapter'

/** The start of the names under which buses record their retention. No stream can have such a name. */
export const retentionNotePrefix = 'litebus:'
/** A note expires, since the option may have been removed. */
const validMs = 30 * 86_400_000

/** `off` is 1 after `retention: false` for a whole store. That may leave the deletion to others, so it keeps their times. */
type RecordedRetention = Partial<Record<'retentionMs' | 'dedupRetentionMs' | 'off', number>>

/** What the buses of a service have recorded, by scope: `outbox`, `inbox` or `inbox:<group>`. */
export async function readRecordedRetention(
  notes: StreamNotes,
): Promise<ReadonlyMap<string, RecordedRetention>> {
  const recorded = new Map<string, RecordedRetention>()
  for (const { stream, fact, value, ageMs } of await notes.list()) {
    const scope = stream.slice(retentionNotePrefix.length)
    if (stream.startsWith(retentionNotePrefix) && ageMs < validMs)
      recorded.set(scope, { ...recorded.get(scope), [fact]: value })
  }
  return recorded
}
