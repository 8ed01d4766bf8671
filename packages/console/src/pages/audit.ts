import {
  actionPermissions,
  describeLimits,
  type ActionRecord,
  type AuditEntry,
  type LimitEntry,
  type ReplayEntry,
} from '@litebus/operations'
import { labelOf } from '../actions/catalog.ts'
import { resultNotice } from '../actions/links.ts'
import { badge, card, detail, link, pager, relativeTime, table, urlOf } from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { counted, formatTime } from '../ui/format.ts'
import { refreshMs, requestedPage, type View, type Visit } from '../visit.ts'
import { scopeOf } from './pause.ts'

const tones = {
  redrive: 'info',
  replay: 'info',
  purge: 'bad',
  pause: 'warning',
  resume: 'good',
  setLimits: 'warning',
  resetLimits: 'good',
  act: 'info',
  edit: 'warning',
} as const

const maxLinkedIds = 3

/** After these actions, no stored message has the audited id. */
const withoutMessage = new Set(['purge', 'moveTimer', 'cancelTimer'])

export async function auditPage(visit: Visit): Promise<View> {
  const page = requestedPage(visit)
  const { items, next } = await visit.read(visit.work?.auditTrail(page) ?? visit.operations.audit(page))
  return {
    heading: 'Audit',
    refreshMs: 3 * refreshMs,
    content: [
      resultNotice(visit),
      card(
        'Actions of operators, newest first',
        table(items, 'Nobody has changed anything.', {
          Action: (entry) =>
            'messageIds' in entry
              ? badge(
                  tones[entry.action === 'erase' ? 'purge' : actionPermissions[entry.action]],
                  labelOf(entry.action).toLowerCase(),
                )
              : badge(tones[entry.action], entry.action.replace('Limits', ' limits')),
          Scope: (entry) => ('messageIds' in entry ? actionScope(entry) : entryScope(entry, visit)),
          Actor: ({ actor }) => actor,
          Reason: ({ reason }) => reason,
          When: ({ at }) => [relativeTime(at, visit), detail(formatTime(at))],
        }),
        pager(visit, next),
      ),
    ],
  }
}

function entryScope(entry: AuditEntry | ReplayEntry | LimitEntry, { runs }: Visit): Content {
  if ('override' in entry) return [scopeOf(entry.group), detail(describeLimits(entry.override))]
  if (!('redriveId' in entry)) return scopeOf(entry.group)
  const { action, redriveId, count = 0 } = entry
  const url = runs.get(redriveId)?.url
  const label = counted(count, action === 'replay' ? 'message' : 'dead letter')
  return [url === undefined ? label : link(url, label), detail(tag('code', redriveId))]
}

function actionScope({ action, subject, axis, messageIds }: ActionRecord): Content {
  if (messageIds.length === 0) return subject
  const label = counted(messageIds.length, `${axis} message`)
  const idLink = (id: string): Content =>
    withoutMessage.has(action) ? id : link(urlOf('message', { axis, id }), id)
  return [
    messageIds.length > maxLinkedIds
      ? tag('details', tag('summary', label), tag('pre', messageIds.join(' ')))
      : [label, messageIds.map((id) => detail(tag('code', idLink(id))))],
    detail(subject),
  ]
}
