import type { AxisNames, Names } from '../names.ts'
import { grantFunctionLike } from '../grants.ts'
import { failureRecord, isolationGuard, leasingSettings, withFailure } from '../v1/function-parts.ts'
import { fencedRows } from '../v1/settle.ts'

const firstArguments = 'bigint[], bigint[], text, double precision[], text[], text[]'

/** Adding an argument creates a new function, so it gets the old one's grants before that is dropped. */
export function replaceSettleFailed(names: AxisNames): readonly string[] {
  const name = names.fn('settle_failed')
  return [
    settleFailedFunction(names),
    grantFunctionLike(`${name}(${firstArguments})`, `${name}(${firstArguments}, text[])`),
    `drop function ${name}(${firstArguments})`,
  ]
}

/**
 * Records failures with their error texts, as a scheduled retry or as a dead letter with its history. Returns the
 * sequences that were applied.
 */
function settleFailedFunction(names: AxisNames): string {
  const failure = `jsonb_strip_nulls(${failureRecord({
    attempt: 'q.attempts',
    category: 'l.category',
    code: 'l.code',
    at: 'v_now',
  })} || jsonb_build_object('m', l.text))`
  return `create or replace function ${names.fn('settle_failed')}(
  p_seqs bigint[], p_generations bigint[], p_owner text, p_delays double precision[], p_categories text[],
  p_codes text[], p_texts text[] default null
) returns text
${leasingSettings} set enable_hashjoin = off
as $litebus$
declare
  v_now timestamptz;
  v_applied text;
begin
  ${isolationGuard}
  perform 1 from (${fencedRows(names)}) l;
  v_now := clock_timestamp();
  with l as materialized (
    select q.tid, u.generation, u.delay, u.category, u.code, u.text
    from unnest(p_seqs, p_generations, p_delays, p_categories, p_codes, p_texts)
        u(seq, generation, delay, category, code, text)
      cross join lateral (
        -- Locked above, so its ctid is still valid.
        select q.ctid as tid from ${names.queue} q
        where q.seq = u.seq and q.generation = u.generation and q.owner = p_owner offset 0) q
  ), r as (
    update ${names.queue} q set lease_expires_at = null, owner = null, generation = null, losses = 0,
      due_at = v_now + l.delay * interval '1 millisecond',
      first_failure_at = coalesce(q.first_failure_at, v_now), failures = ${withFailure('q.failures', failure)}
    from l where q.ctid = l.tid and l.delay is not null
    returning q.seq, l.generation
  ), d as (
    delete from ${names.queue} q using l where q.ctid = l.tid and l.delay is null
    returning q.seq, q.lane, q.attempts, coalesce(q.first_failure_at, v_now) as first_failure_at,
      l.category, l.code, l.generation, ${withFailure('q.failures', failure)} as failures
  ), i as (
    insert into ${names.dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
    select d.seq, v_now, d.attempts, true, d.lane, d.category, d.code, d.first_failure_at, d.failures from d
  ) select string_agg(a.seq || ':' || a.generation, ',') into v_applied
    from (select r.seq, r.generation from r union all select d.seq, d.generation from d) a;
  return v_applied;
end $litebus$`
}

/**
 * Extends leases. Locked rows are skipped, not waited for: a handler whose transaction holds its row must not stall the
 * renewal of the others. An ended lease is restored if the row has not been leased since. Returns one letter per lease:
 * renewed, skipped or lost.
 */
export function renewFunction({ owner }: Names, names: AxisNames): string {
  return `create or replace function ${names.fn('renew')}(
  p_seqs bigint[], p_generations bigint[], p_owner text, p_lease_ms double precision
) returns text
${leasingSettings} set enable_hashjoin = off
as $litebus$
declare
  v_result text;
  v_renewed bigint[];
begin
  ${isolationGuard}
  -- An owner that renews is alive even without its listening connection: its leases end only by expiry.
  delete from ${owner} o where o.ctid = any (array(
    select o.ctid from ${owner} o where o.owner = p_owner and o.missed_at is not null for update skip locked));
  with l as materialized (
    ${fencedRows(names)} skip locked
  ), r as (
    update ${names.queue} q set lease_expires_at = clock_timestamp() + p_lease_ms * interval '1 millisecond',
      losses = case when q.lease_expires_at is null then greatest(q.losses - 1, 0) else q.losses end
    where q.seq = any (array(select l.seq from l)) returning q.seq
  ) select array_agg(r.seq) into v_renewed from r;
  if array_length(v_renewed, 1) = array_length(p_seqs, 1) then return '*'; end if;
  select string_agg(
    case when u.seq = any (v_renewed) then 'r' when q.seq is not null then 's' else 'l' end, '' order by u.n)
  into v_result
  from unnest(p_seqs, p_generations) with ordinality u(seq, generation, n)
    left join lateral (select q.seq from ${names.queue} q
      where q.seq = u.seq and q.generation = u.generation and q.owner = p_owner offset 0) q on true;
  return v_result;
end $litebus$`
}
