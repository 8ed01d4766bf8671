import type { GroupSubscription, SubscriptionStore } from '@litebus/core/adapter'

/** Creates an empty list of subscriptions. */
export function createMemorySubscriptions(): SubscriptionStore {
  const rows = new Map<string, GroupSubscription>()
  const keyOf = ({ contract, group }: GroupSubscription): string => `${contract} ${group}`
  return {
    list: () => Promise.resolve([...rows.values()]),
    add(subscriptions) {
      for (const subscription of subscriptions) rows.set(keyOf(subscription), subscription)
      return Promise.resolve()
    },
    remove(subscriptions) {
      for (const subscription of subscriptions) rows.delete(keyOf(subscription))
      return Promise.resolve()
    },
  }
}
