import { hash } from 'node:crypto'
import type { ErrorCount } from '@litebus/core/adapter'
import { countErrors, defaultGroup, failureMatches } from '@litebus/core/internal'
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
  return hash('sha256', cause).slice(0, 8)
}

/** The dead letters of one group, in the order of their place. */
type Members = [DeadLetter, ...DeadLetter[]]

/** Splits dead letters by group id. */
export function splitByGroup(letters: Iterable<DeadLetter>): ReadonlyMap<string, Members> {
  return Map.groupBy(letters, groupIdOf) as Map<string, Members>
}

/** Describes the group of the given dead letters. */
export function summarize(members: Members, redrives: number): DeadLetterGroup {
  const { place, origin, contract, failure, handlerGroup } = members[0]
  const times = members.flatMap(({ deadSince }) => deadSince ?? [])
  return {
    groupId: groupIdOf(members[0]),
    place,
    origin,
    contract,
    failure,
    ...(handlerGroup === undefined ? {} : { handlerGroup }),
    count: members.length,
    attempts: members.reduce((most, { attempts }) => Math.max(most, attempts), 0),
    redrives,
    ...(times.length > 0 && {
      oldest: times.reduce((one, other) => (other < one ? other : one)),
      newest: times.reduce((one, other) => (other > one ? other : one)),
    }),
    ...errorsOf(countErrors(members.flatMap(({ errorText }) => errorText ?? []))),
  }
}

/** Number of error texts that a group reports. */
export const maxErrors = 5

/** The error fields of a group. */
export function errorsOf(counted: readonly ErrorCount[]): Pick<DeadLetterGroup, 'errorText' | 'errors'> {
  if (counted[0] === undefined) return {}
  const errors = counted.slice(0, maxErrors).map(({ text, count }) => ({ text, count }))
  return { errorText: counted[0].sample, ...(errors.length > 1 ? { errors } : {}) }
}

/** Whether a dead letter matches a filter. */
export function matchesFilter(letter: DeadLetter, filter: DeadLetterFilter): boolean {
  const { places, groups, contracts, tenants, messageIds, offsets, from, before } = filter
  const { handlerGroups, orderingKeys, sourceIds, errors } = filter
  const { deadSince, partition, offset = -1 } = letter
  return (
    (places?.includes(letter.place) ?? true) &&
    (groups?.includes(groupIdOf(letter)) ?? true) &&
    (contracts?.includes(letter.contract) ?? true) &&
    (tenants?.includes(letter.tenantId ?? '') ?? true) &&
    (messageIds?.includes(letter.messageId) ?? true) &&
    (handlerGroups?.includes(letter.handlerGroup ?? defaultGroup) ?? true) &&
    (orderingKeys?.some((key) => key === letter.orderingKey) ?? true) &&
    (sourceIds?.includes(letter.sourceId ?? letter.messageId) ?? true) &&
    (errors?.some((part) => failureMatches({ code: letter.failure.code, text: letter.errorText }, part)) ??
      true) &&
    (offsets?.some((range) => range.partition === partition && offset >= range.from && offset <= range.to) ??
      true) &&
    (from === undefined || (deadSince !== undefined && deadSince >= from)) &&
    (before === undefined || (deadSince !== undefined && deadSince < before))
  )
}
