import { sendersKeyOf } from '@litebus/core/internal'
import type { MessageOutcome, MessageSummary, WaitReason } from '@litebus/operations'
import {
  destinationOf,
  stateNames as wordsOfStates,
  unfinishedStates,
  whyOf,
  isRetryingStep,
} from '@litebus/operations/internal'
import type { Visit } from '../visit.ts'
import {
  badge,
  detail,
  link,
  linkToMessage,
  notice,
  relativeTime,
  table,
  urlOf,
  type Tone,
} from './components.ts'
import { element, tag, tooltip, type Content } from './elements.ts'
import { withReadableTimes } from './words.ts'
import { type Filters } from '../actions/selection.ts'

const states: Record<MessageSummary['state'], [Tone, string]> = {
  awaiting: ['info', 'Waiting'],
  leased: ['info', 'Running'],
  retryScheduled: ['warning', 'Retrying'],
  parked: ['bad', 'Dead letter'],
  succeeded: ['good', 'Succeeded'],
}

const outcomes: Record<MessageOutcome, [Tone, string]> = {
  succeeded: states.succeeded,
  failed: ['bad', 'Failed'],
  cancelled: ['info', 'Cancelled'],
  succeededAfterCancel: ['warning', 'Succeeded after cancel'],
  failedAfterCancel: ['bad', 'Failed after cancel'],
}

/** The name of an outcome. A URL can have any value. */
export function outcomeLabel(outcome: MessageOutcome): string {
  return Object.hasOwn(outcomes, outcome) ? outcomes[outcome][1] : outcome
}

export const stateNames = Object.keys(states) as readonly MessageSummary['state'][]

/** The name of a state, or of what a selection without one matches. */
export function stateLabel(state: Filters['state']): string {
  const names = [state ?? unfinishedStates]
    .flat()
    .map((one) => (Object.hasOwn(wordsOfStates, one) ? wordsOfStates[one] : one))
  const text = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(names)
  return text.charAt(0).toUpperCase() + text.slice(1)
}

/** Why a message is unfinished and, if it is stalled, what to do. */
export function reasonText(reason: WaitReason | undefined): Content {
  if (reason === undefined) return undefined
  const { text, remedy, waitsFor } = reason
  return [
    detail(withReadableTimes(text), waitsFor && [' ', linkToMessage(waitsFor, 'Show it')]),
    remedy && tag('small.bad', remedy),
  ]
}

/** A worker leases several messages at once, so only the reason tells whether one has started. */
export function stateBadge(message: MessageSummary, reason?: WaitReason): Content {
  const { state, outcome, axis } = message
  if (whyOf(message) === 'cancelled') return badge(...outcomes.cancelled)
  if (outcome === 'cancelled' || outcome === 'succeededAfterCancel' || outcome === 'failedAfterCancel')
    return badge(...outcomes[outcome])
  if (reason?.isSkipped === true) return badge('warning', 'Skipped')
  if (isRetryingStep(message)) return badge(...states.retryScheduled)
  if (state === 'leased' && reason?.runsOn?.since === undefined)
    return badge('info', reason?.code === 'behind' ? 'Waiting' : 'Running')
  return state === 'succeeded' && axis === 'outbox' ? badge('good', 'Published') : badge(...states[state])
}

/** The warning above stepIds that may be wrong. */
export function unknownHandlerName(): Content {
  return notice(
    'warning',
    'No running instance reports the name of this handler. If the handler has the option “name”, the stepIds below are wrong: start the service, and reload this page.',
  )
}

/** Most ids begin with their time, so their end tells them apart. */
export function shortId(id: string): string {
  return id.slice(-8)
}

export function messageLink(message: Pick<MessageSummary, 'axis' | 'id' | 'contractName'>): Content {
  const { id, contractName } = message
  return [linkToMessage(message, contractName), ' ', element('code.id', { title: tooltip(id) }, shortId(id))]
}

/** Links an id or a key to all messages that have it. */
export function searchLink(text: string | undefined): Content {
  return text === undefined ? undefined : link(urlOf('search', { q: text }), tag('code', text))
}

export function failureText(code: string, text: string | undefined): Content {
  return [tag('code', code), element('small', { title: text && tooltip(text) }, text)]
}

export function lastFailure({ failures }: Pick<MessageSummary, 'failures'>): Content {
  const last = failures.at(-1)
  return last && failureText(last.code, last.text)
}

export function messageTable(visit: Visit, messages: readonly MessageSummary[], whenEmpty: string): Content {
  return table(
    messages,
    whenEmpty,
    {
      Message: messageLink,
      State: (message) => stateBadge(message),
      Store: (message) => {
        const place = destinationOf(message) ?? message.group
        return [message.axis, place !== 'default' && detail(place)]
      },
      'Ordering key': ({ orderingKey }) => searchLink(orderingKey),
      'Idempotency key': (message) => searchLink(sendersKeyOf(message)),
      'Correlation id': ({ correlationId }) => searchLink(correlationId),
      Tenant: ({ tenantId }) => tenantId,
      Partition: ({ partition }) => partition,
      'Last failure': lastFailure,
      Stored: ({ createdAt }) => relativeTime(createdAt, visit),
    },
    { oneLine: 'Last failure' },
  )
}
