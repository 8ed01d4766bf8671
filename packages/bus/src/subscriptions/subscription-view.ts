/*
 * Decides which handler groups get the messages of a contract while several releases of a service exist.
 *
 * Each subscription has a lineage: the name of the first group that had its handler. The ids of a group's inbox rows
 * are derived from the lineage, and a handler keeps its lineage when it moves to another group.
 *
 * Example: a handler moves from `default` to `mail`. The old release stores a message for `default`, and the new
 * release stores the same message for `mail`. Both subscriptions have the lineage `default`, so both rows get the
 * same id, and the unique indexes of the inbox recognize the duplicate.
 *
 * Two subscriptions with the same lineage therefore stand for the same handler in two releases.
 */
import type { GroupSubscription, SubscriptionSnapshot } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'

export interface Subscription extends GroupSubscription {
  readonly lineage: string
  /** Milliseconds since the subscription was recorded in the storage, or 0 if it is not recorded yet. */
  readonly ageMs: number
}

/** The subscriptions to one contract, as one instance sees them. */
export interface ContractView {
  /** The subscriptions of this instance's own handlers. */
  readonly own: readonly Subscription[]
  readonly recorded: readonly Subscription[]
  /** The subscriptions for which this instance stores a copy of each message, the default group first. */
  readonly current: readonly Subscription[]
  /** The recorded subscriptions that this release has replaced or removed. */
  readonly obsolete: readonly Subscription[]
  /** Returns all groups that a handler has been in. `lineage` identifies the handler by the name of its first group. */
  groupsOf(lineage: string): readonly string[]
}

/** Returns true if the bus is configured to end this subscription, for example with `removed` or `ignore`. */
export type IsRemoved = (subscription: GroupSubscription) => boolean

interface Removals {
  readonly isRemoved: IsRemoved
  /** Whether a subscription was recorded after this instance had started, by a later release or by a rollback. */
  readonly isLater: (subscription: GroupSubscription) => boolean
}

/** Returns the view of each contract that is or was subscribed. */
export function viewsOf(
  handlers: readonly GroupSubscription[],
  { subscriptions, lineages }: SubscriptionSnapshot,
  removals: Removals,
): ReadonlyMap<string, ContractView> {
  const [own, recorded, known] = [byContract(handlers), byContract(subscriptions), byContract(lineages ?? [])]
  return new Map(
    [...new Set([...own.keys(), ...recorded.keys(), ...known.keys()])].map((contract) => {
      const snapshot = {
        subscriptions: recorded.get(contract) ?? [],
        lineages: lineages && (known.get(contract) ?? []),
      }
      return [contract, viewOf(own.get(contract) ?? [], snapshot, removals)]
    }),
  )
}

function byContract<Row extends GroupSubscription>(rows: readonly Row[]): Map<string, Row[]> {
  const index = new Map<string, Row[]>()
  for (const row of rows) index.set(row.contract, [...(index.get(row.contract) ?? []), row])
  return index
}

function viewOf(
  handlers: readonly GroupSubscription[],
  { subscriptions, lineages }: SubscriptionSnapshot,
  { isRemoved, isLater }: Removals,
): ContractView {
  const known = new Map(lineages?.map(({ group, lineage }) => [group, lineage]))
  const withLineage = (row: GroupSubscription): Subscription => ({
    ...row,
    lineage: known.get(row.group) ?? row.group,
    ageMs: subscriptions.find(({ group }) => group === row.group)?.ageMs ?? 0,
  })
  const recorded = subscriptions.map(withLineage)
  const foreign = recorded.filter((row) => !handlers.some(({ group }) => group === row.group))
  const wanted = handlers.map(withLineage)
  const own = lineages === undefined ? wanted : assignLineages(wanted, { recorded, foreign, known })

  /**
   * Whether a handler has moved from the subscription `from` to the subscription `to`.
   *
   * The option `movedFrom` alone does not prove that, because it is set for a whole group and can stay in place after
   * the move. If the former group later gets a new handler for the same contract, that new subscription must not
   * count as moved. So the result is false if `from` was recorded after `to`.
   */
  const isMove = (from: Subscription, to: Subscription): boolean =>
    to.movedFrom === from.group && !(known.has(from.group) && from.ageMs < to.ageMs)
  const isReplaced = (row: Subscription): boolean =>
    own.some((mine) => mine.lineage === row.lineage || isMove(row, mine))
  const obsolete = foreign.filter((row) => isRemoved(row) || isReplaced(row))
  // If this instance is configured to end a subscription, it stores no more messages for that subscription. The
  // exception is a subscription that was recorded after this instance started. Another release wants that one, so it
  // gets messages for as long as it is recorded.
  const kept = foreign.filter((row) => !isRemoved(row) || isLater(row))
  // While a handler moves, both its old and its new group are subscribed, but each message must be stored for only
  // one of the two groups. There are two cases:
  // - This instance has the handler. It then stores the message for the group in which it has the handler. The filter
  //   on the next line drops the other group.
  // - This instance does not have the handler. It then stores the message for the new group. The loop after the
  //   filter drops the older subscription.
  let others = kept.filter((row) => !isReplaced(row) && !own.some((mine) => isMove(mine, row)))
  for (const row of others.toSorted((a, b) => b.ageMs - a.ageMs)) {
    const rest = others.filter((other) => other !== row)
    if (rest.some((other) => other.lineage === row.lineage || isMove(row, other))) others = rest
  }
  /**
   * Whether the handler of `row`, one of this instance's own subscriptions, may have moved to another group in a later
   * release. While this is true, this instance stores no messages for `row`.
   *
   * A handler keeps its lineage (the name of its first group) when it moves. So the result is true if all of these
   * hold:
   * - The storage currently has no subscription for the group of `row`.
   * - Another group is subscribed with the lineage that was last recorded for `row`. This suggests that the handler
   *   is now in that other group.
   * - No subscription in `foreign` (those without a handler in this instance) has `row.lineage`. This is the lineage
   *   that this instance has assigned to `row`, which can differ from the recorded one. A match would mean that this
   *   instance is taking the handler over, as after a deployment is rolled back.
   */
  const isOutdated = (row: Subscription): boolean =>
    !recorded.some(({ group }) => group === row.group) &&
    others.some(({ lineage }) => lineage === withLineage(row).lineage) &&
    !foreign.some(({ lineage }) => lineage === row.lineage)
  return {
    own,
    recorded,
    obsolete,
    current: [...own.filter((row) => !isOutdated(row)), ...others].sort(
      (a, b) => Number(b.group === defaultGroup) - Number(a.group === defaultGroup),
    ),
    groupsOf: (lineage) =>
      [...new Set([lineage, ...known.keys()])].filter(
        (group) => !group.includes('.') && (known.get(group) ?? group) === lineage,
      ),
  }
}

interface Records {
  readonly recorded: readonly Subscription[]
  /** The recorded subscriptions without a handler in this instance. */
  readonly foreign: readonly Subscription[]
  /**
   * The lineage that was most recently recorded for each group. A lineage is the name of the first group that had the
   * handler.
   */
  readonly known: ReadonlyMap<string, string>
}

/**
 * Gives each handler a lineage that no other handler has. A lineage is the name from which the ids of the handler's
 * inbox rows are derived, normally the name of its first group. The choice is deterministic, so instances of one
 * release that start at the same time assign the same lineages.
 */
function assignLineages(
  wanted: readonly Subscription[],
  { recorded, foreign, known }: Records,
): Subscription[] {
  const recordOf = (row: Subscription) => recorded.find(({ group }) => group === row.group)
  /**
   * Whether one of the two subscriptions names the other's group in `movedFrom`. Both directions count, because a
   * rollback moves the handler back.
   */
  const isPartner = (row: Subscription, other: Subscription): boolean =>
    row.movedFrom === other.group || other.movedFrom === row.group
  const partnerOf = (row: Subscription) => foreign.find((other) => isPartner(row, other))
  const priorityOf = (row: Subscription): number => recordOf(row)?.ageMs ?? (partnerOf(row) ? -1 : -2)
  /**
   * Whether `other` belongs to an earlier group of the handler of `row`. That is assumed if `other` is older than the
   * subscription from which the handler has moved. For example, after moves from group A to B to C, C's `movedFrom`
   * names only B. A is recognized because its subscription is older than B's.
   */
  const isEarlierHome = (row: Subscription, other: Subscription): boolean =>
    other.ageMs > (partnerOf(row)?.ageMs ?? Infinity)
  /**
   * Returns true if this instance's subscription `row` must take a new lineage, because the recorded subscription
   * `other` keeps the one that both want. A lineage is the name from which the ids of a handler's inbox rows are
   * derived, so two different handlers must not share one.
   *
   * If `row` is not recorded yet, it takes a new lineage, except when `other` is the same handler in another group.
   *
   * A recorded `row` changes its lineage only if two processes recorded the same lineage at once, without seeing each
   * other. For example, the groups `mail` and `sms` both have `movedFrom: 'default'`, and were both recorded with the
   * lineage `default`. `mail` keeps it because its name sorts first, and `sms` takes a new one.
   */
  const yieldsTo = (row: Subscription, other: Subscription): boolean =>
    recordOf(row) === undefined
      ? !isPartner(row, other) && !isEarlierHome(row, other)
      : row.movedFrom !== undefined && row.movedFrom === other.movedFrom && other.group < row.group
  const used = new Set([...known.values(), ...recorded.map(({ lineage }) => lineage)])
  const assigned = new Map<Subscription, string>()
  for (const row of wanted.toSorted(
    (a, b) => priorityOf(b) - priorityOf(a) || (a.group < b.group ? -1 : 1),
  )) {
    let { lineage } = recordOf(row) ?? partnerOf(row) ?? row
    const isTaken =
      [...assigned.values()].includes(lineage) ||
      foreign.some((other) => other.lineage === lineage && yieldsTo(row, other))
    // A lineage is the name from which the ids of a handler's inbox rows are derived, normally the handler's first
    // group. If another handler already uses it, the loop tries the name of this handler's current group, such as
    // `mail`, and then `mail.2`, `mail.3` and so on. Group names contain no dots, so a numbered lineage cannot equal
    // the name of another group.
    for (let count = 1; isTaken && used.has(lineage); count += 1)
      lineage = count === 1 ? row.group : `${row.group}.${String(count)}`
    assigned.set(row, lineage)
    used.add(lineage)
  }
  return wanted.map((row) => ({ ...row, lineage: assigned.get(row) ?? row.group }))
}
