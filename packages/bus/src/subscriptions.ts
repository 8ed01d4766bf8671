import { isolateLogger, sleep, type GroupsOf, type GroupSubscription } from '@litebus/core/adapter'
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
  /** The groups to which a stored message goes if its own group has no handler for it. */
  forwardsOf(group: string, contractName: string): readonly string[]
  /** Whether the options name a contract in `ignore`. */
  readonly isIgnored: (contractName: string) => boolean
  /** Whether the recorded subscriptions have been read at least once. */
  readonly isLoaded: boolean
  /** Recorded groups that this instance does not have. */
  readonly foreignGroups: readonly string[]
  /** Reads the recorded subscriptions if they are too old. Returns a promise only then. */
  readonly refresh: () => Promise<void> | undefined
  /** Records the subscriptions of this instance. Resolves when the other instances know them. */
  record(signal: AbortSignal, hasPeers: () => Promise<boolean>): Promise<void>
  /** Only adds them, once. */
  add(): Promise<void>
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
  const handles = (group: string | undefined, contractName: string): boolean =>
    groups.some(
      ({ name, handlers }) =>
        name === group && handlers.some(({ contract }) => contract.name === contractName),
    )
  const own: GroupSubscription[] = groups.flatMap(({ name: group, handlers, movedFrom }) =>
    handlers.map(({ contract: { name } }) => ({
      contract: name,
      group,
      movedFrom: handles(movedFrom, name) ? undefined : movedFrom,
    })),
  )
  const isIgnored = ignoredNames(options.ingress?.ignore ?? options.ignore ?? [], handled)
  const isDropped = ({ contract, group }: GroupSubscription): boolean =>
    movesOf(own, group, contract).length > 0 ||
    (groups.find(({ name }) => name === group)?.ignores(contract) ?? isIgnored(contract))
  /** While a handler moves, each release writes only for the group in which it has the handler, so a message runs once. */
  const isOtherSideOfMove = (
    { contract, group, movedFrom }: GroupSubscription,
    recorded: readonly GroupSubscription[],
  ): boolean => handles(movedFrom, contract) || movesOf(recorded, group, contract).length > 0
  const warnOfOrphans = (recorded: readonly GroupSubscription[]): void => {
    for (const { contract, group } of recorded) {
      const here = own.find((row) => row.contract === contract)
      if (
        here === undefined ||
        handles(group, contract) ||
        byContract.get(contract)?.includes(group) !== true
      )
        continue
      isolateLogger(options.logger).warn(
        `another group also gets this contract, but has no handler here: if the handler has moved, set groups: { '${here.group}': { movedFrom: '${group}' } }`,
        { contractName: contract, group },
      )
    }
  }
  let isAdded = own.length === 0
  const add = async (): Promise<void> => {
    if (!isAdded) await store?.add(own)
    isAdded = true
  }
  let byContract = indexOf(own)
  let readAt = Number.NEGATIVE_INFINITY
  let reading: Promise<void> | undefined

  const read = async (): Promise<void> => {
    const startedAt = clock.monotonic()
    const recorded = (await store?.list()) ?? []
    byContract = indexOf([
      ...own,
      ...recorded.filter((row) => !isDropped(row) && !isOtherSideOfMove(row, recorded)),
    ])
    readAt = startedAt
  }
  const readOnce = (): Promise<void> => (reading ??= read().finally(() => (reading = undefined)))
  return {
    groupsOf: (contractName) => byContract.get(contractName) ?? [],
    forwardsOf(group, contract) {
      const moves = movesOf(own, group, contract)
      const current = byContract.get(contract) ?? []
      return moves.length > 0 || group !== defaultGroup || current.includes(group) ? moves : current
    },
    isIgnored,
    add,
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
    async record(signal, hasPeers) {
      if (store === undefined) return
      await add()
      const recorded = await store.list()
      await store.remove(recorded.filter(isDropped))
      // A replica may have added them a moment ago.
      const youngestMs = Math.min(...recorded.map(({ ageMs }) => ageMs))
      if (own.length > 0 && youngestMs < maxAgeMs && (await hasPeers()))
        await sleep(clock, maxAgeMs - youngestMs, signal)
      await readOnce()
      warnOfOrphans(recorded)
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

function movesOf(rows: readonly GroupSubscription[], from: string, contract: string): string[] {
  return [
    ...new Set(
      rows.filter((row) => row.contract === contract && row.movedFrom === from).map(({ group }) => group),
    ),
  ]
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
