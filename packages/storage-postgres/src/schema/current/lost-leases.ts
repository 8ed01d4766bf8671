import type { AxisNames, Names } from '../../sql/names.ts'
import { failureRecord, leasingSettings, onePlan, withFailure } from './function-parts.ts'
import { isOver, place } from './line.ts'

/**
 * The dead owners, as `text[]`: the locks of all their sessions have been missing for their timeout. Rows from an earlier
 * run of the server do not count, since a restart releases the locks of live owners too. Neither do rows written by
 * packages of schema version 2, which trust a lease until it expires.
 */
export function goneOwners({ owner }: Names): string {
  return `array(select o.owner from ${owner} o where o.server_started_at = pg_postmaster_start_time() group by o.owner
    having max(coalesce(o.missed_at + o.timeout, 'infinity')) <= clock_timestamp())`
}

/**
 * Arguments of the advisory lock that transactions share while they end the leases of dead owners. An owner that returns
 * takes it exclusively, so that no transaction which saw it as dead can end its new leases.
 */
export function takeoverLock({ inbox }: Names): string {
  return `${String(inbox.laneLockClass)}, -1`
}

/**
 * Selects the leased rows of a lane from a sequence on, last first. The search ends with the latest run if the lane has a
 * position, but not before `through`.
 */
export function leasedRowsOfLane(names: AxisNames, lane: string, from: string, through: string): string {
  const end = `coalesce((select greatest(t.run_to, ${through}) from ${names.lane} t where t.lane = ${lane}), 9e18::bigint)`
  return `select q.seq from ${names.queue} q
      where (q.lane, q.seq) >= (${lane}, ${from}) and (q.lane, q.seq) <= (${lane}, ${end})
        and q.lane is not null and q.lease_expires_at is not null
      order by q.lane desc, q.seq desc`
}

/**
 * Ends the lost leases of some rows and of their runs, and returns their number. The rows keep their turn. One
 * without an ordering key keeps its owner, who can still settle or renew it until it is leased again.
 */
export function endLeasesFunction(shared: Names, names: AxisNames): string {
  const { queue } = names
  const failure = failureRecord({
    attempt: 'q.attempts',
    category: `'UNKNOWN'`,
    code: `'LEASE_EXPIRED'`,
    at: 'v_now',
  })
  return `create or replace function ${names.fn('end_leases')}(p_seqs bigint[]) returns integer
${leasingSettings} set enable_sort = off ${onePlan}
as $litebus$
declare
  v_now timestamptz := clock_timestamp();
  v_gone text[] := '{}';
  v_ended bigint[];
  v_run record;
  v_seq bigint;
begin
  if pg_try_advisory_xact_lock_shared(${takeoverLock(shared)}) then
    v_gone := ${goneOwners(shared)};
  end if;
  v_ended := array(
    select q.seq from ${queue} q where q.seq = any (p_seqs) and q.lane is null and ${isOver()} for update skip locked);
  for v_run in
    select r.lane, max(r.seq) as seq from (select q.lane, q.seq from ${queue} q where q.seq = any (p_seqs) offset 0) r
    where r.lane is not null group by r.lane
  loop
    -- A row that runs again must be followed by all later rows of its run. So rows are fenced from the last one
    -- backwards, up to the first that its owner has renewed or is settling.
    for v_seq in ${leasedRowsOfLane(names, 'v_run.lane', '0', 'v_run.seq')} loop
      perform from ${queue} q where q.seq = v_seq and ${isOver()} for update skip locked;
      exit when not found;
      v_ended := v_ended || v_seq;
    end loop;
  end loop;
  update ${queue} q set lease_expires_at = null, losses = q.losses + 1, is_asleep = false, due_at = clock_timestamp(),
    keeps_turn = true, queued_at = case when q.is_asleep then clock_timestamp() else ${place} end,
    owner = case when q.lane is null then q.owner end, generation = case when q.lane is null then q.generation end,
    first_failure_at = coalesce(q.first_failure_at, v_now), failures = ${withFailure('q.failures', failure)}
  where q.seq = any (v_ended);
  return cardinality(v_ended);
end $litebus$`
}

/** Statement that parks the locked rows `v_exhausted`, which lost their last attempt, and adds them to `v_parked`. */
export function parkExhausted(names: AxisNames): string {
  return `with x as (
      delete from ${names.queue} q where q.seq = any (v_exhausted)
      returning q.seq, q.lane, q.attempts, q.first_failure_at, q.failures
    ), i as (
      insert into ${names.dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
      select x.seq, v_now, x.attempts, true, x.lane, 'UNKNOWN', 'LEASE_EXPIRED', coalesce(x.first_failure_at, v_now),
        coalesce(x.failures, '[]')
      from x
    ) select v_parked + count(*) into v_parked from x;`
}
