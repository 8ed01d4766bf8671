/* The output of jobs. The column `has_output` of a message spares all other messages a look at its table. */
import type { Names } from '../../sql/names.ts'
import { leasingSettings, onePlan } from './function-parts.ts'

/** The statement that creates the table. */
export function outputTable({ output }: Names): string {
  return `create table ${output} (
  id uuid,
  position integer,
  size integer not null,
  step text collate "C" not null,
  value text,
  primary key (id, position)
)`
}

/** The functions of the table `inbox_output`. */
export function outputFunctions(names: Names): readonly string[] {
  const { inbox, output } = names
  return [
    appendFunction(names),
    `create or replace function ${inbox.fn('drop_output')}() returns trigger
${leasingSettings} security definer set search_path = pg_catalog, pg_temp
as $litebus$
begin
  if tg_op = 'DELETE' or new.body is null then delete from ${output} o where o.id = old.id; end if;
  return null;
end $litebus$`,
  ]
}

/** A trigger, so that it also covers the retention and erasure of released packages. */
export function outputTrigger({ inbox }: Names): string {
  return `create or replace trigger drop_output after delete or update of body on ${inbox.message} for each row
  when (old.has_output) execute function ${inbox.fn('drop_output')}()`
}

/** For a trigger on a done row with `moved_to`: moves the output, or for a rerun copies that of the previous run. It sets `v_id`. */
export function passOutputOn({ inbox: { message }, output }: Names): string {
  return `v_id := (select m.id from ${message} m where m.has_output and m.id = coalesce(
    case when tg_op = 'UPDATE' and old.rerun_id is not null then old.moved_to end, (select f.id from ${message} f where f.seq = new.seq)));
  update ${message} m set has_output = true where v_id is not null and m.id = new.moved_to and m.has_output is null and m.body is not null;
  if found and new.rerun_id is null then
    update ${output} o set id = new.moved_to where o.id = v_id;
  elsif found then
    insert into ${output} (id, position, size, step, value)
    select new.moved_to, o.position, o.size, o.step, o.value from ${output} o where o.id = v_id;
  end if;`
}

/**
 * Returns one letter per lease: stored, busy or lost. `p_leases` has the index of the lease of each entry. The lock on a
 * queue row keeps out a takeover and an erasure, but no renewal and no progress.
 */
function appendFunction({ inbox, output }: Names): string {
  const { queue, message } = inbox
  const stands = 'q.seq = u.seq and (q.generation = u.generation and q.owner = u.owner) is true'
  const leases = 'unnest(p_seqs, p_generations, p_owners) with ordinality u(seq, generation, owner, n)'
  return `create or replace function ${inbox.fn('append_output')}(
  p_seqs bigint[], p_generations bigint[], p_owners text[], p_ids uuid[],
  p_leases integer[], p_positions integer[], p_sizes integer[], p_steps text[], p_values text[]
) returns text
${leasingSettings} set enable_hashjoin = off ${onePlan}
as $litebus$
declare
  v_held bigint[];
  v_unmarked bigint[];
  v_seq bigint;
  v_reset integer;
begin
  select array_agg(u.seq), array_agg(u.seq) filter (where m.has_output is null) into v_held, v_unmarked
  from ${leases}, lateral (select from ${queue} q where ${stands} for key share skip locked) q,
    lateral (select m.has_output from ${message} m where m.seq = u.seq offset 0) m;
  foreach v_seq in array coalesce(v_unmarked, '{}') loop
    -- The sender of a signal may hold the message for long.
    update ${message} set has_output = true
    where seq = (select m.seq from ${message} m where m.seq = v_seq for no key update skip locked);
    if not found then v_held := array_remove(v_held, v_seq); end if;
  end loop;
  insert into ${output} (id, position, size, step, value)
  select p_ids[e.n], e.position, e.size, e.step, e.value
  from unnest(p_leases, p_positions, p_sizes, p_steps, p_values) e(n, position, size, step, value)
  where p_seqs[e.n] = any (v_held) on conflict do nothing;
  foreach v_reset in array array_positions(p_sizes, 0) loop
    continue when (p_seqs[p_leases[v_reset]] = any (v_held)) is not true;
    delete from ${output} o where o.id = p_ids[p_leases[v_reset]] and o.position < p_positions[v_reset] and o.step = p_steps[v_reset];
  end loop;
  return (select string_agg(case when u.seq = any (v_held) then 's'
    when exists (select from ${queue} q where ${stands} offset 0) then 'b' else 'l' end, '' order by u.n) from ${leases});
end $litebus$`
}
