import { definedOptions } from '@litebus/core/internal'
import type { TimerCriteria, PendingTimer, ScheduleState } from '@litebus/operations'
import { offer } from '../actions/links.ts'
import { readSelection } from '../actions/selection.ts'
import {
  badge,
  buttons,
  card,
  detail,
  link,
  linkToMessage,
  noMatch,
  pagedTable,
  pager,
  relativeTime,
  table,
  urlOf,
  type Tone,
} from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { filterBar, isFiltered } from '../ui/filters.ts'
import { formatTime } from '../ui/format.ts'
import { lastFailure, reasonText, stateBadge } from '../ui/messages.ts'
import { refreshMs, requestedPage, type View, type Visit } from '../visit.ts'

const filters = ['q', 'contract', 'tenant', 'encryption-key', 'from', 'before'] as const
const cursor = 'schedules-after'

const states: Record<ScheduleState, { tone: Tone; label: string; text?: string }> = {
  active: { tone: 'good', label: 'Active' },
  failing: { tone: 'bad', label: 'Failing', text: 'It cannot write its message.' },
  skipping: { tone: 'warning', label: 'Skipping', text: 'Its last message is unfinished.' },
  overdue: { tone: 'bad', label: 'Overdue', text: 'No instance has run its tick.' },
  retired: { tone: 'info', label: 'Retired', text: 'The running release does not have it.' },
}

export async function schedulesPage(visit: Visit): Promise<View> {
  const { operations, query } = visit
  const key = query.get('q') || undefined
  const { contract, tenant, encryptionKey, from, before } = readSelection(query)
  const criteria = definedOptions<TimerCriteria>({ contract, tenant, encryptionKey, from, before })
  // An index finds a whole key. A part of one is looked for page by page.
  const isWhole = key === undefined || (await operations.timers({ key, limit: 1 })).items.length > 0
  const [schedules, timers] = await Promise.all([
    operations.scheduleStates(requestedPage(visit, cursor)),
    operations.timers({
      ...requestedPage(visit),
      ...criteria,
      ...(key && (isWhole ? { key } : { keyContains: key.trim() })),
    }),
  ])
  return {
    heading: 'Schedules and timers',
    refreshMs,
    content: [
      card(
        'Schedules',
        pagedTable(visit, { ...schedules, cursor }, 'No schedules.', {
          Name: ({ name, expression }) => [name, detail(tag('code', expression))],
          State: ({ state, isRequested }) => [
            badge(states[state].tone, states[state].label),
            detail(states[state].text),
            isRequested && detail('An extra run is requested.'),
          ],
          Next: ({ nextAt, state }) =>
            state !== 'retired' && [relativeTime(nextAt, visit), detail(formatTime(nextAt))],
          'Last tick': ({ lastAt }) => relativeTime(lastAt, visit) ?? 'never',
          'Last message': ({ last }) =>
            last && [
              linkToMessage(last.message, last.message.contractName),
              ' ',
              stateBadge(last.message, last.reason),
              reasonText(last.reason),
              lastFailure(last.message),
            ],
          'Last error': ({ lastError }) =>
            lastError && [lastError.text, detail(relativeTime(lastError.at, visit))],
          Action: ({ name, state }) => state !== 'retired' && offer(visit, 'runSchedule', { name }),
        }),
      ),
      card(
        'Pending timers',
        filterBar(visit, filters),
        timerTable(
          visit,
          timers.items,
          isFiltered(visit, filters)
            ? noMatch(timers.next, 'No pending timer matches.')
            : 'No pending timers.',
        ),
        key !== undefined && link(urlOf('search', { q: key }), 'Find the messages of its fired timers'),
        pager(visit, timers.next),
      ),
    ],
  }
}

export function timerTable(visit: Visit, timers: readonly PendingTimer[], whenEmpty: string): Content {
  return table(timers, whenEmpty, {
    Key: ({ key }) => tag('code', key),
    Contract: ({ contractName }) => contractName,
    Tenant: ({ tenantId }) => tenantId,
    Partition: ({ partition }) => partition,
    Due: ({ dueAt }) => [relativeTime(dueAt, visit), detail(formatTime(dueAt))],
    'Encryption key': ({ encryptionKey }) => encryptionKey,
    Repeats: ({ recurrence }) => recurrence !== undefined && tag('code', recurrence),
    Action: ({ contractName: contract, key, tenantId: tenant }) =>
      buttons(
        offer(visit, 'moveTimer', { contract, key, tenant }),
        offer(visit, 'cancelTimer', { contract, key, tenant }),
      ),
  })
}
