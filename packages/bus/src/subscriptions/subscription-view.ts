/*
 * Decides which groups get a contract while several releases of a service exist.
 *
 * The ids of a group's rows derive from the lineage of its subscription: the name of the first group that had the
 * handler. A handler takes its lineage along when it moves, so the unique indexes of the inbox recognize a duplicate
 * whichever release writes it. Two subscriptions with one lineage are the same handler in two releases.
 */
import type { GroupSubscription, SubscriptionSnapshot } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'

export interface Subscription extends GroupSubscription {
  readonly lineage: string
  /** 0 until it is recorded. */
  readonly ageMs: number
}

/** The subscriptions to one contract, as one instance sees them. */
export interface ContractView {
  /** Those of this instance. */
  readonly own: readonly Subscription[]
  readonly recorded: readonly Subscription[]
  /** Those for which this instance writes rows, the default group first. */
  readonly current: readonly Subscription[]
  /** Recorded ones that this release has replaced or removed. */
  readonly obsolete: readonly Subscription[]
  /** All groups that have had the handler of a lineage. */
  groupsOf(lineage: string): readonly string[]
}

/** Whether the options end the subscription of a group. */
export type IsRemoved = (subscription: GroupSubscription) => boolean

interface Removals {
  readonly isRemoved: IsRemoved
  /** Whether it was recorded after this instance had started, by a later release or by a rollback. */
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

  /** `movedFrom` applies to a whole group, so it may also name a group that got a handler of its own later. */
  const isMove = (from: Subscription, to: Subscription): boolean =>
    to.movedFrom === from.group && !(known.has(from.group) && from.ageMs < to.ageMs)
  const isReplaced = (row: Subscription): boolean =>
    own.some((mine) => mine.lineage === row.lineage || isMove(row, mine))
  const obsolete = foreign.filter((row) => isRemoved(row) || isReplaced(row))
  // A subscription that is newer than its removal gets messages for as long as it is recorded.
  const kept = foreign.filter((row) => !isRemoved(row) || isLater(row))
  // While a handler moves, each release writes for the group in which it has the handler, and others for the new one.
  let others = kept.filter((row) => !isReplaced(row) && !own.some((mine) => isMove(mine, row)))
  for (const row of others.toSorted((a, b) => b.ageMs - a.ageMs)) {
    const rest = others.filter((other) => other !== row)
    if (rest.some((other) => other.lineage === row.lineage || isMove(row, other))) others = rest
  }
  /** Until it is recorded, a handler whose lineage has gone to another group may be an outdated copy of that one. */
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
  /** The last lineage of each group. */
  readonly known: ReadonlyMap<string, string>
}

/** Gives each handler a lineage that no other handler has. Replicas that start together arrive at the same result. */
function assignLineages(
  wanted: readonly Subscription[],
  { recorded, foreign, known }: Records,
): Subscription[] {
  const recordOf = (row: Subscription) => recorded.find(({ group }) => group === row.group)
  /** The other side of a move, or of its rollback. */
  const isPartner = (row: Subscription, other: Subscription): boolean =>
    row.movedFrom === other.group || other.movedFrom === row.group
  const partnerOf = (row: Subscription) => foreign.find((other) => isPartner(row, other))
  const priorityOf = (row: Subscription): number => recordOf(row)?.ageMs ?? (partnerOf(row) ? -1 : -2)
  /** The handler moves again before the subscription that it left last time has ended. */
  const isEarlierHome = (row: Subscription, other: Subscription): boolean =>
    other.ageMs > (partnerOf(row)?.ageMs ?? Infinity)
  /** If two processes split a handler at the same moment, both record its lineage. The first group by name keeps it. */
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
    // Group names contain no dots.
    for (let count = 1; isTaken && used.has(lineage); count += 1)
      lineage = count === 1 ? row.group : `${row.group}.${String(count)}`
    assigned.set(row, lineage)
    used.add(lineage)
  }
  return wanted.map((row) => ({ ...row, lineage: assigned.get(row) ?? row.group }))
}
