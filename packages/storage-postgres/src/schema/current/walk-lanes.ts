import type { AxisNames } from '../names.ts'
import { filterOf, rowByRow, rowsOfLane } from './function-parts.ts'
import { isExhausted, isOver } from './lost-leases.ts'

/**
 * Examines the head rows of the next lanes after a cursor and classifies the lanes by what can be done with them. Each
 * step reads a batch of rows, which grows while it spans many lanes, since an index descent per short lane would cost
 * more than leasing it. A step stops before a lane that has a lane row, whose position skips the dead entries.
 */
export function walkLanes(names: AxisNames): string {
  return `with recursive k(lane, from_seq, seq, due_at, lease_expires_at, owner, losses, attempts, heads, n, is_last) as (
    select p_cursor collate "C", 0::bigint, 0::bigint, null::timestamptz, null::timestamptz,
      null::text collate "C", 0, 0, 1::bigint, 0::bigint, true
    union all
    select coalesce(g.lane, t.lane), t.from_seq, g.seq, g.due_at, g.lease_expires_at, g.owner, g.losses, g.attempts,
      coalesce(g.heads, 1), k.n + coalesce(g.heads, 1), coalesce(g.is_last, true)
    from k left join lateral (
      select t.lane, t.safe_from as from_seq from ${names.lane} t where t.lane > k.lane order by t.lane limit 1
    ) t on true left join lateral (
      select h.*, count(*) over () as heads, h.lane = max(h.lane) over () as is_last from (
        select distinct on (q.lane) q.* from (
          select q.lane, q.seq, q.due_at, q.lease_expires_at, q.owner, q.losses, q.attempts
          from ${names.queue} q where q.lane > k.lane and q.lane < coalesce(t.lane, ':')
          order by q.lane, q.seq limit least(4 * k.heads, 64, p_keys - k.n)
        ) q order by q.lane, q.seq
      ) h
    ) g on true
    where k.is_last and k.n < p_keys and coalesce(g.lane, t.lane) is not null
  ), h as (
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
    array_agg(c.lane) filter (where c.wanted and ${isOver('c')})
  into v_walked, v_heads, v_last, v_empty, v_lanes, v_park, v_exhausted, v_suspects, v_lost from c;`
}
