import { definedOptions } from '@litebus/core/internal'
import type { FailureCriteria } from '@litebus/operations'
import { collect, sumOf } from '@litebus/operations/internal'
import { readSelection, storeOf } from '../actions/selection.ts'
import { activityCharts, chosenWindow } from '../ui/activity.ts'
import { card, choices, detail, link, pagedTable, urlOf } from '../ui/components.ts'
import { filterBar, isFiltered } from '../ui/filters.ts'
import { tag } from '../ui/elements.ts'
import { counted, formatCount, formatTime } from '../ui/format.ts'
import { lastFailure, messageLink } from '../ui/messages.ts'
import { refreshMs, requestedPage, type View, type Visit } from '../visit.ts'

const filters = ['error', 'message', 'group', 'contract', 'from', 'before'] as const

/** The stored counts, and the failures that are no longer dead letters. */
export async function historyPage(visit: Visit): Promise<View> {
  const { operations } = visit
  const axis = storeOf(visit.query.get('axis') ?? 'inbox')
  const { ids, group, contract, error, from, before } = readSelection(visit.query)
  const { windowMs, links } = chosenWindow(visit, [60, 360, 1440, 10_080, 43_200], 1440)
  const [points, failures] = await Promise.all([
    operations.history({ axis, windowMs, ...(group !== undefined && { group }) }),
    operations.pastFailures(axis, {
      ...requestedPage(visit),
      ...definedOptions<FailureCriteria>({ ids, group, contract, error, from, before }),
    }),
  ])
  const total = (field: 'succeeded' | 'deadLettered'): number => sumOf(collect(points, field))
  const whenEmpty = isFiltered(visit, filters) ? 'No past failure matches.' : 'No past failures.'
  return {
    heading: 'History',
    refreshMs: 12 * refreshMs,
    tools: [choices(visit, 'axis', axis, ['inbox', 'outbox']), links],
    content: [
      card(
        `${group === undefined ? 'All groups' : `Group “${group}”`}: ${formatCount(total('succeeded'))} succeeded, ${counted(total('deadLettered'), 'dead letter')}`,
        activityCharts(points, windowMs),
        detail(tag('span.utc', 'Times are in UTC.'), ' The last two minutes may be incomplete.'),
      ),
      card(
        `Past failures of the ${axis}`,
        detail(
          'Dead letters that were redriven or purged in the last 30 days. See also the ',
          link(urlOf('dead-letters'), 'present dead letters'),
          ' and the ',
          link(urlOf('audit'), 'actions of operators'),
          '.',
        ),
        filterBar(visit, filters),
        pagedTable(visit, { ...failures, oneLine: 'Failure' }, whenEmpty, {
          Message: (failure) => messageLink({ ...failure, axis }),
          Group: (failure) => failure.group,
          Partition: (failure) => failure.partition,
          Failure: lastFailure,
          'Dead-lettered': ({ at }) => formatTime(at),
        }),
      ),
    ],
  }
}
