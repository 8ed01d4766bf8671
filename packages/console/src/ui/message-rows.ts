import { sendersKeyOf } from '@litebus/core/internal'
import type { ExplainedMessage, MessageSummary } from '@litebus/operations'
import { destinationOf } from '@litebus/operations/internal'
import type { Filters } from '../actions/selection.ts'
import type { Visit } from '../visit.ts'
import { link, relativeTime, table } from './components.ts'
import { element, tag, tooltip, type Content } from './elements.ts'
import { messageLink, searchLink, shortId, stateBadge, unknownHandlerName } from './messages.ts'
import { withReadableTimes } from './words.ts'

interface RowOptions {
  /** The URL of the list with more filters. */
  readonly narrow: (fields: Filters) => string
  /** The controls that act on selected rows. Without them, no row can be selected. */
  readonly actions: Content
  /** The cell for the start of a payload, if the user may see it. */
  readonly payloadOf: ((item: ExplainedMessage) => Content) | undefined
}

/** A table with one line for each message. */
export function messageRows(
  visit: Visit,
  items: readonly ExplainedMessage[],
  { narrow, actions, payloadOf }: RowOptions,
): Content {
  const filterLink = (field: 'group' | 'tenant' | 'step', value: string | undefined): Content =>
    value && link(narrow({ [field]: value }), value)
  const hasGroups = items.some(
    ({ message }) => message.group !== 'default' && destinationOf(message) === undefined,
  )
  const checkbox = (label: string, value?: string): Content =>
    element('input', { type: 'checkbox', name: value && 'message', value, 'aria-label': tooltip(label) })
  const rows = table(
    items,
    '',
    {
      Select: ({ message: { id, contractName } }) =>
        actions && checkbox(`Select ${contractName} ${shortId(id)}`, id),
      Message: ({ message }) => messageLink(message),
      State: ({ message, reason }) => stateBadge(message, reason),
      Step: ({ message }) => filterLink('step', message.step?.name),
      stepId: ({ stepId }) => stepId && tag('code', stepId),
      'Goes to': ({ message }) => destinationOf(message),
      Group: ({ message }) => hasGroups && filterLink('group', message.group),
      Tenant: ({ message }) => filterLink('tenant', message.tenantId),
      Partition: ({ message }) => message.partition,
      Key: ({ message }) => searchLink(message.orderingKey),
      'Idempotency key': ({ message }) => searchLink(sendersKeyOf(message)),
      Payload: (item) => payloadOf?.(item),
      Why: (item) => explanation(item, visit),
      // The filters From and Before compare these times.
      Stored: ({ message }) => message.state !== 'parked' && relativeTime(message.createdAt, visit),
      Ended: ({ message }) => message.state === 'parked' && relativeTime(message.endedAt, visit),
    },
    {
      oneLine: 'Why',
      headings: { Select: checkbox('Select all rows'), Payload: tag('span.payload', 'Payload') },
    },
  )
  return [
    items.some(({ assumesHandlerName }) => assumesHandlerName) && unknownHandlerName(),
    actions === undefined
      ? rows
      : // After Back, a browser would restore the ticks by position, which other messages may have by then.
        element(
          'form.selectable',
          { autocomplete: 'off' },
          rows,
          tag('div.selected', tag('strong', 'selected'), actions),
        ),
  ]
}

/** What a step waits for, and the word before the end of that wait. */
const waits: Partial<Record<NonNullable<MessageSummary['step']>['activity'], readonly [string, string]>> = {
  retry: ['Step failed', 'next attempt'],
  postponed: ['Step postponed', 'continues'],
  sleep: ['Sleeps', 'wakes'],
  signal: ['Waits for a signal', 'times out'],
  children: ['Waits for child jobs', 'times out'],
}

/** The last failure comes first, since the end of the line may be cut off. */
function explanation(
  { message: { failures, step }, reason, stepFailure }: ExplainedMessage,
  visit: Visit,
): Content {
  const wait = reason?.code === 'delayed' && reason.remedy === undefined && step && waits[step.activity]
  if (wait)
    return [
      stepFailure ? element('code', { title: tooltip(stepFailure.text ?? '') }, stepFailure.code) : wait[0],
      step.until && [`, ${wait[1]} `, relativeTime(step.until, visit)],
    ]
  const failure = stepFailure ?? failures.at(-1)
  const sentences = [failure?.text, reason && withReadableTimes(reason.text), reason?.remedy].filter(Boolean)
  if (failure === undefined && sentences.length === 0) return undefined
  const text = sentences.join(' · ')
  return element(
    reason?.remedy === undefined ? 'span' : 'span.stalled',
    { title: tooltip(text) },
    failure && [tag('code', failure.code), ' '],
    text,
  )
}
