import { definedOptions } from '@litebus/core/internal'
import type { KeyCriteria, MessageSummary } from '@litebus/operations'
import { collect } from '@litebus/operations/internal'
import { readActions } from '../actions/links.ts'
import { readSelection, selectionUrl } from '../actions/selection.ts'
import { card, detail, link, pagedTable, partOf, relativeTime } from '../ui/components.ts'
import type { Content } from '../ui/elements.ts'
import { filterBar, isFiltered, partialNotice } from '../ui/filters.ts'
import { formatCount } from '../ui/format.ts'
import { lastFailure, messageLink, reasonText, searchLink, stateBadge } from '../ui/messages.ts'
import { refreshMs, requestedPage, type View, type Visit } from '../visit.ts'

const filters = ['key', 'group', 'contract', 'tenant', 'error', 'from', 'before'] as const
const heldCursor = 'held-after'

export async function blockedKeysPage(visit: Visit): Promise<View> {
  const { operations } = visit
  const { orderingKey, group, contract, tenant, error, from, before } = readSelection(visit.query)
  const criteria = definedOptions<KeyCriteria>({ orderingKey, group, contract, tenant, error, from, before })
  const [page, held] = await Promise.all([
    operations.blockedKeys({ ...criteria, ...requestedPage(visit) }),
    partOf('The held keys', heldCard(criteria, visit)),
  ])
  const actionsOf = await readActions(visit, collect(page.items, 'blockedBy'))
  const whenEmpty = isFiltered(visit, filters) ? 'No blocked key matches.' : 'No key is blocked.'
  return {
    heading: 'Blocked keys',
    refreshMs,
    content: [
      card(
        'Ordering keys with a dead letter',
        filterBar(visit, filters),
        pagedTable(visit, { ...page, oneLine: 'Failure' }, whenEmpty, {
          Key: ({ blockedBy }) => keyOf(blockedBy),
          'Blocked by': ({ blockedBy }) => messageLink(blockedBy),
          Failure: ({ blockedBy }) => lastFailure(blockedBy),
          Waiting: ({ blockedBy, waiting }) => countLink(blockedBy, waiting),
          'Dead letters': ({ blockedBy, deadLetters }) => countLink(blockedBy, deadLetters, 'parked'),
          Since: ({ blockedBy }) => relativeTime(blockedBy.endedAt, visit),
          Action: ({ blockedBy }) => actionsOf(blockedBy),
        }),
      ),
      held,
    ],
  }
}

async function heldCard(criteria: KeyCriteria, visit: Visit): Promise<Content> {
  const page = await visit.operations.heldKeys({ ...criteria, ...requestedPage(visit, heldCursor) })
  const actionsOf = await readActions(visit, collect(page.items, 'message'))
  const whenEmpty = isFiltered(visit, filters) ? 'No held key matches.' : 'No message waits for another.'
  return card(
    'All keys in which messages wait for another',
    partialNotice(page),
    pagedTable(visit, { ...page, cursor: heldCursor }, whenEmpty, {
      Key: ({ message }) => keyOf(message),
      'Held by': ({ message }) => messageLink(message),
      State: ({ message, reason }) => [stateBadge(message, reason), reasonText(reason)],
      Waiting: ({ message, waiting }) => countLink(message, waiting),
      Action: ({ message }) => actionsOf(message),
    }),
  )
}

function keyOf({ orderingKey, axis, group, tenantId, partition }: MessageSummary): Content {
  return [
    searchLink(orderingKey),
    detail(
      [axis, group !== 'default' && group, tenantId, partition && `partition ${partition}`]
        .filter(Boolean)
        .join(' · '),
    ),
  ]
}

function countLink(
  { axis, group, orderingKey, tenantId: tenant = '' }: MessageSummary,
  count: number,
  state?: 'parked',
): Content {
  return link(selectionUrl('messages', { axis, state, group, tenant, orderingKey }), formatCount(count))
}
