import { grantFunctionLike, grantLike, grantOverloadsAlike } from '../grants.ts'
import { literal, type AxisNames, type Names } from '../names.ts'

/** The statements of version 4 for the inbox or the outbox, frozen as released. The maintained functions are in `../current`. */
export const axisOfVersion4 = (names: Names, axis: AxisNames): readonly string[] => [
  `alter table ${axis.queue} add column queued_at timestamptz, add column behind_seq bigint,
  add column is_asleep boolean not null default false, add column is_anchor boolean not null default false,
  add column keeps_turn boolean not null default false, add column line_tenant text collate "C",
  add column priority smallint not null default 0`,
  `alter table ${axis.queue} alter column queued_at set default clock_timestamp()`,
  `create index ${axis.index('queue_line')} on ${axis.queue} (group_name, priority, (coalesce(greatest(queued_at, case when not keeps_turn then due_at end), to_timestamp(seq::double precision / 1000000))), seq) where not is_asleep`,
  `create index ${axis.index('queue_turns')} on ${axis.queue} ((group_name || ''), priority, (coalesce(tenant, line_tenant)), (coalesce(greatest(queued_at, case when not keeps_turn then due_at end), to_timestamp(seq::double precision / 1000000))), seq)
  where not is_asleep and (coalesce(tenant, line_tenant)) is not null`,
  `create function ${axis.fn('wake_key')}() returns trigger
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set enable_sort = off set plan_cache_mode = force_generic_plan
as $litebus$
begin
  update ${axis.queue} q set is_anchor = true, is_asleep = false, queued_at = case when q.is_asleep then clock_timestamp() else q.queued_at end
  where q.seq = (select q.seq from ${axis.queue} q where (q.lane, q.seq) >= (old.lane, 0) and q.lane <= old.lane order by q.lane, q.seq limit 1 for update)
    and (q.is_asleep or not q.is_anchor);
  return null;
end $litebus$`,
  `create trigger wake_key after delete on ${axis.queue} for each row when (old.is_anchor) execute function ${axis.fn('wake_key')}()`,
  `create trigger wake_key after delete on ${axis.dead} for each row when (old.blocks and old.lane is not null) execute function ${axis.fn('wake_key')}()`,
  `alter table ${axis.message} add column group_name text, add column correlation_id text, add column causation_id text, add column source_id text, add column priority smallint`,
  `create table ${axis.tenant} (
  counted_at timestamptz not null,
  tokens double precision,
  refill_seconds double precision not null,
  group_name text collate "C",
  tenant text collate "C",
  leased bigint[] not null,
  primary key (group_name, tenant)
) with (fillfactor = 50)`,
  grantLike(axis.lane, axis.tenant),
  `create or replace function ${axis.fn('append')}(p_ids uuid[], p_versions integer[], p_tenants text[], p_contracts text[], p_ordering_keys text[],
  p_keys text[], p_metadata text[], p_traces text[], p_groups text[], p_correlation_ids text[],
  p_causation_ids text[], p_source_ids text[], p_priorities smallint[],
  p_lanes text[], p_at bigint[], p_after double precision[], p_offsets integer[],
  p_lengths integer[], p_bodies bytea, p_given boolean[], p_locks boolean, p_waits boolean, p_turns boolean) returns text
language plpgsql volatile
as $litebus$
declare
  v_now timestamptz;
  v_taken text;
  v_slots text;
  v_written bigint;
  v_due boolean;
begin
  if p_locks and not p_waits then
    if set_config('litebus.identities',
    (coalesce(nullif(current_setting('litebus.identities', true), ''), '0')::bigint + coalesce(cardinality(array_remove(p_given, false)), 0) + coalesce(cardinality(array_remove(p_keys, null)), 0))::text, true)::bigint > 5000 then
      p_locks := false;
      return ${axis.fn('append_waiting')}(p_ids, p_versions, p_tenants, p_contracts, p_ordering_keys, p_keys, p_metadata, p_traces, p_groups, p_correlation_ids, p_causation_ids, p_source_ids, p_priorities, p_lanes, p_at, p_after, p_offsets, p_lengths, p_bodies, p_given, p_locks, p_waits, p_turns);
    end if;
  end if;
  if p_turns then
    perform pg_advisory_xact_lock(t.k) from (
      select distinct hashtextextended('t' || l.lane, ${literal(axis.lockSeed)}::bigint) as k from unnest(p_lanes) l(lane) where l.lane is not null order by 1) t;
  end if;
  if p_locks then
    -- Without the offset the lock would be tried inside of the scans: unsorted, and before it is known whether an id has one.
    select string_agg(t.n::text, ',') into v_taken from (select uuid_hash_extended(u.id, ${literal(axis.lockSeed)}::bigint) as k, u.n
      from unnest(p_ids, p_given) with ordinality u(id, given, n) where u.given
      union all
      select hashtextextended(u.key, hashtextextended(coalesce(u.tenant, ''), ${literal(axis.lockSeed)}::bigint)), u.n
      from unnest(p_tenants, p_keys) with ordinality u(tenant, key, n) where u.key is not null
      order by 1 offset 0) t
    where not pg_try_advisory_xact_lock(t.k);
    if v_taken is not null then return '!' || v_taken; end if;
    if not p_waits and (case when pg_try_advisory_lock(${literal(axis.lockSeed)}::bigint) then not pg_advisory_unlock(${literal(axis.lockSeed)}::bigint) else true end) then return '~'; end if;
  end if;
  v_now := case when pg_current_xact_id() is not null then date_trunc('milliseconds', clock_timestamp()) end;
  with s as materialized (
    select nextval(${literal(axis.sequence)}::regclass) as seq, u.*,
      case when u.at is not null then case when (timestamptz 'epoch' + u.at * interval '1 microsecond') > v_now then (timestamptz 'epoch' + u.at * interval '1 microsecond') end
        when u.after > 0 then clock_timestamp() + u.after * interval '1 millisecond' end as due_at
    from unnest(p_ids, p_versions, p_tenants, p_contracts, p_ordering_keys, p_keys, p_metadata, p_traces, p_lanes, p_at,
      p_after, p_offsets, p_lengths, p_groups, p_correlation_ids, p_causation_ids, p_source_ids, p_priorities) with ordinality
      u(id, version, tenant, contract, ordering_key, key, metadata, trace, lane, at, after, start, length,
        group_name, correlation_id, causation_id, source_id, priority, n)
  ), m as (
    insert into ${axis.message}
      (seq, created_at, contract_version, id, tenant, contract_name, ordering_key, idempotency_key, metadata, trace, body,
        group_name, correlation_id, causation_id, source_id, priority)
    select s.seq, v_now, s.version, s.id, coalesce(s.tenant, ''), s.contract, s.ordering_key, s.key, s.metadata, s.trace,
      substring(p_bodies from s.start for s.length), s.group_name, s.correlation_id, s.causation_id, s.source_id, s.priority
    from s
    on conflict do nothing
    returning seq
  ), q as (
    insert into ${axis.queue} (seq, due_at, lane, group_name, tenant, line_tenant, contract, priority)
    select s.seq, s.due_at, s.lane, s.group_name,
      case when s.lane is null then nullif(s.tenant, '') end,
      case when s.lane is not null then nullif(s.tenant, '') end,
      case when s.lane is null then '' else left(s.contract, 100) end, coalesce(s.priority, 0)
    from s where s.seq in (select m.seq from m) order by s.seq
    returning seq, due_at
  ) select count(*), string_agg((s.n - 1)::text, ',' order by s.n), bool_or(q.due_at is null)
    into v_written, v_slots, v_due from q join s on s.seq = q.seq;
  if v_due and pg_sequence_last_value(${literal(axis.sought)}::regclass) <> 0 then
    perform pg_notify(${literal(names.channel)}, concat_ws(':', '${axis.axis}', nullif(t.group_name, '')))
    from ${names.sleeper} t where t.axis = '${axis.axis}' and t.expires_at > v_now
        and (t.contracts is null or t.contracts && p_contracts)
        and (t.tenants is null or t.tenants && coalesce(array_replace(p_tenants, null, ''), array['']))
        and t.group_name = any (p_groups);
  end if;
  return (date_part('epoch', v_now) * 1000)::bigint::text
    || case when v_written = array_length(p_ids, 1) then '' else ':' || coalesce(v_slots, '') end;
end $litebus$`,
  `create or replace function ${axis.fn('append_one')}(
  p_id uuid, p_version integer, p_contract text, p_body bytea, p_tenant text, p_metadata text, p_trace text,
  p_group_name text, p_correlation_id text
) returns text
language plpgsql volatile
as $litebus$
declare
  v_now timestamptz;
  v_seq bigint;
  v_due timestamptz;
begin
  
  v_now := case when pg_current_xact_id() is not null then date_trunc('milliseconds', clock_timestamp()) end;
  v_seq := nextval(${literal(axis.sequence)}::regclass);
  insert into ${axis.message}
    (seq, created_at, contract_version, id, tenant, contract_name, metadata, trace, body,
      group_name, correlation_id)
  values (v_seq, v_now, p_version, p_id, p_tenant, p_contract, p_metadata, p_trace, p_body,
    p_group_name, p_correlation_id)
  on conflict do nothing;
  if not found then return (date_part('epoch', v_now) * 1000)::bigint::text || ':'; end if;
  
  insert into ${axis.queue} (seq, due_at, lane, group_name, tenant, line_tenant, contract, priority)
  values (v_seq, v_due, null, p_group_name,
      case when null is null then nullif(p_tenant, '') end,
      case when null is not null then nullif(p_tenant, '') end,
      case when null is null then '' else left(p_contract, 100) end, coalesce(null, 0));
  if v_due is null and (pg_sequence_last_value(${literal(axis.sought)}::regclass) & (1::bigint << (hashtext(p_contract) & 31))) <> 0 then
    perform pg_notify(${literal(names.channel)}, concat_ws(':', '${axis.axis}', nullif(t.group_name, '')))
    from ${names.sleeper} t where t.axis = '${axis.axis}' and t.expires_at > v_now
        and (t.contracts is null or p_contract = any (t.contracts)) and (t.tenants is null or p_tenant = any (t.tenants))
        and t.group_name = p_group_name;
  end if;
  return (date_part('epoch', v_now) * 1000)::bigint::text;
end $litebus$`,
  `create or replace function ${axis.fn('append_one_new')}(
  p_id uuid, p_version integer, p_contract text, p_body bytea, p_tenant text, p_metadata text, p_trace text,
  p_group_name text, p_correlation_id text
) returns text
language plpgsql volatile
as $litebus$
declare
  v_now timestamptz;
  v_seq bigint;
  v_due timestamptz;
begin
  
  v_now := case when pg_current_xact_id() is not null then date_trunc('milliseconds', clock_timestamp()) end;
  v_seq := nextval(${literal(axis.sequence)}::regclass);
  insert into ${axis.message}
    (seq, created_at, contract_version, id, tenant, contract_name, metadata, trace, body,
      group_name, correlation_id)
  values (v_seq, v_now, p_version, p_id, p_tenant, p_contract, p_metadata, p_trace, p_body,
    p_group_name, p_correlation_id);
  
  insert into ${axis.queue} (seq, due_at, lane, group_name, tenant, line_tenant, contract, priority)
  values (v_seq, v_due, null, p_group_name,
      case when null is null then nullif(p_tenant, '') end,
      case when null is not null then nullif(p_tenant, '') end,
      case when null is null then '' else left(p_contract, 100) end, coalesce(null, 0));
  if v_due is null and (pg_sequence_last_value(${literal(axis.sought)}::regclass) & (1::bigint << (hashtext(p_contract) & 31))) <> 0 then
    perform pg_notify(${literal(names.channel)}, concat_ws(':', '${axis.axis}', nullif(t.group_name, '')))
    from ${names.sleeper} t where t.axis = '${axis.axis}' and t.expires_at > v_now
        and (t.contracts is null or p_contract = any (t.contracts)) and (t.tenants is null or p_tenant = any (t.tenants))
        and t.group_name = p_group_name;
  end if;
  return (date_part('epoch', v_now) * 1000)::bigint::text;
end $litebus$`,
  `create or replace function ${axis.fn('append_one_full')}(
  p_id uuid, p_version integer, p_contract text, p_body bytea, p_tenant text, p_metadata text, p_trace text,
  p_group_name text, p_correlation_id text, p_ordering_key text, p_lane text, p_key text, p_at bigint,
  p_after double precision, p_given boolean, p_turn boolean, p_causation_id text, p_source_id text, p_priority smallint
) returns text
language plpgsql volatile
as $litebus$
declare
  v_now timestamptz;
  v_seq bigint;
  v_due timestamptz;
begin
  if p_given or p_key is not null then
    if set_config('litebus.identities',
    (coalesce(nullif(current_setting('litebus.identities', true), ''), '0')::bigint + p_given::integer + (p_key is not null)::integer)::text, true)::bigint > 5000 then
      return ${axis.fn('append_waiting')}(array[p_id], array[p_version], array[p_tenant], array[p_contract],
        array[p_ordering_key], array[p_key], array[p_metadata], array[p_trace], array[p_group_name],
        array[p_correlation_id], array[p_causation_id], array[p_source_id], array[p_priority], array[p_lane],
        array[p_at], array[p_after], array[1], array[length(p_body)], p_body, array[p_given], false, true, p_turn);
    end if;
  end if;
  if p_turn then perform pg_advisory_xact_lock(hashtextextended('t' || p_lane, ${literal(axis.lockSeed)}::bigint)); end if;
  if p_given and not pg_try_advisory_xact_lock(uuid_hash_extended(p_id, ${literal(axis.lockSeed)}::bigint)) then return '!1'; end if;
  if p_key is not null and not pg_try_advisory_xact_lock(hashtextextended(p_key, hashtextextended(p_tenant, ${literal(axis.lockSeed)}::bigint))) then return '!1'; end if;
  if (p_given or p_key is not null) and (case when pg_try_advisory_lock(${literal(axis.lockSeed)}::bigint) then not pg_advisory_unlock(${literal(axis.lockSeed)}::bigint) else true end) then return '~'; end if;
  v_now := case when pg_current_xact_id() is not null then date_trunc('milliseconds', clock_timestamp()) end;
  v_seq := nextval(${literal(axis.sequence)}::regclass);
  insert into ${axis.message}
    (seq, created_at, contract_version, id, tenant, contract_name, metadata, trace, body,
      group_name, correlation_id, ordering_key, idempotency_key, causation_id, source_id, priority)
  values (v_seq, v_now, p_version, p_id, p_tenant, p_contract, p_metadata, p_trace, p_body,
    p_group_name, p_correlation_id, p_ordering_key, p_key, p_causation_id, p_source_id, p_priority)
  on conflict do nothing;
  if not found then return (date_part('epoch', v_now) * 1000)::bigint::text || ':'; end if;
  if p_at is not null then
    if (timestamptz 'epoch' + p_at * interval '1 microsecond') > v_now then v_due := (timestamptz 'epoch' + p_at * interval '1 microsecond'); end if;
  elsif p_after > 0 then
    v_due := clock_timestamp() + p_after * interval '1 millisecond';
  end if;
  insert into ${axis.queue} (seq, due_at, lane, group_name, tenant, line_tenant, contract, priority)
  values (v_seq, v_due, p_lane, p_group_name,
      case when p_lane is null then nullif(p_tenant, '') end,
      case when p_lane is not null then nullif(p_tenant, '') end,
      case when p_lane is null then '' else left(p_contract, 100) end, coalesce(p_priority, 0));
  if v_due is null and (pg_sequence_last_value(${literal(axis.sought)}::regclass) & (1::bigint << (hashtext(p_contract) & 31))) <> 0 then
    perform pg_notify(${literal(names.channel)}, concat_ws(':', '${axis.axis}', nullif(t.group_name, '')))
    from ${names.sleeper} t where t.axis = '${axis.axis}' and t.expires_at > v_now
        and (t.contracts is null or p_contract = any (t.contracts)) and (t.tenants is null or p_tenant = any (t.tenants))
        and t.group_name = p_group_name;
  end if;
  return (date_part('epoch', v_now) * 1000)::bigint::text;
end $litebus$`,
  `create or replace function ${axis.fn('append_waiting')}(p_ids uuid[], p_versions integer[], p_tenants text[], p_contracts text[], p_ordering_keys text[],
  p_keys text[], p_metadata text[], p_traces text[], p_groups text[], p_correlation_ids text[],
  p_causation_ids text[], p_source_ids text[], p_priorities smallint[],
  p_lanes text[], p_at bigint[], p_after double precision[], p_offsets integer[],
  p_lengths integer[], p_bodies bytea, p_given boolean[], p_locks boolean, p_waits boolean, p_turns boolean) returns text
language plpgsql volatile
as $litebus$
declare
  v_patience text := current_setting('lock_timeout');
  v_taken text;
  v_answer text;
begin
  if p_turns then
    perform pg_advisory_xact_lock(t.k) from (
      select distinct hashtextextended('t' || l.lane, ${literal(axis.lockSeed)}::bigint) as k from unnest(p_lanes) l(lane) where l.lane is not null order by 1) t;
  end if;
  begin
    perform set_config('lock_timeout', '100ms', true);
    if not p_locks then
      -- Seen by all who come from now on; whoever came before holds the locks that are looked for.
      perform pg_advisory_xact_lock_shared(${literal(axis.lockSeed)}::bigint);
      select string_agg(t.n::text, ',') into v_taken from (select uuid_hash_extended(u.id, ${literal(axis.lockSeed)}::bigint) as k, u.n
      from unnest(p_ids, p_given) with ordinality u(id, given, n) where u.given
      union all
      select hashtextextended(u.key, hashtextextended(coalesce(u.tenant, ''), ${literal(axis.lockSeed)}::bigint)), u.n
      from unnest(p_tenants, p_keys) with ordinality u(tenant, key, n) where u.key is not null offset 0) t where (case when pg_try_advisory_lock(t.k) then not pg_advisory_unlock(t.k) else true end);
      if v_taken is not null then raise exception using errcode = 'LB003', message = v_taken; end if;
    end if;
    v_answer := ${axis.fn('append')}(p_ids, p_versions, p_tenants, p_contracts, p_ordering_keys, p_keys, p_metadata, p_traces, p_groups, p_correlation_ids, p_causation_ids, p_source_ids, p_priorities, p_lanes, p_at, p_after, p_offsets, p_lengths, p_bodies, p_given, p_locks, p_waits, p_turns);
    perform set_config('lock_timeout', v_patience, true);
    return v_answer;
  exception
    when sqlstate 'LB003' then return '!' || sqlerrm;
    when lock_not_available or deadlock_detected then return '!';
  end;
end $litebus$`,
  `create or replace function ${axis.fn('append_new')}(p_ids uuid[], p_versions integer[], p_tenants text[], p_contracts text[], p_ordering_keys text[],
  p_keys text[], p_metadata text[], p_traces text[], p_groups text[], p_correlation_ids text[],
  p_causation_ids text[], p_source_ids text[], p_priorities smallint[],
  p_lanes text[], p_at bigint[], p_after double precision[], p_offsets integer[],
  p_lengths integer[], p_bodies bytea, p_given boolean[], p_locks boolean, p_waits boolean, p_turns boolean) returns text
language plpgsql volatile
as $litebus$
declare
  v_now timestamptz;
  v_taken text;
  v_written bigint;
  v_due boolean;
begin
  if p_turns then
    perform pg_advisory_xact_lock(t.k) from (
      select distinct hashtextextended('t' || l.lane, ${literal(axis.lockSeed)}::bigint) as k from unnest(p_lanes) l(lane) where l.lane is not null order by 1) t;
  end if;
  if p_locks then
    -- Without the offset the lock would be tried inside of the scans: unsorted, and before it is known whether an id has one.
    select string_agg(t.n::text, ',') into v_taken from (select uuid_hash_extended(u.id, ${literal(axis.lockSeed)}::bigint) as k, u.n
      from unnest(p_ids, p_given) with ordinality u(id, given, n) where u.given
      union all
      select hashtextextended(u.key, hashtextextended(coalesce(u.tenant, ''), ${literal(axis.lockSeed)}::bigint)), u.n
      from unnest(p_tenants, p_keys) with ordinality u(tenant, key, n) where u.key is not null
      order by 1 offset 0) t
    where not pg_try_advisory_xact_lock(t.k);
    if v_taken is not null then return '!' || v_taken; end if;
    if not p_waits and (case when pg_try_advisory_lock(${literal(axis.lockSeed)}::bigint) then not pg_advisory_unlock(${literal(axis.lockSeed)}::bigint) else true end) then return '~'; end if;
  end if;
  v_now := case when pg_current_xact_id() is not null then date_trunc('milliseconds', clock_timestamp()) end;
  begin
    with s as materialized (
    select nextval(${literal(axis.sequence)}::regclass) as seq, u.*,
      case when u.at is not null then case when (timestamptz 'epoch' + u.at * interval '1 microsecond') > v_now then (timestamptz 'epoch' + u.at * interval '1 microsecond') end
        when u.after > 0 then clock_timestamp() + u.after * interval '1 millisecond' end as due_at
    from unnest(p_ids, p_versions, p_tenants, p_contracts, p_ordering_keys, p_keys, p_metadata, p_traces, p_lanes, p_at,
      p_after, p_offsets, p_lengths, p_groups, p_correlation_ids, p_causation_ids, p_source_ids, p_priorities) with ordinality
      u(id, version, tenant, contract, ordering_key, key, metadata, trace, lane, at, after, start, length,
        group_name, correlation_id, causation_id, source_id, priority, n)
  ), m as (
    insert into ${axis.message}
      (seq, created_at, contract_version, id, tenant, contract_name, ordering_key, idempotency_key, metadata, trace, body,
        group_name, correlation_id, causation_id, source_id, priority)
    select s.seq, v_now, s.version, s.id, coalesce(s.tenant, ''), s.contract, s.ordering_key, s.key, s.metadata, s.trace,
      substring(p_bodies from s.start for s.length), s.group_name, s.correlation_id, s.causation_id, s.source_id, s.priority
    from s
    on conflict do nothing
    returning seq
  ), q as (
      insert into ${axis.queue} (seq, due_at, lane, group_name, tenant, line_tenant, contract, priority) select s.seq, s.due_at, s.lane, s.group_name,
      case when s.lane is null then nullif(s.tenant, '') end,
      case when s.lane is not null then nullif(s.tenant, '') end,
      case when s.lane is null then '' else left(s.contract, 100) end, coalesce(s.priority, 0)
    from s
    ) select (select count(*) from m), (select bool_or(s.due_at is null) from s) into v_written, v_due;
    if v_written < array_length(p_ids, 1) then raise exception using errcode = 'LB002'; end if;
  exception when sqlstate 'LB002' then
    return '?';
  end;
  if v_due and pg_sequence_last_value(${literal(axis.sought)}::regclass) <> 0 then
    perform pg_notify(${literal(names.channel)}, concat_ws(':', '${axis.axis}', nullif(t.group_name, '')))
    from ${names.sleeper} t where t.axis = '${axis.axis}' and t.expires_at > v_now
        and (t.contracts is null or t.contracts && p_contracts)
        and (t.tenants is null or t.tenants && coalesce(array_replace(p_tenants, null, ''), array['']))
        and t.group_name = any (p_groups);
  end if;
  return (date_part('epoch', v_now) * 1000)::bigint::text;
end $litebus$`,
  `create or replace function ${axis.fn('sleep')}(
  p_id text, p_ms double precision, p_contracts text[], p_tenants text[], p_group text default ''
) returns void
language plpgsql volatile security definer set search_path = pg_catalog, pg_temp
as $litebus$
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  perform pg_advisory_xact_lock(hashtextextended('sleep', ${literal(axis.lockSeed)}::bigint));
  if p_ms is null then
    delete from ${names.sleeper} t where t.id = p_id;
  else
    insert into ${names.sleeper} (id, axis, expires_at, contracts, tenants, group_name)
    values (p_id, '${axis.axis}', clock_timestamp() + p_ms * interval '1 millisecond', p_contracts, p_tenants, p_group)
    on conflict (id) do update
    set expires_at = excluded.expires_at, contracts = excluded.contracts, tenants = excluded.tenants;
  end if;
  perform setval(${literal(axis.sought)}::regclass, (
    select coalesce(bit_or(case when t.contracts is null then 4294967295 else
        (select bit_or((1::bigint << (hashtext(u.contract) & 31))) from unnest(t.contracts) u(contract)) end), 0)
    from ${names.sleeper} t where t.axis = '${axis.axis}' and t.expires_at > clock_timestamp()));
end $litebus$`,
  `create or replace function ${axis.fn('check_server')}(p_server text) returns text
language plpgsql volatile
as $litebus$
begin
  if p_server = (date_part('epoch', pg_postmaster_start_time()) * 1000000)::bigint::text then return ''; end if;
  if exists (select from ${axis.sequence} s where s.last_value + s.is_called::integer <= greatest(
      (select max(m.seq) from ${axis.message} m),
      (select max(greatest(l.run_to, l.safe_from - 1, l.pending_from - 1)) from ${axis.lane} l))) then
    raise exception using errcode = 'LB004', message = 'the sequence of the ${axis.axis} is behind its table';
  end if;
  return (date_part('epoch', pg_postmaster_start_time()) * 1000000)::bigint::text || '@';
end $litebus$`,
  `create or replace function ${axis.fn('restore_group')}() returns trigger
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB'
as $litebus$
begin
  update ${axis.queue} q set (group_name, tenant, line_tenant, contract, priority) = (m.group_name,
      case when q.lane is null then nullif(m.tenant, '') end,
      case when q.lane is not null then nullif(m.tenant, '') end,
      case when q.lane is null then '' else left(m.contract, 100) end, coalesce(m.priority, 0))
  from (select coalesce(m.group_name,
    case when starts_with(m.metadata, '{"group":"') then split_part(m.metadata, '"', 4) else '' end) as group_name, m.tenant, m.priority, m.contract_name as contract
    from ${axis.message} m where m.seq = old.seq) m
  where q.seq = old.seq;
  return null;
end $litebus$`,
  `create or replace function ${axis.fn('lease')}(
  p_group text, p_tenants text[], p_contracts text[], p_handles jsonb, p_except jsonb,
  p_policy text, p_owner text, p_lease_ms double precision, p_max_attempts integer, p_limit integer, p_per_key integer,
  p_max_bytes bigint, p_from bigint, p_needs_xid boolean, p_suspects bigint[], p_last_tenant text, p_unscoped_from bigint,
  p_priority integer default 0, p_limits jsonb default null, p_turns text[] default null, p_starts bigint[] default null
) returns table (o_seq text, o_attempts text, o_first_failure text, o_id text, o_created text, o_tenant text,
  o_contract text, o_version text, o_ordering_key text, o_key text, o_metadata text, o_trace text, o_body bytea)
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set enable_sort = off set plan_cache_mode = force_generic_plan
as $litebus$
declare
  v_now timestamptz := clock_timestamp();
  v_xmin bigint := pg_snapshot_xmin(pg_current_snapshot())::text::bigint;
  v_gone text[] := array(select o.owner from ${names.owner} o where o.server_started_at = pg_postmaster_start_time() group by o.owner
    having max(coalesce(o.missed_at + o.timeout, 'infinity')) <= clock_timestamp());
  v_leasable text := case when p_suspects is null then 'ready' else 'suspect' end;
  v_sequence bigint;
  v_generation bigint;
  v_front timestamptz;
  v_unscoped timestamptz;
  v_next_due timestamptz;
  v_source text;
  v_sources text[] := '{listed,line,deferred}';
  v_has_priorities boolean := false;
  v_visits json;
  v_listed bigint[] := p_suspects;
  v_cursor refcursor;
  v_row record;
  v_tenant text;
  v_seqs bigint[] := '{}';
  v_tids tid[] := '{}';
  v_ranks bigint[];
  v_bytes_left bigint := coalesce(p_max_bytes, 9e18);
  v_is_full boolean := false;
  v_steps integer := 0;
  v_suspects bigint[];
  v_exhausted bigint[];
  v_lost bigint[];
  v_ended integer := 0;
  v_parked bigint := 0;
  -- One element for each examined key.
  v_lanes text[] collate "C" := '{}';
  v_anchors bigint[];
  v_behind bigint[];
  v_run_from bigint[];
  v_sleep_after bigint[];
  v_deferred bigint[];
  -- The key that is being examined.
  v_slot integer;
  v_key record;
  v_single record;
  v_window integer;
  v_length integer;
  v_locked tid[];
  v_anchor bigint;
  -- Over all keys.
  v_runs integer := 0;
  v_single_seqs bigint[];
  v_single_lanes text[];
  v_has_dropped boolean := false;
  v_sleepers tid[];
  v_sleep_ahead integer := 20;
  v_woken bigint[];
  v_leased_anchors bigint[] := '{}';
  v_count bigint;
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  -- Read before this transaction has an id, so that whoever writes up to this sequence has a smaller id.
  select case when is_called then last_value else 0 end into v_sequence from ${axis.sequence};
  if p_priority is null then
    p_priority := 0;
    perform from ${axis.queue} q where q.group_name = p_group and q.priority > 0 and not q.is_asleep
    order by q.priority desc, coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) desc limit 1;
    v_has_priorities := found;
  end if;
  select coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) into v_front from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
    where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between (timestamptz 'epoch' + p_from * interval '1 microsecond') and v_now and (p_limits is null or coalesce(q.tenant, q.line_tenant) is null) and m.is_wanted and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false
    order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1;
  select coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) into v_next_due from ${axis.queue} q where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) > v_now order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1;
  if v_has_priorities then
    v_sources := '{}';
  elsif p_limits is not null then
    v_sources := '{admitted}';
    select * into v_listed, v_visits from ${axis.fn('tenant_front')}(
      p_group, p_tenants, p_contracts, p_handles, p_except, p_limit, p_turns, p_starts, p_suspects, v_front, v_now, v_gone, p_priority, p_limits);
    -- The few listed rows share the steps of a call.
    v_sleep_ahead := greatest(v_sleep_ahead, 1000 / nullif(cardinality(v_listed), 0));
  elsif p_last_tenant is not null and p_suspects is null and v_front is not null then
    select * into v_listed, v_unscoped from ${axis.fn('fair_front')}(
      p_group, p_tenants, p_contracts, p_handles, p_except, p_limit, p_last_tenant, v_front, (timestamptz 'epoch' + p_unscoped_from * interval '1 microsecond'), v_now, v_gone, p_priority, p_limits);
  end if;

  foreach v_source in array v_sources loop
    if v_source = 'line' then
      continue when v_front is null or p_suspects is not null;
      open v_cursor for select q.ctid as tid, q.seq, q.lane, coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) as place, coalesce(q.tenant, q.line_tenant) as tenant, m.bytes, case when q.lease_expires_at is not null then case when q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end then 'lost' else 'leased' end
        when q.due_at > v_now or not m.is_wanted or q.priority <> p_priority then 'waiting' when q.losses = 0 then 'ready'
        when q.attempts >= p_max_attempts then 'exhausted'
        when q.losses > 1 or p_max_attempts <= 2 then 'suspect' else 'ready' end as state,
        q.lane is null or coalesce(
        (select t.run_from = t.run_to and ((select o.seq from ${axis.queue} o
          where (o.lane, o.seq) >= (q.lane, least(coalesce(t.safe_from, 0), q.seq)) and o.lane <= q.lane
            and o.seq <> q.seq order by o.lane, o.seq limit 1) is null
        and not exists (select from ${axis.dead} d where d.lane = q.lane and d.blocks offset 0)) from ${axis.lane} t where t.lane = q.lane),
        ((select o.seq from ${axis.queue} o
          where (o.lane, o.seq) >= (q.lane, least(coalesce(null, 0), q.seq)) and o.lane <= q.lane
            and o.seq <> q.seq order by o.lane, o.seq limit 1) is null
        and not exists (select from ${axis.dead} d where d.lane = q.lane and d.blocks offset 0))) as is_single
      from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
    where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between v_front and v_now and (p_limits is null or coalesce(q.tenant, q.line_tenant) is null) and m.is_wanted and q.seq not in (select unnest(v_seqs)) and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false and not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0))
      and case when not m.is_wanted then false when q.lane is null then true else pg_try_advisory_xact_lock(${String(axis.laneLockClass)}, hashtext(q.lane) & 1023) end
    order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq for update of q skip locked;
    else
      -- Keys whose turn the scan did not reach fill the batch, so that work goes on while a backlog is put to sleep.
      if v_source = 'deferred' then v_listed := nullif(array_remove(v_deferred, null), '{}'); end if;
      continue when v_listed is null;
      open v_cursor for select r.* from unnest(v_listed) u(seq) cross join lateral (
        select q.ctid as tid, q.seq, q.lane, coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) as place, coalesce(q.tenant, q.line_tenant) as tenant, m.bytes, case when q.lease_expires_at is not null then case when q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end then 'lost' else 'leased' end
        when q.due_at > v_now or not m.is_wanted or q.priority <> p_priority then 'waiting' when q.losses = 0 then 'ready'
        when q.attempts >= p_max_attempts then 'exhausted'
        when q.losses > 1 or p_max_attempts <= 2 then 'suspect' else 'ready' end as state,
        q.lane is null or coalesce(
        (select t.run_from = t.run_to and ((select o.seq from ${axis.queue} o
          where (o.lane, o.seq) >= (q.lane, least(coalesce(t.safe_from, 0), q.seq)) and o.lane <= q.lane
            and o.seq <> q.seq order by o.lane, o.seq limit 1) is null
        and not exists (select from ${axis.dead} d where d.lane = q.lane and d.blocks offset 0)) from ${axis.lane} t where t.lane = q.lane),
        ((select o.seq from ${axis.queue} o
          where (o.lane, o.seq) >= (q.lane, least(coalesce(null, 0), q.seq)) and o.lane <= q.lane
            and o.seq <> q.seq order by o.lane, o.seq limit 1) is null
        and not exists (select from ${axis.dead} d where d.lane = q.lane and d.blocks offset 0))) as is_single from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
        where q.seq = u.seq and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false and not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0))
      and case when not m.is_wanted then false when q.lane is null then true else pg_try_advisory_xact_lock(${String(axis.laneLockClass)}, hashtext(q.lane) & 1023) end for update of q skip locked) r;
    end if;
    loop
      fetch v_cursor into v_row;
      exit when not found;
      if v_source = 'listed' then v_tenant := coalesce(v_row.tenant, ''); end if;
      if v_row.is_single and v_row.state = v_leasable then
        v_seqs := v_seqs || v_row.seq;
        v_tids := v_tids || v_row.tid;
        v_bytes_left := v_bytes_left - v_row.bytes;
        if v_row.lane is not null then
          v_single_seqs := v_single_seqs || v_row.seq;
          v_single_lanes := v_single_lanes || v_row.lane;
        end if;
      elsif v_row.state = 'lost' then
        v_lost := v_lost || v_row.seq;
        v_steps := v_steps + 1;
      elsif v_row.lane is not null then
        v_slot := array_position(v_lanes, v_row.lane);
        if v_slot is null or v_row.seq = v_deferred[v_slot] then
          v_slot := coalesce(v_slot, cardinality(v_lanes) + 1);
          v_lanes[v_slot] := v_row.lane;
          v_deferred[v_slot] := null;
          v_run_from[v_slot] := null;
          v_anchor := null;
          select case when p_policy <> 'skip' and exists (select from ${axis.dead} d where d.lane = v_row.lane and d.blocks) or (
              select q.lease_expires_at is null and (not m.is_wanted or q.priority <> p_priority
                or v_source = 'line' and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) > v_row.place)
              from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
              where (q.lane, q.seq) >= (v_row.lane, least(coalesce(t.safe_from, 0), v_row.seq)) and q.lane <= v_row.lane order by q.lane, q.seq limit 1)
            then 1 else least(p_per_key, p_limit - cardinality(v_seqs)) end into v_window from (select) one left join ${axis.lane} t on t.lane = v_row.lane;
          select k.*, t.run_to, p_policy <> 'skip' and exists (select from ${axis.dead} d where d.lane = v_row.lane and d.blocks) as is_blocked into v_key
          from (select) one left join ${axis.lane} t on t.lane = v_row.lane cross join lateral (
            select array_agg(r.seq) as seqs, array_agg(r.tid) as tids, array_agg(r.bytes) as sizes,
              array_agg(r.state) as states, array_agg(r.place) as places, array_agg(r.has_failed) as has_failed,
              max(r.seq) filter (where r.state in ('leased', 'lost')) as running
            from (
              select q.seq, q.ctid as tid, q.attempts > q.losses as has_failed, m.bytes, case when q.lease_expires_at is not null then case when q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end then 'lost' else 'leased' end
        when q.due_at > v_now or not m.is_wanted or q.priority <> p_priority then 'waiting' when q.losses = 0 then 'ready'
        when q.attempts >= p_max_attempts then 'exhausted'
        when q.losses > 1 or p_max_attempts <= 2 then 'suspect' else 'ready' end as state,
                case when not q.is_asleep then coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) end as place
              from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
              where (q.lane, q.seq) >= (v_row.lane, least(coalesce(t.safe_from, 0), v_row.seq)) and q.lane <= v_row.lane order by q.lane, q.seq limit v_window + 1) r) k;
          if v_key.seqs[v_window + 1] < coalesce(v_key.run_to, 9e18::bigint)
            and v_key.running is null and not v_key.is_blocked and v_key.states[1] <> 'waiting' then
            -- Rows that were requeued or committed late can hide a run in flight behind them.
            select (select q.seq from ${axis.queue} q
      where (q.lane, q.seq) >= (v_row.lane, v_key.seqs[1]) and (q.lane, q.seq) <= (v_row.lane, coalesce((select greatest(t.run_to, 0) from ${axis.lane} t where t.lane = v_row.lane), 9e18::bigint))
        and q.lane is not null and q.lease_expires_at is not null
      order by q.lane desc, q.seq desc limit 1), p_policy <> 'skip' and exists (select from ${axis.dead} d where d.lane = v_row.lane and d.blocks)
            into v_key.running, v_key.is_blocked;
          end if;
          if v_key.running is null and v_key.is_blocked then
            if p_policy = 'block' then
              perform from (select from ${axis.dead} d where d.lane = v_row.lane and d.blocks limit 1 for key share skip locked) d;
              if found then v_sleep_after[v_slot] := 0; end if;
            else
              with x as (
                delete from ${axis.queue} q where q.seq = any (array(
                  select q.seq from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
                  where (q.lane, q.seq) >= (v_row.lane, v_key.seqs[1]) and q.lane <= v_row.lane and q.lease_expires_at is null and m.is_wanted
                  order by q.lane, q.seq limit 1000 for update of q skip locked))
                returning q.seq, q.lane, q.attempts, q.first_failure_at, q.failures
              ) insert into ${axis.dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
              select x.seq, v_now, x.attempts, false, x.lane, 'UNKNOWN', 'KEY_PARKED',
                coalesce(x.first_failure_at, v_now), case when jsonb_array_length(coalesce(x.failures, '[]')) >= 20
      then x.failures - 0 else coalesce(x.failures, '[]') end || jsonb_build_object('n', x.attempts, 'c', 'UNKNOWN', 'k', 'KEY_PARKED',
      't', (date_part('epoch', v_now) * 1000)::bigint)
              from x;
              get diagnostics v_count = row_count;
              v_parked := v_parked + v_count;
              v_steps := v_steps + v_count;
            end if;
          elsif v_key.running is null and v_key.states[1] = v_leasable
            and (v_source <> 'line' or v_key.places[1] is null or v_key.places[1] <= v_row.place) then
            -- A retried row runs alone: if it failed again, the rows behind it would have to be released.
            if v_key.has_failed[1] then v_window := 1; end if;
            v_locked := array[v_row.tid];
            if v_key.tids <> v_locked then
              v_locked := array(select q.ctid from ${axis.queue} q where q.ctid = any (v_key.tids[:v_window + 1]) for update skip locked);
            end if;
            v_length := 0;
            while v_length < v_window and v_bytes_left > 0 and v_key.states[v_length + 1] = v_leasable
              and v_key.tids[v_length + 1] = any (v_locked)
            loop
              v_length := v_length + 1;
              v_seqs := v_seqs || v_key.seqs[v_length];
              v_tids := v_tids || v_key.tids[v_length];
              v_bytes_left := v_bytes_left - v_key.sizes[v_length];
            end loop;
            if v_length > 0 then
              v_runs := v_runs + 1;
              v_key.running := v_key.seqs[v_length];
              if v_key.tids[v_length + 1] = any (v_locked) then
                v_anchor := v_key.seqs[v_length + 1];
                if p_suspects is not null and v_key.states[2] = 'suspect' then v_suspects := array[v_anchor]; end if;
              elsif cardinality(v_key.seqs) > v_length then
                v_leased_anchors := v_leased_anchors || v_key.running;
              end if;
              -- A lost run is found through a ready anchor. Without one, its own rows must be in the line.
              if (v_anchor is null or v_key.states[v_length + 1] <> 'ready') and array_position(v_key.places, null) > 0 then
                v_woken := v_woken || v_key.seqs[:v_length];
              end if;
              if v_key.run_to is not null or v_anchor is not null or hashint8(v_key.running) & 31 < v_length then
                v_run_from[v_slot] := v_key.seqs[1];
              end if;
            end if;
          else
            select q.seq into v_anchor from ${axis.queue} q where q.seq = (
              select q.seq from ${axis.queue} q where (q.lane, q.seq) >= (v_row.lane, v_key.seqs[1]) and q.lane <= v_row.lane and q.lease_expires_at is null
              order by q.lane, q.seq limit 1) for update skip locked;
            if v_key.running is not null then
              perform from ${axis.queue} q where q.seq = v_key.running and q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end;
              if found then v_lost := v_lost || v_key.running; end if;
            elsif v_anchor = v_key.seqs[1] then
              case v_key.states[1]
                when v_leasable then v_deferred[v_slot] := v_anchor;
                when 'suspect' then v_suspects := v_suspects || v_anchor;
                when 'exhausted' then v_exhausted := v_exhausted || v_anchor; v_steps := v_steps + 1;
                else null;
              end case;
            end if;
          end if;
          v_anchors[v_slot] := v_anchor;
          v_behind[v_slot] := v_key.running;
          if v_row.seq > coalesce(v_anchor, v_sleep_after[v_slot]) then
            -- In a backlog of many keys, each of its later rows would be met by another call.
            v_locked := array(select q.ctid from ${axis.queue} q where q.ctid = any (array(
                select q.ctid from ${axis.queue} q where (q.lane, q.seq) >= (v_row.lane, v_row.seq + 1) and q.lane <= v_row.lane order by q.lane, q.seq limit v_sleep_ahead))
              and q.is_asleep::integer = 0 and q.lease_expires_at is null for update skip locked);
            v_sleepers := v_sleepers || v_locked;
            v_steps := v_steps + cardinality(v_locked);
          end if;
        end if;
        if v_row.seq > coalesce(v_anchors[v_slot], v_sleep_after[v_slot]) then
          v_sleepers := v_sleepers || v_row.tid;
          v_steps := v_steps + 1;
        end if;
      elsif v_row.state = 'exhausted' then
        v_exhausted := v_exhausted || v_row.seq;
        v_steps := v_steps + 1;
      elsif v_row.state = 'suspect' then
        v_suspects := v_suspects || v_row.seq;
      end if;
      v_is_full := cardinality(v_seqs) >= p_limit or v_bytes_left <= 0 or v_runs >= 1000;
      exit when v_is_full or (v_steps >= 1000 and v_source in ('listed', 'line'));
    end loop;
    close v_cursor;
    if v_single_seqs is not null then
      for v_single in
        select u.seq, u.lane, t.lane is not null as has_position, ((select o.seq from ${axis.queue} o
          where (o.lane, o.seq) >= (u.lane, least(coalesce(t.safe_from, 0), u.seq)) and o.lane <= u.lane
            and o.seq <> u.seq order by o.lane, o.seq limit 1) is null
        and not exists (select from ${axis.dead} d where d.lane = u.lane and d.blocks offset 0)) as is_confirmed
        from unnest(v_single_seqs, v_single_lanes) u(seq, lane)
          left join lateral (select t.lane, t.safe_from from ${axis.lane} t where t.lane = u.lane offset 0) t on true
      loop
        v_slot := cardinality(v_lanes) + 1;
        v_lanes[v_slot] := v_single.lane;
        v_behind[v_slot] := v_single.seq;
        v_run_from[v_slot] := case when v_single.is_confirmed
          and (v_single.has_position or hashint8(v_single.seq) & 31 < 1) then v_single.seq end;
        continue when v_single.is_confirmed;
        v_tids := array_remove(v_tids, v_tids[array_position(v_seqs, v_single.seq)]);
        v_seqs := array_remove(v_seqs, v_single.seq);
        v_has_dropped := true;
      end loop;
      v_single_seqs := null;
      v_single_lanes := null;
    end if;
    exit when v_is_full;
  end loop;

  if cardinality(v_seqs) > 0 then
    v_generation := nextval(${literal(axis.generation)}::regclass);
    -- Restores the order in which the rows were chosen without a join, for which the planner has no safe plan.
    v_ranks := array(select u.n from unnest(v_seqs) with ordinality u(seq, n) order by u.seq);
    return query with l as (
      update ${axis.queue} q
      set lease_expires_at = v_now + p_lease_ms * interval '1 millisecond', owner = p_owner, generation = v_generation,
        attempts = q.attempts + 1, behind_seq = null, is_anchor = q.seq = any (v_leased_anchors),
        is_asleep = q.is_asleep and not (q.is_asleep and q.seq in (select unnest(v_woken))),
        queued_at = case when q.is_asleep and q.seq in (select unnest(v_woken)) then clock_timestamp() else q.queued_at end
      where q.ctid = any (v_tids)
      returning q.seq, q.attempts, q.first_failure_at
    )
    select l.seq::text, l.attempts::text, (date_part('epoch', l.first_failure_at) * 1000)::bigint::text, m.id::text,
      (date_part('epoch', m.created_at) * 1000)::bigint::text, nullif(m.tenant, ''), m.contract_name,
      m.contract_version::text, m.ordering_key, m.idempotency_key, m.metadata, m.trace, m.body
    from (select l.* from l order by v_ranks[row_number() over (order by l.seq)]) l
      cross join lateral (select m.* from ${axis.message} m where m.seq = l.seq offset 0) m;
    if p_limits is not null then
      declare v_now timestamptz := clock_timestamp(); begin
      insert into ${axis.tenant} (group_name, tenant, tokens, counted_at, refill_seconds, leased)
      select p_group, u.tenant, coalesce(least(p_burst, t.tokens + p_rate * abs(date_part('epoch', v_now - t.counted_at))) - cardinality(u.seqs), t.tokens),
        coalesce(case when p_rate is null and t.tokens is not null then t.counted_at end, v_now),
        coalesce(p_burst / p_rate, t.refill_seconds, 0),
        -- An expired lease stays listed while its owner can still renew it.
        array(select q.seq from ${axis.queue} q where q.seq = any (t.leased) and q.owner is not null) || case when p_concurrency is not null then u.seqs end
      from (select m.tenant, array_agg(m.seq) as seqs
        from (select m.tenant, m.seq from ${axis.message} m where m.seq = any (v_seqs) offset 0) m group by 1) u
      left join lateral (
        select (l.own ->> 0)::integer as p_concurrency, (l.own ->> 1)::double precision as p_rate, (l.own ->> 2)::integer as p_burst
        from (select coalesce(p_limits -> u.tenant, p_limits -> '') as own offset 0) l where u.tenant <> '' offset 0) l on true
      left join lateral (select t.* from ${axis.tenant} t where t.group_name = p_group and t.tenant = u.tenant offset 0) t on true
      where p_concurrency is not null or p_rate is not null
      on conflict (group_name, tenant) do update set tokens = excluded.tokens, counted_at = excluded.counted_at,
        refill_seconds = excluded.refill_seconds, leased = excluded.leased;
      end;
    end if;
  end if;
  if v_sleepers is not null then
    update ${axis.queue} q set is_asleep = true, is_anchor = false, behind_seq = null where q.ctid = any (v_sleepers);
  end if;
  for v_at in 1..cardinality(v_lanes) loop
    continue when v_anchors[v_at] is null;
    update ${axis.queue} q set is_anchor = true, is_asleep = false, behind_seq = v_behind[v_at],
      queued_at = case when q.is_asleep or v_run_from[v_at] is not null then clock_timestamp() else q.queued_at end
    where q.seq = v_anchors[v_at]
      and (q.is_asleep or not q.is_anchor or v_run_from[v_at] is not null or q.behind_seq is distinct from v_behind[v_at]);
  end loop;
  if cardinality(v_lanes) > 0 and v_generation is not null then
    insert into ${axis.lane} as t (lane, generation, run_from, run_to, safe_from, pending_from, pending_xid, used_at)
    select u.lane, v_generation, u.run_from, u.run_to, 0, least(u.run_to, v_sequence) + 1,
      pg_current_xact_id()::text::bigint, v_now
    from unnest(v_lanes, v_run_from, v_behind) u(lane, run_from, run_to) where u.run_from is not null
    on conflict (lane) do update set generation = excluded.generation, run_from = excluded.run_from,
      run_to = excluded.run_to, used_at = excluded.used_at,
      safe_from = case when t.pending_xid <= v_xmin then least(t.pending_from, excluded.run_from) else t.safe_from end,
      pending_from = case when t.pending_xid > v_xmin then t.pending_from else excluded.pending_from end,
      pending_xid = case when t.pending_xid > v_xmin then t.pending_xid else excluded.pending_xid end;
  end if;
  if v_exhausted is not null then
    with x as (
      delete from ${axis.queue} q where q.seq = any (v_exhausted)
      returning q.seq, q.lane, q.attempts, q.first_failure_at, q.failures
    ), i as (
      insert into ${axis.dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
      select x.seq, v_now, x.attempts, true, x.lane, 'UNKNOWN', 'LEASE_EXPIRED', coalesce(x.first_failure_at, v_now),
        coalesce(x.failures, '[]')
      from x
    ) select v_parked + count(*) into v_parked from x;
  end if;
  if v_lost is not null then v_ended := ${axis.fn('end_leases')}(v_lost); end if;
  o_metadata := json_build_object(
    'generation', coalesce(v_generation, 0), 'sequence', v_sequence, 'now', (date_part('epoch', v_now) * 1000000)::bigint,
    'front', (date_part('epoch', coalesce(v_front, v_now)) * 1000000)::bigint, 'unscopedFront', (date_part('epoch', v_unscoped) * 1000000)::bigint,
    'nextDue', (date_part('epoch', v_next_due) * 1000000)::bigint, 'tenant', v_tenant, 'suspects', v_suspects[:200]::text[], 'parked', v_parked,
    'more', v_is_full or v_has_dropped or v_steps >= 1000 or v_ended > 0 or v_exhausted is not null
      or p_limits is not null and (v_generation is not null or cardinality(v_lanes) > 0 and v_suspects is null),
    'isFull', v_is_full, 'bytesLeft', v_bytes_left, 'hasPriorities', v_has_priorities, 'visits', v_visits, 'xmin', v_xmin,
    'xid', case when p_needs_xid then pg_current_xact_id() else pg_current_xact_id_if_assigned() end::text::bigint)::text;
  return next;
end $litebus$`,
  `create or replace function ${axis.fn('fair_front')}(
  p_group text, p_tenants text[], p_contracts text[], p_handles jsonb, p_except jsonb,
  p_limit integer, p_last_tenant text, p_front timestamptz, p_unscoped_from timestamptz, v_now timestamptz, v_gone text[],
  p_priority integer default 0, p_limits jsonb default null, out o_seqs bigint[], out o_unscoped timestamptz
)
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set enable_sort = off set plan_cache_mode = force_generic_plan
as $litebus$
declare
  v_tenants text[] := '{}';
  v_share integer;
begin
  o_seqs := array(select q.seq from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
    where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between p_front and v_now and (p_limits is null or coalesce(q.tenant, q.line_tenant) is null) and m.is_wanted and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false and not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0))
    order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit p_limit + 1);
  -- A short line shows all its tenants, which spares the search among those whose rows are not due.
  if cardinality(o_seqs) > p_limit then
    if p_tenants is null then
      v_tenants := array(
      with recursive t(tenant, n) as (
        select p_last_tenant collate "C", cardinality(v_tenants)
        union all
        select r.tenant, t.n + 1 from t cross join lateral (
          select coalesce(q.tenant, q.line_tenant) as tenant from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
        where q.group_name || '' = p_group and q.priority = p_priority and not q.is_asleep and coalesce(q.tenant, q.line_tenant) > t.tenant and true and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between p_front and v_now
          and m.is_wanted and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false and not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0))
        order by coalesce(q.tenant, q.line_tenant), coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1) r
        where t.n < p_limit
      ) select t.tenant from t offset 1);
      v_tenants := v_tenants || array(
      with recursive t(tenant, n) as (
        select ''::text collate "C", cardinality(v_tenants)
        union all
        select r.tenant, t.n + 1 from t cross join lateral (
          select coalesce(q.tenant, q.line_tenant) as tenant from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
        where q.group_name || '' = p_group and q.priority = p_priority and not q.is_asleep and coalesce(q.tenant, q.line_tenant) > t.tenant and coalesce(q.tenant, q.line_tenant) <= p_last_tenant and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between p_front and v_now
          and m.is_wanted and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false and not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0))
        order by coalesce(q.tenant, q.line_tenant), coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1) r
        where t.n < p_limit
      ) select t.tenant from t offset 1);
    else
      v_tenants := array(select distinct u.tenant from unnest(p_tenants) u(tenant)
        cross join lateral (select from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
        where q.group_name || '' = p_group and q.priority = p_priority and not q.is_asleep and coalesce(q.tenant, q.line_tenant) = u.tenant and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between p_front and v_now
          and m.is_wanted and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false and not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0))
        order by coalesce(q.tenant, q.line_tenant), coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1) r);
    end if;
    -- Twice the equal share, since a concurrent lease may take the first rows.
    v_share := 2 * p_limit / greatest(cardinality(v_tenants), 2) + 1;
    select coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) into o_unscoped from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
    where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between greatest(p_front, p_unscoped_from) and v_now and (p_limits is null or coalesce(q.tenant, q.line_tenant) is null) and m.is_wanted and coalesce(q.tenant, q.line_tenant) is null and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false
    order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1;
    o_unscoped := coalesce(o_unscoped, v_now);
    o_seqs := array(select q.seq from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
    where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between o_unscoped and v_now and (p_limits is null or coalesce(q.tenant, q.line_tenant) is null) and m.is_wanted and coalesce(q.tenant, q.line_tenant) is null and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false and not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0))
    order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit v_share)
      || array(select r.seq from unnest(v_tenants) u(tenant)
        cross join lateral (select q.seq from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
        where q.group_name || '' = p_group and q.priority = p_priority and not q.is_asleep and coalesce(q.tenant, q.line_tenant) = u.tenant and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between p_front and v_now
          and m.is_wanted and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false and not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0))
        order by coalesce(q.tenant, q.line_tenant), coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit v_share) r);
  end if;
  o_seqs := array(
    select q.seq from (select q.*, coalesce(coalesce(q.tenant, q.line_tenant), '') as turn from ${axis.queue} q where q.seq = any (o_seqs)) q
    order by row_number() over (partition by q.turn order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq), q.turn <= p_last_tenant, q.turn);
end $litebus$`,
  `create or replace function ${axis.fn('find_tenants')}(p_group text, p_tenants text[], p_contracts text[], p_handles jsonb, p_except jsonb, p_priority integer, p_from bigint)
returns text
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set enable_sort = off set plan_cache_mode = force_generic_plan
as $litebus$
declare
  v_now timestamptz := clock_timestamp();
  v_xmin bigint := pg_snapshot_xmin(pg_current_snapshot())::text::bigint;
  v_from timestamptz := (timestamptz 'epoch' + p_from * interval '1 microsecond');
  v_tenants json;
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  select json_agg(json_build_array(u.tenant, (date_part('epoch', f.place) * 1000000)::bigint)) into v_tenants
  from (select distinct r.tenant from (
      select coalesce(q.tenant, q.line_tenant) as tenant from ${axis.queue} q
      where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between v_from and v_now order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq offset 0) r) u
    cross join lateral (select coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) as place from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
        where q.group_name || '' = p_group and q.priority = p_priority and not q.is_asleep and coalesce(q.tenant, q.line_tenant) = u.tenant and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between v_from and v_now
          and m.is_wanted and true
        order by coalesce(q.tenant, q.line_tenant), coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1) f;
  return json_build_object('tenants', coalesce(v_tenants, '[]'), 'now', (date_part('epoch', v_now) * 1000000)::bigint, 'xmin', v_xmin,
    'xid', pg_current_xact_id()::text::bigint)::text;
end $litebus$`,
  `create or replace function ${axis.fn('tenant_front')}(
  p_group text, p_tenants text[], p_contracts text[], p_handles jsonb, p_except jsonb,
  p_limit integer, p_turns text[], p_starts bigint[], p_suspects bigint[], p_front timestamptz, v_now timestamptz, v_gone text[],
  p_priority integer default 0, p_limits jsonb default null, out o_seqs bigint[], out o_visits json
)
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set enable_sort = off set plan_cache_mode = force_generic_plan
as $litebus$
declare
  v_locks boolean[];
  v_unscoped bigint[];
  v_lacks_tenants boolean;
begin
  if p_suspects is not null then
    p_turns := array(select (select m.tenant from ${axis.message} m where m.seq = s.seq) from unnest(p_suspects) s(seq));
  elsif p_front is not null and '' = any (p_turns) then
    select array_agg(r.seq), bool_or(r.tenant <> '') into v_unscoped, v_lacks_tenants
    from (select q.seq, m.tenant from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
    where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between p_front and v_now and (p_limits is null or coalesce(q.tenant, q.line_tenant) is null) and m.is_wanted and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false and not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0)) and (q.due_at > v_now) is not true
    order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit p_limit) r;
    if v_lacks_tenants then
      -- Released packages write rows without their tenant, which would escape its limits.
      update ${axis.queue} q set line_tenant = (select m.tenant from ${axis.message} m where m.seq = q.seq), queued_at = clock_timestamp()
      where q.seq = any (array(select q.seq from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
    where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between p_front and v_now and (p_limits is null or coalesce(q.tenant, q.line_tenant) is null) and m.is_wanted and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false and not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0)) and (q.due_at > v_now) is not true
    order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit greatest(p_limit, 1000) for update of q skip locked))
        and (select m.tenant from ${axis.message} m where m.seq = q.seq) <> '';
    end if;
  end if;
  v_locks := array(select case when u.tenant = '' then v_lacks_tenants is not true else pg_try_advisory_xact_lock(
      hashtextextended('tenants ' || p_group, ${literal(axis.lockSeed)}::bigint) # (hashtext(u.tenant) & 1023)) end
    from unnest(p_turns) u(tenant));
  -- A counter may have been charged since the call began. Against an earlier time, that would refill its bucket.
  v_now := clock_timestamp();
  if p_suspects is not null then
    o_seqs := array(select p_suspects[u.n] from unnest(p_turns, p_starts, v_locks) with ordinality u(tenant, start, is_locked, n)
      left join lateral (
        select (l.own ->> 0)::integer as p_concurrency, (l.own ->> 1)::double precision as p_rate, (l.own ->> 2)::integer as p_burst
        from (select coalesce(p_limits -> u.tenant, p_limits -> '') as own offset 0) l where u.tenant <> '' offset 0) l on true
      left join lateral (select t.* from ${axis.tenant} t where t.group_name = p_group and t.tenant = u.tenant offset 0) t on true where u.is_locked and greatest(0, least(p_limit, floor(least(p_burst, t.tokens + p_rate * abs(date_part('epoch', v_now - t.counted_at)))),
        p_concurrency - (select count(*) from ${axis.queue} q where q.seq = any (t.leased) and not q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end)))::integer > 0);
    return;
  end if;
  with a as materialized (
    select u.tenant, u.n, greatest(0, least(p_limit, floor(least(p_burst, t.tokens + p_rate * abs(date_part('epoch', v_now - t.counted_at)))),
        p_concurrency - (select count(*) from ${axis.queue} q where q.seq = any (t.leased) and not q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end)))::integer as allowed, ceil(1000 * (1 - least(p_burst, t.tokens + p_rate * abs(date_part('epoch', v_now - t.counted_at)))) / p_rate) as wait_ms,
      case when u.tenant = '' then p_front else (select coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) as place from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
        where q.group_name || '' = p_group and q.priority = p_priority and not q.is_asleep and coalesce(q.tenant, q.line_tenant) = u.tenant and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between (timestamptz 'epoch' + u.start * interval '1 microsecond') and v_now
          and m.is_wanted and true
        order by coalesce(q.tenant, q.line_tenant), coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1) end as place
    from unnest(p_turns, p_starts, v_locks) with ordinality u(tenant, start, is_locked, n)
      left join lateral (
        select (l.own ->> 0)::integer as p_concurrency, (l.own ->> 1)::double precision as p_rate, (l.own ->> 2)::integer as p_burst
        from (select coalesce(p_limits -> u.tenant, p_limits -> '') as own offset 0) l where u.tenant <> '' offset 0) l on true
      left join lateral (select t.* from ${axis.tenant} t where t.group_name = p_group and t.tenant = u.tenant offset 0) t on true where u.is_locked
  ), s as materialized (
    select (p_limit - 1) / greatest(count(*), 1) + 1 as share from a where a.allowed > 0 and a.place is not null
  ), c as materialized (
    select a.*, case when a.tenant = '' then v_unscoped[:s.share] else array(
      select q.seq from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
        where q.group_name || '' = p_group and q.priority = p_priority and not q.is_asleep and coalesce(q.tenant, q.line_tenant) = a.tenant and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between a.place and v_now
          and m.is_wanted and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false and not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0)) and (q.due_at > v_now) is not true
        order by coalesce(q.tenant, q.line_tenant), coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit greatest(1, least(a.allowed, s.share))) end as seqs
    from a, s
  ) select array(select r.seq from c, unnest(c.seqs) with ordinality r(seq, round) where c.allowed > 0 order by r.round, c.n),
    (select json_agg(json_build_array(c.tenant, (date_part('epoch', c.place) * 1000000)::bigint,
      case when c.seqs[1] is null then 'busy' when c.allowed = 0 then 'limited' else 'ready' end,
      case when c.seqs[1] is not null and c.wait_ms > 0 then c.wait_ms end)) from c)
  into o_seqs, o_visits;
end $litebus$`,
  `create or replace function ${axis.fn('end_leases')}(p_seqs bigint[]) returns integer
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_sort = off set plan_cache_mode = force_generic_plan
as $litebus$
declare
  v_now timestamptz := clock_timestamp();
  v_gone text[] := '{}';
  v_ended bigint[];
  v_run record;
  v_seq bigint;
begin
  if pg_try_advisory_xact_lock_shared(${String(names.inbox.laneLockClass)}, -1) then
    v_gone := array(select o.owner from ${names.owner} o where o.server_started_at = pg_postmaster_start_time() group by o.owner
    having max(coalesce(o.missed_at + o.timeout, 'infinity')) <= clock_timestamp());
  end if;
  v_ended := array(
    select q.seq from ${axis.queue} q where q.seq = any (p_seqs) and q.lane is null and q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end for update skip locked);
  for v_run in
    select r.lane, max(r.seq) as seq from (select q.lane, q.seq from ${axis.queue} q where q.seq = any (p_seqs) offset 0) r
    where r.lane is not null group by r.lane
  loop
    -- A row that runs again must be followed by all later rows of its run. So rows are fenced from the last one
    -- backwards, up to the first that its owner has renewed or is settling.
    for v_seq in select q.seq from ${axis.queue} q
      where (q.lane, q.seq) >= (v_run.lane, 0) and (q.lane, q.seq) <= (v_run.lane, coalesce((select greatest(t.run_to, v_run.seq) from ${axis.lane} t where t.lane = v_run.lane), 9e18::bigint))
        and q.lane is not null and q.lease_expires_at is not null
      order by q.lane desc, q.seq desc loop
      perform from ${axis.queue} q where q.seq = v_seq and q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end for update skip locked;
      exit when not found;
      v_ended := v_ended || v_seq;
    end loop;
  end loop;
  update ${axis.queue} q set lease_expires_at = null, losses = q.losses + 1, is_asleep = false, due_at = clock_timestamp(),
    keeps_turn = true, queued_at = case when q.is_asleep then clock_timestamp() else coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) end,
    owner = case when q.lane is null then q.owner end, generation = case when q.lane is null then q.generation end,
    first_failure_at = coalesce(q.first_failure_at, v_now), failures = case when jsonb_array_length(coalesce(q.failures, '[]')) >= 20
      then q.failures - 0 else coalesce(q.failures, '[]') end || jsonb_build_object('n', q.attempts, 'c', 'UNKNOWN', 'k', 'LEASE_EXPIRED',
      't', (date_part('epoch', v_now) * 1000)::bigint)
  where q.seq = any (v_ended);
  return cardinality(v_ended);
end $litebus$`,
  `create or replace function ${axis.fn('repair')}(
  p_group text, p_tenants text[], p_contracts text[], p_handles jsonb, p_except jsonb, p_policy text, p_low timestamptz, p_cursor text, p_priority integer default 0, p_limits jsonb default null
) returns json
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set enable_sort = off set plan_cache_mode = force_generic_plan
as $litebus$
declare
  v_now timestamptz := clock_timestamp();
  v_start text := case when p_group = '' then '' else '@' || p_group || '|' end;
  v_end text := v_start || ':';
  v_result json;
begin
  with recursive h(lane, seq, n) as (
    select greatest(p_cursor collate "C", v_start), null::bigint, 0
    union all
    select q.lane, q.seq, h.n + 1 from h cross join lateral (
      select q.lane, q.seq from ${axis.queue} q where q.lane > h.lane and q.lane < v_end order by q.lane, q.seq limit 1) q
    where h.n < 500
  ), stuck as materialized (
    select h.seq, not exists (select from ${axis.dead} d where d.lane = h.lane and d.blocks offset 0) and not exists (
      select from ${axis.queue} q where (q.lane, q.seq) >= (h.lane, h.seq) and q.lane <= h.lane and q.is_asleep::integer = 0 offset 0) as is_lost
    from h cross join lateral (
      select from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
      where q.seq = h.seq and (q.is_asleep or coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) < p_low and q.priority = p_priority and (p_limits is null or coalesce(q.tenant, q.line_tenant) is null))
        and (q.lease_expires_at > v_now) is not true
        and m.is_wanted and not (p_policy = 'block' and exists (select from ${axis.dead} d where d.lane = h.lane and d.blocks offset 0))
      for update of q skip locked) r
  ), woken as (
    update ${axis.queue} q set is_asleep = false, is_anchor = true, queued_at = clock_timestamp()
    where q.seq = any (array(select s.seq from stuck s))
  ) select json_build_object('woken', count(*), 'repaired', count(*) filter (where s.is_lost),
      'cursor', coalesce((select h.lane from h where h.n = 500), '')) into v_result from stuck s;
  -- If the clock was set back, rows that are ready have places in the future.
  perform from (select q.queued_at from ${axis.queue} q where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) > v_now order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 500) q where q.queued_at > clock_timestamp() limit 1;
  if found then
    update ${axis.queue} q set queued_at = clock_timestamp() where q.seq = any (array(
      select q.seq from ${axis.queue} q where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) > v_now and q.queued_at > clock_timestamp() order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 20000 for update skip locked));
  end if;
  -- Deleting the position of an idle key is always safe: the key is then read from its start.
  delete from ${axis.lane} t where t.lane = any (array(
    select t.lane from ${axis.lane} t where t.lane > v_start and t.lane < v_end and t.used_at < v_now - interval '5 minutes'
    order by t.lane limit 20000 for update skip locked));
  delete from ${axis.tenant} t where t.ctid = any (array(
    select t.ctid from ${axis.tenant} t
    where date_part('epoch', v_now - t.counted_at) > t.refill_seconds + 60 and not exists (select q.seq from ${axis.queue} q where q.seq = any (t.leased) and q.owner is not null offset 0)
    limit 20000 for update skip locked));
  return v_result;
end $litebus$`,
  `create or replace function ${axis.fn('allowance')}(p_group text, p_concurrency integer, p_rate double precision, p_burst integer, out o_slots integer, out o_tokens double precision)
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set plan_cache_mode = force_generic_plan
as $litebus$
declare
  v_now timestamptz := clock_timestamp();
  v_gone text[] := array(select o.owner from ${names.owner} o where o.server_started_at = pg_postmaster_start_time() group by o.owner
    having max(coalesce(o.missed_at + o.timeout, 'infinity')) <= clock_timestamp());
  t ${names.groupLimit};
begin
  select l.* into t from ${names.groupLimit} l where l.axis = '${axis.axis}' and l.group_name = p_group;
  select p_concurrency - count(*) into o_slots from ${axis.queue} q where q.seq = any (t.leased) and not q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end;
  o_tokens := least(p_burst, t.tokens + p_rate * abs(date_part('epoch', v_now - t.counted_at)));
end $litebus$`,
  `create or replace function ${axis.fn('admit')}(p_group text, p_concurrency integer, p_rate double precision, p_burst integer, p_count integer) returns boolean
language plpgsql volatile
as $litebus$
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  if not pg_try_advisory_xact_lock(hashtextextended('limit ' || p_group, ${literal(axis.lockSeed)}::bigint)) then
    return false;
  end if;
  return (select least(a.o_slots, a.o_tokens) >= p_count
    from ${axis.fn('allowance')}(p_group, p_concurrency, p_rate, p_burst) a);
end $litebus$`,
  `create or replace function ${axis.fn('charge')}(p_group text, p_concurrency integer, p_rate double precision, p_burst integer, p_seqs bigint[]) returns void
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set plan_cache_mode = force_generic_plan
as $litebus$
declare
  v_now timestamptz := clock_timestamp();
  v_leased bigint[] := case when p_concurrency is null then '{}' else p_seqs end;
begin
  if cardinality(p_seqs) = 0 then return; end if;
  insert into ${names.groupLimit} as t (axis, group_name, tokens, counted_at, leased)
  values ('${axis.axis}', p_group, p_burst - cardinality(p_seqs), v_now, v_leased)
  on conflict (axis, group_name) do update set
    tokens = coalesce(least(p_burst, t.tokens + p_rate * abs(date_part('epoch', v_now - t.counted_at))) - cardinality(p_seqs), t.tokens),
    counted_at = case when p_rate is null then t.counted_at else v_now end,
    -- An expired lease stays listed while its owner can still renew it.
    leased = array(select q.seq from ${axis.queue} q where q.seq = any (t.leased || v_leased) and q.owner is not null);
end $litebus$`,
  `create or replace function ${axis.fn('may_be_due')}(p_group text) returns boolean
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set plan_cache_mode = force_generic_plan
as $litebus$
declare
  v_now timestamptz := clock_timestamp();
begin
  -- Backwards, since the dead index entries are at the front.
  perform from unnest(array[0, 1, 2]) p(p_priority), lateral (
    select from ${axis.queue} q where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) <= v_now and (q.lease_expires_at > v_now) is not true
    order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) desc limit 1) r limit 1;
  return found;
end $litebus$`,
  `create or replace function ${axis.fn('sweep_line')}(
  p_group text, p_tenants text[], p_contracts text[], p_handles jsonb, p_except jsonb, p_policy text, p_low bigint, p_start bigint, p_repair_cursor text, p_priority integer default 0, p_limits jsonb default null
) returns text
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set enable_sort = off set plan_cache_mode = force_generic_plan
as $litebus$
declare
  v_now timestamptz := clock_timestamp();
  v_xmin text := pg_snapshot_xmin(pg_current_snapshot())::text;
  v_start timestamptz := (timestamptz 'epoch' + p_start * interval '1 microsecond');
  v_gone text[];
  v_low timestamptz;
  v_front timestamptz;
  v_ended integer := 0;
  v_moved integer := 0;
  v_repair json;
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  -- A shared lock: sweeps do not block each other, so failing to get it means that the owner is alive.
  with s as materialized (
    select o.owner, o.session, pg_try_advisory_xact_lock_shared(o.session) as missed from ${names.owner} o
    -- Skip owners that have been missing for a minute: there may be thousands, and each lock uses a lock table slot.
    where o.missed_at is null or o.missed_at > v_now - interval '1 minute'
  ), c as materialized (
    select o.owner, o.session, s.missed from s join ${names.owner} o on o.owner = s.owner and o.session = s.session
    where s.missed = (o.missed_at is null) for update of o skip locked
  )
  update ${names.owner} o set missed_at = case when c.missed then clock_timestamp() end from c
  where o.owner = c.owner and o.session = c.session;
  select coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) into v_low from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
    where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between (timestamptz 'epoch' + p_low * interval '1 microsecond') and v_now and (p_limits is null or coalesce(q.tenant, q.line_tenant) is null) and m.is_wanted and true
    order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1;
  if found then
    v_gone := array(select o.owner from ${names.owner} o where o.server_started_at = pg_postmaster_start_time() group by o.owner
    having max(coalesce(o.missed_at + o.timeout, 'infinity')) <= clock_timestamp());
    select coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) into v_front from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
    where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between greatest(v_low, v_start) and v_now and (p_limits is null or coalesce(q.tenant, q.line_tenant) is null) and m.is_wanted and q.lease_expires_at is null and (q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) is not false and not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0))
    order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1;
    v_ended := ${axis.fn('end_leases')}(array(
      select q.seq from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
    where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between v_low and v_now and (p_limits is null or coalesce(q.tenant, q.line_tenant) is null) and m.is_wanted and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) < coalesce(v_front, v_now) and q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end
    order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1000));
    update ${axis.queue} q
    set queued_at = coalesce(case when not (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0)) then v_front end, clock_timestamp())
    where q.seq = any (array(
      select q.seq from ${axis.queue} q cross join lateral (
      select coalesce(octet_length(m.body), 0) as bytes, m.tenant,
        (p_tenants is null or m.tenant = any (p_tenants)) and (p_contracts is null or m.contract_name = any (p_contracts))
        and (p_handles is null or coalesce(p_handles -> (m.contract_version || ':' || m.contract_name), p_handles -> ('*:' || m.contract_name)) is not null)
        and (p_except is null or coalesce(p_except -> (m.contract_version || ':' || m.contract_name), p_except -> ('*:' || m.contract_name)) is null) as is_wanted
      from ${axis.message} m where m.seq = q.seq offset 0) m
    where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between v_low and v_now and (p_limits is null or coalesce(q.tenant, q.line_tenant) is null) and m.is_wanted and q.lease_expires_at is null and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) < coalesce(v_front, v_now)
      and (coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) < v_start or (coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) < v_now - interval '1 second' and (q.behind_seq is not null and exists (select from ${axis.queue} b where b.seq = q.behind_seq and not b.lease_expires_at <= case when b.owner = any (v_gone) then 'infinity' else v_now end offset 0))))
    order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1000 for update of q skip locked));
    get diagnostics v_moved = row_count;
  end if;
  if p_repair_cursor is not null then
    v_repair := ${axis.fn('repair')}(p_group, p_tenants, p_contracts, p_handles, p_except, p_policy, (timestamptz 'epoch' + p_low * interval '1 microsecond'), p_repair_cursor, p_priority, p_limits);
  end if;
  return json_build_object('low', least((date_part('epoch', v_low) * 1000000)::bigint, p_start), 'full', greatest(v_ended, v_moved) >= 1000,
    'repair', v_repair, 'xmin', v_xmin, 'xid', pg_current_xact_id()::text)::text;
end $litebus$`,
  `create or replace function ${axis.fn('settle_succeeded')}(p_seqs bigint[], p_generations bigint[], p_owner text)
returns text
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set plan_cache_mode = force_generic_plan
as $litebus$
declare
  v_applied text;
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  with d as (
    delete from ${axis.queue} q where q.seq = any (p_seqs) and q.owner = p_owner
      and ((q.seq, q.generation) in (select u.seq, u.generation from unnest(p_seqs, p_generations) u(seq, generation))) is true returning q.seq, q.generation
  ), i as (
    insert into ${axis.done} (seq, ended_at) select d.seq, clock_timestamp() from d
  ) select case when count(*) = array_length(p_seqs, 1) then '*'
      else string_agg(d.seq || ':' || d.generation, ',') end
    into v_applied from d;
  return v_applied;
end $litebus$`,
  `create or replace function ${axis.fn('complete')}(
  p_seqs bigint[], p_generations bigint[], p_owner text, p_is_open boolean
) returns void
language plpgsql volatile
set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan
as $litebus$
begin
  if p_is_open is not true then
    raise exception using errcode = 'LB005', message = 'expected the transaction of a handler, found that it has ended';
  end if;
  if cardinality(p_seqs) = 1 then
    -- "is true" leaves the primary key as the only usable index.
    delete from ${axis.queue} q
    where q.seq = p_seqs[1] and (q.generation = p_generations[1] and q.owner = p_owner) is true;
    if found then
      insert into ${axis.done} (seq, ended_at) values (p_seqs[1], clock_timestamp());
      return;
    end if;
  elsif ${axis.fn('settle_succeeded')}(p_seqs, p_generations, p_owner) = '*' then
    return;
  end if;
  raise exception using errcode = 'LB006', message = 'expected a leased message, found its lease lost';
end $litebus$`,
  `create or replace function ${axis.fn('settle_failed')}(
  p_seqs bigint[], p_generations bigint[], p_owner text, p_delays double precision[], p_categories text[],
  p_codes text[], p_texts text[] default null
) returns text
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off
as $litebus$
declare
  v_now timestamptz;
  v_applied text;
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  perform 1 from (select q.seq from ${axis.queue} q where q.seq = any (p_seqs) and q.owner = p_owner
      and ((q.seq, q.generation) in (select u.seq, u.generation from unnest(p_seqs, p_generations) u(seq, generation))) is true order by q.seq for update) l;
  v_now := clock_timestamp();
  with l as materialized (
    select q.tid, u.generation, u.delay, u.category, u.code, u.text
    from unnest(p_seqs, p_generations, p_delays, p_categories, p_codes, p_texts)
        u(seq, generation, delay, category, code, text)
      cross join lateral (
        -- Locked above, so its ctid is still valid.
        select q.ctid as tid from ${axis.queue} q
        where q.seq = u.seq and q.generation = u.generation and q.owner = p_owner offset 0) q
  ), r as (
    update ${axis.queue} q set lease_expires_at = null, owner = null, generation = null, losses = 0, is_asleep = false,
      keeps_turn = false, due_at = v_now + l.delay * interval '1 millisecond',
      first_failure_at = coalesce(q.first_failure_at, v_now), failures = case when jsonb_array_length(coalesce(q.failures, '[]')) >= 20
      then q.failures - 0 else coalesce(q.failures, '[]') end || jsonb_strip_nulls(jsonb_build_object('n', q.attempts, 'c', l.category, 'k', l.code,
      't', (date_part('epoch', v_now) * 1000)::bigint) || jsonb_build_object('m', l.text))
    from l where q.ctid = l.tid and l.delay is not null
    returning q.seq, l.generation
  ), d as (
    delete from ${axis.queue} q using l where q.ctid = l.tid and l.delay is null
    returning q.seq, q.lane, q.attempts, coalesce(q.first_failure_at, v_now) as first_failure_at,
      l.category, l.code, l.generation, case when jsonb_array_length(coalesce(q.failures, '[]')) >= 20
      then q.failures - 0 else coalesce(q.failures, '[]') end || jsonb_strip_nulls(jsonb_build_object('n', q.attempts, 'c', l.category, 'k', l.code,
      't', (date_part('epoch', v_now) * 1000)::bigint) || jsonb_build_object('m', l.text)) as failures
  ), i as (
    insert into ${axis.dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
    select d.seq, v_now, d.attempts, true, d.lane, d.category, d.code, d.first_failure_at, d.failures from d
  ) select string_agg(a.seq || ':' || a.generation, ',') into v_applied
    from (select r.seq, r.generation from r union all select d.seq, d.generation from d) a;
  return v_applied;
end $litebus$`,
  `create or replace function ${axis.fn('release')}(
  p_seqs bigint[], p_generations bigint[], p_owner text, p_delay double precision
) returns void
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set enable_sort = off set plan_cache_mode = force_generic_plan
as $litebus$
declare
  v_seqs bigint[];
  v_now timestamptz;
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  v_seqs := array(select q.seq from ${axis.queue} q where q.seq = any (p_seqs) and q.owner = p_owner
      and ((q.seq, q.generation) in (select u.seq, u.generation from unnest(p_seqs, p_generations) u(seq, generation))) is true order by q.seq for update);
  v_now := clock_timestamp();
  with f as materialized (
    select p_group, p_priority, (select coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) from ${axis.queue} q
      where q.group_name = p_group and q.priority = p_priority and not q.is_asleep and coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)) between g.place and v_now and q.lease_expires_at is null
      order by coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000)), q.seq limit 1) as front
    from (select q.group_name as p_group, q.priority as p_priority, max(coalesce(greatest(q.queued_at, case when not q.keeps_turn then q.due_at end), to_timestamp(q.seq::double precision / 1000000))) as place
      from (select q.* from ${axis.queue} q where q.seq = any (v_seqs) offset 0) q
      where p_delay is null and not q.is_asleep group by 1, 2) g
  ) update ${axis.queue} q set lease_expires_at = null, owner = null, generation = null, is_asleep = false,
      attempts = greatest(q.attempts - 1, 0), due_at = v_now + coalesce(p_delay, 0) * interval '1 millisecond',
      keeps_turn = p_delay is null, was_released = true,
      queued_at = coalesce((select f.front from f
        where f.p_group = q.group_name and f.p_priority = q.priority and not q.is_asleep), v_now)
    where q.seq = any (v_seqs);
end $litebus$`,
  `create or replace function ${axis.fn('renew')}(
  p_seqs bigint[], p_generations bigint[], p_owner text, p_lease_ms double precision
) returns text
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off
as $litebus$
declare
  v_result text;
  v_renewed bigint[];
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  with l as materialized (
    select q.seq from ${axis.queue} q where q.seq = any (p_seqs) and q.owner = p_owner
      and ((q.seq, q.generation) in (select u.seq, u.generation from unnest(p_seqs, p_generations) u(seq, generation))) is true order by q.seq for update skip locked
  ), r as (
    update ${axis.queue} q set lease_expires_at = clock_timestamp() + p_lease_ms * interval '1 millisecond',
      losses = case when q.lease_expires_at is null then greatest(q.losses - 1, 0) else q.losses end
    where q.seq = any (array(select l.seq from l)) returning q.seq
  ) select array_agg(r.seq) into v_renewed from r;
  if array_length(v_renewed, 1) = array_length(p_seqs, 1) then return '*'; end if;
  select string_agg(
    case when u.seq = any (v_renewed) then 'r' when q.seq is not null then 's' else 'l' end, '' order by u.n)
  into v_result
  from unnest(p_seqs, p_generations) with ordinality u(seq, generation, n)
    left join lateral (select q.seq from ${axis.queue} q
      where q.seq = u.seq and q.generation = u.generation and q.owner = p_owner offset 0) q on true;
  return v_result;
end $litebus$`,
  grantOverloadsAlike([
    axis.fn('append'),
    axis.fn('append_waiting'),
    axis.fn('append_new'),
    axis.fn('append_one'),
    axis.fn('append_one_new'),
    axis.fn('append_one_full'),
  ]),
  grantFunctionLike(
    `${axis.fn('renew')}(bigint[], bigint[], text, double precision)`,
    `${axis.fn('lease')}, ${axis.fn('fair_front')}, ${axis.fn('find_tenants')}, ${axis.fn('tenant_front')}, ${axis.fn('end_leases')}, ${axis.fn('sweep_line')}, ${axis.fn('repair')}`,
  ),
]
