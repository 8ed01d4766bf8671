import { card, detail, pager, relativeTime, table } from '../ui/components.ts'
import { lastFailure, messageLink, redriveLink, searchLink } from '../ui/messages.ts'
import { refreshMs, requestedPage, type View, type Visit } from '../visit.ts'

export async function blockedKeysPage(visit: Visit): Promise<View> {
  const { items, next } = await visit.read(visit.operations.blockedKeys(requestedPage(visit)))
  return {
    heading: 'Blocked keys',
    refreshMs,
    content: card(
      'Ordering keys with a dead letter',
      table(items, 'No key is blocked.', {
        Key: ({ blockedBy: { orderingKey, axis, group, tenantId } }) => [
          searchLink(orderingKey),
          detail([axis, group !== 'default' && group, tenantId].filter(Boolean).join(' · ')),
        ],
        'Blocked by': ({ blockedBy }) => messageLink(blockedBy),
        Failure: ({ blockedBy }) => lastFailure(blockedBy),
        Waiting: ({ waiting }) => waiting,
        'Dead letters': ({ deadLetters }) => deadLetters,
        Since: ({ blockedBy }) => relativeTime(blockedBy.endedAt, visit),
        Action: ({ blockedBy }) => redriveLink(visit, blockedBy),
      }),
      pager(visit, next),
    ),
  }
}
