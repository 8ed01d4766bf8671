import type { DeadLetter } from '@litebus/redrive'
import type { Context } from './options.ts'
import { inEachStore } from './partitions/each-store.ts'

/** The warning of a redrive plan that has copies of a rerun whose ordering keys have moved on. */
export async function overtakenCopyNotes(
  context: Context,
  letters: readonly DeadLetter[],
): Promise<string[]> {
  const ids = letters.filter(({ orderingKey }) => orderingKey !== undefined).map(({ messageId }) => messageId)
  if (ids.length === 0) return []
  const counts = await inEachStore(context, ({ reads }) => reads.countOvertakenCopies(ids))
  const count = counts.reduce((sum, one) => sum + one, 0)
  return count === 0
    ? []
    : [
        `Copies of a rerun that would run after a newer message of their ordering key: ${String(count)}. If their handler overwrites data, purge them, and rerun the whole key with --again.`,
      ]
}
