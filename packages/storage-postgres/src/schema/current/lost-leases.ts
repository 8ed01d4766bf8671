import type { AxisNames, Names } from '../../sql/names.ts'
import { failureRecord, leasingSettings, onePlan, withFailure } from './function-parts.ts'
import { isOver, place } from './line.ts'

/**
 * SQL for the lease owners that count as dead, as `text[]`. Each row of the owner table names an advisory lock
 * that the owner's process holds while it is alive. An owner is dead if, in each of its rows, that lock has
 * been missing (since `missed_at`) for at least `timeout`.
 *
 * The condition on `server_started_at` ignores two kinds of rows:
 * - Rows from before the last restart of the server, since a restart releases the locks of live owners too.
 * - Rows written by packages of schema version 2, which leave that column null. Those packages assume that a
 *   lease stays valid until it expires, so their leases must not be ended early.
 */
export function goneOwners({ owner }: Names): string {
  return `array(select o.owner from ${owner} o where o.server_started_at = pg_postmaster_start_time() group by o.owner
    having max(coalesce(o.missed_at + o.timeout, 'infinity')) <= clock_timestamp())`
}

/**
 * Arguments of the advisory lock that guards the takeover of leases. A transaction holds this lock in shared
 * mode while it ends the leases of dead owners. An owner that may have been taken for dead takes the lock
 * exclusively when it registers again, and so waits for those transactions. Otherwise one of them could still
 * end the owner's new leases.
 */
export function takeoverLock({ inbox }: Names): string {
  return `${String(inbox.laneLockClass)}, -1`
}

/**
 * SQL that selects the leased rows of a lane whose `seq` is at least `from`, highest `seq` first.
 *
 * If the table `lane` has a row for this lane, the search ends at that row's `run_to`. Lease calls record there the
 * highest `seq` that they have taken from the lane, so the rows beyond it need not be read. `through` is a `seq` up
 * to which the search extends even if `run_to` is lower.
 */
export function leasedRowsOfLane(names: AxisNames, lane: string, from: string, through: string): string {
  const end = `coalesce((select greatest(t.run_to, ${through}) from ${names.lane} t where t.lane = ${lane}), 9e18::bigint)`
  return `select q.seq from ${names.queue} q
      where (q.lane, q.seq) >= (${lane}, ${from}) and (q.lane, q.seq) <= (${lane}, ${end})
        and q.lane is not null and q.lease_expires_at is not null
      order by q.lane desc, q.seq desc`
}

/**
 * Builds the function `end_leases`, which ends the lost leases among the rows `p_seqs`, and returns how many leases
 * it has ended. A lease counts as lost if it has expired, or if its owner counts as dead. The rows keep their place
 * in the queue.
 *
 * The owner may in fact still be working. So when the lease of a row without an ordering key ends, the owner stays
 * recorded, and can still settle or renew the row until it is leased again.
 *
 * Several rows of one ordering key can be leased together. A row whose lease ends will run again. To keep the order,
 * all later rows of its key must then run again too. So a row's lease may end only if the leases of those later rows
 * end too. The function therefore works backwards from the last row, and stops at a row that the owner has renewed or
 * is settling. For example, if rows 1 to 3 are leased and the owner is settling row 2, the lease of row 3 ends. Row 1
 * stays leased, because row 2 cannot be taken back.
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

/**
 * PL/pgSQL statement that turns the rows in `v_exhausted` into dead letters, and adds their number to the
 * counter `v_parked`. These are rows whose lease has expired, or whose owner has died, during their last allowed
 * attempt. They must be locked already.
 */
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
