/* Every public filter translates into one selection, so that a store implements each condition once. */
import type { DeadLetterSearch } from '../../ports/dead-letter-query.ts'
import type { MessageFilter } from '../../ports/message-query.ts'
import type { WorkFilter } from '../../ports/work-store.ts'
import { statesOfOutcomes } from './outcomes.ts'

/** Selects rows. All given fields must match. `from` and `before` are those of `WorkFilter`. */
export interface RowSelection
  extends
    DeadLetterSearch,
    Pick<MessageFilter, 'states' | 'failureCode' | 'createdFrom' | 'createdBefore'>,
    Pick<WorkFilter, 'step' | 'outcome' | 'encryptionKey' | 'handledFrom' | 'handledBefore'> {}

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
  ...filter
}: WorkFilter): RowSelection {
  return {
    ...filter,
    ...(filter.ids === undefined && { states: ['awaiting', 'leased', 'retryScheduled'] }),
    ...(filter.outcome !== undefined && { states: statesOfOutcomes[filter.outcome] }),
    ...(state !== undefined && { states: [state] }),
    groups: listOf(group),
    contracts: listOf(contract),
    tenants: listOf(tenant),
    orderingKeys: listOf(orderingKey),
  }
}
