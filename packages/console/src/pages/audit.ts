import { definedOptions } from '@litebus/core/internal'
import {
  actionPermissions,
  type ActionRecord,
  type AlarmEntry,
  type AuditCriteria,
  type AuditEntry,
  type LimitEntry,
  type ReplayEntry,
} from '@litebus/operations'
import { nameOfEntry, describeLimits, describeEffects, totalOf } from '@litebus/operations/internal'
import { actionNames, labelOf } from '../actions/catalog.ts'
import { resultNotice } from '../actions/result.ts'
import { readSelection } from '../actions/selection.ts'
import {
  badge,
  card,
  detail,
  link,
  linkToMessage,
  pagedTable,
  relativeTime,
  urlOf,
} from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { filterBar, isFiltered } from '../ui/filters.ts'
import { counted, formatTime, formatCount } from '../ui/format.ts'
import { refreshMs, requestedPage, type View, type Visit } from '../visit.ts'
import { scopeOf } from './pause.ts'

const tones = {
  redrive: 'info',
  replay: 'info',
  acknowledge: 'good',
  purge: 'bad',
  pause: 'warning',
  resume: 'good',
  setLimits: 'warning',
  resetLimits: 'good',
  act: 'info',
  edit: 'warning',
} as const

const maxLinkedIds = 3
const maxListedIds = 50

const filters = ['actor', 'action', 'from', 'before'] as const
const actionChoices = [
  ['', 'any action'] as const,
  ...[...actionNames, 'erase' as const, 'signal' as const, 'send' as const].map(
    (name) => [name, labelOf(name).toLowerCase()] as const,
  ),
  ...Object.keys(tones)
    .filter((name) => !['act', 'edit', 'purge', 'redrive'].includes(name))
    .map((name) => [name, name.replace('Limits', ' limits')] as const),
]

/** After these actions, no stored message has the audited id. */
const withoutMessage = new Set(['purge', 'moveTimer', 'cancelTimer'])

export async function auditPage(visit: Visit): Promise<View> {
  const { from, before } = readSelection(visit.query)
  const [action, actor] = ['action', 'actor'].map((name) => visit.query.get(name) || undefined)
  const criteria = definedOptions<AuditCriteria>({ from, before, action, actor })
  const page = await visit.operations.auditTrail({ ...criteria, ...requestedPage(visit) })
  const whenEmpty = isFiltered(visit, filters) ? 'No entry matches.' : 'Nobody has changed anything.'
  return {
    heading: 'Audit',
    refreshMs: 3 * refreshMs,
    content: [
      await resultNotice(visit),
      card(
        'Actions of operators, newest first',
        filterBar(visit, filters, { options: { action: actionChoices } }),
        pagedTable(visit, page, whenEmpty, {
          Action: (entry) =>
            'messageIds' in entry
              ? badge(
                  tones[entry.action === 'erase' ? 'purge' : actionPermissions[entry.action]],
                  labelOf(nameOfEntry(entry)).toLowerCase(),
                )
              : badge(tones[entry.action], nameOfEntry(entry).replace('Limits', ' limits')),
          Scope: (entry) => ('messageIds' in entry ? actionScope(entry) : entryScope(entry, visit)),
          Partition: (entry) => ('partition' in entry ? entry.partition : undefined),
          Actor: (entry) => entry.actor,
          Reason: ({ reason }) => reason,
          When: ({ at }) => [relativeTime(at, visit), detail(formatTime(at))],
        }),
      ),
    ],
  }
}

function entryScope(entry: AuditEntry | ReplayEntry | LimitEntry | AlarmEntry, { runs }: Visit): Content {
  if (entry.action === 'acknowledge') return entry.name
  if ('override' in entry) return [scopeOf(entry.group), detail(describeLimits(entry.override))]
  if (!('redriveId' in entry)) return scopeOf(entry.group)
  const { action, redriveId, count = 0, relatives = 0 } = entry
  if ('sentContract' in entry)
    return [
      entry.sentContract,
      detail(
        count === 0
          ? 'No new job is recorded.'
          : tag('code', linkToMessage({ axis: 'inbox', id: redriveId }, redriveId)),
      ),
    ]
  const url = runs.get(redriveId)?.url
  const label = counted(count - relatives, action === 'replay' ? 'message' : 'dead letter')
  return [
    url === undefined ? label : link(url, label),
    relatives > 0 && detail(`Parents and child jobs that were redriven too: ${formatCount(relatives)}.`),
    entry.subject && detail(entry.subject),
    detail(tag('code', redriveId)),
  ]
}

function actionScope(record: ActionRecord): Content {
  const { action, subject, axis, messageIds, count = messageIds.length, effects = {} } = record
  if (messageIds.length === 0) return subject
  const label =
    action === 'erase' || totalOf(effects) === 0
      ? counted(count, 'message')
      : `${describeEffects(nameOfEntry({ ...record, action }), effects, { isPlan: false, formatCount }).join(' ')}${axis === 'outbox' ? ' In the outbox.' : ''}`
  const idLink = (id: string): Content =>
    withoutMessage.has(action)
      ? id
      : link(action === 'erase' ? urlOf('search', { q: id }) : urlOf('message', { axis, id }), id)
  return [
    messageIds.length > maxLinkedIds
      ? tag(
          'details',
          tag('summary', label),
          tag('pre', messageIds.slice(0, maxListedIds).join(' '), count > maxListedIds && ' …'),
        )
      : [label, messageIds.map((id) => detail(tag('code', idLink(id))))],
    detail(subject),
  ]
}
