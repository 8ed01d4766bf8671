import type { HeldKey, MessageSummary, Page } from '@litebus/operations'
import { messageActions } from '../actions/links.ts'
import { selectionUrl } from '../actions/selection.ts'
import { buttons, card, detail, link, pager, partOf, relativeTime, table } from '../ui/components.ts'
import type { Content } from '../ui/elements.ts'
import { formatCount } from '../ui/format.ts'
import { lastFailure, messageLink, reasonText, searchLink, stateBadge } from '../ui/messages.ts'
import { refreshMs, requestedPage, type View, type Visit } from '../visit.ts'

const heldCursor = 'held-after'

export async function blockedKeysPage(visit: Visit): Promise<View> {
  const { operations, work, read } = visit
  const [{ items, next }, held] = await Promise.all([
    read(operations.blockedKeys(requestedPage(visit))),
    work &&
      partOf('The held keys', read(work.heldKeys(requestedPage(visit, heldCursor))), (page) =>
        heldCard(page, visit),
      ),
  ])
  return {
    heading: 'Blocked keys',
    refreshMs,
    content: [
      card(
        'Ordering keys with a dead letter',
        table(items, 'No key is blocked.', {
          Key: ({ blockedBy }) => keyOf(blockedBy),
          'Blocked by': ({ blockedBy }) => messageLink(blockedBy),
          Failure: ({ blockedBy }) => lastFailure(blockedBy),
          Waiting: ({ blockedBy, waiting }) => countLink(visit, blockedBy, waiting),
          'Dead letters': ({ blockedBy, deadLetters }) => countLink(visit, blockedBy, deadLetters, 'parked'),
          Since: ({ blockedBy }) => relativeTime(blockedBy.endedAt, visit),
          Action: ({ blockedBy }) => buttons(...messageActions(visit, { message: blockedBy })),
        }),
        pager(visit, next),
      ),
      held,
    ],
  }
}

function heldCard({ items, next }: Page<HeldKey>, visit: Visit): Content {
  return card(
    'All keys in which messages wait for another',
    table(items, next === undefined ? 'No message waits for another.' : 'None on this page.', {
      Key: ({ message }) => keyOf(message),
      'Held by': ({ message }) => messageLink(message),
      State: ({ message, reason }) => [stateBadge(message), reasonText(reason)],
      Waiting: ({ message, waiting }) => countLink(visit, message, waiting),
      Action: (key) => buttons(...messageActions(visit, key)),
    }),
    pager(visit, next, heldCursor),
  )
}

function keyOf({ orderingKey, axis, group, tenantId }: MessageSummary): Content {
  return [
    searchLink(orderingKey),
    detail([axis, group !== 'default' && group, tenantId].filter(Boolean).join(' · ')),
  ]
}

function countLink(
  { work }: Visit,
  { axis, group, orderingKey, tenantId: tenant = '' }: MessageSummary,
  count: number,
  state?: 'parked',
): Content | number {
  return work === undefined
    ? count
    : link(selectionUrl('messages', { axis, state, group, tenant, orderingKey }), formatCount(count))
}
