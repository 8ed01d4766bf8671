import { describeGaps, findNearby, type MessageSelection, type WorkCount } from '@litebus/operations'
import { contractScope } from '@litebus/core/internal'
import { messageActions, selectionActions } from '../actions/links.ts'
import { readSelection, selectionUrl } from '../actions/selection.ts'
import {
  buttons,
  card,
  choices,
  detail,
  link,
  linkedStat,
  notice,
  pager,
  partOf,
  relativeTime,
  table,
} from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { filterForm, noMatch, selectionFacts } from '../ui/filters.ts'
import { counted, formatTime } from '../ui/format.ts'
import { lastFailure, messageLink, reasonText, searchLink, stateBadge, stateLabel } from '../ui/messages.ts'
import { requestedPage, workOf, type View, type Visit } from '../visit.ts'
import { changeLink } from './pause.ts'

const filters = [
  'axis',
  'state',
  'group',
  'contract',
  'tenant',
  'key',
  'message',
  'why',
  'step',
  'error',
  'encryption-key',
  'from',
  'before',
  'handled-from',
  'handled-before',
] as const
const dimensions = ['state', 'group', 'contract', 'tenant', 'step'] as const

/** Lists a selection. It is counted only on request, since that reads all its messages. */
export async function messagesPage(visit: Visit): Promise<View> {
  const work = workOf(visit)
  const selection = readSelection(visit.query)
  const by = dimensions.find((one) => one === visit.query.get('by'))
  const [{ items, next, coverage }, counts] = await Promise.all([
    visit.read(work.messages({ ...selection, ...requestedPage(visit) })),
    by &&
      partOf(
        'The counts',
        visit.read(by === 'step' ? visit.steps.counts(selection) : work.counts(by, selection)),
        (found) => countLinks(found, by, selection),
      ),
  ])
  const nearby =
    items.length === 0 && next === undefined
      ? await visit.read(findNearby(work, selection)).catch(() => [])
      : []
  const narrow = (field: 'group' | 'tenant' | 'step', value: string | undefined): Content =>
    value && link(selectionUrl('messages', { ...selection, [field]: value }), value)
  return {
    heading: 'Messages',
    tools: [
      selectionActions(visit, selection, items),
      selection.contract && changeLink(visit, 'pause', contractScope + selection.contract, 'Pause contract…'),
    ],
    content: [
      card(
        'Selection',
        filterForm(visit, visit.access.permissions.includes('payloads') ? [...filters, 'payload'] : filters),
        buttons('Count by', choices(visit, 'by', by, dimensions)),
        counts,
      ),
      card(
        selection.state === 'succeeded' || (selection.handledFrom ?? selection.handledBefore)
          ? 'Newest first'
          : 'Oldest first',
        table(
          items,
          noMatch(next, 'No message matches. The filters compare whole values, including spaces.'),
          {
            Message: ({ message }) => messageLink(message),
            State: ({ message, reason }) => [stateBadge(message, reason), reasonText(reason)],
            Step: ({ message }) => narrow('step', message.step?.name),
            Group: ({ message }) => narrow('group', message.group),
            Tenant: ({ message }) => narrow('tenant', message.tenantId),
            Partition: ({ message }) => message.partition,
            'Ordering key': ({ message }) => searchLink(message.orderingKey),
            'Last failure': ({ message }) => lastFailure(message),
            Stored: ({ message }) => relativeTime(message.createdAt, visit),
            Action: (item) => buttons(...messageActions(visit, item)),
          },
        ),
        coverage && [
          detail(
            `Searched ${counted(coverage.examined, 'message')}, ${next !== undefined && coverage.reached ? `as far as ${formatTime(coverage.reached)}` : 'to the end'}.`,
          ),
          describeGaps(coverage).map((gap) => notice('warning', gap)),
        ],
        nearby.map(nearbyLink),
        items.length + nearby.length === 0 && otherStates(selection),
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

/** The search for nearby matches gives up in a large store. */
function otherStates(selection: MessageSelection): Content {
  const { state, ids, why, handledFrom, handledBefore } = selection
  if ((state ?? ids ?? why ?? handledFrom ?? handledBefore) !== undefined) return undefined
  const among = (other: MessageSelection['state'], label: string): Content =>
    link(selectionUrl('messages', { ...selection, state: other }), label)
  return tag(
    'p',
    'This covers only unfinished messages. Also search the ',
    among('succeeded', 'succeeded messages'),
    ' and the ',
    among('parked', 'dead letters'),
    '.',
  )
}

function nearbyLink(selection: MessageSelection): Content {
  const parts = Object.entries(selectionFacts(selection)).flatMap(([label, value]) =>
    value === undefined ? [] : `${label}: ${value}`,
  )
  return tag('p', 'This has matches: ', link(selectionUrl('messages', selection), parts.join(' · ')))
}
