import { grantFunctionLike, grantLike } from '../grants.ts'
import { literal, type Names } from '../names.ts'

/** The statements of version 4 for timers, jobs, sagas and operations, frozen as released. */
export const sharedOfVersion4 = (names: Names): readonly string[] => [
  `alter table ${names.sleeper} add column statistics json`,
  `alter table ${names.timer} add column set_at timestamptz, add column firing_id uuid, add column deadline_at timestamptz,
  add column is_unique boolean not null default false, add column recurrence text, add column tick_ms bigint, add column message_id uuid`,
  `alter table ${names.schedule} add column checked_at timestamptz`,
  `drop index ${names.schema}.${names.index('timer_due')}`,
  `create index ${names.index('timer_due')} on ${names.timer} (due_at, set_at nulls first) where (fired_at is null or fired_at = 'infinity'::timestamptz)`,
  `create index ${names.index('timer_message')} on ${names.timer} (message_id) where fired_at is null`,
  `create table ${names.timerFiring} (
  id uuid primary key,
  fired_at timestamptz not null,
  is_cancelled boolean not null default false,
  owner bytea,
  row_ids uuid[]
) with (autovacuum_vacuum_scale_factor = 0.02)`,
  `create index ${names.index('timer_firing_age')} on ${names.timerFiring} (fired_at)`,
  `create index ${names.index('timer_firing_owner')} on ${names.timerFiring} (owner) where owner is not null`,
  `create table ${names.timerCall} (
  id uuid primary key,
  called_at timestamptz not null,
  message_id uuid,
  outcome text
)`,
  `create index ${names.index('timer_call_age')} on ${names.timerCall} (called_at)`,
  grantLike(names.timer, names.timerFiring),
  grantLike(names.timer, names.timerCall),
  `alter table ${names.inbox.message} add column original_body bytea`,
  `create table ${names.inbox.failure} (
  removed_at timestamptz not null default clock_timestamp(),
  seq bigint not null,
  ended_at timestamptz not null,
  id uuid not null,
  contract_name text collate "C" not null,
  group_name text collate "C" not null,
  code text collate "C" not null,
  failures jsonb not null,
  primary key (removed_at, seq)
)`,
  `create index ${names.inbox.index('failure_id')} on ${names.inbox.failure} (id)`,
  grantLike(names.inbox.dead, names.inbox.failure),
  `create function ${names.inbox.fn('keep_failure')}() returns trigger
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' security definer set search_path = pg_catalog, pg_temp
as $litebus$
begin
  insert into ${names.inbox.failure} (seq, ended_at, id, contract_name, group_name, code, failures)
  select old.seq, old.ended_at, m.id, m.contract_name, coalesce(m.group_name,
    case when starts_with(m.metadata, '{"group":"') then split_part(m.metadata, '"', 4) else '' end), old.code, old.failures
  from ${names.inbox.message} m where m.seq = old.seq;
  return old;
end $litebus$`,
  `create trigger keep_failure before delete on ${names.inbox.dead} for each row execute function ${names.inbox.fn('keep_failure')}()`,
  `alter table ${names.outbox.message} add column original_body bytea`,
  `create table ${names.outbox.failure} (
  removed_at timestamptz not null default clock_timestamp(),
  seq bigint not null,
  ended_at timestamptz not null,
  id uuid not null,
  contract_name text collate "C" not null,
  group_name text collate "C" not null,
  code text collate "C" not null,
  failures jsonb not null,
  primary key (removed_at, seq)
)`,
  `create index ${names.outbox.index('failure_id')} on ${names.outbox.failure} (id)`,
  grantLike(names.outbox.dead, names.outbox.failure),
  `create function ${names.outbox.fn('keep_failure')}() returns trigger
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' security definer set search_path = pg_catalog, pg_temp
as $litebus$
begin
  insert into ${names.outbox.failure} (seq, ended_at, id, contract_name, group_name, code, failures)
  select old.seq, old.ended_at, m.id, m.contract_name, coalesce(m.group_name,
    case when starts_with(m.metadata, '{"group":"') then split_part(m.metadata, '"', 4) else '' end), old.code, old.failures
  from ${names.outbox.message} m where m.seq = old.seq;
  return old;
end $litebus$`,
  `create trigger keep_failure before delete on ${names.outbox.dead} for each row execute function ${names.outbox.fn('keep_failure')}()`,
  `alter table ${names.schedule} add column requested_at timestamptz, add column outcome json`,
  `create table ${names.action} (
  at timestamptz not null default clock_timestamp(),
  id uuid not null default gen_random_uuid(),
  action text not null,
  axis text not null,
  actor text not null,
  reason text not null,
  subject text not null,
  message_ids uuid[] not null,
  primary key (at, id)
)`,
  `create index ${names.index('action_message')} on ${names.action} using gin (message_ids)`,
  `create table ${names.history} (
  axis text collate "C",
  minute timestamptz,
  group_name text collate "C",
  succeeded bigint not null default 0,
  dead_lettered bigint not null default 0,
  backlog bigint not null default 0,
  oldest_age_ms bigint not null default 0,
  primary key (axis, minute, group_name)
)`,
  `create table ${names.historyMark} (
  axis text collate "C" primary key,
  counted_until timestamptz not null,
  sampled_minute timestamptz
)`,
  grantLike(names.control, names.action),
  grantLike(names.control, names.history),
  grantLike(names.control, names.historyMark),
  `create or replace function ${names.fn('timer_serialize')}() returns void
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
end $litebus$`,
  `create or replace function ${names.fn('timer_change')}(
  p_key text, p_contract text, p_tenant text, p_call uuid, p_is_serialized boolean, p_undoes uuid[],
  p_due timestamptz default null, p_id uuid default null, p_message text default null, p_body bytea default null,
  p_deadline timestamptz default null, p_is_unique boolean default false, p_recurrence text default null, p_tick_ms bigint default null
) returns text
language plpgsql volatile set enable_seqscan = off set jit = off
as $litebus$
declare
  v_old record;
  v_exists boolean;
  v_is_waiting boolean;
  v_outcome text;
  v_joins boolean;
  v_fired_at timestamptz := case when p_recurrence is not null then 'infinity'::timestamptz end;
begin
  if p_is_serialized then perform ${names.fn('timer_serialize')}(); end if;
  if p_call is not null then
    insert into ${names.timerCall} (id, called_at, message_id) values (p_call, clock_timestamp(), p_id) on conflict do nothing;
    if not found then
      select concat_ws(' ', c.outcome, c.message_id) into v_outcome from ${names.timerCall} c where c.id = p_call;
      if found then return v_outcome; end if;
    end if;
  end if;
  -- A statement that waits for another transaction does not see the row that this inserts; the next one does.
  loop
    select t.fired_at, t.firing_id, t.due_at, t.deadline_at, t.is_unique, t.recurrence, t.tick_ms, t.message_id
    into v_old from ${names.timer} t where t.key = p_key and t.contract_name = p_contract and t.tenant = p_tenant for update;
    v_exists := found;
    exit when v_exists;
    if p_message is null then
      exit when not exists (select from ${names.timer} t where t.key = p_key and t.contract_name = p_contract and t.tenant = p_tenant);
    else
      insert into ${names.timer} (key, contract_name, tenant, due_at, set_at, message, body, message_id, fired_at, deadline_at, is_unique, recurrence, tick_ms)
      values (p_key, p_contract, p_tenant, least(p_due, p_deadline), clock_timestamp(), p_message, p_body, p_id,
        v_fired_at, p_deadline, p_is_unique, p_recurrence, p_tick_ms) on conflict do nothing;
      exit when found;
    end if;
  end loop;
  v_is_waiting := v_exists and (v_old.fired_at is null or v_old.fired_at = 'infinity'::timestamptz);
  v_joins := v_exists and p_is_unique and v_old.is_unique;
  if v_exists and not v_is_waiting then
    if v_joins then
      -- The lock keeps the job from starting before the commit. A job that has left the queue would never serve the call.
      perform from ${names.timerFiring} f where f.id = v_old.firing_id and (f.fired_at = v_old.fired_at) is true and not exists (select from ${names.instance} i where i.expires_at > clock_timestamp()
      and json_array_length(i.profile -> 'groups') > 0 and (i.profile ->> 'startsTimers') is distinct from 'true') and cardinality(f.row_ids) = (select count(*) from ${names.inbox.queue} q
        where q.seq = any (array(select m.seq from ${names.inbox.message} m where m.id = any (f.row_ids)))) for update of f;
      v_joins := found;
    end if;
    -- After its deadline, a message keeps its place in the inbox.
    if not v_joins and (p_deadline is not null and not p_is_unique and v_old.deadline_at <= clock_timestamp()) is not true then
      update ${names.timerFiring} f set is_cancelled = true where f.id = v_old.firing_id and (f.fired_at = v_old.fired_at) is true and not exists (select from ${names.instance} i where i.expires_at > clock_timestamp()
      and json_array_length(i.profile -> 'groups') > 0 and (i.profile ->> 'startsTimers') is distinct from 'true');
      v_is_waiting := found;
    end if;
  end if;
  if v_is_waiting and p_deadline is not null then
    p_deadline := least(p_deadline, v_old.deadline_at);
  elsif v_old.fired_at = 'infinity'::timestamptz and v_old.recurrence = p_recurrence then
    p_due := v_old.due_at;
    p_tick_ms := v_old.tick_ms;
  end if;
  if v_joins then
    update ${names.timer} t set due_at = least(p_due, coalesce(p_deadline, t.due_at)), deadline_at = p_deadline where t.key = p_key and t.contract_name = p_contract and t.tenant = p_tenant and v_is_waiting;
    p_id := v_old.message_id;
    v_outcome := 'rescheduled';
  elsif p_message is null then
    update ${names.timerFiring} f set is_cancelled = true, owner = null
    where f.owner = sha256(convert_to(json_build_array(p_key, p_contract, p_tenant)::text, 'UTF8')) and not exists (select from ${names.instance} i where i.expires_at > clock_timestamp()
      and json_array_length(i.profile -> 'groups') > 0 and (i.profile ->> 'startsTimers') is distinct from 'true');
    if v_is_waiting then delete from ${names.timer} t where t.key = p_key and t.contract_name = p_contract and t.tenant = p_tenant; end if;
    v_outcome := case when v_is_waiting then 'cancelled' when v_exists then 'alreadyStarted' else 'notFound' end;
  else
    if v_exists then
      update ${names.timer} t set due_at = least(p_due, p_deadline), set_at = clock_timestamp(), fired_at = v_fired_at, firing_id = null,
        deadline_at = p_deadline, is_unique = p_is_unique, recurrence = p_recurrence, tick_ms = p_tick_ms,
        message = p_message, body = p_body, message_id = p_id where t.key = p_key and t.contract_name = p_contract and t.tenant = p_tenant;
    end if;
    v_outcome := case when v_is_waiting then 'rescheduled' else 'scheduled' end;
  end if;
  if p_undoes <> '{}' then delete from ${names.timerCall} c where c.id = any (p_undoes); end if;
  if p_call is not null then update ${names.timerCall} c set outcome = v_outcome, message_id = p_id where c.id = p_call; end if;
  return case when v_joins then concat_ws(' ', v_outcome, p_id, 'joined') else v_outcome end;
end $litebus$`,
  `create or replace function ${names.fn('timer_start')}(p_ids uuid[]) returns text
language plpgsql volatile set enable_seqscan = off set jit = off set lock_timeout = 250
as $litebus$
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  delete from ${names.timerFiring} f where f.id = any (p_ids) and not f.is_cancelled;
  return to_json(array(select f.id from ${names.timerFiring} f where f.id = any (p_ids)))::text;
exception when lock_not_available or deadlock_detected then
  return null;
end $litebus$`,
  `create or replace function ${names.fn('timer_await')}() returns boolean
language plpgsql volatile set enable_seqscan = off set jit = off set lock_timeout = 250
as $litebus$
begin
  perform from ${names.timer} t where t.fired_at is null and t.due_at <= now() and (t.is_unique or t.deadline_at is not null)
  order by random() limit 1 for update;
  return found;
exception when lock_not_available or deadlock_detected then
  return false;
end $litebus$`,
  grantFunctionLike(
    `${names.inbox.fn('renew')}(bigint[], bigint[], text, double precision)`,
    `${names.fn('timer_serialize')}, ${names.fn('timer_change')}, ${names.fn('timer_start')}, ${names.fn('timer_await')}`,
  ),
  `create table ${names.lineage} (
  contract_name text collate "C",
  group_name text collate "C",
  lineage text not null,
  primary key (contract_name, group_name)
)`,
  grantLike(names.subscription, names.lineage),
  `alter table ${names.inbox.queue} add column progress text`,
  `alter table ${names.inbox.done} add column result text, add column moved_to uuid, add column is_cancelled boolean`,
  `alter table ${names.outbox.done} add column result text, add column moved_to uuid, add column is_cancelled boolean`,
  `create function ${names.inbox.fn('announce_failure')}() returns trigger
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' security definer set search_path = pg_catalog, pg_temp
as $litebus$
declare
  r record;
  v_id text;
begin
  for r in
    select s.*, m.id, m.contract_version, m.tenant, m.ordering_key, m.trace, m.body, coalesce(m.group_name,
    case when starts_with(m.metadata, '{"group":"') then split_part(m.metadata, '"', 4) else '' end) as failed_in,
      substring(m.metadata from  E'"headers":\\\\{(?:"(?:[^"\\\\\\\\]|\\\\\\\\.)*"[:,]?)*\\\\}') as headers, regexp_replace(m.metadata,  E'"headers":\\\\{(?:"(?:[^"\\\\\\\\]|\\\\\\\\.)*"[:,]?)*\\\\}', '') as fields
    from ${names.inbox.message} m, lateral (
      select distinct on (1) coalesce(l.lineage, s.group_name) as lineage, s.group_name, s.contract_name
      from ${names.subscription} s left join ${names.lineage} l using (contract_name, group_name)
      where s.contract_name = 'litebus.failed:' || m.contract_name order by 1, s.added_at desc) s
    where m.seq = new.seq
  loop
    v_id := coalesce(btrim(substring(r.fields from  E'"originalId":("(?:[^"\\\\\\\\]|\\\\\\\\.)*")'), '"'), r.id::text);
    perform ${names.inbox.fn('append_one')}(gen_random_uuid(), r.contract_version, r.contract_name,
      convert_to(jsonb_strip_nulls(jsonb_build_object(
        'messageId', v_id, 'orderingKey', r.ordering_key, 'group', coalesce(nullif(r.failed_in, ''), 'default'), 'attempts', new.attempts,
        'failure', jsonb_build_object('category', new.category, 'code', new.code, 'text', new.failures -> -1 -> 'm')
      ))::text || chr(10), 'UTF8') || coalesce(r.body, ''),
      r.tenant,
      '{' || concat_ws(',',
        '"group":' || to_json(nullif(r.group_name, 'default'))::text,
        '"lineage":' || to_json(nullif(r.lineage, r.group_name))::text,
        '"correlationId":' || coalesce(substring(r.fields from  E'"correlationId":("(?:[^"\\\\\\\\]|\\\\\\\\.)*")'), substring(r.fields from  E'"sourceId":("(?:[^"\\\\\\\\]|\\\\\\\\.)*")'), to_json(v_id)::text),
        '"causationId":' || to_json(v_id)::text, r.headers) || '}',
      r.trace);
  end loop;
  return null;
end $litebus$`,
  `create trigger announce_failure after insert on ${names.inbox.dead} for each row
  when (new.code <> 'CANCELLED_BY_OPERATOR') execute function ${names.inbox.fn('announce_failure')}()`,
  `create table ${names.saga} (
  id uuid not null,
  ended_at timestamptz,
  version integer not null,
  key text not null,
  saga text not null,
  tenant text not null,
  status text not null,
  correlation_id text not null,
  progress json not null,
  body bytea,
  primary key (key, saga, tenant)
) with (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.02)`,
  `create index ${names.index('saga_status')} on ${names.saga} (status, id)`,
  `create index ${names.index('saga_ended')} on ${names.saga} (saga, ended_at) where ended_at is not null`,
  `create table ${names.sagaJob} (
  id uuid primary key,
  sent_id uuid not null,
  instance_id uuid not null,
  ordering_key text not null,
  saga text not null,
  tenant text not null
) with (autovacuum_vacuum_scale_factor = 0.02)`,
  `create index ${names.index('saga_job_instance')} on ${names.sagaJob} (instance_id)`,
  grantLike(names.timer, names.saga),
  grantLike(names.timer, names.sagaJob),
  `alter table ${names.inbox.queue} add column was_released boolean`,
  `alter table ${names.outbox.queue} add column was_released boolean`,
  `create function ${names.fn('saga_unkeyed')}(p_id uuid) returns text
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set enable_sort = off set plan_cache_mode = force_generic_plan
as $litebus$
declare
  t record;
begin
  select m.seq, m.tenant, m.created_at, q.group_name into t from ${names.inbox.message} m
  cross join lateral (select q.group_name from ${names.inbox.queue} q where q.seq = m.seq offset 0) q where m.id = p_id;
  return coalesce((select m.id::text from ((select q.* from ${names.inbox.queue} q where q.group_name = t.group_name and q.lane is null and q.due_at is null order by q.seq + 0 limit 1000)
    union all (select q.* from ${names.inbox.queue} q where q.group_name = t.group_name and q.lane is null and q.due_at is not null order by q.due_at limit 1000)
    union all (select q.* from ${names.inbox.queue} q where q.group_name = t.group_name and (q.lane is null) is false and q.due_at is not null order by q.due_at limit 1000)
    union all (select q.* from ${names.inbox.queue} q where q.group_name = t.group_name and q.priority = 0 and not q.is_asleep order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1000)
    union all (select q.* from ${names.inbox.queue} q where q.group_name = t.group_name and q.priority = 1 and not q.is_asleep order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1000)
    union all (select q.* from ${names.inbox.queue} q where q.group_name = t.group_name and q.priority = 2 and not q.is_asleep order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1000)) q
    cross join lateral (select m.id, m.tenant, m.metadata from ${names.inbox.message} m where m.seq = q.seq offset 0) m
    where q.seq < t.seq and m.tenant = t.tenant and not starts_with(q.contract, 'litebus.saga:')
      and (q.due_at is null or q.due_at <= t.created_at or q.attempts > 0 or q.was_released)
      and strpos(coalesce(m.metadata, ''), '"hasSagaKey":true') = 0 limit 1), '');
end $litebus$`,
  `create function ${names.fn('saga_lock')}(p_key text, p_saga text, p_tenant text) returns text
language plpgsql volatile set enable_seqscan = off
as $litebus$
declare
  v_found text;
begin
  select json_build_array(s.saga, s.key, s.tenant, s.id, s.status, s.correlation_id, s.version, s.progress, encode(s.body, 'base64'))::text into v_found from ${names.saga} s
  where s.key = p_key and s.saga = p_saga and s.tenant = p_tenant for update;
  if found then return v_found; end if;
  perform pg_advisory_xact_lock(hashtextextended(json_build_array(p_key, p_saga, p_tenant)::text, ${literal(names.inbox.lockSeed)}::bigint));
  select json_build_array(s.saga, s.key, s.tenant, s.id, s.status, s.correlation_id, s.version, s.progress, encode(s.body, 'base64'))::text into v_found from ${names.saga} s
  where s.key = p_key and s.saga = p_saga and s.tenant = p_tenant for update;
  return coalesce(v_found, '');
end $litebus$`,
  `create function ${names.fn('saga_save')}(
  p_key text, p_saga text, p_tenant text, p_id uuid default null, p_status text default null, p_correlation_id text default null,
  p_version integer default null, p_progress json default null, p_body bytea default null, p_jobs uuid[] default null
) returns text
language plpgsql volatile set enable_seqscan = off
as $litebus$
declare
  v_sent integer;
begin
  if p_id is null then
    delete from ${names.saga} s where s.key = p_key and s.saga = p_saga and s.tenant = p_tenant;
    return '';
  end if;
  if p_jobs <> '{}' then
    insert into ${names.sagaJob} (id, sent_id, instance_id, ordering_key, saga, tenant)
    select u.id, u.id, p_id, p_key, p_saga, p_tenant from unnest(p_jobs) u(id)
    where exists (select from ${names.inbox.message} m where m.id = u.id offset 0);
    get diagnostics v_sent = row_count;
    if v_sent < cardinality(p_jobs) then
      p_progress := jsonb_set(p_progress::jsonb, '{pendingJobs}',
        to_jsonb((p_progress ->> 'pendingJobs')::integer - cardinality(p_jobs) + v_sent));
    end if;
  end if;
  insert into ${names.saga} as s (id, ended_at, version, key, saga, tenant, status, correlation_id, progress, body)
  values (p_id, case when p_status in ('completed', 'aborted') then clock_timestamp() end, p_version, p_key, p_saga, p_tenant,
    p_status, p_correlation_id, p_progress, p_body)
  on conflict (key, saga, tenant) do update set ended_at = coalesce(s.ended_at, excluded.ended_at), version = p_version,
    status = p_status, correlation_id = p_correlation_id, progress = p_progress, body = p_body;
  return '';
end $litebus$`,
  `create function ${names.fn('saga_report')}() returns trigger
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' security definer set search_path = pg_catalog, pg_temp
as $litebus$
declare
  v_id uuid := (select j.id from ${names.inbox.message} j where j.seq = new.seq);
  v_outcome jsonb := '{}';
  m record;
begin
  delete from ${names.sagaJob} w where w.id = v_id returning w.* into m;
  if not found then return null; end if;
  if tg_relid = ${literal(names.inbox.dead)}::regclass then
    if new.code <> 'CANCELLED_BY_OPERATOR' then
      v_outcome := jsonb_build_object('failure',
        jsonb_build_object('category', new.category, 'code', new.code, 'text', new.failures -> -1 -> 'm'));
    end if;
  elsif new.moved_to is not null then
    insert into ${names.sagaJob} (id, sent_id, instance_id, ordering_key, saga, tenant)
    values (new.moved_to, m.sent_id, m.instance_id, m.ordering_key, m.saga, m.tenant) on conflict do nothing;
    return null;
  else
    v_outcome := jsonb_build_object('result', new.result);
  end if;
  perform ${names.inbox.fn('append_one_full')}(gen_random_uuid(), j.contract_version, 'litebus.saga:' || m.saga || ':' || j.contract_name,
    convert_to(jsonb_strip_nulls(jsonb_build_object('instanceId', m.instance_id, 'messageId', m.sent_id, 'orderingKey', j.ordering_key) || v_outcome)::text
      || chr(10), 'UTF8') || coalesce(j.body, ''),
    m.tenant,
    '{' || concat_ws(',', '"group":' || to_json(m.saga)::text,
      substring(regexp_replace(j.metadata,  E'"headers":\\\\{(?:"(?:[^"\\\\\\\\]|\\\\\\\\.)*"[:,]?)*\\\\}', '') from  E'"correlationId":"(?:[^"\\\\\\\\]|\\\\\\\\.)*"'),
      '"causationId":' || to_json(m.sent_id)::text, substring(j.metadata from  E'"headers":\\\\{(?:"(?:[^"\\\\\\\\]|\\\\\\\\.)*"[:,]?)*\\\\}')) || '}',
    j.trace, m.saga, j.correlation_id, m.ordering_key, coalesce('@' || nullif(m.saga, '') || '|', '')
    || length(regexp_replace(m.tenant, '[𐀀-􏿿]', '..', 'g')) || '|' || m.tenant || m.ordering_key,
    null, null, null, false, false, m.sent_id::text, null, null)
  from ${names.inbox.message} j where j.seq = new.seq;
  return null;
end $litebus$`,
  grantFunctionLike(
    `${names.inbox.fn('renew')}(bigint[], bigint[], text, double precision)`,
    `${names.fn('saga_lock')}, ${names.fn('saga_save')}, ${names.fn('saga_unkeyed')}`,
  ),
  `create trigger saga_report after insert or update of moved_to on ${names.inbox.done} for each row
  when (new.result is not null or new.moved_to is not null or new.is_cancelled) execute function ${names.fn('saga_report')}()`,
  `create trigger saga_report after insert on ${names.inbox.dead} for each row execute function ${names.fn('saga_report')}()`,
  `create table ${names.streamNote} (
  stream text collate "C",
  fact text collate "C",
  value bigint not null,
  noted_at timestamptz not null default clock_timestamp(),
  primary key (stream, fact)
)`,
  grantLike(names.subscription, names.streamNote),
  `create table ${names.replay} (
  id uuid primary key,
  at timestamptz not null default clock_timestamp(),
  last_seq bigint not null default 0,
  end_seq bigint not null,
  queued bigint not null default 0,
  blocked bigint not null default 0,
  deleted bigint not null default 0,
  pending bigint[] not null default '{}',
  actor text not null,
  reason text not null,
  filter json not null
)`,
  grantLike(names.control, names.replay),
  `create table ${names.citusMarker} (id integer primary key)`,
  grantLike(names.sleeper, names.citusMarker),
  `create function ${names.fn('citus_mark')}() returns trigger
language plpgsql volatile security definer set search_path = pg_catalog, pg_temp
as $litebus$
begin
  delete from ${names.citusMarker};
  return null;
end $litebus$`,
  `create trigger citus_mark before insert on ${names.inbox.message} execute function ${names.fn('citus_mark')}()`,
  `alter table ${names.inbox.message} disable trigger citus_mark`,
  `create trigger citus_mark before insert on ${names.outbox.message} execute function ${names.fn('citus_mark')}()`,
  `alter table ${names.outbox.message} disable trigger citus_mark`,
  `create trigger citus_mark before insert on ${names.inbox.done} execute function ${names.fn('citus_mark')}()`,
  `alter table ${names.inbox.done} disable trigger citus_mark`,
  `create trigger citus_mark before insert on ${names.outbox.done} execute function ${names.fn('citus_mark')}()`,
  `alter table ${names.outbox.done} disable trigger citus_mark`,
  `create trigger citus_mark before insert on ${names.timerCall} execute function ${names.fn('citus_mark')}()`,
  `alter table ${names.timerCall} disable trigger citus_mark`,
  `create trigger citus_mark before update on ${names.dedup} execute function ${names.fn('citus_mark')}()`,
  `alter table ${names.dedup} disable trigger citus_mark`,
  `create trigger citus_mark before insert or update or delete on ${names.timer} execute function ${names.fn('citus_mark')}()`,
  `alter table ${names.timer} disable trigger citus_mark`,
  `create trigger citus_mark before insert or update or delete on ${names.saga} execute function ${names.fn('citus_mark')}()`,
  `alter table ${names.saga} disable trigger citus_mark`,
  `create function ${names.fn('citus_prepare')}() returns boolean
language plpgsql volatile security definer set search_path = pg_catalog, pg_temp set lock_timeout = '2s'
as $litebus$
declare
  v_table regclass;
begin
  perform pg_advisory_xact_lock(${literal(names.migrationLock)}::bigint);
  if not exists (select from pg_catalog.pg_dist_partition p where p.logicalrelid = ${literal(names.citusMarker)}::regclass) then
    perform citus_add_local_table_to_metadata(${literal(names.citusMarker)});
    return true;
  end if;
  v_table := (select t.tgrelid::regclass from pg_catalog.pg_trigger t
    where t.tgfoid = ${literal(`${names.fn('citus_mark')}()`)}::regprocedure and t.tgenabled = 'D' limit 1);
  if v_table is null then return false; end if;
  execute format('alter table %s enable trigger citus_mark', v_table);
  return true;
end $litebus$`,
  grantFunctionLike(
    `${names.inbox.fn('renew')}(bigint[], bigint[], text, double precision)`,
    `${names.fn('citus_mark')}, ${names.fn('citus_prepare')}`,
  ),
]
