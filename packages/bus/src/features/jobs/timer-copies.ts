import type { MessageContract } from '@litebus/core'
import type { JobStore } from '@litebus/core/adapter'
import { idOfGroupCopy, isJob } from '@litebus/core/internal'
import type { Subscriptions } from '../../subscriptions/subscriptions.ts'

/** A timer gets the id of its group's copy only when it fires. This reports the id of its receipt as moved to that copy. */
export function withTimerCopies(
  store: JobStore,
  contracts: readonly MessageContract<unknown>[],
  { groupsOf, lineageOf, refresh }: Subscriptions,
): JobStore {
  return {
    setProgress: (lease, progress) => store.setProgress(lease, progress),
    cancel: (id) => store.cancel(id),
    async read(ids) {
      const records = await store.read(ids)
      if (records.length === ids.length) return records
      await refresh()
      const lineages = new Set(
        contracts.filter(isJob).flatMap(({ name }) => groupsOf(name).map((group) => lineageOf(name, group))),
      )
      const found = new Set(records.map(({ id }) => id))
      const origins = new Map(
        ids
          .filter((id) => !found.has(id))
          .flatMap((id) => [...lineages].map((lineage) => [idOfGroupCopy(id, lineage), id])),
      )
      const copies = await store.read([...origins.keys()])
      return [
        ...records,
        ...copies.map((copy) => ({
          ...copy,
          id: origins.get(copy.id) ?? copy.id,
          movedTo: copy.id,
          wasRerun: false,
        })),
      ]
    },
  }
}
