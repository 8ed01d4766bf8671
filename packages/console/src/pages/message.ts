import type { MessageDetails, MessageSummary, WaitReason } from '@litebus/operations'
import { HttpError } from '../http/errors.ts'
import { storeOf } from '../redrive/selection.ts'
import { card, detail, facts, link, notice, relativeTime, table, urlOf, type Tone } from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { counted, formatTime } from '../ui/format.ts'
import {
  lastFailure,
  messageLink,
  messageTable,
  redriveLink,
  searchLink,
  stateBadge,
} from '../ui/messages.ts'
import { formatPayload, maxPayloadBytes } from '../ui/payload.ts'
import { refreshMs, type View, type Visit } from '../visit.ts'

const tones: Record<WaitReason['code'], Tone> = {
  deadLettered: 'bad',
  blocked: 'bad',
  noWorker: 'bad',
  paused: 'warning',
  retry: 'warning',
  behind: 'info',
  delayed: 'info',
  running: 'info',
  queued: 'info',
}

export async function messagePage(visit: Visit): Promise<View> {
  const { operations, query, access, read } = visit
  const details = await read(operations.message(storeOf(query.get('axis')), query.get('id') ?? ''))
  if (details === undefined)
    throw new HttpError(404, 'This message does not exist. It may have been purged, or deleted by retention.')
  const { message, reason, caused } = details
  const { axis, id, bytes, state } = message
  return {
    heading: 'Message',
    refreshMs: reason && refreshMs,
    tools: [
      access.permissions.includes('payloads') &&
        bytes !== undefined &&
        element('a.button', { href: urlOf('payload', { axis, id }) }, 'Show payload'),
      state === 'parked' && redriveLink(visit, message),
    ],
    content: [
      reason &&
        notice(
          tones[reason.code],
          tag('strong', reason.text),
          reason.waitsFor && blocker(reason.waitsFor, visit),
        ),
      tag(
        'div.columns',
        card(message.contractName, properties(details)),
        card('Timeline', timeline(details, visit)),
      ),
      caused.items.length > 0 &&
        card(
          'Messages that it caused',
          messageTable(visit, caused.items, ''),
          caused.next !== undefined &&
            link(urlOf('search', { q: caused.items[0]?.causationId, caused: '' }), 'Show all'),
        ),
    ],
  }
}

function blocker(message: MessageSummary, visit: Visit): Content {
  return [
    facts({ 'Waits for': messageLink(message), 'Last failure': lastFailure(message) }),
    message.state === 'parked' && redriveLink(visit, message),
  ]
}

function properties({ message, causedBy }: MessageDetails): Content {
  return facts({
    State: stateBadge(message),
    Id: tag('code', message.id),
    Store: message.axis,
    Version: String(message.contractVersion),
    'Handler group': message.axis === 'inbox' ? message.group : undefined,
    Tenant: message.tenantId,
    'Ordering key': searchLink(message.orderingKey),
    'Correlation id': searchLink(message.correlationId),
    'Sender’s id': searchLink(message.sourceId),
    'Idempotency key': message.idempotencyKey && tag('code', message.idempotencyKey),
    'Caused by': causedBy === undefined ? searchLink(message.causationId) : messageLink(causedBy),
    Payload: message.bytes === undefined ? 'deleted by retention' : counted(message.bytes, 'byte'),
  })
}

function timeline({ message, redrives }: MessageDetails, visit: Visit): Content {
  const { axis, createdAt, failures, dueAt, endedAt, state } = message
  const events: { at: Date; tone: Tone; title: string; text?: string | undefined }[] = [
    { at: createdAt, tone: 'info', title: `Stored in the ${axis}` },
  ]
  for (const { at, attempt, code, text } of failures) {
    events.push({ at, tone: 'warning', title: `Attempt ${String(attempt)} failed: ${code}`, text })
  }
  for (const { at, step, approver, reason, outcome, target } of redrives) {
    const action = target === undefined ? 'Purge' : 'Redrive'
    // The other steps are written after the requeue, when the message may have succeeded already.
    if (step === 'intended')
      events.push({ at, tone: 'info', title: `${action} by ${approver}`, text: reason })
    if (step === 'kept')
      events.push({ at, tone: 'warning', title: `${action} did not change it`, text: outcome })
  }
  if (dueAt !== undefined && dueAt.getTime() > visit.now)
    events.push({ at: dueAt, tone: 'info', title: 'Due' })
  if (endedAt !== undefined) {
    events.push(
      state === 'parked'
        ? { at: endedAt, tone: 'bad', title: 'Dead-lettered' }
        : { at: endedAt, tone: 'good', title: 'Succeeded' },
    )
  }
  return tag(
    'ol.timeline',
    events
      .sort((one, other) => one.at.getTime() - other.at.getTime())
      .map(({ at, tone, title, text }) =>
        tag(
          `li.${tone}`,
          tag('strong', title),
          tag('p', text),
          detail(formatTime(at), ' · ', relativeTime(at, visit)),
        ),
      ),
  )
}

export async function payloadPage({ operations, query, read }: Visit): Promise<View> {
  const axis = storeOf(query.get('axis'))
  const id = query.get('id') ?? ''
  const payload = await read(operations.payload(axis, id))
  if (payload === undefined)
    throw new HttpError(404, 'This payload does not exist. Retention may have deleted it.')
  const { body, headers } = payload
  return {
    heading: 'Payload',
    tools: element('a.button', { href: urlOf('message', { axis, id }) }, 'Back to the message'),
    content: [
      body.byteLength > maxPayloadBytes &&
        notice('warning', `Only the first ${counted(maxPayloadBytes, 'byte')} are shown.`),
      card(`Body, ${counted(body.byteLength, 'byte')}`, tag('pre', formatPayload(body))),
      card(
        'Headers',
        table(Object.entries(headers), 'No headers.', {
          Name: ([name]) => tag('code', name),
          Value: ([, value]) => value,
        }),
      ),
    ],
  }
}
