import { isUuid, contractScope } from '@litebus/core/internal'
import { describeNote, type MessageSelection } from '@litebus/operations'
import { noteOnGaps, findNearby } from '@litebus/operations/internal'
import { rowActions, selectionActions } from '../actions/links.ts'
import { readSelection, selectionUrl, type Filters, isOfUnfinished } from '../actions/selection.ts'
import { choices, detail, empty, link, linkedStat, noMatch, notice, pager, partOf } from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { filterBar, partialNotice, selectionFacts } from '../ui/filters.ts'
import { counted, formatTime } from '../ui/format.ts'
import { messageRows } from '../ui/message-rows.ts'
import { stateLabel } from '../ui/messages.ts'
import { requestedPage, type Redirect, type View, type Visit } from '../visit.ts'
import { changeLink } from './pause.ts'
import { offersPayloads, payloadStartCell, payloadStartSource } from './payload-slots.ts'
import { inTab, stateTabs } from './state-tabs.ts'
import { findByShortId } from './short-ids.ts'

const filters = [
  'axis',
  'state',
  'outcome',
  'group',
  'contract',
  'tenant',
  'key',
  'message',
  'correlation-id',
  'idempotency-key',
  'source-id',
  'causation-id',
  'cause',
  'why',
  'step',
  'activity',
  'error',
  'encryption-key',
  'from',
  'before',
  'handled-from',
  'handled-before',
] as const
const dimensions = ['state', 'group', 'contract', 'tenant', 'step'] as const

/** The fields in which the search field looks for a text, in this order. */
const searched = [
  'contract',
  'orderingKey',
  'tenant',
  'group',
  'step',
  'correlationId',
  'idempotencyKey',
  'sourceId',
  'error',
] as const

/** Succeeded messages are too many to search by any other field unasked. */
const indexed = ['orderingKey', 'correlationId', 'idempotencyKey', 'sourceId'] as const

/** Lists a selection. It is counted exactly only on request, since that reads all its messages. */
export async function messagesPage(visit: Visit): Promise<View | Redirect> {
  const { operations } = visit
  const page = visit.query.get('page') ?? 'messages'
  const selection = readSelection(visit.query)
  const text = visit.query.get('find')
  const found = text === null ? undefined : await narrowed(selection, text.trim(), visit)
  if (found !== undefined) return { location: selectionUrl(page, found) }
  const by = dimensions.find((one) => one === visit.query.get('by'))
  const [listed, counts] = await Promise.all([
    operations.messages({ ...selection, ...requestedPage(visit) }),
    by && partOf('The counts', countLinks(page, by, selection, visit)),
  ])
  const { items, next, coverage } = listed
  const nearby =
    items.length === 0 && next === undefined ? await findNearby(operations, selection).catch(() => []) : []
  const isNewestFirst =
    selection.state === 'succeeded' ||
    selection.outcome?.startsWith('succeeded') === true ||
    (selection.handledFrom ?? selection.handledBefore) !== undefined
  const search = element('input', {
    type: 'search',
    name: 'find',
    value: text ?? undefined,
    placeholder: 'Id, correlation id, contract, key, tenant or error',
    'aria-label': 'Search this list',
  })
  return {
    heading: page === 'workflows' ? 'Workflows' : 'Messages',
    offersPayloads: offersPayloads(visit),
    tools: [
      selection.contract && changeLink(visit, 'pause', contractScope + selection.contract, 'Pause contract…'),
      selectionActions(visit, selection, listed),
    ],
    content: tag(
      'section.card.list',
      filterBar(visit, visit.access.permissions.includes('payloads') ? [...filters, 'payload'] : filters, {
        search,
      }),
      tag(
        'div.views',
        stateTabs(page, selection, {
          count: items.length,
          isExact: next === undefined && !visit.query.has('after'),
        }),
        tag('div.tabs', detail('Count by'), choices(visit, 'by', by, dimensions)),
      ),
      text !== null && noMatchNotice(text.trim(), selection),
      counts,
      partialNotice(listed),
      items.length === 0
        ? empty(noMatch(next, 'No message matches. The filters compare whole values, including spaces.'))
        : messageRows(visit, items, {
            narrow: (fields) => selectionUrl(page, { ...selection, ...fields }),
            actions: rowActions(visit, selection, items),
            payloadOf: offersPayloads(visit) ? payloadStartCell : undefined,
          }),
      offersPayloads(visit) && payloadStartSource(items),
      coverage && [
        detail(
          `Searched ${counted(coverage.examined, 'message')}, ${next !== undefined && coverage.reached ? `as far as ${formatTime(coverage.reached)}` : 'to the end'}.`,
        ),
        noteOnGaps(coverage).map((gap) => notice('warning', describeNote(gap))),
      ],
      nearby.map(nearbyLink),
      items.length + nearby.length === 0 && isOfUnfinished(selection) && otherStates(selection),
      items.length > 0
        ? tag(
            'div.views',
            detail(`${counted(items.length, 'row')}, ${isNewestFirst ? 'newest' : 'oldest'} first`),
            pager(visit, next),
          )
        : pager(visit, next),
    ),
  }
}

/**
 * Adds a text to a selection, as the first unused field in which a listed message has it. The result is a filter of the store, so it
 * selects all matches, however many there are. Without a match in this list, it leads to the tab that has one. Undefined if none has.
 */
async function narrowed(
  selection: MessageSelection,
  text: string,
  visit: Visit,
): Promise<MessageSelection | undefined> {
  if (text === '') return selection
  const { operations } = visit
  const byId = isUuid(text.toLowerCase()) ? [{ ids: [text.toLowerCase()] }] : []
  const firstMatch = async (list: MessageSelection, fields: readonly (typeof searched)[number][]) => {
    for (const candidate of [
      ...byId,
      ...fields.filter((field) => list[field] === undefined).map((field) => ({ [field]: text })),
    ])
      if ((await operations.messages({ ...list, ...candidate, limit: 1 })).items.length > 0)
        return { ...list, ...candidate }
    return undefined
  }
  const own = await firstMatch(selection, searched)
  if (own !== undefined) return own
  const [shown] = await findByShortId(visit, text, [selection])
  if (shown !== undefined) return { ...selection, ids: [shown.id] }
  for (const state of [undefined, 'parked', 'cancelled', 'succeeded'] as const) {
    const list = inTab(selection, state && { state })
    if (selectionUrl('', list) === selectionUrl('', selection)) continue
    const other = await firstMatch(list, state === 'succeeded' ? indexed : searched)
    if (other !== undefined) return other
  }
  return undefined
}

function noMatchNotice(text: string, selection: MessageSelection): Content {
  return notice(
    'warning',
    tag('strong', 'No message with these filters matches “', tag('bdi', text), '”. The list is unchanged.'),
    selection.state !== 'succeeded' &&
      tag(
        'p',
        'Succeeded messages were searched only by ids and keys. To search their other fields, use the tab Succeeded.',
      ),
  )
}

async function countLinks(
  page: string,
  by: (typeof dimensions)[number],
  selection: MessageSelection,
  visit: Visit,
): Promise<Content> {
  const counts = await visit.operations.counts(by, selection)
  const labelOf = (name: string): Content =>
    by === 'state' ? stateLabel(name as MessageSelection['state']) : name || tag('em', 'none')
  return [
    tag(
      'div.stats',
      counts.map(({ name, count }) =>
        linkedStat(labelOf(name), count, selectionUrl(page, { ...selection, [by]: name })),
      ),
    ),
    by === 'step' &&
      detail('Messages that are at no step, such as workflows that have not started, are not counted.'),
    counts.length >= 100 && detail('Only the 100 largest counts are shown.'),
  ]
}

/** The search for nearby matches gives up in a large store. */
function otherStates(selection: MessageSelection): Content {
  const among = (other: Filters['state'], label: string): Content =>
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
