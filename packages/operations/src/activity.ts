import type { ActivityWindow, Mutable } from '@litebus/core/adapter'
import type { ActivityPoint } from './types.ts'

/** Number of points in a chart. */
export const intervals = 60

/** An interval in which nothing has happened. */
export function emptyPoint(at: number): Mutable<ActivityPoint> {
  return { at: new Date(at), succeeded: 0, deadLettered: 0, backlog: 0, oldestAgeMs: 0 }
}

/** Computes throughput, backlog and age at the end of each interval. */
export function pointsOf({ from, to, cohorts }: ActivityWindow): readonly ActivityPoint[] {
  const stepMs = (to - from) / intervals
  return Array.from({ length: intervals }, (_, index) => {
    const at = from + (index + 1) * stepMs
    const point = emptyPoint(at)
    let cancelled = 0
    for (const { count, createdAt, end } of cohorts) {
      if (end !== undefined && end.at <= at) {
        if (end.at <= at - stepMs) continue
        if (end.isCancelled === true) cancelled += count
        else point[end.state === 'parked' ? 'deadLettered' : 'succeeded'] += count
      } else if (createdAt <= at) {
        point.backlog += count
        point.oldestAgeMs = Math.max(point.oldestAgeMs, at - createdAt)
      }
    }
    return cancelled === 0 ? point : { ...point, cancelled }
  })
}
