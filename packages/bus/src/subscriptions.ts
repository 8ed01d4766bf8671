import { sleep, type GroupsOf, type GroupSubscription } from '@litebus/core/adapter'
import { defaultGroup, ignoredNames } from '@litebus/core/internal'
import type { BusPlan } from './plan.ts'

/**
 * Longest time for which an instance decides by the subscriptions that it has read. An instance that adds one waits as
 * long before it subscribes at the broker, so that no other instance skips its first events.
 */
const maxAgeMs = 2000

/** The subscriptions of this instance, together with those that other releases of the service have recorded. */
export interface Subscriptions {
  /** The groups that get a contract, the default one first. */
  readonly groupsOf: GroupsOf
  /** Whether the options name a contract in `ignore`. */
  readonly isIgnored: (contractName: string) => boolean
  /** Whether the recorded subscriptions have been read at least once. */
  readonly isLoaded: boolean
  /** Recorded groups that this instance does not have. */
  readonly foreignGroups: readonly string[]
  /** Reads the recorded subscriptions if they are too old. Returns a promise only then. */
  readonly refresh: () => Promise<void> | undefined
  /** Records the subscriptions of this instance. Resolves when the other instances know them. */
  record(signal: AbortSignal): Promise<void>
  /** Keeps them fresh until the signal aborts: a send in a transaction must not wait for a second connection. */
  follow(signal: AbortSignal): Promise<void>
}

/** Creates the subscriptions of one bus. */
export function createSubscriptions<TTransaction>({
  storage,
  groups,
  options,
  handled,
}: BusPlan<TTransaction>): Subscriptions {
  const { subscriptions: store } = storage
  const { clock } = options
  const own = groups.flatMap(({ name: group, handlers }) =>
    handlers.map(({ contract }) => ({ contract: contract.name, group })),
  )
  const isIgnored = ignoredNames(options.ingress?.ignore ?? options.ignore ?? [], handled)
  const isDropped = ({ contract, group }: GroupSubscription): boolean =>
    groups.find(({ name }) => name === group)?.ignores(contract) ?? isIgnored(contract)
  let byContract = indexOf(own)
  let readAt = Number.NEGATIVE_INFINITY
  let reading: Promise<void> | undefined

  const read = async (): Promise<void> => {
    const startedAt = clock.monotonic()
    const recorded = (await store?.list()) ?? []
    byContract = indexOf([...own, ...recorded.filter((subscription) => !isDropped(subscription))])
    readAt = startedAt
  }
  const readOnce = (): Promise<void> => (reading ??= read().finally(() => (reading = undefined)))
  return {
    groupsOf: (contractName) => byContract.get(contractName) ?? [],
    isIgnored,
    get isLoaded() {
      return Number.isFinite(readAt)
    },
    get foreignGroups() {
      return [...new Set([...byContract.values()].flat())].filter(
        (group) => !groups.some(({ name }) => name === group),
      )
    },
    refresh() {
      const oldest = clock.monotonic() - maxAgeMs
      if (store === undefined || readAt > oldest) return undefined
      // A read in progress may itself have begun too early.
      return readOnce().then(() => (readAt > oldest ? undefined : readOnce()))
    },
    async record(signal) {
      if (store === undefined) return
      await store.add(own)
      const recorded = await store.list()
      await store.remove(recorded.filter(isDropped))
      // A replica may have added them a moment ago. If all have one age, there is no earlier release to wait for.
      const ages = recorded.map(({ ageMs }) => ageMs)
      const youngestMs = Math.min(...ages)
      if (youngestMs < Math.min(maxAgeMs, Math.max(...ages)))
        await sleep(clock, maxAgeMs - youngestMs, signal)
      await readOnce()
    },
    async follow(signal) {
      for (;;) {
        await sleep(clock, maxAgeMs / 2, signal)
        if (signal.aborted) return
        // The worker and the relay report an unavailable store.
        await readOnce().catch(() => undefined)
      }
    },
  }
}

function indexOf(subscriptions: readonly GroupSubscription[]): ReadonlyMap<string, readonly string[]> {
  const index = new Map<string, readonly string[]>()
  for (const { contract, group } of subscriptions) {
    const groups = index.get(contract) ?? []
    if (!groups.includes(group))
      index.set(contract, group === defaultGroup ? [group, ...groups] : [...groups, group])
  }
  return index
}
