import type { Clock } from '@litebus/core'
import type { GroupSubscription, SubscriptionSnapshot, SubscriptionStore } from '@litebus/core/adapter'
import { createMemoryStreamNotes } from './stream-notes.ts'

/** Creates an empty list of subscriptions. */
export function createMemorySubscriptions(
  clock: Clock,
): SubscriptionStore & { readonly subscribersOf: (contract: string) => readonly GroupSubscription[] } {
  const rows = new Map<string, GroupSubscription & { readonly addedAt: number }>()
  const keyOf = ({ contract, group }: GroupSubscription): string => `${contract} ${group}`
  const lineages = new Map<string, GroupSubscription & { readonly lineage: string }>()
  const list = (): SubscriptionSnapshot['subscriptions'] => {
    const now = clock.monotonic()
    return [...rows.values()].map(({ addedAt, ...row }) => ({ ...row, ageMs: now - addedAt }))
  }
  return {
    streams: createMemoryStreamNotes(clock),
    subscribersOf: (contract) =>
      [...rows].filter(([, row]) => row.contract === contract).map(([key, row]) => lineages.get(key) ?? row),
    list: () => Promise.resolve(list()),
    read: () => Promise.resolve({ subscriptions: list(), lineages: [...lineages.values()] }),
    add(subscriptions) {
      const addedAt = clock.monotonic()
      for (const { contract, group, movedFrom, lineage } of subscriptions) {
        const key = keyOf({ contract, group })
        rows.set(key, { contract, group, movedFrom, addedAt: rows.get(key)?.addedAt ?? addedAt })
        if (lineage !== undefined) lineages.set(key, { contract, group, lineage })
      }
      return Promise.resolve()
    },
    remove(subscriptions) {
      for (const subscription of subscriptions) rows.delete(keyOf(subscription))
      return Promise.resolve()
    },
  }
}
