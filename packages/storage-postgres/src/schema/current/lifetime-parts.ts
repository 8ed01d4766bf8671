/*
 * The `lifetime` of a workflow's job is a JSON object with its recorded options, `parentOnCancel`, `cancelledAt` in microseconds, and the flags
 * `isKeyReleased`, `isRepaired`, `hasAborts` and `hasSignals`. It is on the queue row, which leases and cancellations lock anyway, and which no
 * sender of a signal holds. A trigger copies it to the job's own row in `inbox_step`, which has the empty name and outlasts the queue row.
 * Any child job can have the flag `isStopping`, which is not copied; see `stopping.ts`.
 */
import type { AxisNames, Names } from '../../sql/names.ts'
import { micros } from './function-parts.ts'

/** True for a queue row `q` that ends as cancelled after its attempt and its children. */
export const isStopping = `(q.lifetime -> 'isStopping' is not null)`

/** True for a queue row `q` that packages from before version 8 would run wrongly. */
export const needsLifetime: string = `(q.lifetime ->> 'onCancel' = 'throw' or q.lifetime ->> 'onChange' = 'wait'
          or ${isStopping} and q.lease_expires_at is null
          or coalesce(q.lifetime -> 'revision', q.lifetime -> 'cancelledAt', q.lifetime -> 'hasAborts') is not null) is true`

/** The `onCancel` that a row with a `lifetime` has recorded, or has got from its parent. */
function chosenOnCancel(row: string): string {
  return `coalesce(${row}.lifetime ->> 'onCancel', ${row}.lifetime ->> 'parentOnCancel')`
}

/** The `onCancel` of `JobRecord` for a queue row `q`. */
export function onCancelOf({ axis, message }: AxisNames): string {
  return axis === 'outbox'
    ? 'null::text'
    : `(select coalesce(${chosenOnCancel('q')}, 'unchosen') from ${message} w where w.seq = q.seq and w.step_writer = 'workflow')`
}

/** True for a queue row `q` that a cancellation does not end. */
export function cleansUp(axis: AxisNames): string {
  return `(${onCancelOf(axis)} <> 'stop') is true`
}

/** The `lifetime` of a child with the `onCancel` of the job `parentId`. */
export function withParentOnCancel({ step }: Names, lifetime: string, parentId: string): string {
  return `(${lifetime} - 'parentOnCancel') || jsonb_strip_nulls(jsonb_build_object('parentOnCancel',
        (select ${chosenOnCancel('p')} from ${step} p where p.id = ${parentId} and p.name = '')))`
}

/** The setting with which an operator's transaction also sets aside the descendants that would clean up. */
export const skipsCleanupSetting = `'litebus.skips_cleanup'`

/** The `lifetime` of a row with one more flag. */
export function withFlag(
  row: string,
  flag: 'isKeyReleased' | 'isRepaired' | 'hasAborts' | 'hasSignals' | 'isStopping',
): string {
  return `coalesce(${row}.lifetime, '{}') || '{"${flag}": true}'`
}

/** Stores the first cancellation of those locked rows that clean up. */
export function storeCancellations(axis: AxisNames, seqs: string): string {
  return `update ${axis.queue} q set lifetime = coalesce(q.lifetime, '{}') || jsonb_build_object('cancelledAt', ${micros('clock_timestamp()')})
      where q.seq = any (${seqs}) and ${cleansUp(axis)} and q.lifetime -> 'cancelledAt' is null`
}

/** Gives the queue row of a job, if it has one, the `lifetime` of its row in `inbox_step`. */
export function restoreLifetime({ inbox, step }: Names, id: string): string {
  return `update ${inbox.queue} q set lifetime = s.lifetime from ${step} s
    where s.id = ${id} and s.name = '' and s.lifetime is not null and not ${isStopping}
      and q.seq = (select m.seq from ${inbox.message} m where m.id = ${id})`
}
