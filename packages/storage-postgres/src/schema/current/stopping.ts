/*
 * A child that does not clean up is stopping while its parent waits for the end of its attempt, or of its own children. It keeps
 * its queue row, with the flag `isStopping` in `lifetime`. A trigger ends it, so that it also covers the statements of released packages.
 */
import type { Names } from '../../sql/names.ts'
import { leasingSettings } from './function-parts.ts'

/**
 * Runs when a row begins to stop, and whenever it then gets a due time: at a failure, a release, a lost lease or a wake-up. A row that
 * waits for its children stays out of the line. Their ends wake it.
 */
export function endStoppingFunction({ inbox, step }: Names): string {
  const { message, queue, done } = inbox
  return `create or replace function ${inbox.fn('end_stopping')}() returns trigger
${leasingSettings} security definer set search_path = pg_catalog, pg_temp
as $litebus$
declare
  v_id uuid := (select m.id from ${message} m where m.seq = new.seq);
  v_check_at timestamptz := now() + interval '1 day';
  v_child uuid;
begin
  if old.lifetime -> 'isStopping' is null then perform ${inbox.fn('cancel_children')}(v_id, false, null, false, true); end if;
  if new.lease_expires_at is not null then return null; end if;
  for v_child in select unnest(s.children) from ${step} s where s.id = v_id and s.ended_at is null loop
    continue when not exists (select from ${queue} q
      where q.seq = (select m.seq from ${message} m where m.id = v_child) and q.parent_id = v_id);
    update ${queue} q set due_at = v_check_at, keeps_turn = false, owner = null, generation = null, losses = 0
    where q.seq = new.seq and q.due_at is distinct from v_check_at;
    return null;
  end loop;
  with q as (delete from ${queue} where seq = new.seq returning seq)
  insert into ${done} (seq, ended_at, is_cancelled) select q.seq, clock_timestamp(), true from q;
  return null;
end $litebus$`
}
