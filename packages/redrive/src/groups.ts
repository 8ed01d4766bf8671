import { createHash } from 'node:crypto'
import type { DeadLetter, DeadLetterFilter } from './dead-letter.ts'

/** Dead letters with one cause. */
export interface DeadLetterGroup {
  /** Short name, the same for the same cause in every run. */
  readonly groupId: string
  /** Place where they lie. */
  readonly place: string
  /** Where their messages were consumed. */
  readonly origin: string
  /** Contract. */
  readonly contract: string
  /** Category and code of the failure. */
  readonly failure: DeadLetter['failure']
  /** How many there are. */
  readonly count: number
  /** Dead for the longest time. */
  readonly oldest?: Date
  /** Dead since last. */
  readonly newest?: Date
  /** Most attempts that one of them has had. */
  readonly attempts: number
  /** Redrives that had letters of this group. */
  readonly redrives: number
  /** Text of the error of one of them, where a store keeps it. */
  readonly errorText?: string
}

/** The group of a letter: what has one cause, in one place. */
export function groupIdOf({ place, origin, contract, failure }: DeadLetter): string {
  const cause = JSON.stringify([place, origin, contract, failure.category, failure.code])
  return createHash('sha256').update(cause).digest('hex').slice(0, 8)
}

/** Groups letters, the largest group first. `redrivesOf` tells how often a group was redriven. */
export function groupLetters(
  letters: Iterable<DeadLetter>,
  redrivesOf: (groupId: string) => number,
): readonly DeadLetterGroup[] {
  const groups = new Map<string, DeadLetterGroup>()
  for (const letter of letters) {
    const groupId = groupIdOf(letter)
    const { place, origin, contract, failure } = letter
    const known = groups.get(groupId) ?? {
      groupId,
      place,
      origin,
      contract,
      failure,
      count: 0,
      attempts: 0,
      redrives: redrivesOf(groupId),
    }
    const oldest = earlier(known.oldest, letter.deadSince)
    const newest = later(known.newest, letter.deadSince)
    const errorText = known.errorText ?? letter.errorText
    groups.set(groupId, {
      ...known,
      count: known.count + 1,
      attempts: Math.max(known.attempts, letter.attempts),
      ...(oldest === undefined ? {} : { oldest }),
      ...(newest === undefined ? {} : { newest }),
      ...(errorText === undefined ? {} : { errorText }),
    })
  }
  return [...groups.values()].sort((one, other) => other.count - one.count)
}

function earlier(one: Date | undefined, other: Date | undefined): Date | undefined {
  return one === undefined || (other !== undefined && other < one) ? other : one
}

function later(one: Date | undefined, other: Date | undefined): Date | undefined {
  return one === undefined || (other !== undefined && other > one) ? other : one
}

/** Whether a filter means a letter. */
export function isMeant(letter: DeadLetter, filter: DeadLetterFilter): boolean {
  const { places, groups, contracts, tenants, messageIds, offsets, from, before } = filter
  const { deadSince, partition, offset = -1 } = letter
  return (
    (places?.includes(letter.place) ?? true) &&
    (groups?.includes(groupIdOf(letter)) ?? true) &&
    (contracts?.includes(letter.contract) ?? true) &&
    (tenants?.includes(letter.tenantId ?? '') ?? true) &&
    (messageIds?.includes(letter.messageId) ?? true) &&
    (offsets?.some((range) => range.partition === partition && offset >= range.from && offset <= range.to) ??
      true) &&
    (from === undefined || (deadSince !== undefined && deadSince >= from)) &&
    (before === undefined || (deadSince !== undefined && deadSince < before))
  )
}
