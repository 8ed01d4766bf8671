import {
  sleep,
  type GroupsOf,
  type GroupSubscription,
  type ServiceInstance,
  type SubscriptionSnapshot,
} from '@litebus/core/adapter'
import { isolateLogger, ignoredNames } from '@litebus/core/internal'
import { tickMs, type Task } from '../background/tasks.ts'
import type { BusPlan } from '../plan/plan.ts'
import { viewsOf, type ContractView, type IsRemoved, type Subscription } from './subscription-view.ts'

/**
 * How long an instance may cache the subscriptions that it has read from the storage.
 *
 * An instance that records a new subscription in the storage waits this long before it subscribes at the broker.
 * Without that wait, the first events could reach another instance whose cache does not have the subscription yet.
 * That instance would not store them for the subscribing group.
 */
const maxAgeMs = 2000

/** Registers this instance, and returns the other live instances. */
type FindPeers = () => Promise<readonly ServiceInstance[]>

/**
 * The subscriptions of this instance, together with those that other deployed versions of the service have
 * recorded.
 */
export interface Subscriptions {
  /** The subscriptions of each contract, by the contract's name. */
  readonly views: ReadonlyMap<string, ContractView>
  /** The groups that get a contract, the default one first. */
  readonly groupsOf: GroupsOf
  /**
   * Returns the lineage of a group's subscription, that is, the group name from which the ids of its inbox
   * rows are derived. If the handler has moved between groups, this is the name of its original group, so
   * that the ids stay the same.
   */
  readonly lineageOf: (contractName: string, group: string) => string
  readonly isRemoved: IsRemoved
  /** Whether deliveries of a contract are acked without being stored. */
  readonly isIgnored: (contractName: string) => boolean
  /** Whether the recorded subscriptions have been read at least once. */
  readonly isLoaded: boolean
  /** Recorded groups that this instance does not have. */
  readonly foreignGroups: readonly string[]
  /**
   * Reads the recorded subscriptions if the last read is too old, and otherwise returns undefined. A caller
   * that is in a transaction passes that transaction, because waiting for a second connection could exhaust
   * the pool.
   */
  readonly refresh: (transaction?: unknown) => Promise<void> | undefined
  /** Records the subscriptions of this instance. Resolves when the other instances know them. */
  record(signal: AbortSignal, findPeers: FindPeers): Promise<void>
  /**
   * Records the subscriptions of this instance that are missing in the storage. Also removes each subscription that
   * this release has replaced or ended, provided that no live instance still has a handler for it.
   */
  reconcile(findPeers: FindPeers): Promise<void>
  /** The periodic task that reads the recorded subscriptions again. */
  readonly task: Task
}

/** The subscriptions that follow from the handlers of a bus. */
export function subscriptionsOf<TTransaction>({ groups }: BusPlan<TTransaction>): GroupSubscription[] {
  const contractsOf = new Map(
    groups.map(({ name, handlers }) => [name, new Set(handlers.map(({ contract }) => contract.name))]),
  )
  return groups.flatMap(({ name: group, movedFrom }) =>
    [...(contractsOf.get(group) ?? [])].map((contract) => ({
      contract,
      group,
      movedFrom: contractsOf.get(movedFrom ?? '')?.has(contract) === true ? undefined : movedFrom,
    })),
  )
}

/** Creates the subscriptions of one bus. */
export function createSubscriptions<TTransaction>(plan: BusPlan<TTransaction>): Subscriptions {
  const { storage, groups, options, handled } = plan
  const { subscriptions: store } = storage
  const { clock } = options
  const handlers = subscriptionsOf(plan)
  const ignore = options.ingress?.ignore ?? options.ignore ?? []
  const matchesIgnore = ignoredNames(ignore, handled)
  // The option `ignore` is a list of contracts or a predicate. Only a list ends subscriptions, because a predicate
  // might also match a contract that a later release has added. This instance would then end a subscription that the
  // later release needs.
  const isListed = (contract: string): boolean => typeof ignore !== 'function' && matchesIgnore(contract)
  const isRemoved: IsRemoved = ({ contract, group }) =>
    groups.find(({ name }) => name === group)?.unsubscribes(contract) ?? isListed(contract)

  let views = viewsOf(handlers, { subscriptions: [] }, { isRemoved, isLater: () => false })
  /**
   * The keys of the subscriptions that have existed ever since this instance first read them from the storage. Each
   * read removes the keys that are gone, and adds none. So a recorded subscription that is not in this set was added
   * after this instance started.
   */
  let inherited: ReadonlySet<string> | undefined
  const update = (found: SubscriptionSnapshot): void => {
    const keys = new Set(found.subscriptions.map(keyOf).filter((key) => inherited?.has(key) ?? true))
    inherited = keys
    views = viewsOf(handlers, found, { isRemoved, isLater: (row) => !keys.has(keyOf(row)) })
  }
  let readAt = Number.NEGATIVE_INFINITY
  let reading: Promise<void> | undefined
  const readsByTransaction = new WeakMap<object, Promise<void>>()
  let isAdded = false
  const all = (part: 'own' | 'recorded' | 'current' | 'obsolete'): Subscription[] =>
    [...views.values()].flatMap((view) => view[part])
  const currentOf = (contract: string): readonly Subscription[] => views.get(contract)?.current ?? []

  const read = async (): Promise<void> => {
    const startedAt = clock.monotonic()
    const found = await store.read()
    if (startedAt < readAt) return
    update(found)
    readAt = startedAt
  }
  const readOnce = (): Promise<void> => (reading ??= read().finally(() => (reading = undefined)))

  const reconcile = async (findPeers: FindPeers): Promise<void> => {
    await read()
    const missing = [...views.values()].flatMap(({ own, recorded }) =>
      own.filter(
        (row) => !isAdded || !recorded.some((one) => one.group === row.group && one.lineage === row.lineage),
      ),
    )
    const obsolete = all('obsolete')
    if (missing.length + obsolete.length === 0) return
    // The order matters: the subscriptions are read first, and the live instances afterwards. An instance registers
    // itself before it adds a subscription. So if a live instance has added one of the subscriptions read above, it
    // is in `peers`, and its subscription is not removed.
    const peers = await findPeers()
    const unused = obsolete.filter((row) => !peers.some((peer) => hasHandler(peer, row)))
    if (missing.length > 0) await store.add(missing)
    isAdded = true
    if (unused.length > 0) await store.remove(unused)
    await read()
  }
  const warnOfOrphans = (): void => {
    const logger = isolateLogger(options.logger)
    const unhandled: GroupSubscription[] = []
    for (const [contractName, { own, current }] of views)
      for (const { group } of current.filter((row) => !own.includes(row))) {
        if (own[0] !== undefined)
          logger.warn(
            `another group also gets this contract, but has no handler here: if the handler has moved, set groups: { '${own[0].group}': { movedFrom: '${group}' } }`,
            { contractName, group },
          )
        else if (groups[0]?.ignoresDelivery(contractName) === true)
          logger.warn(
            'another release has subscribed to this contract, so the ignore function does not apply and its messages wait: if its handler is gone for good, pass ignore as a list that names it',
            { contractName, group },
          )
        else unhandled.push({ contract: contractName, group })
      }
    // Warns if a group that runs in this instance subscribes to contracts for which it has no handler. A group with
    // no handlers at all in this instance is skipped, because it belongs to another process of the service.
    for (const { name: group } of groups.filter((one) => one.handlers.length > 0 && !options.sendOnly)) {
      const contractNames = unhandled.filter((row) => row.group === group).map(({ contract }) => contract)
      if (contractNames.length > 0)
        logger.warn(
          'this group subscribes to contracts that it neither handles nor ignores, so their messages wait for another instance, and hold their ordering keys: if a handler is gone for good, list its contract in ignore',
          { group, contractNames: contractNames.join(', ') },
        )
    }
  }
  return {
    get views() {
      return views
    },
    groupsOf: (contract) => currentOf(contract).map(({ group }) => group),
    lineageOf: (contract, group) => currentOf(contract).find((row) => row.group === group)?.lineage ?? group,
    isRemoved,
    isIgnored: (contract) => currentOf(contract).length === 0 && matchesIgnore(contract),
    get isLoaded() {
      return Number.isFinite(readAt)
    },
    get foreignGroups() {
      return [...new Set(all('current').map(({ group }) => group))].filter(
        (group) => !groups.some(({ name }) => name === group),
      )
    },
    refresh(transaction) {
      const oldest = clock.monotonic() - maxAgeMs
      if (readAt > oldest) return undefined
      // If a read is already in progress but began too long ago, another read follows it.
      const shared = readOnce().then(() => (readAt > oldest ? undefined : readOnce()))
      if (transaction === undefined) return shared
      shared.catch(() => undefined)
      const readOwn = (): Promise<void> => {
        // The snapshot of the transaction may be old, so this read does not update `readAt`, and later calls
        // read again.
        const own = store.read(transaction).then((found) => {
          if (readAt <= oldest) update(found)
        })
        // The send that has called `refresh` continues as soon as either read has finished: `own` inside its
        // transaction, or `shared` outside. Once `shared` has finished, the cached subscriptions are fresh, so later
        // sends do not wait at all. If this send kept waiting for `own`, those later sends would be stored before it,
        // which would change the order of the messages.
        return Promise.race([own, shared.catch(() => own)])
      }
      // All sends that pass the same transaction object share one read. That object may be a proxy that stands for
      // several transactions, so a read may fail in one send's transaction and still work in another's. If the shared
      // read fails, each waiting send therefore tries a read of its own.
      const handle = Object(transaction) as object
      const pending = readsByTransaction.get(handle)
      if (pending !== undefined) return pending.catch(readOwn)
      const first = readOwn().finally(() => readsByTransaction.delete(handle))
      readsByTransaction.set(handle, first)
      return first
    },
    reconcile,
    async record(signal, findPeers) {
      await reconcile(findPeers)
      // Waits until the newest subscription is `maxAgeMs` old, so that the other instances have read it. The
      // wait applies even if this instance has added nothing, because another instance of this release may
      // have added the subscriptions a moment ago.
      const youngestMs = Math.min(...all('recorded').map(({ ageMs }) => ageMs))
      if (handlers.length > 0 && youngestMs < maxAgeMs && (await findPeers()).length !== 0) {
        await sleep(clock, maxAgeMs - youngestMs, signal)
        await read()
      }
      warnOfOrphans()
    },
    task: { name: 'reading the subscriptions', everyMs: tickMs, skipsDrain: true, run: readOnce },
  }
}

function keyOf({ group, contract }: GroupSubscription): string {
  return `${group} ${contract}`
}

function hasHandler({ subscriptions, groups, handles }: ServiceInstance, row: GroupSubscription): boolean {
  return (
    subscriptions?.some(({ contract, group }) => contract === row.contract && group === row.group) ??
    (groups?.includes(row.group) === true && handles.includes(row.contract))
  )
}
