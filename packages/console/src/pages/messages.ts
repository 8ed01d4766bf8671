import type { MessageSelection, WorkCount } from '@litebus/operations'
import { messageActions, selectionActions } from '../actions/links.ts'
import { readSelection, selectionUrl } from '../actions/selection.ts'
import {
  buttons,
  card,
  choices,
  detail,
  link,
  linkedStat,
  pager,
  partOf,
  relativeTime,
  table,
} from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import {
  lastFailure,
  messageLink,
  reasonText,
  searchLink,
  stateBadge,
  stateLabel,
  stateNames,
} from '../ui/messages.ts'
import { requestedPage, workOf, type View, type Visit } from '../visit.ts'

const dimensions = ['state', 'group', 'contract', 'tenant'] as const

/** Lists a selection. It is counted only on request, since that reads all its messages. */
export async function messagesPage(visit: Visit): Promise<View> {
  const work = workOf(visit)
  const selection = readSelection(visit.query)
  const by = dimensions.find((one) => one === visit.query.get('by'))
  const [{ items, next }, counts] = await Promise.all([
    visit.read(work.messages({ ...selection, ...requestedPage(visit) })),
    by &&
      partOf('The counts', visit.read(work.counts(by, selection)), (found) =>
        countLinks(found, by, selection),
      ),
  ])
  const narrow = (field: 'group' | 'tenant', value: string | undefined): Content =>
    value && link(selectionUrl('messages', { ...selection, [field]: value }), value)
  return {
    heading: 'Messages',
    tools: items.length > 0 && selectionActions(visit, selection),
    content: [
      card(
        'Selection',
        filterForm(selection),
        buttons('Count by', choices(visit, 'by', by, dimensions)),
        counts,
      ),
      card(
        selection.state === 'succeeded' ? 'Newest first' : 'Oldest first',
        table(items, 'No message matches. The filters compare whole values, including spaces.', {
          Message: ({ message }) => messageLink(message),
          State: ({ message, reason }) => [stateBadge(message), reasonText(reason)],
          Group: ({ message }) => narrow('group', message.group),
          Tenant: ({ message }) => narrow('tenant', message.tenantId),
          'Ordering key': ({ message }) => searchLink(message.orderingKey),
          'Last failure': ({ message }) => lastFailure(message),
          Stored: ({ message }) => relativeTime(message.createdAt, visit),
          Action: (item) => buttons(...messageActions(visit, item)),
        }),
        pager(visit, next),
      ),
    ],
  }
}

function countLinks(
  counts: readonly WorkCount[],
  by: (typeof dimensions)[number],
  selection: MessageSelection,
): Content {
  const labelOf = (name: string): Content =>
    by === 'state' ? stateLabel(name as MessageSelection['state']) : name || tag('em', 'none')
  return [
    tag(
      'div.stats',
      counts.map(({ name, count }) =>
        linkedStat(labelOf(name), count, selectionUrl('messages', { ...selection, [by]: name })),
      ),
    ),
    counts.length >= 100 && detail('Only the 100 largest counts are shown.'),
  ]
}

function filterForm({ axis, state, group, contract, tenant, orderingKey }: MessageSelection): Content {
  const input = (label: string, name: string, value: string | undefined): Content =>
    tag('label', label, element('input', { name, value }))
  return element(
    'form.filters',
    {},
    element('input', { type: 'hidden', name: 'page', value: 'messages' }),
    tag(
      'label',
      'Store',
      element(
        'select',
        { name: 'axis' },
        ['inbox', 'outbox'].map((one) => element('option', { selected: one === axis }, one)),
      ),
    ),
    tag(
      'label',
      'State',
      element(
        'select',
        { name: 'state' },
        [undefined, ...stateNames].map((one) =>
          element('option', { value: one ?? '', selected: one === state }, stateLabel(one)),
        ),
      ),
    ),
    input('Group', 'group', group),
    input('Contract', 'contract', contract),
    tenant === ''
      ? tag(
          'label',
          'Without a tenant',
          element('input', { type: 'checkbox', name: 'no-tenant', checked: true }),
        )
      : input('Tenant', 'tenant', tenant),
    input('Ordering key', 'key', orderingKey),
    tag('button', 'Filter'),
  )
}
