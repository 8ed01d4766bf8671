import type { ErasureCounts, ErasureTrail, WorkErasure, WorkStore } from '@litebus/core/adapter'
import type { FanOut } from './fan-out.ts'
import { added } from './merge.ts'

/** What decides whether data is gone, or a key can be destroyed. A part of the answer would mislead, so each call needs all partitions. */
export function combineErasure(stores: FanOut<WorkStore>): WorkErasure & Pick<WorkStore, 'keyUses'> {
  const each = (): Promise<WorkStore[]> => stores.all((store) => Promise.resolve(store))
  return {
    countErasable: async (selection) => total(await stores.all((store) => store.countErasable(selection))),
    erase: async (erasure, note) => total(await stores.all((store) => store.erase(erasure, note))),
    trailOf: (selection, maxIds) => followAcross(stores, selection, maxIds),
    sampledColumns: async () =>
      (
        await stores.all(async (store, name) =>
          ((await store.sampledColumns?.()) ?? []).map((column) => `${column} in partition ${name}`),
        )
      ).flat(),
    async *sagasChangedBy(ids) {
      for (const store of await each()) yield* store.sagasChangedBy(ids)
    },
    async *keyUses() {
      for (const store of await each()) yield* store.keyUses()
    },
  }
}

function total(counts: readonly ErasureCounts[]): ErasureCounts {
  return counts.reduce((a, b) => added(a, b, Object.keys(b) as (keyof ErasureCounts)[]))
}

/** A handler can send to another tenant, so each partition continues from the ids that the others have found. */
async function followAcross(
  stores: FanOut<WorkStore>,
  ...[selection, maxIds]: Parameters<WorkStore['trailOf']>
): Promise<ErasureTrail | undefined> {
  const ids = new Set<string>()
  const published = new Set<string>()
  let from: readonly string[] | undefined
  do {
    const found: string[] = []
    for (const trail of await stores.all((store) => store.trailOf(selection, maxIds, from))) {
      if (trail === undefined) return undefined
      for (const id of trail.ids) if (ids.size < ids.add(id).size) found.push(id)
      for (const id of trail.published) published.add(id)
    }
    if (ids.size > maxIds) return undefined
    from = found
  } while (from.length > 0)
  return { ids, published: [...published] }
}
