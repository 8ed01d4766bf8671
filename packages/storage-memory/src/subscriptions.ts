import type { Clock } from '@litebus/core'
import type { GroupSubscription, SubscriptionStore } from '@litebus/core/adapter'

/** Creates an empty list of subscriptions. */
export function createMemorySubscriptions(clock: Clock): SubscriptionStore {
  const rows = new Map<string, GroupSubscription & { readonly addedAt: number }>()
  const keyOf = ({ contract, group }: GroupSubscription): string => `${contract} ${group}`
  return {
    list() {
      const now = clock.monotonic()
      return Promise.resolve(
        [...rows.values()].map(({ addedAt, ...row }) => ({ ...row, ageMs: now - addedAt })),
      )
    },
    add(subscriptions) {
      const addedAt = clock.monotonic()
      for (const row of subscriptions)
        rows.set(keyOf(row), { ...row, addedAt: rows.get(keyOf(row))?.addedAt ?? addedAt })
      return Promise.resolve()
    },
    remove(subscriptions) {
      for (const subscription of subscriptions) rows.delete(keyOf(subscription))
      return Promise.resolve()
    },
  }
}
