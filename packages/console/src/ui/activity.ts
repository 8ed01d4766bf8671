import type { ActivityPoint } from '@litebus/operations'
import type { Visit } from '../visit.ts'
import { chart } from './chart.ts'
import { choices, detail, empty } from './components.ts'
import { tag, type Content } from './elements.ts'
import { formatDuration, unitOf } from './format.ts'

/** The period that the URL asks for, and links to all that are offered. They are given in minutes. */
export function chosenWindow(
  visit: Visit,
  offered: readonly number[],
  byDefault: number,
): { windowMs: number; links: Content } {
  const minutes = offered.find((one) => String(one) === visit.query.get('minutes')) ?? byDefault
  return {
    windowMs: minutes * 60_000,
    links: choices(visit, 'minutes', minutes, offered, (one) => formatDuration(one * 60_000)),
  }
}

export function hasActivity(points: readonly ActivityPoint[]): boolean {
  return (
    points.some(({ succeeded, deadLettered, backlog }) => succeeded + deadLettered + backlog > 0) ||
    countCancelled(points) > 0
  )
}

export function countCancelled(points: readonly ActivityPoint[]): number {
  return points.reduce((sum, { cancelled = 0 }) => sum + cancelled, 0)
}

export function activityCharts(points: readonly ActivityPoint[], windowMs: number): Content {
  if (!hasActivity(points)) {
    return empty('No activity in this period.')
  }
  const times = points.map(({ at }) => at)
  const intervalMs = Number(times[1]) - Number(times[0])
  const perMinute = (name: 'succeeded' | 'deadLettered' | 'cancelled'): number[] =>
    points.map((point) => ((point[name] ?? 0) * 60_000) / intervalMs)
  const cancelled = { name: 'cancelled', tone: 'info', values: perMinute('cancelled') } as const
  const unit = unitOf(Math.max(...points.map(({ oldestAgeMs }) => oldestAgeMs)))
  const shownMs = intervalMs * points.length
  return [
    tag(
      'div.columns',
      chart('Throughput/min', times, [
        { name: 'succeeded', tone: 'good', values: perMinute('succeeded') },
        { name: 'dead letters', tone: 'bad', values: perMinute('deadLettered') },
        ...(countCancelled(points) === 0 ? [] : [cancelled]),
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
