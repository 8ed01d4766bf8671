import { card, detail, pager, relativeTime, searchForm, table } from '../ui/components.ts'
import { tag } from '../ui/elements.ts'
import { formatTime } from '../ui/format.ts'
import { refreshMs, requestedPage, type View, type Visit } from '../visit.ts'

export async function schedulesPage(visit: Visit): Promise<View> {
  const { operations, query, read } = visit
  const key = query.get('q') || undefined
  const [schedules, timers] = await read(
    Promise.all([operations.schedules(), operations.timers({ ...requestedPage(visit), key })]),
  )
  return {
    heading: 'Schedules and timers',
    refreshMs,
    content: [
      card(
        'Schedules',
        table(schedules, 'No schedules.', {
          Name: ({ name }) => name,
          Expression: ({ expression }) => tag('code', expression),
          Next: ({ nextAt }) => [relativeTime(nextAt, visit), detail(formatTime(nextAt))],
          Last: ({ lastAt }) => relativeTime(lastAt, visit) ?? 'never',
        }),
      ),
      card(
        'Pending timers',
        searchForm('schedules', 'Timer key', key),
        table(timers.items, key === undefined ? 'No pending timers.' : 'No pending timer has this key.', {
          Key: (timer) => tag('code', timer.key),
          Contract: ({ contractName }) => contractName,
          Tenant: ({ tenantId }) => tenantId,
          Due: ({ dueAt }) => [relativeTime(dueAt, visit), detail(formatTime(dueAt))],
        }),
        pager(visit, timers.next),
      ),
    ],
  }
}
