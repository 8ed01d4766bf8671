import { exactlyCounted } from '@litebus/core/internal'
import type { ActivityPoint, MessageSelection, Overview } from '@litebus/operations'
import { selectionUrl } from '../actions/selection.ts'
import { activityCharts, chosenWindow, countCancelled, hasActivity } from '../ui/activity.ts'
import {
  badge,
  card,
  detail,
  link,
  linkedStat,
  notice,
  partOf,
  stat,
  table,
  unavailable,
  urlOf,
} from '../ui/components.ts'
import { tag, type Content } from '../ui/elements.ts'
import { counted, formatDuration, formatEstimate } from '../ui/format.ts'
import { problemBanner, problemsOf } from '../ui/problem-banner.ts'
import { refreshMs, type View, type Visit } from '../visit.ts'
import { pauseNotice } from './pause.ts'
import { stallNotice } from './stalls.ts'

const maxStalls = 3

const failedOf = ({ parked, cancelled = 0 }: Overview['inbox']): number => parked - cancelled

/** Counts and charts. They are read separately, so that one slow query does not hide the rest. */
export async function overviewPage(visit: Visit): Promise<View> {
  const { operations } = visit
  const { windowMs, links } = chosenWindow(visit, [5, 60, 360, 1440], 60)
  // The stored history is too coarse for a few minutes, and it is empty if no bus has run.
  const points = async (axis: 'inbox' | 'outbox'): Promise<readonly ActivityPoint[]> => {
    const stored = windowMs < 3_600_000 ? [] : await operations.history({ axis, windowMs })
    return hasActivity(stored) ? stored : operations.activity(axis, windowMs)
  }
  const problems = partOf('The checks', problemsOf(visit, visit).then(problemBanner))
  const stalls = partOf('The stalls', firstStalls(visit))
  const [overview, inbox, outbox] = await Promise.allSettled([
    operations.overview(),
    points('inbox'),
    points('outbox'),
  ])
  if (overview.status === 'rejected' && inbox.status === 'rejected' && outbox.status === 'rejected')
    throw overview.reason
  const store = (heading: string, axis: 'inbox' | 'outbox', activity: typeof inbox): Content =>
    card(
      heading,
      overview.status === 'fulfilled' &&
        storeCounts(
          axis,
          overview.value,
          activity.status === 'fulfilled' ? cancelledStat(axis, activity.value, windowMs) : undefined,
        ),
      activity.status === 'fulfilled'
        ? activityCharts(activity.value, windowMs)
        : unavailable('The activity', activity.reason),
    )
  return {
    heading: 'Overview',
    refreshMs,
    tools: links,
    content: [
      await problems,
      overview.status === 'fulfilled'
        ? alerts(overview.value, visit)
        : unavailable('The counts', overview.reason),
      await stalls,
      store('Inbox', 'inbox', inbox),
      store('Outbox', 'outbox', outbox),
      overview.status === 'fulfilled' && partitionCard(overview.value),
    ],
  }
}

function alerts({ instances, pauses }: Overview, visit: Visit): Content {
  return [
    instances === 0 && notice('warning', 'No bus is running on this storage.'),
    pauses.map((pause) => pauseNotice(pause, visit)),
  ]
}

function partitionCard({ partitions, unavailablePartitions = [] }: Overview): Content {
  if (partitions === undefined) return undefined
  const rows: readonly Partial<(typeof partitions)[number]>[] = [
    ...partitions,
    ...unavailablePartitions.map((name) => ({ name })),
  ]
  const unfinished = (counts: Overview['inbox'] | undefined): number | string | undefined => {
    const sum = counts && counts.awaiting + counts.leased + counts.retryScheduled
    return counts?.isEstimate ? formatEstimate(sum ?? 0, true) : sum
  }
  return card(
    'Partitions',
    table(rows, '', {
      Partition: ({ name, isHome }) => [name, isHome === true && detail('home')],
      State: ({ inbox }) => (inbox ? badge('good', 'Available') : badge('bad', 'Unavailable')),
      'Unfinished in inbox': ({ inbox }) => unfinished(inbox),
      'Unfinished in outbox': ({ outbox }) => unfinished(outbox),
      'Dead letters': ({ inbox, outbox }) => inbox && outbox && failedOf(inbox) + failedOf(outbox),
    }),
  )
}

/** A pause has a notice of its own. */
async function firstStalls(visit: Visit): Promise<Content> {
  const stalls = await visit.operations.stalls()
  const others = stalls.filter(({ cause }) => cause !== 'paused')
  return [
    others.slice(0, maxStalls).map((stall) => stallNotice(stall, visit)),
    others.length > maxStalls && link(urlOf('stalls'), `Show all ${counted(stalls.length, 'stall')}`),
  ]
}

/** A job that has ended for good is in none of the present counts, so cancellations are counted for the period. */
function cancelledStat(
  axis: 'inbox' | 'outbox',
  points: readonly ActivityPoint[],
  windowMs: number,
): Content {
  const [label, count] = [`Cancelled, ${formatDuration(windowMs)}`, countCancelled(points)]
  if (count === 0) return undefined
  return linkedStat(label, count, selectionUrl('messages', { axis, outcome: 'cancelled' }))
}

/** The counts of a store, each leading to its list. `ofPeriod` replaces the count of the cancelled messages that are kept as dead letters. */
export function storeCounts(axis: 'inbox' | 'outbox', overview: Overview, ofPeriod?: Content): Content {
  const { awaiting, leased, retryScheduled, oldestDueAgeMs, cancelled = 0, isEstimate } = overview[axis]
  const failed = failedOf(overview[axis])
  const listed = (label: string, value: number | string, state?: MessageSelection['state']): Content =>
    linkedStat(label, value, selectionUrl('messages', { axis, state }))
  return tag(
    'div.stats',
    listed('Waiting', formatEstimate(awaiting, isEstimate), 'awaiting'),
    listed('Running', formatEstimate(leased, isEstimate), 'leased'),
    listed('Retrying', formatEstimate(retryScheduled, isEstimate), 'retryScheduled'),
    axis === 'inbox' &&
      overview.retryingSteps !== undefined &&
      linkedStat(
        'Retrying a step',
        formatEstimate(overview.retryingSteps, isEstimate),
        selectionUrl('messages', { axis, activity: 'retry' }),
      ),
    listed('Oldest due', oldestDueAgeMs === undefined ? '–' : formatDuration(oldestDueAgeMs)),
    stat(
      'Dead letters',
      isEstimate && failed > exactlyCounted ? formatEstimate(failed, true) : failed,
      urlOf('dead-letters'),
    ),
    ofPeriod ??
      (cancelled > 0 &&
        linkedStat('Cancelled', cancelled, urlOf('messages', { axis, state: 'parked', why: 'cancelled' }))),
    stat('Blocked keys', overview[axis].keysBlocked, urlOf('blocked-keys')),
  )
}
