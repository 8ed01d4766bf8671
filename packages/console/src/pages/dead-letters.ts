import { cancelledByOperator } from '@litebus/core/internal'
import type { MessageSelection } from '@litebus/operations'
import { collect, sumOf } from '@litebus/operations/internal'
import type { DeadLetterGroup } from '@litebus/redrive'
import { selectionUrl, storeOf } from '../actions/selection.ts'
import { actionLink, card, detail, link, pager, relativeTime, table } from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { counted, formatCount } from '../ui/format.ts'
import { pageSize, refreshMs, slicePage, type View, type Visit } from '../visit.ts'

const isCancelled = ({ failure }: DeadLetterGroup): boolean => failure.code === cancelledByOperator.code
const countOf = (groups: readonly DeadLetterGroup[]): number => sumOf(collect(groups, 'count'))

export async function deadLettersPage(visit: Visit): Promise<View> {
  const { groups, unread, notes } = await visit.operations.deadLetters.groups({ places: ['inbox', 'outbox'] })
  // A store that cannot be read must not look like an empty one.
  if (unread.length > 0) throw new Error(notes.join('; '))
  const { items, next } = slicePage(visit, groups)
  const failures = groups.filter((group) => !isCancelled(group))
  const failed = countOf(failures)
  const cancelled = countOf(groups) - failed
  const stores = [...new Set(failures.map(({ place }) => storeOf(place)))].sort()
  return {
    heading: 'Dead letters',
    refreshMs: 3 * refreshMs,
    tools:
      groups.length > 1 &&
      stores.map((axis) =>
        actionLink(
          visit,
          selectionUrl('redrive', { axis, state: 'parked' }),
          stores.includes('outbox') ? `Redrive all of the ${axis}…` : 'Redrive all…',
        ),
      ),
    content: [
      card(
        `${counted(failed, 'dead letter')}${cancelled > 0 ? ` and ${counted(cancelled, 'cancelled message')}` : ''} by cause`,
        causeTable(visit, items, {}),
        pager(visit, next),
      ),
      detail(
        'Broker queues are not shown, since reading one counts as a delivery. Use ',
        tag('code', 'litebus dead-letters --queue'),
        ' for them.',
      ),
    ],
  }
}

/** In a plan, `within` is its selection, and the table offers no actions. */
export function causeTable(
  visit: Visit,
  groups: readonly DeadLetterGroup[],
  { within }: { readonly within?: MessageSelection },
): Content {
  const withActions = within === undefined
  const to = (page: string, { place, groupId }: DeadLetterGroup): string =>
    selectionUrl(page, { state: 'parked', ...within, axis: storeOf(place), cause: groupId })
  return [
    table(groups.slice(0, pageSize), 'No dead letters.', {
      Cause: (group) => [
        link(to('messages', group), tag('code', group.failure.code)),
        group.errors?.map(({ text, count }) => detail(`${formatCount(count)} × ${text}`)) ??
          detail(group.errorText),
        group.redrives > 0 &&
          detail(
            `This cause has had ${counted(group.redrives, 'earlier redrive')}, possibly of other messages.`,
          ),
      ],
      Contract: ({ contract, place, handlerGroup }) => [
        contract,
        detail([place, handlerGroup].filter(Boolean).join(' · ')),
      ],
      Count: ({ count }) => count,
      Oldest: ({ oldest }) => relativeTime(oldest, visit),
      Newest: ({ newest }) => relativeTime(newest, visit),
      Action: (group) => withActions && actionLink(visit, to('redrive', group), 'Redrive…'),
    }),
    groups.length > pageSize && detail(`And ${counted(groups.length - pageSize, 'more cause')}.`),
  ]
}
