import { requestDefaults, type RedriveRequest } from './arguments.ts'
import { isCancelled, leavesCancelled, leavesSkipped } from './cancelled.ts'
import type { DeadLetter } from './dead-letter.ts'
import { matchesFilter, splitByGroup, summarize, type DeadLetterGroup } from './groups.ts'
import type { History } from './history.ts'
import { restoreKeyOrder } from './key-order.ts'
import type { OpenPlace } from './place.ts'

/** A letter that stays where it is, and why. */
export interface RefusedLetter {
  /** The letter. */
  readonly letter: DeadLetter
  /** Why, for programs. With `parent`, only `alone` would move it. */
  readonly code: 'noBody' | 'noTarget' | 'failedAgain' | 'redrivenOften' | 'parent'
  /** Why, and what would help. */
  readonly reason: string
}

/** Letters of one group that would move. */
export interface PlannedGroup extends DeadLetterGroup {
  /** Where they would go. */
  readonly targets: readonly string[]
}

/** What a redrive would do. Planning has no side effects other than those listed in `notes`. */
export interface RedrivePlan {
  /** Names the redrive; needed to resume it. */
  readonly redriveId: string
  /** What was asked for. */
  readonly request: RedriveRequest
  /** Groups that would move. */
  readonly groups: readonly PlannedGroup[]
  /** How many letters would move. */
  readonly count: number
  /** Parents and child jobs that change with them; absent if there are none. */
  readonly relatives?: number
  /** How many of the `relatives` are dead letters that move too, and that the audit counts; absent if there are none. */
  readonly revivedRelatives?: number
  /** Dead letters that match the filter but would not move; at most the first 100. */
  readonly refused: readonly RefusedLetter[]
  /** Total number of refused dead letters. */
  readonly refusedCount: number
  /** Their numbers by code. */
  readonly refusedCounts: Readonly<Partial<Record<RefusedLetter['code'], number>>>
  /** Dead letters that would overtake an earlier one of their ordering key; absent if there are none. */
  readonly overtakingCount?: number
  /** Dead letters that were read and may move, but exceed `maxCount`; absent if there are none. */
  readonly omittedCount?: number
  /** Messages that an operator has cancelled, and that stay since no id or cause selects them; absent if there are none. */
  readonly cancelledCount?: number
  /** Dead letters that an operator has skipped, and that stay since no id selects them; absent if there are none. */
  readonly skippedCount?: number
  /** Those of the requested `messageIds` that select none of the dead letters which were read; absent if there are none. */
  readonly unmatchedIds?: readonly string[]
  /** Names of places that have, or may have, more dead letters than were read. The unread ones stay, even if they match the filter. */
  readonly cutOff: readonly string[]
  /** The places in `cutOff` that only may have more, since they show one dead letter of each ordering key at a time; absent if there are none. */
  readonly uncertain?: readonly string[]
  /** What an operator should know first. */
  readonly notes: readonly string[]
}

/** Letters of one place, by whether they may move. */
export interface Selection {
  /** In the order in which they move. */
  readonly chosen: readonly DeadLetter[]
  /** Dead letters that match the filter but may not move. */
  readonly refused: readonly RefusedLetter[]
  /** Number of matching messages that stay cancelled. */
  readonly cancelled: number
  /** Number of matching dead letters that stay skipped. */
  readonly skipped: number
  /** All that match, whether they may move or not. */
  readonly matching: readonly DeadLetter[]
}

/** The dead letters that are still in a place, in the order in which a redrive moves those of one key. */
export function presentLetters(
  { letters }: Pick<OpenPlace, 'letters'>,
  history: History,
): readonly DeadLetter[] {
  return restoreKeyOrder(
    letters.filter((letter) => !history.isGone(letter)),
    ({ messageId }) => history.redrivesOfMessage(messageId),
  )
}

/** Splits the matching dead letters of a place into chosen and refused ones. */
export async function selectLetters(
  open: Pick<OpenPlace, 'letters' | 'targetOf' | 'isItself' | 'relatives' | 'skippedOf' | 'takesCancelled'>,
  history: History,
  { request, redriveId }: { readonly request: RedriveRequest; readonly redriveId: string },
): Promise<Selection> {
  const { target, forPurge = requestDefaults.forPurge, maxRedrives = requestDefaults.maxRedrives } = request
  const refusals =
    forPurge || request.alone === true ? undefined : await open.relatives?.refusals(open.letters)
  const refusalOf = (letter: DeadLetter): [code: RefusedLetter['code'], reason: string] | undefined => {
    if (forPurge) return undefined
    if (letter.reference !== undefined)
      return [
        'noBody',
        `it was parked without its body: publish the record ${letter.reference} again, then purge this letter`,
      ]
    const destination = open.targetOf(letter, target)
    if (destination === undefined)
      return [
        'noTarget',
        target === undefined
          ? 'its origin is unknown: name a target'
          : `it cannot go to ${target}: a store can only requeue its messages in place`,
      ]
    if (open.isItself(destination))
      return ['noTarget', `it would come back to ${letter.place}: name another target`]
    const isBack = letter.redriveId === redriveId || history.stepOf(letter.letterId, redriveId) === 'settled'
    if (isBack) return ['failedAgain', 'it failed again after this redrive: start a new redrive for it']
    const redrives = history.redrivesOfMessage(letter.messageId, redriveId)
    if (redrives >= maxRedrives)
      return [
        'redrivenOften',
        `it was redriven ${redrives === 1 ? 'once' : `${String(redrives)} times`} before: fix the cause, then raise maxRedrives`,
      ]
    const ofParent = refusals?.get(letter.messageId)
    return ofParent === undefined ? undefined : ['parent', ofParent]
  }
  const chosen: DeadLetter[] = []
  const refused: RefusedLetter[] = []
  const matching = presentLetters(open, history).filter((letter) => matchesFilter(letter, request))
  const skippedIds = leavesSkipped(request) ? await open.skippedOf?.(matching) : undefined
  let [cancelled, skipped] = [0, 0]
  for (const letter of matching) {
    const refusal = refusalOf(letter)
    if (isCancelled(letter) && leavesCancelled(request) && open.takesCancelled !== true) cancelled += 1
    else if (skippedIds?.has(letter.messageId) === true) skipped += 1
    else if (refusal === undefined) chosen.push(letter)
    else refused.push({ letter, code: refusal[0], reason: refusal[1] })
  }
  return { chosen, refused, cancelled, skipped, matching }
}

/** Groups what would move. */
export function plannedGroups(
  chosen: readonly DeadLetter[],
  open: Pick<OpenPlace, 'targetOf'>,
  { history, target }: { readonly history: History; readonly target?: string | undefined },
): readonly PlannedGroup[] {
  return [...splitByGroup(chosen)].map(([groupId, members]) => ({
    ...summarize(members, history.redrivesOfGroup(groupId)),
    targets: [...new Set(members.map((letter) => open.targetOf(letter, target) ?? ''))].sort(),
  }))
}
