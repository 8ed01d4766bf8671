import type { MessageDetails, MessageSummary, WaitReason } from '@litebus/operations'
import { destinationOf, failuresOf, nameOfEntry } from '@litebus/operations/internal'
import { cancelledByOperator } from '@litebus/core/internal'
import { labelOf } from '../actions/catalog.ts'
import { messageActions, offer, readActions } from '../actions/links.ts'
import { copyLink, repeatNotice } from '../actions/send.ts'
import { HttpError } from '../http/errors.ts'
import {
  badge,
  button,
  buttons,
  card,
  detail,
  facts,
  link,
  notice,
  relativeTime,
  urlOf,
  type Tone,
} from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { counted, formatTime, formatElapsed } from '../ui/format.ts'
import { lastFailure, messageLink, messageTable, searchLink, stateBadge } from '../ui/messages.ts'
import { withReadableTimes } from '../ui/words.ts'
import { refreshMs, type View, type Visit } from '../visit.ts'
import { jobSection } from './job.ts'
import { messageLinks } from './message-links.ts'
import { endHoldLink } from './pause.ts'
import { offersPayloads, payloadSection } from './payload-slots.ts'
import { stepsSection } from './steps.ts'
import { storeOf } from '../actions/selection.ts'
import { resultNotice } from '../actions/result.ts'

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

const ends = {
  cancelled: { tone: 'info', title: 'Cancelled' },
  parked: { tone: 'bad', title: 'Became a dead letter' },
  succeeded: { tone: 'good', title: 'Succeeded' },
} as const

export async function messagePage(visit: Visit): Promise<View> {
  const { operations, query, access } = visit
  const details = await operations.message(storeOf(query.get('axis')), query.get('id') ?? '')
  if (details === undefined)
    throw new HttpError(404, 'This message does not exist. It may have been purged, or deleted by retention.')
  const { message, reason, caused, job } = details
  const { axis, id, bytes, state } = message
  const hasFailed = state === 'retryScheduled' || (state === 'parked' && message.outcome !== 'cancelled')
  const failure = hasFailed ? message.failures.at(-1) : undefined
  return {
    heading: message.contractName,
    status: job?.isCancelled === true ? badge('info', 'Cancelled') : stateBadge(message, reason),
    section: details.steps === undefined ? 'messages' : 'workflows',
    offersPayloads: offersPayloads(visit),
    refreshMs: reason && refreshMs,
    tools: [
      access.permissions.includes('payloads') &&
        bytes !== undefined &&
        button(urlOf('payload', { axis, id }), 'Show payload'),
      button(urlOf('search', { q: id }), 'Causes and effects'),
      messageLinks(visit, message),
      copyLink(visit, message),
      messageActions(visit, details),
    ],
    content: [
      await resultNotice(visit),
      repeatNotice(visit),
      details.warning && notice('warning', details.warning),
      reason &&
        notice(
          reason.remedy !== undefined ? 'bad' : message.outcome === 'cancelled' ? 'info' : tones[reason.code],
          tag('strong', withReadableTimes(reason.text)),
          failure && tag('p.error', tag('code', failure.code), ' ', failure.text),
          reason.remedy && tag('p', reason.remedy),
          reason.detail === 'noHandler' &&
            reason.handlesOtherVersion !== true &&
            offer(visit, 'unsubscribe', { contract: message.contractName, group: message.group }),
          reason.limit && limitLinks(reason.limit, visit),
          reason.waitsFor && (await blocker(reason.waitsFor, visit)),
        ),
      offersPayloads(visit) && bytes !== undefined && payloadSection(message),
      await stepsSection(details, visit),
      await jobSection(details, visit),
      tag('div.columns', card('Details', properties(details)), card('Timeline', timeline(details, visit))),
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

function limitLinks({ group, isHeld }: NonNullable<WaitReason['limit']>, visit: Visit): Content {
  return buttons(
    button(urlOf('groups', { group }), 'Show the group and its limits'),
    isHeld && endHoldLink(visit, group),
  )
}

async function blocker(message: MessageSummary, visit: Visit): Promise<Content> {
  const actionsOf = await readActions(visit, [message])
  return [
    facts({ 'Waits for': messageLink(message), 'Last failure': lastFailure(message) }),
    actionsOf(message),
  ]
}

function properties(details: MessageDetails): Content {
  const { message, causedBy, isCleaningUp, steps, rerun, actions = [] } = details
  // A store times only the last run, and a job with steps can have many.
  const timing = steps === undefined ? details.timing : undefined
  const { createdAt, endedAt } = message
  return facts({
    Cancellation: isCleaningUp === true ? 'It is cancelled, and cleaning up.' : undefined,
    'Cancelled by': details.cancelledBy?.event
      ? messageLink(details.cancelledBy.event)
      : details.cancelledBy?.id,
    Duration: steps && endedAt && formatElapsed(endedAt.getTime() - createdAt.getTime()),
    Waited: timing && formatElapsed(timing.waitMs),
    'Run time': timing && formatElapsed(timing.runMs),
    Attempts: timing?.attempts.toString(),
    Id: tag('code', message.id),
    Store: message.axis,
    Version: String(message.contractVersion),
    'Handler group': message.axis === 'inbox' ? message.group : undefined,
    'Goes to': destinationOf(message),
    Tenant: message.tenantId,
    Partition: message.partition,
    Priority: message.priority,
    'Ordering key': searchLink(message.orderingKey),
    'Correlation id': searchLink(message.correlationId),
    [message.rerunId === undefined ? 'Sender’s id' : 'Rerun of']: searchLink(message.sourceId),
    'May send': rerun && (rerun.sends.join(', ') || 'nothing'),
    Withheld:
      rerun &&
      (rerun.withheld.map(({ name, count }) => `${String(count)} of ${name}`).join(', ') || 'nothing'),
    'Idempotency key': message.idempotencyKey && tag('code', message.idempotencyKey),
    'Caused by': causedBy === undefined ? searchLink(message.causationId) : messageLink(causedBy),
    Payload:
      message.bytes === undefined
        ? actions.some(({ action }) => action === 'erase')
          ? 'erased'
          : 'deleted by retention'
        : counted(message.bytes, 'byte'),
  })
}

/**
 * The time at which a message can run, if that is known. The stored due time does not tell: it is only that of the next check if
 * the message is held or waits for a limit, a signal or children, and it passes without effect if something else is in the way.
 */
function nextRunOf({ message: { dueAt, step }, reason }: MessageDetails): Date | undefined {
  if (reason?.code === 'retry') return dueAt
  if (reason?.code !== 'delayed' || (reason.detail ?? reason.hold) !== undefined) return undefined
  return ['limit', 'signal', 'children'].includes(step?.activity ?? '') ? undefined : (step?.until ?? dueAt)
}

function timeline(details: MessageDetails, visit: Visit): Content {
  const { message, job, redrives, actions = [], pastFailures = [] } = details
  const { axis, createdAt, endedAt, state } = message
  const dueAt = nextRunOf(details)
  const events: { at: Date; tone: Tone; title: string; text?: string | undefined }[] = [
    { at: createdAt, tone: 'info', title: `Stored in the ${axis}` },
  ]
  for (const { at, attempt, code, text } of failuresOf(details))
    // A store records a cancellation like a failure.
    if (code !== cancelledByOperator.code)
      events.push({ at, tone: 'warning', title: `Attempt ${String(attempt)} failed: ${code}`, text })
  for (const past of pastFailures)
    events.push({
      at: past.at,
      ...ends[past.failures.at(-1)?.code === cancelledByOperator.code ? 'cancelled' : 'parked'],
    })
  for (const { at, actor, reason, ...entry } of actions)
    events.push({ at, tone: 'info', title: `${labelOf(nameOfEntry(entry))} by ${actor}`, text: reason })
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
  const isCancelled = message.outcome === 'cancelled' || job?.isCancelled === true
  if (endedAt !== undefined)
    events.push({
      at: endedAt,
      ...ends[isCancelled ? 'cancelled' : state === 'parked' ? state : 'succeeded'],
    })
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
