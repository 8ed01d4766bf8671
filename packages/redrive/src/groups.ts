import { createHash } from 'node:crypto'
import type { DeadLetter, DeadLetterFilter } from './dead-letter.ts'

/** Dead letters with one cause. */
export interface DeadLetterGroup {
  /** Short name, the same for the same cause in every run. */
  readonly groupId: string
  /** Name of the place that stores them. */
  readonly place: string
  /** Where their messages were consumed. */
  readonly origin: string
  /** Contract. */
  readonly contract: string
  /** Category and code of the failure. */
  readonly failure: DeadLetter['failure']
  /** How many there are. */
  readonly count: number
  /** When the oldest was dead-lettered. */
  readonly oldest?: Date
  /** When the newest was dead-lettered. */
  readonly newest?: Date
  /** Highest attempt count in the group. */
  readonly attempts: number
  /** Number of redrives that included dead letters of this group. */
  readonly redrives: number
  /** Text of the error of one of them, where a store keeps it. */
  readonly errorText?: string
}

/** The group id of a dead letter: a hash of its place, origin, contract and failure. */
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

/** Whether a dead letter matches a filter. */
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
