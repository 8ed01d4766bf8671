/* A handler can send into another partition. Retention there must keep the id of that message while the handler can run again. */
import type { InboxStore } from '@litebus/core'
import type { EndedElsewhere } from '@litebus/core/adapter'
import type { BusPlan } from '../plan/plan.ts'

const idsPerRead = 1000

/** Asks the given partitions. While one of them cannot answer, no sender counts as ended. */
export function endedElsewhere<TTransaction>(others: () => readonly BusPlan<TTransaction>[]): EndedElsewhere {
  return async (senderIds, ageMs) => {
    if (senderIds.length === 0) return []
    const ended = new Set(senderIds)
    try {
      for (const { storage, options, isVacantAndDown } of others()) {
        if ((await isVacantAndDown?.()) === true) continue
        for (const id of await findActive(storage.inbox, senderIds, options.clock.now() - ageMs))
          ended.delete(id)
      }
    } catch {
      return []
    }
    return [...ended]
  }
}

async function findActive(
  inbox: Pick<InboxStore, 'jobs' | 'get'>,
  ids: readonly string[],
  since: number,
): Promise<readonly string[]> {
  const active: string[] = []
  for (let at = 0; at < ids.length; at += idsPerRead)
    for (const { id, state, movedTo } of await inbox.jobs.read(ids.slice(at, at + idsPerRead))) {
      // A message that has moved stays in its partition until the row that replaces it has ended long enough ago.
      const hasEnded = movedTo === undefined && (state === 'succeeded' || state === 'cancelled')
      if (!hasEnded || ((await inbox.get(id))?.endedAt?.getTime() ?? 0) > since) active.push(id)
    }
  return active
}
