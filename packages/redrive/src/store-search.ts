import type {
  DeadLetterCause,
  DeadLetterCount,
  DeadLetterReader,
  DeadLetterRecord,
  DeadLetterSearch,
} from '@litebus/core/adapter'
import { definedOptions, defaultGroup } from '@litebus/core/internal'
import type { DeadLetter, DeadLetterFilter } from './dead-letter.ts'
import { errorsOf, groupIdOf, maxErrors, type DeadLetterGroup } from './groups.ts'
import type { DeadLetterPlace } from './place.ts'

type Location = Pick<DeadLetter, 'place' | 'origin'>

/** Finds the dead letters of a store. */
export interface StoreSearch extends Pick<DeadLetterPlace, 'groups'> {
  /** The first `limit` matches. */
  readonly find: (filter: DeadLetterFilter, limit: number) => Promise<readonly DeadLetter[]>
}

/** Lets the store filter and count.  */
export function createStoreSearch(reader: DeadLetterReader, location: Location): StoreSearch {
  /** The causes of the last count, by group id. An id is a hash, which the store cannot search for. */
  let knownCauses: ReadonlyMap<string, DeadLetterCause> = new Map()
  const remember = (counts: readonly DeadLetterCount[]): void => {
    knownCauses = new Map(counts.map((count) => [groupOf(count, location).groupId, count]))
  }
  const isKnown = (groupId: string): boolean => knownCauses.has(groupId)
  const causesOf = async (groupIds: readonly string[]): Promise<readonly DeadLetterCause[]> => {
    if (!groupIds.every(isKnown)) remember(await reader.count({}, { maxErrors: 0 }))
    return groupIds.flatMap((id) => knownCauses.get(id) ?? [])
  }
  return {
    async groups(filter) {
      const causes = filter.groups?.every(isKnown) === true ? await causesOf(filter.groups) : undefined
      const counts = await reader.count({ ...searchOf(filter), causes }, { maxErrors })
      if (causes === undefined) remember(counts)
      return counts
        .map((count) => groupOf(count, location))
        .filter(({ groupId }) => filter.groups?.includes(groupId) ?? true)
    },
    async find(filter, limit) {
      const search = { ...searchOf(filter), causes: filter.groups && (await causesOf(filter.groups)) }
      const history = isLookup(filter)
      const letters: DeadLetter[] = []
      for await (const record of reader.read(search, { limit, history }))
        letters.push(letterOf(record, location, history))
      return letters
    },
  }
}

function isLookup({ messageIds, sourceIds }: DeadLetterFilter): boolean {
  return (messageIds ?? sourceIds) !== undefined
}

function searchOf(filter: DeadLetterFilter): DeadLetterSearch {
  const { messageIds, handlerGroups, sourceIds, contracts, tenants, orderingKeys, errors, from, before } =
    filter
  // Stored messages have no offsets.
  const ids = filter.offsets === undefined ? messageIds : []
  return { ids, groups: handlerGroups, sourceIds, contracts, tenants, orderingKeys, errors, from, before }
}

function groupOf(
  { contractName, group, category, code, count, attempts, oldest, newest, errors }: DeadLetterCount,
  location: Location,
): Omit<DeadLetterGroup, 'redrives'> {
  const cause = {
    ...location,
    contract: contractName,
    failure: { category, code },
    ...(group === defaultGroup ? {} : { handlerGroup: group }),
  }
  return { groupId: groupIdOf(cause), ...cause, count, attempts, oldest, newest, ...errorsOf(errors) }
}

function letterOf(
  { message, attempts, endedAt, firstFailureAt, failures, bytes, partition }: DeadLetterRecord,
  { place, origin }: Location,
  history: boolean,
): DeadLetter {
  const { category = 'UNKNOWN', code = 'UNKNOWN', text } = failures.at(-1) ?? {}
  return definedOptions<DeadLetter>({
    letterId: message.id,
    place,
    messageId: message.id,
    origin,
    contract: message.contractName,
    failure: { category, code },
    attempts,
    bytes,
    contractVersion: message.contractVersion,
    storePartition: partition,
    handlerGroup: message.group,
    orderingKey: message.orderingKey,
    correlationId: message.correlationId,
    causationId: message.causationId,
    failures: history ? failures : undefined,
    sourceId: message.sourceId,
    idempotencyKey: message.idempotencyKey,
    errorText: text,
    firstFailureAt,
    deadSince: endedAt,
    tenantId: message.tenantId,
  })
}
