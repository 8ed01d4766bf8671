import { createHash } from 'node:crypto'
import type { ErrorCount } from '@litebus/core/adapter'
import { countErrors, defaultGroup, errorContains } from '@litebus/core/internal'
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
  /** Their handler group; absent for the default group. */
  readonly handlerGroup?: string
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
  /** An example of their most frequent error text, where a store keeps it. */
  readonly errorText?: string
  /** The five most frequent normalized error texts; absent unless there are several. */
  readonly errors?: readonly { readonly text: string; readonly count: number }[]
}

/** The group id of a dead letter: a hash of its place, origin, contract, failure and handler group. */
export function groupIdOf({
  place,
  origin,
  contract,
  failure,
  handlerGroup,
}: Pick<DeadLetter, 'place' | 'origin' | 'contract' | 'failure' | 'handlerGroup'>): string {
  // The default group adds nothing, so that ids in existing audits stay valid.
  const scope = handlerGroup === undefined ? [] : [handlerGroup]
  const cause = JSON.stringify([place, origin, contract, failure.category, failure.code, ...scope])
  return createHash('sha256').update(cause).digest('hex').slice(0, 8)
}

/** Groups letters, the largest group first. `redrivesOf` tells how often a group was redriven. */
export function groupLetters(
  letters: Iterable<DeadLetter>,
  redrivesOf: (groupId: string) => number,
): readonly DeadLetterGroup[] {
  const groups = new Map<string, DeadLetterGroup>()
  const texts = new Map<string, string[]>()
  for (const letter of letters) {
    const groupId = groupIdOf(letter)
    const { place, origin, contract, failure, handlerGroup, errorText } = letter
    const known = groups.get(groupId) ?? {
      groupId,
      place,
      origin,
      contract,
      failure,
      ...(handlerGroup === undefined ? {} : { handlerGroup }),
      count: 0,
      attempts: 0,
      redrives: redrivesOf(groupId),
    }
    const oldest = earlier(known.oldest, letter.deadSince)
    const newest = later(known.newest, letter.deadSince)
    if (!texts.has(groupId)) texts.set(groupId, [])
    if (errorText !== undefined) texts.get(groupId)?.push(errorText)
    groups.set(groupId, {
      ...known,
      count: known.count + 1,
      attempts: Math.max(known.attempts, letter.attempts),
      ...(oldest === undefined ? {} : { oldest }),
      ...(newest === undefined ? {} : { newest }),
    })
  }
  return [...groups.values()]
    .map((group) => ({ ...group, ...errorsOf(countErrors(texts.get(group.groupId) ?? [])) }))
    .sort((one, other) => other.count - one.count)
}

/** Number of error texts that a group reports. */
export const maxErrors = 5

/** The error fields of a group. */
export function errorsOf(counted: readonly ErrorCount[]): Pick<DeadLetterGroup, 'errorText' | 'errors'> {
  if (counted[0] === undefined) return {}
  const errors = counted.slice(0, maxErrors).map(({ text, count }) => ({ text, count }))
  return { errorText: counted[0].sample, ...(errors.length > 1 ? { errors } : {}) }
}

function earlier(one: Date | undefined, other: Date | undefined): Date | undefined {
  return one === undefined || (other !== undefined && other < one) ? other : one
}

function later(one: Date | undefined, other: Date | undefined): Date | undefined {
  return one === undefined || (other !== undefined && other > one) ? other : one
}

function matchesDetails(
  { handlerGroup = defaultGroup, orderingKey, messageId, sourceId = messageId, errorText = '' }: DeadLetter,
  { handlerGroups, orderingKeys, sourceIds, errors }: DeadLetterFilter,
): boolean {
  return (
    (handlerGroups?.includes(handlerGroup) ?? true) &&
    (orderingKeys?.some((key) => key === orderingKey) ?? true) &&
    (sourceIds?.includes(sourceId) ?? true) &&
    (errors?.some((part) => errorContains(errorText, part)) ?? true)
  )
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
    matchesDetails(letter, filter) &&
    (offsets?.some((range) => range.partition === partition && offset >= range.from && offset <= range.to) ??
      true) &&
    (from === undefined || (deadSince !== undefined && deadSince >= from)) &&
    (before === undefined || (deadSince !== undefined && deadSince < before))
  )
}
