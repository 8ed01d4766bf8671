/*
 * Scans of timers start at the fronts: the first due time of each share, for its timers and for its triggers. A process keeps
 * them with the snapshot that saw them. A row can only have come before a front since if a transaction that this snapshot did
 * not see has written it, and `written_by` finds those rows. The positions of the line would not do, since a due time can be past.
 * Once a minute, the scans start at the beginning, to find rows that were written with triggers off.
 */
import { literal, type Names } from '../../sql/names.ts'
import { serverStart } from './check-server.ts'
import { onePlan } from './function-parts.ts'
import { isFirable, isMergeable, isPending, share, sharesOf } from './timer-tables.ts'

/** The functions that keep the fronts. */
export function frontFunctions(names: Names): readonly string[] {
  return [frontsFunction(names), writerFunction(names)]
}

/** Selects the `name` and `due_at` of the current fronts of one kind. `known` is an earlier result of `timer_fronts`, or null. */
export function frontsOf(names: Names, kind: 'timers' | 'triggers', known: string): string {
  return `select f.name, f.due_at from json_to_recordset(${names.fn('timer_fronts')}(${known}) -> '${kind}') f (name text, due_at timestamptz)`
}

/** True for the rows `t` of the share of a front, from that front on. Unlike an equation, it matches only the indexes by share. */
export function isFromFront(front: string): string {
  return `(${share}, t.due_at) >= (${front}.name, ${front}.due_at) and ${share} <= ${front}.name`
}

/** It is stable, so that the calling statement sees the same rows. */
function frontsFunction(names: Names): string {
  const { timer } = names
  const written = (condition: string): string =>
    `(select trigger_key is not null as is_trigger, ${share} as name, due_at from ${timer}
        where ${isPending} and ${condition} order by written_by)`
  const xmax = (snapshot: string): string => `pg_snapshot_xmax(${snapshot})::text::bigint`
  const fronts = (kind: string, rows: string, isTrigger: string): string => `if v_known is null then
    v_starts := (select json_agg(json_build_object('name', a.name, 'due_at', '-infinity')) from (${sharesOf(names, rows)}) a);
  else
    v_starts := p_known -> '${kind}';
  end if;
  select json_agg(json_build_object('name', s.name, 'due_at', f.due_at, 'at', floor(extract(epoch from f.due_at) * 1000))) into v_${kind}
  from (select u.name, min(u.due_at) as due_at from (
      select k.name, k.due_at from json_to_recordset(v_starts) k (name text, due_at timestamptz) union all
      select w.name, w.due_at from json_to_recordset(v_written) w (is_trigger boolean, name text, due_at timestamptz) where ${isTrigger}
    ) u group by u.name) s,
    lateral (select t.due_at from ${timer} t where ${rows} and ${isFromFront('s')} order by ${share}, t.due_at limit 1) f;`
  return `create or replace function ${names.fn('timer_fronts')}(p_known json) returns json
language plpgsql stable
set enable_seqscan = off set enable_bitmapscan = off set enable_sort = off set jit = off ${onePlan}
as $litebus$
declare
  -- Transaction ids mean nothing after a failover, or a move of the table.
  v_server text := ${serverStart} || ':' || ${literal(timer)}::regclass::oid;
  v_snapshot pg_snapshot := pg_current_snapshot();
  v_known pg_snapshot := case when p_known ->> 'server' = v_server then p_known ->> 'snapshot' end;
  v_ended bigint[] := array(select x::text::bigint from pg_snapshot_xip(v_known) x where pg_visible_in_snapshot(x, v_snapshot));
  v_written json;
  v_starts json;
  v_timers json;
  v_triggers json;
begin
  select json_agg(w) into v_written from (select u.is_trigger, u.name, min(u.due_at) as due_at from (
      ${written(`written_by >= ${xmax('v_known')} and written_by < ${xmax('v_snapshot')}`)}
      union all ${written('written_by = any (v_ended)')}
    ) u group by u.is_trigger, u.name) w;
  ${fronts('timers', isFirable, 'not w.is_trigger')}
  ${fronts('triggers', isMergeable, 'w.is_trigger')}
  return json_build_object('server', v_server, 'snapshot', v_snapshot,
    'timers', coalesce(v_timers, '[]'), 'triggers', coalesce(v_triggers, '[]'));
end $litebus$`
}

/** A trigger, so that it also covers the statements of released packages and of operators. */
function writerFunction(names: Names): string {
  return `create or replace function ${names.fn('timer_set_writer')}() returns trigger
language plpgsql volatile
as $litebus$
begin
  new.written_by := pg_current_xact_id()::text::bigint;
  return new;
end $litebus$`
}
