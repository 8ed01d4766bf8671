import type { DeadLetter, DeadLetterFilter } from './dead-letter.ts'
import { groupIdOf, groupLetters, isMeant, type DeadLetterGroup } from './groups.ts'
import type { History } from './history.ts'
import type { OpenPlace } from './place.ts'

/** What is to be redriven. */
export interface RedriveRequest extends DeadLetterFilter {
  /** Where messages go. @defaultValue where they were consumed */
  readonly target?: string
  /** Goes on with a redrive that was ended in the middle, by its id. @defaultValue a new one */
  readonly redriveId?: string
  /** Most letters that are looked at in each place. @defaultValue 10 000 */
  readonly limit?: number
  /** For a purge: where letters would go does not matter. @defaultValue false */
  readonly forPurge?: boolean
  /** A message that was redriven so often stays where it is. @defaultValue 3 */
  readonly maxRedrives?: number
}

/** A letter that stays where it is, and why. */
export interface RefusedLetter {
  /** The letter. */
  readonly letter: DeadLetter
  /** Why, and what would help. */
  readonly reason: string
}

/** Letters of one group that would move. */
export interface PlannedGroup extends DeadLetterGroup {
  /** Where they would go. */
  readonly targets: readonly string[]
}

/** What a redrive would do. Making it changes nothing but what its notes say. */
export interface RedrivePlan {
  /** Names the redrive; needed to resume it. */
  readonly redriveId: string
  /** What was asked for. */
  readonly request: RedriveRequest
  /** Groups that would move. */
  readonly groups: readonly PlannedGroup[]
  /** How many letters would move. */
  readonly count: number
  /** Letters that were meant and would not, at most the first 100. */
  readonly refused: readonly RefusedLetter[]
  /** How many those are. */
  readonly refusedCount: number
  /** Names of places with more letters than were looked at: those stay, whether they are meant or not. */
  readonly cutOff: readonly string[]
  /** What an operator should know first. */
  readonly notes: readonly string[]
}

/** Letters of one place, by whether they may move. */
export interface Selection {
  /** In the order of their place. */
  readonly chosen: readonly DeadLetter[]
  /** The others that were meant. */
  readonly refused: readonly RefusedLetter[]
}

/** Chooses from what lies in a place. */
export function selectLetters(
  open: Pick<OpenPlace, 'letters' | 'targetOf' | 'isItself'>,
  history: History,
  { request, redriveId }: { readonly request: RedriveRequest; readonly redriveId: string },
): Selection {
  const { target, forPurge = false, maxRedrives = 3 } = request
  const reasonOf = (letter: DeadLetter): string | undefined => {
    if (forPurge) return undefined
    if (letter.reference !== undefined)
      return `it was parked without its body: publish the record ${letter.reference} again, then purge this letter`
    const destination = open.targetOf(letter, target)
    if (destination === undefined) {
      return target === undefined
        ? 'nothing says where it was consumed: name a target'
        : `it cannot go to ${target}: a store makes its messages pending where they are`
    }
    if (open.isItself(destination)) return `it would come back to ${letter.place}: name another target`
    const isBack = letter.redriveId === redriveId || history.stepOf(letter.letterId, redriveId) === 'settled'
    if (isBack) return 'it came back from this redrive: a new one takes it'
    const redrives = history.redrivesOfMessage(letter.messageId, redriveId)
    return redrives >= maxRedrives
      ? `it was redriven ${String(redrives)} times before: mend its cause, or raise maxRedrives`
      : undefined
  }
  const chosen: DeadLetter[] = []
  const refused: RefusedLetter[] = []
  for (const letter of open.letters) {
    if (history.isGone(letter) || !isMeant(letter, request)) continue
    const reason = reasonOf(letter)
    if (reason === undefined) chosen.push(letter)
    else refused.push({ letter, reason })
  }
  return { chosen, refused }
}

/** Groups what would move. */
export function plannedGroups(
  chosen: readonly DeadLetter[],
  open: Pick<OpenPlace, 'targetOf'>,
  { history, target }: { readonly history: History; readonly target?: string | undefined },
): readonly PlannedGroup[] {
  const targets = new Map<string, Set<string>>()
  for (const letter of chosen) {
    const groupId = groupIdOf(letter)
    const known = targets.get(groupId) ?? new Set()
    targets.set(groupId, known.add(open.targetOf(letter, target) ?? ''))
  }
  return groupLetters(chosen, (groupId) => history.redrivesOfGroup(groupId)).map((group) => ({
    ...group,
    targets: [...(targets.get(group.groupId) ?? [])].sort(),
  }))
}
