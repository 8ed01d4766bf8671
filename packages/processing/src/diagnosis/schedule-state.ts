import { createHash } from 'node:crypto'
import type { ScheduleRow } from '@litebus/core/adapter'
import { overdueMs, type Situation } from './situation.ts'

/** `skipping`: its previous message is unfinished. `retired`: the running release no longer has it. */
export type ScheduleState = 'active' | 'failing' | 'skipping' | 'overdue' | 'retired'

/** Identifies a schedule in the report of an instance, which may have thousands. */
export function scheduleDigest({ name, expression }: Pick<ScheduleRow, 'name' | 'expression'>): string {
  return createHash('sha256').update(`${name}\0${expression}`).digest('base64url').slice(0, 8)
}

/** The state of a schedule. */
export function scheduleStateOf(row: ScheduleRow, { instances, now }: Situation): ScheduleState {
  const digest = scheduleDigest(row)
  const workers = instances.filter(({ groups = [] }) => groups.length > 0)
  if (workers.length > 0 && workers.every(({ schedules }) => schedules?.includes(digest) === false))
    return 'retired'
  const isOwed = row.nextAt <= now || row.requestedAt !== row.outcome?.servedAt
  if (isOwed && row.outcome?.isFailing === true) return 'failing'
  if (now - row.nextAt > overdueMs) return 'overdue'
  return row.outcome?.skippingSince === undefined ? 'active' : 'skipping'
}
