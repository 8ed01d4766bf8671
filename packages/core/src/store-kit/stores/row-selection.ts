/* Every public filter translates into one selection, so that a store implements each condition once. */
import type { DeadLetterSearch } from '../../ports/operations/dead-letter-query.ts'
import type { MessageFilter } from '../../ports/operations/message-query.ts'
import type { MessageChange } from '../../ports/operations/work-changes.ts'
import type { WorkFilter } from '../../ports/operations/work-lists.ts'
import { statesOfOutcomes } from './outcomes.ts'

/** Selects rows. All given fields must match. `from` and `before` are those of `WorkFilter`. */
export interface RowSelection
  extends
    DeadLetterSearch,
    Pick<MessageFilter, 'states' | 'createdFrom' | 'createdBefore'>,
    Pick<
      WorkFilter,
      | 'parked'
      | 'failureCode'
      | 'step'
      | 'outcome'
      | 'encryptionKey'
      | 'handledFrom'
      | 'handledBefore'
      | 'correlationId'
      | 'causationId'
      | 'idempotencyKeys'
    > {
  /** Neither stored nor ended at or after this time. */
  readonly unchangedSince?: Date | undefined
}

const listOf = (value: string | undefined): string[] | undefined =>
  value === undefined ? undefined : [value]

/** Translates the filter of `query`, `requeue` and `purge`. */
export function selectionOfFilter({ orderingKey, ...filter }: MessageFilter): RowSelection {
  return { ...filter, orderingKeys: listOf(orderingKey) }
}

/** Translates a search for dead letters. */
export function selectionOfSearch(search: DeadLetterSearch): RowSelection {
  return { ...search, states: ['parked'] }
}

/** Translates the filter of an operator's list or action. */
export function selectionOfWork({
  state,
  group,
  contract,
  tenant,
  orderingKey,
  sourceId,
  ...filter
}: WorkFilter): RowSelection {
  return {
    ...filter,
    ...(filter.ids === undefined && { states: ['awaiting', 'leased', 'retryScheduled'] }),
    ...(filter.outcome !== undefined && { states: statesOfOutcomes[filter.outcome] }),
    ...(state !== undefined && { states: [state].flat() }),
    groups: listOf(group),
    contracts: listOf(contract),
    tenants: listOf(tenant),
    orderingKeys: listOf(orderingKey),
    sourceIds: listOf(sourceId),
  }
}

/** Translates a change, within the bounds of its plan. Only dead letters can be skipped or retried, so these actions need no state. */
export function selectionOfChange({ action, filter, states, storedBy }: MessageChange): RowSelection {
  const isOfDeadLetters = action === 'skip' || action === 'retry'
  const selection = selectionOfWork(isOfDeadLetters ? { ...filter, state: filter.state ?? 'parked' } : filter)
  return {
    ...selection,
    ...(states && { states: selection.states?.filter((state) => states.includes(state)) ?? states }),
    // A store's times are finer than milliseconds.
    ...(storedBy && { unchangedSince: new Date(storedBy.getTime() + 1) }),
  }
}

/** Whether a selection names an id or a key, by which an index leads to its rows in any state. */
export function isLookup({
  ids,
  sourceIds,
  orderingKeys,
  correlationId,
  causationId,
  idempotencyKeys,
}: RowSelection): boolean {
  return (ids ?? sourceIds ?? orderingKeys ?? correlationId ?? causationId ?? idempotencyKeys) !== undefined
}
