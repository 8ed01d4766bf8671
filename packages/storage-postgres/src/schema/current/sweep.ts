import type { AxisNames, Names } from '../names.ts'
import { filterOf, fromMicros, isolationGuard, leasingSettings, micros } from './function-parts.ts'
import { isReadyRow, isTimedRow, position } from './group-parts.ts'
import { endLostLease, isOver, lockGoneOwners } from './lost-leases.ts'

/** Rows that one sweep moves, of each kind. */
const portion = 1000

/**
 * Finds messages that lease scans no longer reach because their lease expired, their process died, or their transaction
 * committed late. Makes them due now, which puts them after every scan position. The search of due rows stops at the
 * first row that a normal scan would lease anyway, since an outage can leave a million due rows.
 *
 * - `p_from`, `p_to`: the range of sequences to sweep, from the low-water mark to the end of the last scan.
 * - `p_start`: where the next scan starts. Waiting rows up to it were committed late.
 * - `p_due_from`, `p_due_to`: the low-water mark and the scan start of delayed rows, as due times in microseconds.
 */
export function sweepFunction(shared: Names, names: AxisNames): string {
  const { owner } = shared
  const searched = `${isTimedRow} and q.due_at >= v_due_from`
  return `create or replace function ${names.fn('sweep')}(
  p_from bigint, p_start bigint, p_to bigint, p_due_from bigint, p_due_to bigint, p_tenants text[], p_contracts text[],
  p_group text default '', p_fair boolean default false
) returns text
${leasingSettings} set enable_hashjoin = off
as $litebus$
#variable_conflict use_column
declare
  v_now timestamptz := clock_timestamp();
  v_xmin text := pg_snapshot_xmin(pg_current_snapshot())::text;
  v_due_from timestamptz := ${fromMicros('p_due_from')};
  v_due_to timestamptz := ${fromMicros('p_due_to')};
  v_unfiltered boolean := p_tenants is null and p_contracts is null;
  v_gone text[];
  v_to bigint := p_to;
  v_reach timestamptz;
  v_low bigint;
  v_due_low timestamptz;
  v_ready bigint;
  v_due bigint;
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
  ${lockGoneOwners(shared)}
  -- No scan has run yet. Sweep the rows that the first scan will skip: this process may exit before its next sweep.
  if p_to = 0 then
    select q.seq - 1 into v_to from ${names.queue} q
    where ${isReadyRow} and q.lease_expires_at is null and ${filterOf(names)}
    order by ${position} limit 1;
    if v_to is null then select last_value into v_to from ${names.sequence}; end if;
  end if;
  update ${names.queue} q set due_at = clock_timestamp(), ${endLostLease}
  where q.seq = any (array(
    select q.seq from ${names.queue} q
    where ${position} > p_from and ${position} <= v_to and ${isReadyRow}
      and ((q.lease_expires_at is null and q.seq <= p_start) or ${isOver()}) and ${filterOf(names)}
    order by ${position} limit ${String(portion)} for update skip locked));
  get diagnostics v_ready = row_count;
  select q.due_at into v_reach from ${names.queue} q
  where ${isTimedRow} and q.due_at >= v_due_to and q.due_at <= v_now
    and q.lease_expires_at is null and q.losses = 0 and ${filterOf(names)}
  order by q.due_at limit 1;
  update ${names.queue} q set due_at = clock_timestamp(), ${endLostLease}
  where q.seq = any (array(
    select q.seq from ${names.queue} q
    where ${searched} and q.due_at <= v_now and q.due_at < coalesce(v_reach, 'infinity')
      and ((q.lease_expires_at is null and q.due_at < v_due_to) or ${isOver()}) and ${filterOf(names)}
    order by q.due_at limit ${String(portion)} for update skip locked));
  get diagnostics v_due = row_count;
  select q.seq into v_low from ${names.queue} q
  where ${position} > p_from and ${position} <= p_to and ${isReadyRow} and ${filterOf(names)}
  order by ${position} limit 1;
  select q.due_at into v_due_low from ${names.queue} q
  where ${searched} and q.due_at < v_due_to and ${filterOf(names)}
  order by q.due_at limit 1;
  return json_build_object(
    'low', coalesce(v_low - 1, p_to), 'dueLow', coalesce(${micros('v_due_low')}, p_due_to),
    'full', greatest(v_ready, v_due) = ${String(portion)}, 'xmin', v_xmin, 'xid', pg_current_xact_id()::text)::text;
end $litebus$`
}
