/*
 * A trigger is a call for a unique or debounced timer. It locks nothing: it inserts a row of its own into the table of
 * timers, which a scheduler merges into the timer after the commit. An older scheduler fires that row like any other.
 */
import { literal, type Names } from '../../sql/names.ts'
import { idSeries } from './free-id.ts'
import { isolationGuard, onePlan } from './function-parts.ts'
import { frontsOf, isFromFront } from './timer-fronts.ts'
import { withVersionOf } from './timer-payloads.ts'
import { areAllQueued, isTimer, isTriggerOfTimer, isMergeable, share, recurring } from './timer-tables.ts'

/** Plans are cached, and may have been made while the tables were empty. */
const settings = `language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_sort = off set enable_hashagg = off set jit = off ${onePlan}`

/** Triggers that one statement merges in each share. */
const mergeLimit = 1000

/** The functions of triggers. */
export function triggerFunctions(names: Names): readonly string[] {
  return [forecastFunction(names), triggerFunction(names), mergeKeyFunction(names), mergeFunction(names)]
}

/**
 * Finds what a trigger would replace or join: the latest trigger of its timer, or else that timer if it has not started.
 * The bound on `set_at` skips merged triggers, which a long snapshot keeps in the index. It has the settings of its caller.
 */
function forecastFunction(names: Names): string {
  const { timer, timerFiring } = names
  const triggers = `from ${timer} t where ${isTriggerOfTimer} and t.set_at > coalesce((select o.set_at from o), '-infinity') order by t.set_at`
  return `create or replace function ${names.fn('timer_forecast')}(p_key text, p_contract text, p_tenant text, p_is_unique boolean)
returns table (message_id uuid, is_unique boolean, due_at timestamptz, deadline_at timestamptz, is_own boolean)
language plpgsql volatile
as $litebus$
begin
  -- Reading would make concurrent triggers fail each other.
  if current_setting('transaction_isolation') = 'serializable' then return; end if;
  return query with o as materialized (select t.* from ${timer} t where ${isTimer} limit 1), waiting as (
    select o.message_id, o.is_unique, o.due_at, o.deadline_at from o
    where o.fired_at is null or o.fired_at = ${recurring} or exists (select from ${timerFiring} f
      where f.id = o.firing_id and (f.fired_at = o.fired_at) is true and case when p_is_unique
        then not o.is_unique or ${areAllQueued(names, 'f.row_ids')} else (o.deadline_at <= clock_timestamp()) is not true end))
  -- The job that a trigger was to join may have started since.
  (select case when t.joins_id is not null and (t.joins_id = (select w.message_id from waiting w) or t.joins_id = (select t.message_id ${triggers} limit 1))
      then t.joins_id else t.message_id end, t.is_unique, t.due_at, t.deadline_at, t.xmin = pg_current_xact_id()::xid
    ${triggers} desc limit 1)
  union all select w.*, false from waiting w
  limit 1;
end $litebus$`
}

/**
 * Stores a trigger, and answers like `timer_change`. `p_is_alone`: the transaction has no writes of the application.
 * `p_all_merge` is unused, but release 3.0 passes it.
 */
function triggerFunction(names: Names): string {
  const { timer, timerCall } = names
  return `create or replace function ${names.fn('timer_trigger')}(
  p_key text, p_contract text, p_tenant text, p_call uuid, p_is_serialized boolean, p_due timestamptz, p_id uuid,
  p_message text, p_body bytea, p_deadline timestamptz, p_is_unique boolean, p_is_job boolean, p_is_alone boolean, p_all_merge boolean,
  p_id_seed text, p_sender_id uuid default null
) returns text
${settings}
as $litebus$
declare
  v_waiting record;
  v_outcome text;
  v_joins_id uuid;
  v_candidate uuid;
  v_derived_id uuid;
begin
  select * into v_waiting from ${names.fn('timer_forecast')}(p_key, p_contract, p_tenant, p_is_unique);
  v_outcome := case when found then 'rescheduled' else 'scheduled' end;
  -- Any other job could start before the caller's writes are committed.
  if p_is_unique and v_waiting.is_unique and (p_is_alone or v_waiting.is_own) then v_joins_id := v_waiting.message_id; end if;
  if p_id_seed is not null and v_joins_id is null then
    -- Unlike a read, an insert does not make serializable callers fail each other.
    for v_candidate in ${idSeries('p_id_seed')} loop
      insert into ${timerCall} (id, called_at, outcome) values (v_candidate, greatest(p_due, clock_timestamp()), 'reserved')
      on conflict do nothing returning id into v_derived_id;
      continue when not found;
      p_message := replace(p_message, p_id::text, v_derived_id::text);
      p_id := v_derived_id;
      exit;
    end loop;
  end if;
  if p_call is not null then
    insert into ${timerCall} (id, called_at, message_id, outcome, sender_id)
    values (p_call, clock_timestamp(), coalesce(v_joins_id, p_id), v_outcome, p_sender_id) on conflict do nothing;
    if not found then
      return (select concat_ws(' ', c.outcome, c.message_id) from ${timerCall} c where c.id = p_call);
    end if;
  end if;
  -- A call needs no row if it adds nothing to a trigger of its own transaction. Any other job may be in the middle of a cancel.
  if v_joins_id is null or not v_waiting.is_own or coalesce(p_deadline, v_waiting.deadline_at) is not null or v_waiting.due_at > greatest(p_due, clock_timestamp())
    or p_body is distinct from (select t.body from ${timer} t where ${isTriggerOfTimer} order by t.set_at desc limit 1)
  then
    insert into ${timer} (key, trigger_key, contract_name, tenant, due_at, set_at, message, body, message_id, deadline_at, is_unique, is_job, joins_id)
    values ('trigger:' || gen_random_uuid(), p_key, p_contract, p_tenant, least(p_due, p_deadline), clock_timestamp(), p_message, p_body, p_id,
      p_deadline, p_is_unique, p_is_job, v_joins_id);
  end if;
  return concat_ws(' ', v_outcome, v_joins_id || ' joined', v_derived_id || ' derived');
end $litebus$`
}

/**
 * Applies the oldest triggers of a timer, and returns their number. Consecutive ones with the same rules become one change,
 * so that the timer gets few row versions. It does not wait for the application, but returns 0 or raises a lock timeout.
 */
function mergeKeyFunction(names: Names): string {
  const { timer, timerCall } = names
  const rules = '(d.is_unique, d.deadline_at is null)'
  return `create or replace function ${names.fn('timer_merge_key')}(p_key text, p_contract text, p_tenant text, p_limit integer default ${String(mergeLimit)})
returns integer
${settings} set lock_timeout = 2
as $litebus$
declare
  r record;
  v_kept record;
  v_due timestamptz;
  v_deadline timestamptz;
  v_ids uuid[];
  v_job_ids uuid[];
  v_answer text;
  v_id uuid;
  v_count integer := 0;
begin
  perform from ${timer} t where ${isTimer} for update skip locked;
  if not found and exists (select from ${timer} t where ${isTimer}) then return 0; end if;
  for r in
    with d as (delete from ${timer} where ctid = any (array(
      select t.ctid from ${timer} t where ${isTriggerOfTimer} order by t.set_at limit p_limit for update)) returning *)
    select d.*, lead(${rules}) over (order by d.set_at) is distinct from ${rules} as is_last from d order by d.set_at
  loop
    v_count := v_count + 1;
    if v_due is null or not r.is_unique then
      v_kept := r;
    else
      v_kept.message := ${withVersionOf('v_kept.message', 'r.message')};
      v_kept.body := r.body;
    end if;
    v_due := case when r.deadline_at is null then least(v_due, r.due_at) else r.due_at end;
    v_deadline := least(v_deadline, r.deadline_at);
    v_ids := v_ids || r.message_id;
    if r.is_unique and r.is_job then v_job_ids := v_job_ids || r.message_id; end if;
    continue when not r.is_last;
    v_answer := ${names.fn('timer_change')}(p_key, p_contract, p_tenant, null, false, '{}', v_due, v_kept.message_id,
      v_kept.message, v_kept.body, v_deadline, r.is_unique, p_triggered_at => v_kept.set_at);
    v_id := coalesce(nullif(split_part(v_answer, ' ', 2), '')::uuid, v_kept.message_id);
    if v_id <> any (v_ids) then
      delete from ${timerCall} c where c.id = any (v_ids) and c.id <> v_id and c.outcome = 'reserved';
    end if;
    if v_id <> any (v_job_ids) then
      insert into ${timerCall} (id, called_at, message_id, outcome)
      select u.id, clock_timestamp(), v_id, 'joined' from unnest(v_job_ids) u(id) where u.id <> v_id on conflict do nothing;
    end if;
    v_due := null;
    v_deadline := null;
    v_ids := null;
    v_job_ids := null;
  end loop;
  return v_count;
end $litebus$`
}

/**
 * Merges one batch of triggers, unless another instance merges or fires, and returns whether it was full. Only after a lock
 * timeout does each timer get a subtransaction, since many of those slow down other sessions.
 */
function mergeFunction(names: Names): string {
  const { timer } = names
  const merge = `v_count := v_count + ${names.fn('timer_merge_key')}(r.trigger_key, r.contract_name, r.tenant, ${String(mergeLimit)} - v_count);`
  const forEachTimer = (step: string): string => `v_has_more := false;
  for v_front in ${frontsOf(names, 'triggers', 'p_fronts')} loop
    v_count := 0;
    v_met := '{}';
    for r in select t.trigger_key, t.contract_name, t.tenant from ${timer} t
      where ${isMergeable} and ${isFromFront('v_front')} order by ${share}, t.due_at
    loop
      continue when r::text = any (v_met);
      v_met := v_met || r::text;
      ${step}
      exit when v_count = ${String(mergeLimit)};
    end loop;
    v_has_more := v_has_more or v_count = ${String(mergeLimit)};
  end loop;
  return v_has_more;`
  return `create or replace function ${names.fn('timer_merge')}(p_fronts json default null) returns boolean
${settings}
as $litebus$
declare
  r record;
  v_front record;
  v_met text[];
  v_count integer;
  v_has_more boolean;
begin
  ${isolationGuard}
  if not exists (${frontsOf(names, 'triggers', 'p_fronts')}) then return false; end if;
  if not pg_try_advisory_xact_lock(hashtextextended(${literal(timer)}, 0)) then return false; end if;
  begin
  ${forEachTimer(merge)}
  exception when lock_not_available then
  ${forEachTimer(`begin ${merge} exception when lock_not_available then null; end;`)}
  end;
end $litebus$`
}
