import type { AxisNames, Names } from '../../sql/names.ts'
import { fromMicros, isolationGuard, micros } from './function-parts.ts'
import {
  filterNames,
  filterParameters,
  isBehindRun,
  isCandidate,
  isOver,
  lineFrom,
  lineNames,
  lineParameters,
  lineSettings,
  place,
} from './line.ts'
import { goneOwners } from './lost-leases.ts'

/** Rows that one sweep moves, of each kind. */
const portion = '1000'

/**
 * Detects dead owners, and moves to the front of the line the rows that scans have passed: their lease is lost, or their
 * transaction committed late. A row at the front that waits for a long run holds the scans up. It goes to the back or, if the turn
 * of its key is not over, moves along with the front.
 *
 * - `p_low`, `p_start`: the low-water mark, and the place at which the next scan starts, in microseconds.
 * - `p_repair_cursor`: where `repair` continues; null if it is not due.
 */
export function sweepFunction(shared: Names, names: AxisNames): string {
  const { owner } = shared
  const isMoved = `q.lease_expires_at is null and ${place} < coalesce(v_front, v_now)
      and (${place} < v_start or (${place} < v_now - interval '1 second' and ${isBehindRun(names)}))`
  return `create or replace function ${names.fn('sweep_line')}(
  ${filterParameters}, p_policy text, p_low bigint, p_start bigint, p_repair_cursor text, ${lineParameters}
) returns text
${lineSettings}
as $litebus$
declare
  v_now timestamptz := clock_timestamp();
  v_xmin text := pg_snapshot_xmin(pg_current_snapshot())::text;
  v_start timestamptz := ${fromMicros('p_start')};
  v_gone text[];
  v_low timestamptz;
  v_front timestamptz;
  v_ended integer := 0;
  v_moved integer := 0;
  v_repair json;
begin
  ${isolationGuard}
  -- A shared lock: sweeps do not block each other, so failing to get it means that the owner is alive.
  with s as materialized (
    select o.owner, o.session, pg_try_advisory_xact_lock_shared(o.session) as missed from ${owner} o
    -- Skip owners that have been missing for a minute: there may be thousands, and each lock uses a lock table slot.
    where o.missed_at is null or o.missed_at > v_now - interval '1 minute'
  ), c as materialized (
    select o.owner, o.session, s.missed from s join ${owner} o on o.owner = s.owner and o.session = s.session
    where s.missed = (o.missed_at is null) for update of o skip locked
  )
  update ${owner} o set missed_at = case when c.missed then clock_timestamp() end from c
  where o.owner = c.owner and o.session = c.session;
  select ${place} into v_low ${lineFrom(names, fromMicros('p_low'), 'true')} limit 1;
  if found then
    v_gone := ${goneOwners(shared)};
    select ${place} into v_front ${lineFrom(names, 'greatest(v_low, v_start)', `q.lease_expires_at is null and ${isCandidate(names)}`)} limit 1;
    v_ended := ${names.fn('end_leases')}(array(
      select q.seq ${lineFrom(names, 'v_low', `${place} < coalesce(v_front, v_now) and ${isOver()}`)} limit ${portion}));
    update ${names.queue} q
    set queued_at = coalesce(case when q.turn_runs is not null or not ${isBehindRun(names)} then v_front end, clock_timestamp())
    where q.seq = any (array(
      select q.seq ${lineFrom(names, 'v_low', isMoved)} limit ${portion} for update of q skip locked));
    get diagnostics v_moved = row_count;
  end if;
  if p_repair_cursor is not null then
    v_repair := ${names.fn('repair')}(${filterNames}, p_policy, ${fromMicros('p_low')}, p_repair_cursor, ${lineNames});
  end if;
  return json_build_object('low', least(${micros('v_low')}, p_start), 'full', greatest(v_ended, v_moved) >= ${portion},
    'hasEndedLeases', v_ended > 0, 'repair', v_repair, 'xmin', v_xmin, 'xid', pg_current_xact_id()::text)::text;
end $litebus$`
}
