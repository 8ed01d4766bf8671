import type { StatusCounts } from '@litebus/core'
import type { ActivityPoint, Overview } from '@litebus/operations'
import { chart } from '../ui/chart.ts'
import { card, detail, empty, notice, stat, unavailable, urlOf } from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { formatDuration, unitOf } from '../ui/format.ts'
import { refreshMs, type View, type Visit } from '../visit.ts'
import { pauseNotice } from './pause.ts'

const windowMinutes = [5, 60, 360, 1440]

/** Counts and charts. They are read separately, so that one slow query does not hide the rest. */
export async function overviewPage(visit: Visit): Promise<View> {
  const { operations, query, read } = visit
  const minutes = windowMinutes.find((one) => String(one) === query.get('minutes')) ?? 60
  const windowMs = minutes * 60_000
  const results = await Promise.allSettled([
    read(operations.overview()),
    read(operations.activity('inbox', windowMs)),
    read(operations.activity('outbox', windowMs)),
  ])
  const [overview, inbox, outbox] = results
  if (overview.status === 'rejected' && results.every(({ status }) => status === 'rejected'))
    throw overview.reason
  const store = (heading: string, axis: 'inbox' | 'outbox', activity: typeof inbox): Content =>
    card(
      heading,
      overview.status === 'fulfilled' && counts(overview.value[axis]),
      activity.status === 'fulfilled'
        ? charts(activity.value, windowMs)
        : unavailable('The activity', activity.reason),
    )
  return {
    heading: 'Overview',
    refreshMs,
    tools: windowMinutes.map((one) =>
      element(
        'a.button',
        {
          href: urlOf('overview', { minutes: String(one) }),
          'aria-current': one === minutes ? 'true' : undefined,
        },
        formatDuration(one * 60_000),
      ),
    ),
    content: [
      overview.status === 'fulfilled'
        ? alerts(overview.value, visit)
        : unavailable('The counts', overview.reason),
      store('Inbox', 'inbox', inbox),
      store('Outbox', 'outbox', outbox),
    ],
  }
}

function alerts({ instances, pauses }: Overview, visit: Visit): Content {
  return [
    instances === 0 && notice('warning', 'No bus is running on this storage.'),
    pauses.map((pause) => pauseNotice(pause, visit)),
  ]
}

function counts({
  awaiting,
  leased,
  retryScheduled,
  oldestDueAgeMs,
  parked,
  keysBlocked,
}: StatusCounts): Content {
  return tag(
    'div.stats',
    stat('Waiting', awaiting),
    stat('Running', leased),
    stat('Retrying', retryScheduled),
    stat('Oldest due', oldestDueAgeMs === undefined ? '–' : formatDuration(oldestDueAgeMs)),
    stat('Dead letters', parked, urlOf('dead-letters')),
    stat('Blocked keys', keysBlocked, urlOf('blocked-keys')),
  )
}

function charts(points: readonly ActivityPoint[], windowMs: number): Content {
  if (points.every(({ succeeded, deadLettered, backlog }) => succeeded + deadLettered + backlog === 0)) {
    return empty('No activity in this period.')
  }
  const times = points.map(({ at }) => at)
  const intervalMs = Number(times[1]) - Number(times[0])
  const perMinute = (count: number): number => (count * 60_000) / intervalMs
  const unit = unitOf(Math.max(...points.map(({ oldestAgeMs }) => oldestAgeMs)))
  const shownMs = intervalMs * points.length
  return [
    tag(
      'div.columns',
      chart('Throughput/min', times, [
        { name: 'succeeded', tone: 'good', values: points.map(({ succeeded }) => perMinute(succeeded)) },
        {
          name: 'dead letters',
          tone: 'bad',
          values: points.map(({ deadLettered }) => perMinute(deadLettered)),
        },
      ]),
      chart('Backlog', times, [
        { name: 'messages', tone: 'info', values: points.map(({ backlog }) => backlog) },
      ]),
      chart('Oldest message', times, [
        {
          name: `age in ${unit.name}`,
          tone: 'warning',
          values: points.map(({ oldestAgeMs }) => oldestAgeMs / unit.ms),
        },
      ]),
    ),
    shownMs < windowMs &&
      detail(
        `Showing the last ${formatDuration(shownMs)}: the full period has too many messages to read quickly.`,
      ),
  ]
}
