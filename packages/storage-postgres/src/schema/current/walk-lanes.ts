import type { AxisNames } from '../names.ts'
import { filterOf, rowByRow, rowsOfLane } from './function-parts.ts'
import { contractPrefix } from './group-parts.ts'
import { isExhausted, isOver } from './lost-leases.ts'

/** Examines the head rows of the next lanes between `p_cursor` and `p_until`. */
export function walkLanes(names: AxisNames): string {
  return `if not p_by_contract then
  ${nextLanes(names)}, ${classifyLanes(names)}
  else
  ${nextLanesOfContracts(names)}, ${classifyLanes(names)}
  end if;`
}

/** Finds only lanes that have a row of `p_contracts`, or one from before contracts were indexed. */
function nextLanesOfContracts(names: AxisNames): string {
  return `with recursive s(contract, lane, n) as (
    select ${contractPrefix('u.name')} collate "C", p_cursor collate "C", 0 from unnest(p_contracts || ''::text) u(name)
    union all
    select s.contract, q.lane, s.n + 1 from s cross join lateral (
      select q.lane from ${names.queue} q
      where q.contract = s.contract and q.lane || '' > s.lane and q.lane || '' < p_until order by q.lane || '' limit 1) q
    where s.n < p_keys
  ), k(lane, from_seq, seq, due_at, lease_expires_at, owner, losses, attempts, n) as materialized (
    select s.lane, coalesce((select t.safe_from from ${names.lane} t where t.lane = s.lane), 0),
      null::bigint, null::timestamptz, null::timestamptz, null::text, null::integer, null::integer, 1
    from (select distinct s.lane from s where s.n > 0 order by s.lane limit p_keys) s
  )`
}

/**
 * Each step reads a batch of rows, which grows while it spans many lanes, since an index descent per short lane would cost
 * more than leasing it. A step stops before a lane that has a lane row, whose position skips the dead entries.
 */
function nextLanes(names: AxisNames): string {
  return `with recursive k(lane, from_seq, seq, due_at, lease_expires_at, owner, losses, attempts, heads, n, is_last) as (
    select p_cursor collate "C", 0::bigint, 0::bigint, null::timestamptz, null::timestamptz,
      null::text collate "C", 0, 0, 1::bigint, 0::bigint, true
    union all
    select coalesce(g.lane, t.lane), t.from_seq, g.seq, g.due_at, g.lease_expires_at, g.owner, g.losses, g.attempts,
      coalesce(g.heads, 1), k.n + coalesce(g.heads, 1), coalesce(g.is_last, true)
    from k left join lateral (
      select t.lane, t.safe_from as from_seq from ${names.lane} t where t.lane > k.lane and t.lane < p_until
      order by t.lane limit 1
    ) t on true left join lateral (
      select h.*, count(*) over () as heads, h.lane = max(h.lane) over () as is_last from (
        select distinct on (q.lane) q.* from (
          select q.lane, q.seq, q.due_at, q.lease_expires_at, q.owner, q.losses, q.attempts
          from ${names.queue} q where q.lane > k.lane and q.lane < coalesce(t.lane, p_until)
          order by q.lane, q.seq limit least(4 * k.heads, 64, p_keys - k.n)
        ) q order by q.lane, q.seq
      ) h
    ) g on true
    where k.is_last and k.n < p_keys and coalesce(g.lane, t.lane) is not null
  )`
}

/** Classifies the lanes `k` by what can be done with them. */
function classifyLanes(names: AxisNames): string {
  return `h as (
    select k.lane, coalesce(k.seq, r.seq) as seq, coalesce(k.due_at, r.due_at) as due_at,
      coalesce(k.lease_expires_at, r.lease_expires_at) as lease_expires_at, coalesce(k.owner, r.owner) as owner,
      coalesce(k.losses, r.losses) as losses,
      coalesce(k.attempts, r.attempts) as attempts,
      v_letters and exists (select 1 from ${names.dead} d where d.lane = k.lane and d.blocks ${rowByRow}) as stopped
    from k left join lateral (
      select q.seq, q.due_at, q.lease_expires_at, q.owner, q.losses, q.attempts from ${names.queue} q
      where k.seq is null and ${rowsOfLane('k.lane', 'k.from_seq')} order by q.lane, q.seq limit 1
    ) r on true
    where k.n > 0
  ), c as materialized (
    select h.*, h.wanted and not h.stopped and h.lease_expires_at is null as waits
    from (select h.*, h.seq is not null and ${filterOf(names, 'h')} as wanted from h offset 0) h
  )
  select count(*), count(c.seq), max(c.lane), array_agg(c.lane) filter (where c.seq is null),
    array_agg(c.lane order by c.lane) filter (where c.waits and c.losses <= v_trusted and not ${isExhausted('c')}
      and (c.due_at is null or c.due_at <= v_now)),
    array_agg(c.lane) filter (where c.wanted and c.stopped),
    array_agg(c.seq) filter (where c.waits and ${isExhausted('c')}),
    array_agg(c.lane) filter (where c.waits and c.losses > v_trusted and not ${isExhausted('c')}
      and (c.due_at is null or c.due_at <= v_now)
      -- A requeued suspect waits while later rows of its lane are leased.
      and not exists (select 1 from (
        select q.lease_expires_at from ${names.queue} q where ${rowsOfLane('c.lane', 'c.seq + 1')}
        order by q.lane, q.seq limit p_per_key + 1) q where q.lease_expires_at > v_now)),
    array_agg(c.lane) filter (where c.wanted and ${isOver('c')}), bool_or(c.seq is not null and not c.wanted)
  into v_walked, v_heads, v_last, v_empty, v_lanes, v_park, v_exhausted, v_suspects, v_lost, v_foreign from c;`
}
