/* No index separates running and retrying messages from the backlog. So their list reads the queue in bounded parts. */
import type { Axis, WorkFilter, WorkItem } from '@litebus/core/adapter'
import { isLookup, selectionOfWork } from '@litebus/core/internal'
import type { Context } from '../options.ts'
import type { List } from '../pages.ts'

/** The list of a filter that has only those states; undefined for any other. It has no item where the rest of the filter does not match. */
export function listOfAttempted(
  { work }: Context,
  axis: Axis,
  filter: WorkFilter,
): List<WorkItem | undefined> | undefined {
  const given = [filter.state].flat()
  const state = given.filter((one) => one === 'leased' || one === 'retryScheduled')
  if (state.length === 0 || state.length < given.length || isLookup(selectionOfWork(filter))) return undefined
  return async (range) => {
    const { items, stoppedAt } = await work.attempted(axis, { state, group: filter.group }, range)
    const ids = items.map(({ item }) => item.id)
    const matches = ids.length === 0 ? [] : await work.browse(axis, { ...filter, ids }, { limit: ids.length })
    // Partitions can have the same id.
    const unlisted = Map.groupBy(matches, ({ item }) => item.message.id)
    return {
      items: items.map((one) => ({ ...one, item: unlisted.get(one.item.id)?.shift()?.item })),
      stoppedAt,
    }
  }
}
