import type { AxisNames, Names } from '../names.ts'
import {
  bodyBytesOf,
  comesLater,
  earlierRows,
  failureRecord,
  filterOf,
  hasLane,
  isolationGuard,
  leasedColumns,
  leasedSelection,
  leasingSettings,
  micros,
  onePlan,
  rowByRow,
  rowsOfLane,
  withFailure,
} from './function-parts.ts'
import {
  endLostLease,
  goneOwners,
  isExhausted,
  isOver,
  lockGoneOwners,
  parkExhausted,
  trustedLosses,
} from './lost-leases.ts'
import { walkLanes } from './walk-lanes.ts'

/** Lanes share this many mutexes, so that a lease cannot fill the lock table of the server. */
export const laneLockSlots = 1024

/** The row of a lane that was not leased from for this long, in milliseconds, is forgotten once the lane is empty. */
export const idleLaneMs = 300_000

/**
 * Rows of a lane whose leases are ended together when their owner is dead. Later rows follow when they become the head.
 */
const longestRun = 1000

/**
 * Leases rows of ordering keys, in steps that each see what committed before them, because no single statement is
 * safe: workers with different snapshots lock different heads of one key.
 *
 * 1. Scan the head rows of the next lanes after a cursor. If a lease is over, end and fence the leases of its run; the
 *    next call leases those rows.
 * 2. Take one mutex per lane, without waiting.
 * 3. With a fresh snapshot, read each lane's first rows from its position, up to the first that is not due. Drop lanes
 *    with a run in flight or a blocking dead letter, whatever step 1 saw. If the rows read cover the whole lane, they
 *    show all its leases. Otherwise the lane row points to the latest run; a lane without a lane row is read to its
 *    end, and gets one when it is leased.
 * 4. Lock without waiting, cut each lane at the first row that another transaction has locked, and write the lease.
 * 5. Park messages that a dead letter blocks, under their lane's mutex. Delete the lane rows of long-empty lanes, since
 *    every walk has to step over them.
 */
export function leaseLanesFunction(shared: Names, names: AxisNames): string {
  const parked = failureRecord({
    attempt: 'x.attempts',
    category: `'UNKNOWN'`,
    code: `'KEY_PARKED'`,
    at: 'v_now',
  })
  const mutex = (lane: string): string =>
    `pg_try_advisory_xact_lock(${String(names.laneLockClass)}, hashtext(${lane}) & ${String(laneLockSlots - 1)})`
  const sequence = names.generation.replaceAll("'", "''")
  return `create or replace function ${names.fn('lease_lanes')}(
  p_cursor text, p_keys integer, p_per_key integer, p_limit integer, p_owner text, p_lease_ms double precision,
  p_max_attempts integer, p_policy text, p_busy text[], p_tenants text[], p_contracts text[],
  p_max_bytes bigint default null, p_group text default '', p_fair boolean default false,
  p_until text default ':', p_by_contract boolean default false
) returns table (${leasedColumns})
${leasingSettings} set enable_hashjoin = off ${onePlan}
as $litebus$
#variable_conflict use_column
declare
  v_now timestamptz := clock_timestamp();
  v_xmin bigint := pg_snapshot_xmin(pg_current_snapshot())::text::bigint;
  v_unfiltered boolean := p_tenants is null and p_contracts is null;
  v_trusted integer := ${trustedLosses};
  v_gone text[];
  v_letters boolean;
  v_generation bigint;
  v_lanes text[];
  v_park text[];
  v_exhausted bigint[];
  v_suspects text[];
  v_lost text[];
  v_lane text;
  v_seq bigint;
  v_ended bigint := 0;
  v_empty text[];
  v_last text;
  v_walked integer;
  v_heads integer;
  v_foreign boolean;
  v_parked bigint := 0;
  v_count bigint;
  v_next timestamptz;
begin
  ${isolationGuard}
  select p_policy <> 'skip' and exists (
    select 1 from ${names.dead} d where d.lane is not null and d.blocks) into v_letters;
  v_gone := ${goneOwners(shared)};
  ${walkLanes(names)}
  if v_lost is not null then
    ${lockGoneOwners(shared)}
    -- A row that runs again must be followed by all later rows of its run. So rows are fenced from the last one
    -- backwards, up to the first that its owner has renewed or is settling.
    foreach v_lane in array v_lost loop
      for v_seq in
        select r.seq from (
          select q.seq, q.lease_expires_at from ${names.queue} q where ${rowsOfLane('v_lane', '0')}
          order by q.lane, q.seq limit greatest(p_per_key, ${String(longestRun)})) r
        where r.lease_expires_at is not null order by r.seq desc
      loop
        update ${names.queue} q set owner = null, generation = null, ${endLostLease}
        where q.seq = (select q.seq from ${names.queue} q where q.seq = v_seq and ${isOver()} for update skip locked);
        exit when not found;
        v_ended := v_ended + 1;
      end loop;
    end loop;
    -- An update gave the transaction its id, so it must not lease as well; see pending_xid below.
    if v_ended > 0 then v_lanes := null; end if;
  end if;

  select array_agg(u.lane order by u.n) into v_lanes from unnest(v_lanes) with ordinality u(lane, n)
  where ${mutex('u.lane')};

  if v_lanes is not null then
    -- Rows are looked up again by ctid, for which there is no bad plan. A row that was updated meanwhile has a new ctid.
    return query with w as (
      -- Read each lane again: the walk ran before the mutex, and a row requeued since then precedes its position.
      select u.n, u.lane, t.lane is not null as marked, t.run_from, t.run_to, t.generation, q.*,
        u.lane in (select b.lane from unnest(p_busy) b(lane)) as asked
      from unnest(v_lanes) with ordinality u(lane, n)
      left join lateral (select t.* from ${names.lane} t where t.lane = u.lane offset 0) t on true
      cross join lateral (
        select array_agg(r.seq) as seqs, array_agg(r.tid) as tids, min(r.seq) as first, max(r.seq) as last,
          min(r.seq) filter (where not r.ok) as stop,
          (array_agg(r.tried))[1] as tried, bool_or(r.held) as held, count(*) > p_per_key as partial
        from (
          select q.seq, q.ctid as tid, q.attempts > 0 as tried, coalesce(q.lease_expires_at > v_now, false) as held,
            (q.due_at is null or q.due_at <= v_now) and q.lease_expires_at is null and q.losses <= v_trusted and not ${isExhausted()}
              and ${filterOf(names)} as ok
          from ${names.queue} q where ${rowsOfLane('u.lane', 'coalesce(t.safe_from, 0)')}
          order by q.lane, q.seq limit p_per_key + 1
        ) r
      ) q
      -- Within this snapshot, a permanently failed message is either still leased or already a dead letter.
      where p_policy = 'skip' or not (select exists (select 1 from ${names.dead} d where d.lane is not null and d.blocks))
        or not exists (select 1 from ${names.dead} d where d.lane = u.lane and d.blocks ${rowByRow})
    ), candidate as materialized (
      select w.n, w.lane, w.marked or w.partial or w.asked as marks, r.seq, r.tid
      from w cross join lateral unnest(w.seqs, w.tids) with ordinality r(seq, tid, place)
      -- Lease a retried head alone: if it failed again, the rows behind it would have to be released.
      where r.place <= case when w.tried then 1 else p_per_key end and r.seq < coalesce(w.stop, r.seq + 1)
        and not case
          when w.held or w.stop = w.first then true
          when not w.partial or (w.marked and w.last >= w.run_to) then false
          when w.marked then exists (
            select 1 from ${names.queue} q
            where ${rowsOfLane('w.lane', 'w.run_from')} and (q.lane, q.seq) <= (w.lane, w.run_to)
              and q.generation = w.generation and q.lease_expires_at > v_now ${rowByRow})
          else exists (
            select 1 from ${names.queue} q where ${rowsOfLane('w.lane', '0')} and q.lease_expires_at > v_now ${rowByRow})
        end
      order by w.n, r.seq limit p_limit
    ), pick as materialized (
      select c.* from (
        select c.*, sum(${bodyBytesOf(names, 'c.seq')}) over (order by c.n, c.seq ${earlierRows}) as bytes
        from candidate c) c
      where (c.bytes >= p_max_bytes) is not true
    ), locked as materialized (
      select q.ctid as tid from ${names.queue} q
      where q.ctid = any (array(select pick.tid from pick))
        and q.lease_expires_at is null and q.losses <= v_trusted and (q.due_at is null or q.due_at <= v_now)
      for update skip locked
    ), cut as materialized (
      -- If rows locked by others used up a limit, later lanes may have work: record where the search continues.
      select p.n, min(p.seq) as seq, case when (select count(*) from pick) = p_limit
          or (select count(*) from pick) < (select count(*) from candidate)
        then set_config('litebus.filled_by', (select max(f.lane collate "C") from pick f), true) end
      from pick p where p.tid not in (select l.tid from locked l)
      group by p.n
    ), run as materialized (
      select p.* from pick p where not exists (select 1 from cut c where c.n = p.n and c.seq <= p.seq)
    ), g as materialized (
      select nextval('${sequence}'::regclass) as generation where exists (select 1 from run)
    ), l as (
      update ${names.queue} q
      set lease_expires_at = v_now + p_lease_ms * interval '1 millisecond', owner = p_owner,
        generation = (select g.generation from g), attempts = q.attempts + 1
      from run r where q.ctid = r.tid
      returning r.n, q.seq, q.attempts, q.first_failure_at
    ), mark as (
      insert into ${names.lane} as t
        (lane, generation, run_from, run_to, safe_from, pending_from, pending_xid, used_at)
      select r.lane, (select g.generation from g), min(r.seq), max(r.seq), 0, max(r.seq) + 1,
        pg_current_xact_id()::text::bigint, v_now
      from run r where r.marks
      group by r.lane
      on conflict (lane) do update set generation = excluded.generation, run_from = excluded.run_from,
        run_to = excluded.run_to,
        safe_from = case when t.pending_xid <= v_xmin then least(t.pending_from, excluded.run_from)
          else t.safe_from end,
        pending_from = case when t.pending_xid > v_xmin then t.pending_from else excluded.pending_from end,
        pending_xid = case when t.pending_xid > v_xmin then t.pending_xid else excluded.pending_xid end,
        used_at = excluded.used_at
    )
    select ${leasedSelection}
    from l cross join lateral (select m.* from ${names.message} m where m.seq = l.seq offset 0) m
    order by l.n, l.seq;
    if found then v_generation := currval('${sequence}'::regclass); end if;
  end if;
  -- Dead-lettering comes last, and the leasing statement calls nextval itself: the id of this transaction must be
  -- assigned after the snapshot of that statement, see pending_xid.
  if v_exhausted is not null then
    ${parkExhausted(
      names,
      `select q.seq from ${names.queue} q where q.seq = any (v_exhausted)
          and q.lease_expires_at is null and ${isExhausted()}
        order by q.seq for update skip locked`,
    )}
  end if;
  if p_policy = 'park' and v_park is not null then
    select array_agg(u.lane) into v_park from unnest(v_park) u(lane) where ${mutex('u.lane')};
    with x as (
      delete from ${names.queue} q where q.seq = any (array(
        select q.seq from unnest(v_park) u(lane) cross join lateral (
          select q.seq from ${names.queue} q
          where ${rowsOfLane('u.lane', '0')} and (q.lease_expires_at is null or q.lease_expires_at <= v_now) and ${filterOf(names)}
            and exists (select 1 from ${names.dead} d where d.lane = u.lane and d.blocks ${rowByRow})
          order by q.lane, q.seq limit 1000 for update skip locked) q))
      returning q.seq, q.lane, q.attempts, q.first_failure_at, q.failures
    ), i as (
      insert into ${names.dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
      select x.seq, v_now, x.attempts, false, x.lane, 'UNKNOWN', 'KEY_PARKED',
        coalesce(x.first_failure_at, v_now), ${withFailure('x.failures', parked)}
      from x
    ) select count(*) into v_count from x;
    v_parked := v_parked + v_count;
  end if;
  if v_empty is not null then
    -- Deleting the row of a lane is always safe: the lane is then read from its start.
    delete from ${names.lane} t where t.lane = any (array(
      select t.lane from ${names.lane} t
      where t.lane = any (v_empty) and t.used_at < v_now - interval '${String(idleLaneMs)} milliseconds'
      order by t.lane for update skip locked));
  end if;
  select q.due_at into v_next from ${names.queue} q
  where q.group_name = p_group and ${hasLane} and q.due_at is not null and ${comesLater} order by q.due_at limit 1;
  o_metadata := json_build_object(
    'generation', v_generation, 'now', ${micros('v_now')}, 'nextDue', ${micros('v_next')},
    'ended', v_ended, 'walked', v_walked, 'heads', v_heads, 'last', v_last, 'parked', v_parked,
    'foreign', v_foreign, 'open', case when p_fair then v_lanes end,
    'suspects', v_suspects, 'filledBy', nullif(current_setting('litebus.filled_by', true), ''))::text;
  return next;
end $litebus$`
}
