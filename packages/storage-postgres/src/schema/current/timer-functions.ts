import { uniqueSendPrefix } from '@litebus/core/internal'
import { literal, type Names } from '../../sql/names.ts'
import { freeId } from './free-id.ts'
import { isolationGuard } from './function-parts.ts'
import { passPayloadFunction, withVersionOf } from './timer-payloads.ts'
import {
  areAllQueued,
  isTimer,
  isTriggerOfTimer,
  isTrigger,
  ownerOf,
  recurring,
  withDeleted,
} from './timer-tables.ts'

/** Plans are cached, and may have been made while the tables were empty. */
const settings = 'language plpgsql volatile set enable_seqscan = off set jit = off'

/** The functions of timers. */
export function timerFunctions(names: Names): readonly string[] {
  return [
    serializeFunction(names),
    passPayloadFunction(names),
    changeFunction(names),
    startFunction(names),
    awaitFunction(names),
  ]
}

/**
 * Takes the lock of transactions that change many timers. The lock only prevents deadlocks, so the transaction continues
 * without it after ten seconds, or if another one waits for it: that may be the holder, for a row of the application.
 */
function serializeFunction(names: Names): string {
  return `create or replace function ${names.fn('timer_serialize')}() returns void
language plpgsql volatile set lock_timeout = 100
as $litebus$
begin
  for v_attempt in 1..100 loop
    begin
      perform pg_advisory_xact_lock(hashtextextended(${literal(names.timer)}, 1));
      return;
    exception when lock_not_available or deadlock_detected then
      exit when exists (select from pg_locks l where not l.granted and pg_backend_pid() = any (pg_blocking_pids(l.pid)));
    end;
  end loop;
end $litebus$`
}

/**
 * Sets a timer or, without a message, cancels it. Returns the outcome; for a repeated set, also the first message id; for a
 * set that has joined a unique timer, also its message id and `joined`; with `p_id_seed`, the id that has replaced `p_id`
 * and `derived`. A merge of triggers passes `p_triggered_at`.
 */
function changeFunction(names: Names): string {
  const { timer, timerFiring, timerCall } = names
  const owner = ownerOf('p_key', 'p_contract', 'p_tenant')
  // The id to replace is random, so nothing else in the message matches it.
  const deriveId = `if p_id_seed is not null then
        p_id := ${freeId(timerCall, 'p_id_seed')};
        p_message := replace(v_given_message, v_given_id::text, p_id::text);
      end if;`
  // The times differ if a package of version 3 has fired the timer again, since it leaves firing_id unchanged.
  const isFiring = 'f.id = v_old.firing_id and (f.fired_at = v_old.fired_at) is true'
  return `create or replace function ${names.fn('timer_change')}(
  p_key text, p_contract text, p_tenant text, p_call uuid, p_is_serialized boolean, p_undoes uuid[],
  p_due timestamptz default null, p_id uuid default null, p_message text default null, p_body bytea default null,
  p_deadline timestamptz default null, p_is_unique boolean default false, p_recurrence text default null, p_tick_ms bigint default null,
  p_skips_overlap boolean default null, p_id_seed text default null, p_triggered_at timestamptz default null,
  p_rerun_mark uuid default null, p_rerun_position bigint default null, p_sender_id uuid default null
) returns text
${settings}
as $litebus$
declare
  v_given_id constant uuid := p_id;
  v_given_message constant text := p_message;
  v_now constant timestamptz := clock_timestamp();
  v_old record;
  v_exists boolean;
  v_is_waiting boolean;
  v_outcome text;
  v_joins boolean;
  v_row_ids uuid[];
  v_had_triggers boolean := false;
  v_send_key text := ${literal(uniqueSendPrefix)} || p_key;
  v_fired_at timestamptz := case when p_recurrence is not null then ${recurring} end;
begin
  if p_is_serialized then perform ${names.fn('timer_serialize')}(); end if;
  if p_call is not null then
    insert into ${timerCall} (id, called_at, message_id) values (p_call, v_now, p_id) on conflict do nothing;
    if not found and (p_call = any (p_undoes)) is not true then
      select concat_ws(' ', c.outcome, c.message_id) into v_outcome from ${timerCall} c where c.id = p_call
        and not exists (select from ${timerCall} m where m.id = p_rerun_mark and m.called_at > coalesce(c.first_called_at, c.called_at)
          and (m.rerun_position < p_rerun_position or m.rerun_position = p_rerun_position and c.rerun_position is null));
      if found then return v_outcome; end if;
    end if;
  end if;
  -- The call supersedes earlier triggers. Like a merge, it locks their timer first.
  if p_triggered_at is null and not p_is_unique and exists (select from ${timer} t where ${isTriggerOfTimer}) then
    perform from ${timer} t where ${isTimer} for update;
    ${withDeleted(names, isTriggerOfTimer)} select count(*) > 0 into v_had_triggers from deleted;
  end if;
  -- A statement that waits for another transaction does not see the row that this inserts; the next one does.
  loop
    select t.fired_at, t.firing_id, t.due_at, t.deadline_at, t.is_unique, t.recurrence, t.tick_ms, t.message_id
    into v_old from ${timer} t where ${isTimer} for update;
    v_exists := found;
    exit when v_exists;
    if p_message is null then
      exit when not exists (select from ${timer} t where ${isTimer});
    else
      ${deriveId}
      insert into ${timer} (key, contract_name, tenant, due_at, set_at, message, body, message_id, fired_at, deadline_at, is_unique, recurrence, tick_ms, skips_overlap)
      values (p_key, p_contract, p_tenant, least(p_due, p_deadline), coalesce(p_triggered_at, clock_timestamp()), p_message, p_body, p_id,
        v_fired_at, p_deadline, p_is_unique, p_recurrence, p_tick_ms, p_skips_overlap) on conflict do nothing;
      exit when found;
    end if;
  end loop;
  v_is_waiting := v_exists and (v_old.fired_at is null or v_old.fired_at = ${recurring});
  v_joins := v_exists and p_is_unique and v_old.is_unique;
  if v_exists and not v_is_waiting then
    if v_joins then
      -- The lock keeps the job from starting before the commit. A job that has left the queue would never serve the call.
      select f.row_ids into v_row_ids from ${timerFiring} f where ${isFiring} and ${areAllQueued(names, 'f.row_ids')} for update of f;
      v_joins := found;
    end if;
    if v_joins and p_triggered_at is not null then
      -- A job that cannot take the payload counts as started, and gets a successor.
      v_joins := ${names.fn('timer_pass_payload')}(v_row_ids, p_message, p_body);
    elsif p_deadline is not null and not p_is_unique and v_old.deadline_at <= clock_timestamp() then
      -- After its deadline, a message keeps its place in the inbox, unless an earlier one still waits there.
      update ${timerFiring} f set is_cancelled = true, owner = null where ${isFiring} and exists (select from ${timerFiring} e
        where e.owner = ${owner} and e.id <> v_old.firing_id and not e.is_cancelled and ${areAllQueued(names, 'e.row_ids')});
    elsif not v_joins then
      update ${timerFiring} f set is_cancelled = true, owner = null where ${isFiring};
      v_is_waiting := found;
    end if;
  end if;
  if v_is_waiting and p_deadline is not null then
    p_deadline := least(p_deadline, v_old.deadline_at);
  elsif v_old.fired_at = ${recurring} and v_old.recurrence = p_recurrence then
    p_due := v_old.due_at;
    p_tick_ms := v_old.tick_ms;
  end if;
  v_is_waiting := v_is_waiting or v_had_triggers;
  if v_exists and v_old.fired_at is null and v_joins is not true then
    delete from ${timerCall} c where c.id = v_old.message_id and c.outcome = 'reserved';
  end if;
  if v_joins then
    update ${timer} t set due_at = least(p_due, coalesce(p_deadline, t.due_at)), deadline_at = p_deadline,
      message = ${withVersionOf('t.message', 'p_message')}, body = p_body where ${isTimer} and v_is_waiting;
    p_id := v_old.message_id;
    v_outcome := 'rescheduled';
  elsif p_message is null then
    update ${timerFiring} f set is_cancelled = true, owner = null
    where f.owner = ${owner};
    if v_is_waiting then ${withDeleted(names, isTimer)} select count(*) > 0 into v_exists from deleted; end if;
    v_outcome := case when v_is_waiting then 'cancelled' when v_exists then 'alreadyStarted' else 'notFound' end;
    if exists (select from ${timer} t where t.key = v_send_key) or exists (select from ${timer} t where t.trigger_key = v_send_key and ${isTrigger}) then
      case ${names.fn('timer_change')}(v_send_key, p_contract, p_tenant, null, false, '{}')
        when 'cancelled' then v_outcome := 'cancelled';
        when 'alreadyStarted' then v_outcome := coalesce(nullif(v_outcome, 'notFound'), 'alreadyStarted');
        else null;
      end case;
    end if;
  else
    if v_exists then
      ${deriveId}
      update ${timer} t set due_at = least(p_due, p_deadline), set_at = coalesce(p_triggered_at, clock_timestamp()), fired_at = v_fired_at, firing_id = null,
        deadline_at = p_deadline, is_unique = p_is_unique, recurrence = p_recurrence, tick_ms = p_tick_ms, skips_overlap = p_skips_overlap,
        message = p_message, body = p_body, message_id = p_id where ${isTimer};
    end if;
    if p_id_seed is not null then
      insert into ${timerCall} (id, called_at, outcome) values (p_id, greatest(p_due, clock_timestamp()), 'reserved') on conflict do nothing;
    end if;
    v_outcome := case when v_is_waiting then 'rescheduled' else 'scheduled' end;
  end if;
  if p_rerun_mark is not null and (p_message is not null or v_outcome = 'cancelled') then
    insert into ${timerCall} (id, called_at, rerun_position) values (p_rerun_mark, v_now, p_rerun_position)
    on conflict (id) do update set called_at = v_now, rerun_position = p_rerun_position;
  end if;
  p_undoes := array_remove(p_undoes, p_call);
  if p_undoes <> '{}' then delete from ${timerCall} c where c.id = any (p_undoes); end if;
  if p_call is not null then update ${timerCall} c set called_at = v_now, outcome = v_outcome, message_id = p_id, rerun_position = p_rerun_position,
    sender_id = p_sender_id, first_called_at = null
    where c.id = p_call; end if;
  return case when v_joins then concat_ws(' ', v_outcome, p_id, 'joined')
    when p_id_seed is not null then concat_ws(' ', v_outcome, p_id, 'derived') else v_outcome end;
end $litebus$`
}

/**
 * Marks firings as started, and returns the cancelled ones as JSON. Returns null if one stays locked: the wait is shorter
 * than the default `deadlock_timeout`, so that this call gives way to a transaction that cancels several.
 */
function startFunction(names: Names): string {
  return `create or replace function ${names.fn('timer_start')}(p_ids uuid[], p_wait_ms integer default 250) returns text
${settings} set lock_timeout = 250
as $litebus$
declare
  p_key text;
  p_contract text;
  p_tenant text;
begin
  ${isolationGuard}
  perform set_config('lock_timeout', p_wait_ms::text, true);
  -- A committed trigger may withdraw or join the message.
  for p_key, p_contract, p_tenant in select f.timer_name[1], f.timer_name[2], f.timer_name[3]
    from ${names.timerFiring} f where f.id = any (p_ids) and not f.is_cancelled order by f.timer_name
  loop
    continue when not exists (select from ${names.timer} t where ${isTriggerOfTimer});
    perform from ${names.timer} t where ${isTimer} for update;
    perform ${names.fn('timer_merge_key')}(p_key, p_contract, p_tenant);
  end loop;
  delete from ${names.timerFiring} f where f.id = any (p_ids) and not f.is_cancelled;
  return to_json(array(select f.id from ${names.timerFiring} f where f.id = any (p_ids)))::text;
exception when lock_not_available or deadlock_detected then
  return null;
end $litebus$`
}

/**
 * Waits briefly for the lock of one due timer that is unique or has a deadline, and returns whether it got one. Overlapping
 * calls of `timer_change` pass that lock on, so a statement that skips locked rows would never fire the timer.
 */
function awaitFunction(names: Names): string {
  return `create or replace function ${names.fn('timer_await')}() returns boolean
${settings} set lock_timeout = 250
as $litebus$
begin
  perform from ${names.timer} t where t.fired_at is null and t.due_at <= now() and (t.is_unique or t.deadline_at is not null) and t.trigger_key is null
  order by random() limit 1 for update;
  return found;
exception when lock_not_available or deadlock_detected then
  return false;
end $litebus$`
}
