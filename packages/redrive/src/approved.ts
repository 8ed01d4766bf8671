import type { DeadLetter } from './dead-letter.ts'
import { splitByGroup } from './groups.ts'
import { findOvertaking } from './key-order.ts'
import type { DeadLetterPlace } from './place.ts'
import type { PlannedGroup, RedrivePlan } from './plan.ts'

/** The approved dead letters of one group. */
export interface ApprovedGroup {
  readonly groupId: string
  readonly letters: readonly DeadLetter[]
  /** Number of planned dead letters of the group that no longer exist. */
  readonly missing: number
}

/** Limits the dead letters that match now to those of a plan: no more per group than it counted, and no later ones. */
export function approvedGroups(
  { groups, cutOff }: RedrivePlan,
  { name, canSearch = false }: DeadLetterPlace,
  matching: readonly DeadLetter[],
): readonly ApprovedGroup[] {
  // If a queue is longer than the limit, each read may return another part of it.
  const isRepeatable = canSearch || !cutOff.includes(name)
  const members = splitByGroup(matching)
  return inOrder(groups.filter(({ place }) => place === name)).map(({ groupId, count, newest }) => {
    const isLater = ({ deadSince }: DeadLetter): boolean => isRepeatable && Number(deadSince) > Number(newest)
    const letters = (members.get(groupId) ?? []).filter((letter) => !isLater(letter)).slice(0, count)
    return { groupId, letters, missing: count - letters.length }
  })
}

/**
 * The approved groups of a redrive. If the plan covers only part of a queue and the broker now delivers it in another
 * order, the counts per group can skip a dead letter. The later ones of its key then stay too.
 */
export function groupsToRedrive(
  plan: RedrivePlan,
  place: DeadLetterPlace,
  matching: readonly DeadLetter[],
): readonly ApprovedGroup[] {
  const groups = approvedGroups(plan, place, matching)
  const isPartial = plan.cutOff.includes(place.name) || plan.omittedCount !== undefined
  if (place.canSearch === true || !isPartial) return groups
  const approved = new Set(groups.flatMap(({ letters }) => letters))
  const overtaking = findOvertaking(matching, approved)
  return approvedGroups(
    plan,
    place,
    [...approved].filter((letter) => !overtaking.has(letter)),
  )
}

/** Puts `KEY_PARKED` groups last: their messages were parked only because an earlier one of their key was. */
function inOrder(groups: readonly PlannedGroup[]): readonly PlannedGroup[] {
  const isBehind = ({ failure }: PlannedGroup): boolean => failure.code === 'KEY_PARKED'
  return [...groups.filter((group) => !isBehind(group)), ...groups.filter(isBehind)]
}
