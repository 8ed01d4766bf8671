/* The tabs of the message list. Their counts come with a request of their own, so that the list does not wait for them. */
import { definedOptions } from '@litebus/core/internal'
import type { BoundedCount, MessageSelection } from '@litebus/operations'
import { isOfUnfinished, readSelection, selectionUrl, unfinished } from '../actions/selection.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { formatCount } from '../ui/format.ts'
import { outcomeLabel, stateLabel, stateNames } from '../ui/messages.ts'
import { slot, slotSource } from '../ui/slots.ts'
import type { Slots, Visit } from '../visit.ts'
import { choiceButton } from '../ui/components.ts'

interface Tab {
  readonly label: string
  readonly isCurrent: boolean
  readonly selection: MessageSelection
}

/** No further count starts after this time. */
const budgetMs = 10_000

/** The filters of a selection in the tab of a state, an outcome or an activity; by default in the tab of unfinished messages. */
export function inTab(selection: MessageSelection, tab: MessageSelection = {}): MessageSelection {
  return definedOptions<MessageSelection>({
    ...selection,
    ...{ state: undefined, outcome: undefined, why: undefined, activity: undefined },
    // A time of success selects succeeded messages, whatever the tab.
    ...(tab.state !== 'succeeded' && { handledFrom: undefined, handledBefore: undefined }),
    // Only dead letters and cancelled messages have a cause.
    ...(tab.state !== 'parked' && tab.outcome !== 'cancelled' && { cause: undefined }),
    ...tab,
  })
}

function tabsOf(selection: MessageSelection): Tab[] {
  const tab = (label: string, isCurrent: boolean, filters?: MessageSelection): Tab => ({
    label,
    isCurrent,
    selection: inTab(selection, filters),
  })
  return [
    tab(
      selection.ids ? 'Any state' : 'Unfinished',
      isOfUnfinished({ ...selection, ids: undefined }) || String(selection.state) === unfinished,
    ),
    ...stateNames.flatMap((state) => [
      tab(
        stateLabel(state),
        state ===
          (selection.state ?? ((selection.handledFrom ?? selection.handledBefore) ? 'succeeded' : undefined)),
        { state },
      ),
      ...(state === 'retryScheduled' && selection.axis === 'inbox'
        ? [tab('Retrying a step', selection.activity === 'retry', { activity: 'retry' })]
        : []),
    ]),
    tab(outcomeLabel('cancelled'), [selection.state, selection.outcome].includes('cancelled'), {
      outcome: 'cancelled',
    }),
  ]
}

/** Leads to the same filters in each state. `listed` counts the rows of this page, and is exact if it is the only one. */
export function stateTabs(page: string, selection: MessageSelection, listed: BoundedCount): Content {
  const known = { slots: 'counts', [listed.isExact ? 'exactly' : 'at-least']: String(listed.count) }
  return tag(
    'div.tabs',
    tabsOf(selection).map(({ label, isCurrent, selection: own }) =>
      choiceButton(selectionUrl(page, own), isCurrent, label, slot('span.count', `count ${label}`)),
    ),
    slotSource(selectionUrl(page, selection, known).replace(/^\?page=\w+&/u, '?'), 'counts'),
  )
}

/** Counts one tab after another, which leaves the other connections to the lists. */
export async function tabCountSlots({ query, operations }: Visit): Promise<Slots> {
  const selection = readSelection(query)
  const listed = Math.max(0, Math.trunc(Number(query.get('exactly') ?? query.get('at-least'))) || 0)
  const end = performance.now() + budgetMs
  const slots = new Map<string, Content>()
  for (const { label, selection: own } of tabsOf(selection)) {
    // The list may have found rows that a bounded count does not reach.
    const isListed = selectionUrl('', own) === selectionUrl('', selection)
    const known = { count: isListed ? listed : 0, isExact: isListed && query.has('exactly') }
    const found = known.isExact || performance.now() > end ? known : await operations.count(own)
    slots.set(`count ${label}`, countLabel(found.isExact || found.count > known.count ? found : known))
  }
  return slots
}

function countLabel({ count, isExact }: BoundedCount): Content {
  if (isExact) return ` ${formatCount(count)}`
  return element(
    'span',
    { title: 'There are too many messages to examine them all. “Count by” counts exactly.' },
    count === 0 ? ' ?' : ` ${formatCount(count)}+`,
  )
}
