/*
 * A schedule has one row per expression, because releases with different expressions run side by side. Together, the rows
 * of a name are its history: a period that one expression has covered is not made up for by another.
 */
import type { ScheduleRow } from '@litebus/core/adapter'
import { graceMs } from './missed.ts'
import type { ResolvedSchedule } from './schedules.ts'

/** How long a running instance has to write its tick before another expression covers that time. */
const turnMs = 5000

/** The first tick that an expression still has to write, given its own row and those of the other expressions. */
export function firstOwedTick(
  schedule: Pick<ResolvedSchedule, 'after'>,
  own: ScheduleRow | undefined,
  others: readonly ScheduleRow[],
  now: number,
): number {
  const [latest] = others
    .map(({ nextAt, lastAt = 0, checkedAt = 0 }) => ({ nextAt, coveredUntil: Math.max(lastAt, checkedAt) }))
    .filter(({ coveredUntil }) => coveredUntil <= now + graceMs)
    .sort((a, b) => b.coveredUntil - a.coveredUntil)
  if (latest === undefined) return own?.nextAt ?? schedule.after(now)
  if (own === undefined) return schedule.after(Math.min(now, latest.nextAt - 1))
  const covered = latest.coveredUntil - turnMs
  return own.nextAt > covered ? own.nextAt : schedule.after(covered)
}
