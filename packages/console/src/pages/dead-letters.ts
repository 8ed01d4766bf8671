import { sendersKeyOf } from '@litebus/core/internal'
import type { DeadLetterGroup, DeadLetterOverview } from '@litebus/redrive'
import { selectionUrl } from '../actions/selection.ts'
import { countLetters, filterOf, readCauses, storeOf, withoutCancelled } from '../redrive/selection.ts'
import {
  actionLink,
  button,
  card,
  detail,
  link,
  notice,
  pager,
  relativeTime,
  table,
  urlOf,
} from '../ui/components.ts'
import { element, tag, tooltip, type Content } from '../ui/elements.ts'
import { counted, formatCount } from '../ui/format.ts'
import { messageLink, searchLink } from '../ui/messages.ts'
import { pageSize, refreshMs, requestedOffset, slicePage, type View, type Visit } from '../visit.ts'

export async function deadLettersPage(visit: Visit): Promise<View> {
  const causes = await readCauses(visit, filterOf({}))
  const { groups } = causes
  const { items, next } = slicePage(visit, groups)
  const failed = countLetters(withoutCancelled(groups))
  const cancelled = countLetters(groups) - failed
  return {
    heading: 'Dead letters',
    refreshMs: 3 * refreshMs,
    tools: groups.length > 1 && failed > 0 && actionLink(visit, urlOf('redrive'), 'Redrive all…'),
    content: [
      cutOffNotice(causes),
      card(
        `${counted(failed, 'dead letter')}${cancelled > 0 ? ` and ${counted(cancelled, 'cancelled message')}` : ''} by cause`,
        causeTable(visit, items, { withActions: true }),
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

/** The dead letters of a cause have no cursor, so a page reads all that come before it. */
const maxListed = 5000

/** The dead letters of one cause. */
export async function causePage(visit: Visit): Promise<View> {
  const filter = filterOf(Object.fromEntries(visit.query))
  const [causes, letters] = await Promise.all([
    readCauses(visit, filter),
    visit.read(
      visit.operations.deadLetters.list({
        ...filter,
        limit: Math.min(requestedOffset(visit) + pageSize + 1, maxListed),
      }),
    ),
  ])
  const total = countLetters(causes.groups)
  const { items, next } = slicePage(visit, letters)
  const [cause] = causes.groups
  return {
    heading: 'Dead letters of one cause',
    section: 'dead-letters',
    tools:
      cause &&
      button(
        selectionUrl('messages', { axis: storeOf(cause.place), state: 'parked', contract: cause.contract }),
        'All dead letters of this contract',
      ),
    content: [
      cutOffNotice(causes),
      card('Cause', causeTable(visit, causes.groups, { withActions: true })),
      card(
        total > maxListed
          ? `The first ${formatCount(maxListed)} of ${formatCount(total)} messages`
          : 'Messages',
        table(
          items,
          'None are left.',
          {
            Message: ({ place, messageId, contract }) =>
              messageLink({ axis: place, id: messageId, contractName: contract }),
            'Ordering key': ({ orderingKey }) => searchLink(orderingKey),
            'Idempotency key': ({ idempotencyKey, handlerGroup: group }) =>
              searchLink(sendersKeyOf({ idempotencyKey, group })),
            'Correlation id': ({ correlationId }) => searchLink(correlationId),
            Tenant: ({ tenantId }) => tenantId,
            Partition: ({ storePartition }) => storePartition,
            Error: ({ errorText }) => errorText && element('span', { title: tooltip(errorText) }, errorText),
            Attempts: ({ attempts }) => attempts,
            Since: ({ deadSince }) => relativeTime(deadSince, visit),
          },
          { oneLine: 'Error' },
        ),
        pager(visit, next),
      ),
    ],
  }
}

function cutOffNotice({ cutOff }: DeadLetterOverview): Content {
  return cutOff.map((place) => notice('warning', `The ${place} has more dead letters than are counted here.`))
}

export function causeTable(
  visit: Visit,
  groups: readonly DeadLetterGroup[],
  { withActions }: { withActions: boolean },
): Content {
  const to = (page: string, { place, groupId }: DeadLetterGroup): string =>
    urlOf(page, { place, cause: groupId })
  return [
    table(groups.slice(0, pageSize), 'No dead letters.', {
      Cause: (group) => [
        link(to('cause', group), tag('code', group.failure.code)),
        group.errors?.map(({ text, count }) => detail(`${formatCount(count)} × ${text}`)) ??
          detail(group.errorText),
      ],
      Contract: ({ contract, place, handlerGroup }) => [
        contract,
        detail([place, handlerGroup].filter(Boolean).join(' · ')),
      ],
      Count: ({ count }) => count,
      Oldest: ({ oldest }) => relativeTime(oldest, visit),
      Newest: ({ newest }) => relativeTime(newest, visit),
      // In a plan, this would read as the redrives of the selected messages.
      ...(withActions && { Redrives: ({ redrives }: DeadLetterGroup) => redrives }),
      Action: (group) =>
        withActions &&
        withoutCancelled([group]).length > 0 &&
        actionLink(visit, to('redrive', group), 'Redrive…'),
    }),
    groups.length > pageSize && detail(`And ${counted(groups.length - pageSize, 'more cause')}.`),
  ]
}
