import { literal, type AxisNames, type Names } from '../sql/names.ts'

/** The functions that only packages of schema versions 2 and 3 call. */
export const legacyFunctions = (names: Names, axis: AxisNames): readonly string[] => [
  `create or replace function ${axis.fn('append')}(p_ids uuid[], p_versions integer[], p_tenants text[], p_contracts text[], p_ordering_keys text[],
  p_keys text[], p_metadata text[], p_traces text[], p_lanes text[], p_at bigint[], p_after double precision[], p_offsets integer[],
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
      p_after, p_offsets, p_lengths) with ordinality
      u(id, version, tenant, contract, ordering_key, key, metadata, trace, lane, at, after, start, length, n)
  ), m as (
    insert into ${axis.message}
      (seq, created_at, contract_version, id, tenant, contract_name, ordering_key, idempotency_key, metadata, trace, body)
    select s.seq, v_now, s.version, s.id, coalesce(s.tenant, ''), s.contract, s.ordering_key, s.key, s.metadata, s.trace,
      substring(p_bodies from s.start for s.length)
    from s
    on conflict do nothing
    returning seq
  ), q as (
    insert into ${axis.queue} (seq, due_at, lane, group_name, tenant, contract)
    select s.seq, s.due_at, s.lane, case when starts_with(s.metadata, '{"group":"') then split_part(s.metadata, '"', 4) else '' end,
      case when s.lane is null then nullif(s.tenant, '') end,
      case when s.lane is null then '' else left(s.contract, 100) end
    from s where s.seq in (select m.seq from m)
    returning seq, due_at
  ) select count(*), string_agg((s.n - 1)::text, ',' order by s.n), bool_or(q.due_at is null)
    into v_written, v_slots, v_due from q join s on s.seq = q.seq;
  if v_due and pg_sequence_last_value(${literal(axis.sought)}::regclass) <> 0 then
    perform pg_notify(${literal(names.channel)}, concat_ws(':', '${axis.axis}', nullif(t.group_name, '')))
    from ${names.sleeper} t where t.axis = '${axis.axis}' and t.expires_at > v_now
        and (t.contracts is null or t.contracts && p_contracts)
        and (t.tenants is null or t.tenants && coalesce(array_replace(p_tenants, null, ''), array['']))
        and t.group_name in (select case when starts_with(u.metadata, '{"group":"') then split_part(u.metadata, '"', 4) else '' end from unnest(coalesce(p_metadata, '{null}')) u(metadata));
  end if;
  return (date_part('epoch', v_now) * 1000)::bigint::text
    || case when v_written = array_length(p_ids, 1) then '' else ':' || coalesce(v_slots, '') end;
end $litebus$`,
  `create or replace function ${axis.fn('append_one')}(
  p_id uuid, p_version integer, p_contract text, p_body bytea, p_tenant text, p_metadata text, p_trace text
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
    (seq, created_at, contract_version, id, tenant, contract_name, metadata, trace, body)
  values (v_seq, v_now, p_version, p_id, p_tenant, p_contract, p_metadata, p_trace, p_body)
  on conflict do nothing;
  if not found then return (date_part('epoch', v_now) * 1000)::bigint::text || ':'; end if;
  
  insert into ${axis.queue} (seq, due_at, lane, group_name, tenant, contract)
  values (v_seq, v_due, null, case when starts_with(p_metadata, '{"group":"') then split_part(p_metadata, '"', 4) else '' end,
      case when null is null then nullif(p_tenant, '') end,
      case when null is null then '' else left(p_contract, 100) end);
  if v_due is null and (pg_sequence_last_value(${literal(axis.sought)}::regclass) & (1::bigint << (hashtext(p_contract) & 31))) <> 0 then
    perform pg_notify(${literal(names.channel)}, concat_ws(':', '${axis.axis}', nullif(t.group_name, '')))
    from ${names.sleeper} t where t.axis = '${axis.axis}' and t.expires_at > v_now
        and (t.contracts is null or p_contract = any (t.contracts)) and (t.tenants is null or p_tenant = any (t.tenants))
        and t.group_name = case when starts_with(p_metadata, '{"group":"') then split_part(p_metadata, '"', 4) else '' end;
  end if;
  return (date_part('epoch', v_now) * 1000)::bigint::text;
end $litebus$`,
  `create or replace function ${axis.fn('append_one_new')}(
  p_id uuid, p_version integer, p_contract text, p_body bytea, p_tenant text, p_metadata text, p_trace text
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
    (seq, created_at, contract_version, id, tenant, contract_name, metadata, trace, body)
  values (v_seq, v_now, p_version, p_id, p_tenant, p_contract, p_metadata, p_trace, p_body);
  
  insert into ${axis.queue} (seq, due_at, lane, group_name, tenant, contract)
  values (v_seq, v_due, null, case when starts_with(p_metadata, '{"group":"') then split_part(p_metadata, '"', 4) else '' end,
      case when null is null then nullif(p_tenant, '') end,
      case when null is null then '' else left(p_contract, 100) end);
  if v_due is null and (pg_sequence_last_value(${literal(axis.sought)}::regclass) & (1::bigint << (hashtext(p_contract) & 31))) <> 0 then
    perform pg_notify(${literal(names.channel)}, concat_ws(':', '${axis.axis}', nullif(t.group_name, '')))
    from ${names.sleeper} t where t.axis = '${axis.axis}' and t.expires_at > v_now
        and (t.contracts is null or p_contract = any (t.contracts)) and (t.tenants is null or p_tenant = any (t.tenants))
        and t.group_name = case when starts_with(p_metadata, '{"group":"') then split_part(p_metadata, '"', 4) else '' end;
  end if;
  return (date_part('epoch', v_now) * 1000)::bigint::text;
end $litebus$`,
  `create or replace function ${axis.fn('append_one_full')}(
  p_id uuid, p_version integer, p_contract text, p_body bytea, p_tenant text, p_metadata text, p_trace text, p_ordering_key text, p_lane text, p_key text, p_at bigint,
  p_after double precision, p_given boolean, p_turn boolean
) returns text
language plpgsql volatile
as $litebus$
declare
  v_now timestamptz;
  v_seq bigint;
  v_due timestamptz;
begin
  if p_turn then perform pg_advisory_xact_lock(hashtextextended('t' || p_lane, ${literal(axis.lockSeed)}::bigint)); end if;
  if p_given and not pg_try_advisory_xact_lock(uuid_hash_extended(p_id, ${literal(axis.lockSeed)}::bigint)) then return '!1'; end if;
  if p_key is not null and not pg_try_advisory_xact_lock(hashtextextended(p_key, hashtextextended(p_tenant, ${literal(axis.lockSeed)}::bigint))) then return '!1'; end if;
  if (p_given or p_key is not null) and (case when pg_try_advisory_lock(${literal(axis.lockSeed)}::bigint) then not pg_advisory_unlock(${literal(axis.lockSeed)}::bigint) else true end) then return '~'; end if;
  v_now := case when pg_current_xact_id() is not null then date_trunc('milliseconds', clock_timestamp()) end;
  v_seq := nextval(${literal(axis.sequence)}::regclass);
  insert into ${axis.message}
    (seq, created_at, contract_version, id, tenant, contract_name, metadata, trace, body, ordering_key, idempotency_key)
  values (v_seq, v_now, p_version, p_id, p_tenant, p_contract, p_metadata, p_trace, p_body, p_ordering_key, p_key)
  on conflict do nothing;
  if not found then return (date_part('epoch', v_now) * 1000)::bigint::text || ':'; end if;
  if p_at is not null then
    if (timestamptz 'epoch' + p_at * interval '1 microsecond') > v_now then v_due := (timestamptz 'epoch' + p_at * interval '1 microsecond'); end if;
  elsif p_after > 0 then
    v_due := clock_timestamp() + p_after * interval '1 millisecond';
  end if;
  insert into ${axis.queue} (seq, due_at, lane, group_name, tenant, contract)
  values (v_seq, v_due, p_lane, case when starts_with(p_metadata, '{"group":"') then split_part(p_metadata, '"', 4) else '' end,
      case when p_lane is null then nullif(p_tenant, '') end,
      case when p_lane is null then '' else left(p_contract, 100) end);
  if v_due is null and (pg_sequence_last_value(${literal(axis.sought)}::regclass) & (1::bigint << (hashtext(p_contract) & 31))) <> 0 then
    perform pg_notify(${literal(names.channel)}, concat_ws(':', '${axis.axis}', nullif(t.group_name, '')))
    from ${names.sleeper} t where t.axis = '${axis.axis}' and t.expires_at > v_now
        and (t.contracts is null or p_contract = any (t.contracts)) and (t.tenants is null or p_tenant = any (t.tenants))
        and t.group_name = case when starts_with(p_metadata, '{"group":"') then split_part(p_metadata, '"', 4) else '' end;
  end if;
  return (date_part('epoch', v_now) * 1000)::bigint::text;
end $litebus$`,
  `create or replace function ${axis.fn('append_waiting')}(p_ids uuid[], p_versions integer[], p_tenants text[], p_contracts text[], p_ordering_keys text[],
  p_keys text[], p_metadata text[], p_traces text[], p_lanes text[], p_at bigint[], p_after double precision[], p_offsets integer[],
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
    v_answer := ${axis.fn('append')}(p_ids, p_versions, p_tenants, p_contracts, p_ordering_keys, p_keys, p_metadata, p_traces, p_lanes, p_at, p_after, p_offsets, p_lengths, p_bodies, p_given, p_locks, p_waits, p_turns);
    perform set_config('lock_timeout', v_patience, true);
    return v_answer;
  exception
    when sqlstate 'LB003' then return '!' || sqlerrm;
    when lock_not_available or deadlock_detected then return '!';
  end;
end $litebus$`,
  `create or replace function ${axis.fn('append_new')}(p_ids uuid[], p_versions integer[], p_tenants text[], p_contracts text[], p_ordering_keys text[],
  p_keys text[], p_metadata text[], p_traces text[], p_lanes text[], p_at bigint[], p_after double precision[], p_offsets integer[],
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
      p_after, p_offsets, p_lengths) with ordinality
      u(id, version, tenant, contract, ordering_key, key, metadata, trace, lane, at, after, start, length, n)
  ), m as (
    insert into ${axis.message}
      (seq, created_at, contract_version, id, tenant, contract_name, ordering_key, idempotency_key, metadata, trace, body)
    select s.seq, v_now, s.version, s.id, coalesce(s.tenant, ''), s.contract, s.ordering_key, s.key, s.metadata, s.trace,
      substring(p_bodies from s.start for s.length)
    from s
    on conflict do nothing
    returning seq
  ), q as (
      insert into ${axis.queue} (seq, due_at, lane, group_name, tenant, contract) select s.seq, s.due_at, s.lane, case when starts_with(s.metadata, '{"group":"') then split_part(s.metadata, '"', 4) else '' end,
      case when s.lane is null then nullif(s.tenant, '') end,
      case when s.lane is null then '' else left(s.contract, 100) end
    from s
    ) select (select count(*) from m), (select bool_or(s.due_at is null) from s) into v_written, v_due;
    if v_written < array_length(p_ids, 1) then raise exception using errcode = 'LB002'; end if;
  exception when sqlstate 'LB002' then
    return chr(63);
  end;
  if v_due and pg_sequence_last_value(${literal(axis.sought)}::regclass) <> 0 then
    perform pg_notify(${literal(names.channel)}, concat_ws(':', '${axis.axis}', nullif(t.group_name, '')))
    from ${names.sleeper} t where t.axis = '${axis.axis}' and t.expires_at > v_now
        and (t.contracts is null or t.contracts && p_contracts)
        and (t.tenants is null or t.tenants && coalesce(array_replace(p_tenants, null, ''), array['']))
        and t.group_name in (select case when starts_with(u.metadata, '{"group":"') then split_part(u.metadata, '"', 4) else '' end from unnest(coalesce(p_metadata, '{null}')) u(metadata));
  end if;
  return (date_part('epoch', v_now) * 1000)::bigint::text;
end $litebus$`,
  `create or replace function ${axis.fn('lease_ready')}(
  p_from bigint, p_due_from bigint, p_due_limit integer, p_limit integer, p_owner text, p_lease_ms double precision,
  p_max_attempts integer, p_marks boolean, p_lanes boolean, p_lanes_if_full boolean, p_tenants text[], p_contracts text[],
  p_max_bytes bigint default null, p_group text default '', p_fair boolean default false
) returns table (o_seq text, o_attempts text, o_first_failure text, o_id text, o_created text,
  o_tenant text, o_contract text, o_version text, o_ordering_key text, o_key text, o_metadata text, o_trace text, o_body bytea)
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set enable_sort = off set plan_cache_mode = force_generic_plan
as $litebus$
#variable_conflict use_column
declare
  v_now timestamptz := clock_timestamp();
  v_xmin text := pg_snapshot_xmin(pg_current_snapshot())::text;
  v_due_from timestamptz := (timestamptz 'epoch' + p_due_from * interval '1 microsecond');
  v_unfiltered boolean := p_tenants is null and p_contracts is null;
  v_trusted integer := case when p_max_attempts > 2 then 1 else 0 end;
  v_generation bigint := nextval('${axis.generation.replaceAll("'", "''")}'::regclass);
  v_sequence bigint;
  v_suspect timestamptz;
  v_due_to timestamptz;
  v_parked bigint := 0;
  v_next timestamptz;
  v_leased bigint;
  v_lanes boolean;
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  select case when is_called then last_value else 0 end into v_sequence from ${axis.sequence};
  return query with due as materialized (
    select q.ctid as tid, q.seq from ${axis.queue} q
    where q.group_name = p_group and q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at <= v_now
      and q.lease_expires_at is null and q.losses <= v_trusted and not (q.losses > 0 and q.attempts >= p_max_attempts) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    order by q.due_at limit p_due_limit for update skip locked
  ), ready as (
    select q.ctid as tid, q.seq from ${axis.queue} q
    where (q.seq + 0) > p_from and q.group_name = p_group and q.lane is null and q.due_at is null and (q.tenant is null or not p_fair)
      and q.lease_expires_at is null and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    order by (q.seq + 0) limit p_limit - (select count(*) from due) for update skip locked
  ), locked as materialized (
    select array_agg(c.tid) filter (where (c.bytes >= p_max_bytes) is not true) as tids,
      count(*) >= p_limit or coalesce(max(c.bytes) >= p_max_bytes, false) as is_full
    from (
      select c.tid, sum(coalesce((select octet_length(m.body) from ${axis.message} m where m.seq = c.seq), 0)) over (rows between unbounded preceding and 1 preceding) as bytes
      -- In a call that reserves part of its limit for ready rows, these also come first within the byte limit.
      from (
        select d.* from due d where p_due_limit >= p_limit
        union all select r.* from ready r
        union all select d.* from due d where p_due_limit < p_limit) c
    ) c
  ), found as materialized (
    select set_config('litebus.is_full', k.is_full::text, true) as told from locked k
  ), l as (
    -- An array instead of a join, which would start a scan per row, each asking the file system for the table size.
    update ${axis.queue} q
    set lease_expires_at = v_now + p_lease_ms * interval '1 millisecond', owner = p_owner,
      generation = v_generation, attempts = q.attempts + 1
    where q.ctid = any ((select k.tids from locked k)::tid[])
    returning q.seq, q.attempts, q.first_failure_at, q.due_at
  )
  select l.seq::text, l.attempts::text || coalesce(':' || (date_part('epoch', l.due_at) * 1000000)::bigint::text, ''),
    (date_part('epoch', l.first_failure_at) * 1000)::bigint::text, m.id::text,
    (date_part('epoch', m.created_at) * 1000)::bigint::text, nullif(m.tenant, ''), m.contract_name,
    m.contract_version::text, m.ordering_key, m.idempotency_key, m.metadata, m.trace, m.body
  from (select l.* from l order by l.due_at, l.seq) l
    cross join lateral (select m.* from ${axis.message} m where m.seq = l.seq offset 0) m
  where (select f.told from found f) is not null;
  get diagnostics v_leased = row_count;
  -- Spares the caller a second statement when no row has an ordering key.
  if p_lanes and (p_lanes_if_full or v_leased < p_limit) then
    perform from ${axis.queue} q where q.lane > (case when p_group = '' then '' else '@' || p_group || '|' end) and q.lane < (case when p_group = '' then '' else '@' || p_group || '|' end) || ':' order by q.lane limit 1;
    v_lanes := found;
  end if;

  -- Search for suspects only up to the first ordinary due row: an outage can leave a million due rows.
  select q.due_at into v_due_to from ${axis.queue} q
  where q.group_name = p_group and q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at <= v_now
    and q.lease_expires_at is null and q.losses <= v_trusted and not (q.losses > 0 and q.attempts >= p_max_attempts) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
  order by q.due_at limit 1;
  select q.due_at into v_suspect from ${axis.queue} q
  where q.group_name = p_group and q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at <= v_now
    and q.due_at < coalesce(v_due_to, 'infinity') and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    and q.lease_expires_at is null and (q.losses > v_trusted or (q.losses > 0 and q.attempts >= p_max_attempts))
  order by q.due_at limit 1;
  if v_suspect is not null then
    with x as (
      delete from ${axis.queue} q where q.seq = any (array(select q.seq from ${axis.queue} q
        where q.group_name = p_group and q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at <= v_now
    and q.due_at < coalesce(v_due_to, 'infinity') and q.due_at >= v_suspect
          and q.lease_expires_at is null and (q.losses > 0 and q.attempts >= p_max_attempts) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
        order by q.due_at limit 1000 for update skip locked))
      returning q.seq, q.lane, q.attempts, q.first_failure_at, q.failures
    ), i as (
      insert into ${axis.dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
      select x.seq, v_now, x.attempts, true, x.lane, 'UNKNOWN', 'LEASE_EXPIRED', coalesce(x.first_failure_at, v_now),
        coalesce(x.failures, '[]')
      from x
    ) select count(*) into v_parked from x;
    select q.due_at into v_suspect from ${axis.queue} q
  where q.group_name = p_group and q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at <= v_now
    and q.due_at < coalesce(v_due_to, 'infinity') and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    and q.lease_expires_at is null and (q.losses > v_trusted or (q.losses > 0 and q.attempts >= p_max_attempts))
  order by q.due_at limit 1;
  end if;
  select q.due_at into v_next from ${axis.queue} q
  where q.group_name = p_group and q.lane is null and q.due_at is not null and q.due_at > v_now and q.due_at < 'infinity' order by q.due_at limit 1;
  o_metadata := json_build_object(
    'generation', v_generation, 'sequence', v_sequence, 'parked', v_parked, 'now', (date_part('epoch', v_now) * 1000000)::bigint,
    'suspect', (date_part('epoch', v_suspect) * 1000000)::bigint, 'dueTo', (date_part('epoch', v_due_to) * 1000000)::bigint, 'nextDue', (date_part('epoch', v_next) * 1000000)::bigint,
    'xmin', v_xmin, 'lanes', v_lanes, 'full', current_setting('litebus.is_full')::boolean,
    'xid', case when p_marks then pg_current_xact_id() else pg_current_xact_id_if_assigned() end::text)::text;
  return next;
end $litebus$`,
  `create or replace function ${axis.fn('lease_lanes')}(
  p_cursor text, p_keys integer, p_per_key integer, p_limit integer, p_owner text, p_lease_ms double precision,
  p_max_attempts integer, p_policy text, p_busy text[], p_tenants text[], p_contracts text[],
  p_max_bytes bigint default null, p_group text default '', p_fair boolean default false,
  p_until text default ':', p_by_contract boolean default false
) returns table (o_seq text, o_attempts text, o_first_failure text, o_id text, o_created text,
  o_tenant text, o_contract text, o_version text, o_ordering_key text, o_key text, o_metadata text, o_trace text, o_body bytea)
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set plan_cache_mode = force_generic_plan
as $litebus$
#variable_conflict use_column
declare
  v_now timestamptz := clock_timestamp();
  v_xmin bigint := pg_snapshot_xmin(pg_current_snapshot())::text::bigint;
  v_unfiltered boolean := p_tenants is null and p_contracts is null;
  v_trusted integer := case when p_max_attempts > 2 then 1 else 0 end;
  v_gone text[];
  v_letters boolean;
  v_generation bigint;
  v_lanes text[];
  v_park text[];
  v_exhausted bigint[];
  v_suspects text[];
  v_lost text[];
  v_lane text;
  v_seq bigint;
  v_ended bigint := 0;
  v_empty text[];
  v_last text;
  v_walked integer;
  v_heads integer;
  v_foreign boolean;
  v_parked bigint := 0;
  v_count bigint;
  v_next timestamptz;
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  select p_policy <> 'skip' and exists (
    select 1 from ${axis.dead} d where d.lane is not null and d.blocks) into v_letters;
  v_gone := array(select o.owner from ${names.owner} o where o.server_started_at = pg_postmaster_start_time() group by o.owner
    having max(coalesce(o.missed_at + o.timeout, 'infinity')) <= clock_timestamp());
  if not p_by_contract then
  with recursive k(lane, from_seq, seq, due_at, lease_expires_at, owner, losses, attempts, heads, n, is_last) as (
    select p_cursor collate "C", 0::bigint, 0::bigint, null::timestamptz, null::timestamptz,
      null::text collate "C", 0, 0, 1::bigint, 0::bigint, true
    union all
    select coalesce(g.lane, t.lane), t.from_seq, g.seq, g.due_at, g.lease_expires_at, g.owner, g.losses, g.attempts,
      coalesce(g.heads, 1), k.n + coalesce(g.heads, 1), coalesce(g.is_last, true)
    from k left join lateral (
      select t.lane, t.safe_from as from_seq from ${axis.lane} t where t.lane > k.lane and t.lane < p_until
      order by t.lane limit 1
    ) t on true left join lateral (
      select h.*, count(*) over () as heads, h.lane = max(h.lane) over () as is_last from (
        select distinct on (q.lane) q.* from (
          select q.lane, q.seq, q.due_at, q.lease_expires_at, q.owner, q.losses, q.attempts
          from ${axis.queue} q where q.lane > k.lane and q.lane < coalesce(t.lane, p_until)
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
      v_letters and exists (select 1 from ${axis.dead} d where d.lane = k.lane and d.blocks offset 0) as stopped
    from k left join lateral (
      select q.seq, q.due_at, q.lease_expires_at, q.owner, q.losses, q.attempts from ${axis.queue} q
      where k.seq is null and (q.lane, q.seq) >= (k.lane, k.from_seq) and q.lane <= k.lane order by q.lane, q.seq limit 1
    ) r on true
    where k.n > 0
  ), c as materialized (
    select h.*, h.wanted and not h.stopped and h.lease_expires_at is null as waits
    from (select h.*, h.seq is not null and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = h.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0)) as wanted from h offset 0) h
  )
  select count(*), count(c.seq), max(c.lane), array_agg(c.lane) filter (where c.seq is null),
    array_agg(c.lane order by c.lane) filter (where c.waits and c.losses <= v_trusted and not (c.losses > 0 and c.attempts >= p_max_attempts)
      and (c.due_at is null or c.due_at <= v_now)),
    array_agg(c.lane) filter (where c.wanted and c.stopped),
    array_agg(c.seq) filter (where c.waits and (c.losses > 0 and c.attempts >= p_max_attempts)),
    array_agg(c.lane) filter (where c.waits and c.losses > v_trusted and not (c.losses > 0 and c.attempts >= p_max_attempts)
      and (c.due_at is null or c.due_at <= v_now)
      -- A requeued suspect waits while later rows of its lane are leased.
      and not exists (select 1 from (
        select q.lease_expires_at from ${axis.queue} q where (q.lane, q.seq) >= (c.lane, c.seq + 1) and q.lane <= c.lane
        order by q.lane, q.seq limit p_per_key + 1) q where q.lease_expires_at > v_now)),
    array_agg(c.lane) filter (where c.wanted and c.lease_expires_at <= case when c.owner = any (v_gone) then 'infinity' else v_now end), bool_or(c.seq is not null and not c.wanted)
  into v_walked, v_heads, v_last, v_empty, v_lanes, v_park, v_exhausted, v_suspects, v_lost, v_foreign from c;
  else
  with recursive s(contract, lane, n) as (
    select left(u.name, 100) collate "C", p_cursor collate "C", 0 from unnest(p_contracts || ''::text) u(name)
    union all
    select s.contract, q.lane, s.n + 1 from s cross join lateral (
      select q.lane from ${axis.queue} q
      where q.contract = s.contract and q.lane || '' > s.lane and q.lane || '' < p_until order by q.lane || '' limit 1) q
    where s.n < p_keys
  ), k(lane, from_seq, seq, due_at, lease_expires_at, owner, losses, attempts, n) as materialized (
    select s.lane, coalesce((select t.safe_from from ${axis.lane} t where t.lane = s.lane), 0),
      null::bigint, null::timestamptz, null::timestamptz, null::text, null::integer, null::integer, 1
    from (select distinct s.lane from s where s.n > 0 order by s.lane limit p_keys) s
  ), h as (
    select k.lane, coalesce(k.seq, r.seq) as seq, coalesce(k.due_at, r.due_at) as due_at,
      coalesce(k.lease_expires_at, r.lease_expires_at) as lease_expires_at, coalesce(k.owner, r.owner) as owner,
      coalesce(k.losses, r.losses) as losses,
      coalesce(k.attempts, r.attempts) as attempts,
      v_letters and exists (select 1 from ${axis.dead} d where d.lane = k.lane and d.blocks offset 0) as stopped
    from k left join lateral (
      select q.seq, q.due_at, q.lease_expires_at, q.owner, q.losses, q.attempts from ${axis.queue} q
      where k.seq is null and (q.lane, q.seq) >= (k.lane, k.from_seq) and q.lane <= k.lane order by q.lane, q.seq limit 1
    ) r on true
    where k.n > 0
  ), c as materialized (
    select h.*, h.wanted and not h.stopped and h.lease_expires_at is null as waits
    from (select h.*, h.seq is not null and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = h.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0)) as wanted from h offset 0) h
  )
  select count(*), count(c.seq), max(c.lane), array_agg(c.lane) filter (where c.seq is null),
    array_agg(c.lane order by c.lane) filter (where c.waits and c.losses <= v_trusted and not (c.losses > 0 and c.attempts >= p_max_attempts)
      and (c.due_at is null or c.due_at <= v_now)),
    array_agg(c.lane) filter (where c.wanted and c.stopped),
    array_agg(c.seq) filter (where c.waits and (c.losses > 0 and c.attempts >= p_max_attempts)),
    array_agg(c.lane) filter (where c.waits and c.losses > v_trusted and not (c.losses > 0 and c.attempts >= p_max_attempts)
      and (c.due_at is null or c.due_at <= v_now)
      -- A requeued suspect waits while later rows of its lane are leased.
      and not exists (select 1 from (
        select q.lease_expires_at from ${axis.queue} q where (q.lane, q.seq) >= (c.lane, c.seq + 1) and q.lane <= c.lane
        order by q.lane, q.seq limit p_per_key + 1) q where q.lease_expires_at > v_now)),
    array_agg(c.lane) filter (where c.wanted and c.lease_expires_at <= case when c.owner = any (v_gone) then 'infinity' else v_now end), bool_or(c.seq is not null and not c.wanted)
  into v_walked, v_heads, v_last, v_empty, v_lanes, v_park, v_exhausted, v_suspects, v_lost, v_foreign from c;
  end if;
  if v_lost is not null then
    v_gone := '{}';
  if pg_try_advisory_xact_lock_shared(${String(names.inbox.laneLockClass)}, -1) then
    v_gone := array(select o.owner from ${names.owner} o where o.server_started_at = pg_postmaster_start_time() group by o.owner
    having max(coalesce(o.missed_at + o.timeout, 'infinity')) <= clock_timestamp());
  end if;
    -- A row that runs again must be followed by all later rows of its run. So rows are fenced from the last one
    -- backwards, up to the first that its owner has renewed or is settling.
    foreach v_lane in array v_lost loop
      for v_seq in
        select r.seq from (
          select q.seq, q.lease_expires_at from ${axis.queue} q where (q.lane, q.seq) >= (v_lane, 0) and q.lane <= v_lane
          order by q.lane, q.seq limit greatest(p_per_key, 1000)) r
        where r.lease_expires_at is not null order by r.seq desc
      loop
        update ${axis.queue} q set owner = null, generation = null, lease_expires_at = null, losses = q.losses + (q.lease_expires_at is not null)::integer,
      first_failure_at = case when q.lease_expires_at is null then q.first_failure_at
        else coalesce(q.first_failure_at, v_now) end,
      failures = case when q.lease_expires_at is null then q.failures else case when jsonb_array_length(coalesce(q.failures, '[]')) >= 20
      then q.failures - 0 else coalesce(q.failures, '[]') end || jsonb_build_object('n', q.attempts, 'c', 'UNKNOWN', 'k', 'LEASE_EXPIRED',
      't', (date_part('epoch', v_now) * 1000)::bigint) end
        where q.seq = (select q.seq from ${axis.queue} q where q.seq = v_seq and q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end for update skip locked);
        exit when not found;
        v_ended := v_ended + 1;
      end loop;
    end loop;
    -- An update gave the transaction its id, so it must not lease as well; see pending_xid below.
    if v_ended > 0 then v_lanes := null; end if;
  end if;

  select array_agg(u.lane order by u.n) into v_lanes from unnest(v_lanes) with ordinality u(lane, n)
  where pg_try_advisory_xact_lock(${String(axis.laneLockClass)}, hashtext(u.lane) & 1023);

  if v_lanes is not null then
    -- Rows are looked up again by ctid, for which there is no bad plan. A row that was updated meanwhile has a new ctid.
    return query with w as (
      -- Read each lane again: the walk ran before the mutex, and a row requeued since then precedes its position.
      select u.n, u.lane, t.lane is not null as marked, t.run_from, t.run_to, t.generation, q.*,
        u.lane in (select b.lane from unnest(p_busy) b(lane)) as asked
      from unnest(v_lanes) with ordinality u(lane, n)
      left join lateral (select t.* from ${axis.lane} t where t.lane = u.lane offset 0) t on true
      cross join lateral (
        select array_agg(r.seq) as seqs, array_agg(r.tid) as tids, min(r.seq) as first, max(r.seq) as last,
          min(r.seq) filter (where not r.ok) as stop,
          (array_agg(r.tried))[1] as tried, bool_or(r.held) as held, count(*) > p_per_key as partial
        from (
          select q.seq, q.ctid as tid, q.attempts > 0 as tried, coalesce(q.lease_expires_at > v_now, false) as held,
            (q.due_at is null or q.due_at <= v_now) and q.lease_expires_at is null and q.losses <= v_trusted and not (q.losses > 0 and q.attempts >= p_max_attempts)
              and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0)) as ok
          from ${axis.queue} q where (q.lane, q.seq) >= (u.lane, coalesce(t.safe_from, 0)) and q.lane <= u.lane
          order by q.lane, q.seq limit p_per_key + 1
        ) r
      ) q
      -- Within this snapshot, a permanently failed message is either still leased or already a dead letter.
      where p_policy = 'skip' or not (select exists (select 1 from ${axis.dead} d where d.lane is not null and d.blocks))
        or not exists (select 1 from ${axis.dead} d where d.lane = u.lane and d.blocks offset 0)
    ), candidate as materialized (
      select w.n, w.lane, w.marked or w.partial or w.asked as marks, r.seq, r.tid
      from w cross join lateral unnest(w.seqs, w.tids) with ordinality r(seq, tid, place)
      -- Lease a retried head alone: if it failed again, the rows behind it would have to be released.
      where r.place <= case when w.tried then 1 else p_per_key end and r.seq < coalesce(w.stop, r.seq + 1)
        and not case
          when w.held or w.stop = w.first then true
          when not w.partial or (w.marked and w.last >= w.run_to) then false
          when w.marked then exists (
            select 1 from ${axis.queue} q
            where (q.lane, q.seq) >= (w.lane, w.run_from) and q.lane <= w.lane and (q.lane, q.seq) <= (w.lane, w.run_to)
              and q.generation = w.generation and q.lease_expires_at > v_now offset 0)
          else exists (
            select 1 from ${axis.queue} q where (q.lane, q.seq) >= (w.lane, 0) and q.lane <= w.lane and q.lease_expires_at > v_now offset 0)
        end
      order by w.n, r.seq limit p_limit
    ), pick as materialized (
      select c.* from (
        select c.*, sum(coalesce((select octet_length(m.body) from ${axis.message} m where m.seq = c.seq), 0)) over (order by c.n, c.seq rows between unbounded preceding and 1 preceding) as bytes
        from candidate c) c
      where (c.bytes >= p_max_bytes) is not true
    ), locked as materialized (
      select q.ctid as tid from ${axis.queue} q
      where q.ctid = any (array(select pick.tid from pick))
        and q.lease_expires_at is null and q.losses <= v_trusted and (q.due_at is null or q.due_at <= v_now)
      for update skip locked
    ), cut as materialized (
      -- If rows locked by others used up a limit, later lanes may have work: record where the search continues.
      select p.n, min(p.seq) as seq, case when (select count(*) from pick) = p_limit
          or (select count(*) from pick) < (select count(*) from candidate)
        then set_config('litebus.filled_by', (select max(f.lane collate "C") from pick f), true) end
      from pick p where p.tid not in (select l.tid from locked l)
      group by p.n
    ), run as materialized (
      select p.* from pick p where not exists (select 1 from cut c where c.n = p.n and c.seq <= p.seq)
    ), g as materialized (
      select nextval('${axis.generation.replaceAll("'", "''")}'::regclass) as generation where exists (select 1 from run)
    ), l as (
      update ${axis.queue} q
      set lease_expires_at = v_now + p_lease_ms * interval '1 millisecond', owner = p_owner,
        generation = (select g.generation from g), attempts = q.attempts + 1
      from run r where q.ctid = r.tid
      returning r.n, q.seq, q.attempts, q.first_failure_at
    ), mark as (
      insert into ${axis.lane} as t
        (lane, generation, run_from, run_to, safe_from, pending_from, pending_xid, used_at)
      select r.lane, (select g.generation from g), min(r.seq), max(r.seq), 0, max(r.seq) + 1,
        pg_current_xact_id()::text::bigint, v_now
      from run r where r.marks
      group by r.lane
      on conflict (lane) do update set generation = excluded.generation, run_from = excluded.run_from,
        run_to = excluded.run_to,
        safe_from = case when t.pending_xid <= v_xmin then least(t.pending_from, excluded.run_from)
          else t.safe_from end,
        pending_from = case when t.pending_xid > v_xmin then t.pending_from else excluded.pending_from end,
        pending_xid = case when t.pending_xid > v_xmin then t.pending_xid else excluded.pending_xid end,
        used_at = excluded.used_at
    )
    select l.seq::text, l.attempts::text,
    (date_part('epoch', l.first_failure_at) * 1000)::bigint::text, m.id::text,
    (date_part('epoch', m.created_at) * 1000)::bigint::text, nullif(m.tenant, ''), m.contract_name,
    m.contract_version::text, m.ordering_key, m.idempotency_key, m.metadata, m.trace, m.body
    from l cross join lateral (select m.* from ${axis.message} m where m.seq = l.seq offset 0) m
    order by l.n, l.seq;
    if found then v_generation := currval('${axis.generation.replaceAll("'", "''")}'::regclass); end if;
  end if;
  -- Dead-lettering comes last, and the leasing statement calls nextval itself: the id of this transaction must be
  -- assigned after the snapshot of that statement, see pending_xid.
  if v_exhausted is not null then
    with x as (
      delete from ${axis.queue} q where q.seq = any (array(select q.seq from ${axis.queue} q where q.seq = any (v_exhausted)
          and q.lease_expires_at is null and (q.losses > 0 and q.attempts >= p_max_attempts)
        order by q.seq for update skip locked))
      returning q.seq, q.lane, q.attempts, q.first_failure_at, q.failures
    ), i as (
      insert into ${axis.dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
      select x.seq, v_now, x.attempts, true, x.lane, 'UNKNOWN', 'LEASE_EXPIRED', coalesce(x.first_failure_at, v_now),
        coalesce(x.failures, '[]')
      from x
    ) select count(*) into v_parked from x;
  end if;
  if p_policy = 'park' and v_park is not null then
    select array_agg(u.lane) into v_park from unnest(v_park) u(lane) where pg_try_advisory_xact_lock(${String(axis.laneLockClass)}, hashtext(u.lane) & 1023);
    with x as (
      delete from ${axis.queue} q where q.seq = any (array(
        select q.seq from unnest(v_park) u(lane) cross join lateral (
          select q.seq from ${axis.queue} q
          where (q.lane, q.seq) >= (u.lane, 0) and q.lane <= u.lane and (q.lease_expires_at is null or q.lease_expires_at <= v_now) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
            and exists (select 1 from ${axis.dead} d where d.lane = u.lane and d.blocks offset 0)
          order by q.lane, q.seq limit 1000 for update skip locked) q))
      returning q.seq, q.lane, q.attempts, q.first_failure_at, q.failures
    ), i as (
      insert into ${axis.dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
      select x.seq, v_now, x.attempts, false, x.lane, 'UNKNOWN', 'KEY_PARKED',
        coalesce(x.first_failure_at, v_now), case when jsonb_array_length(coalesce(x.failures, '[]')) >= 20
      then x.failures - 0 else coalesce(x.failures, '[]') end || jsonb_build_object('n', x.attempts, 'c', 'UNKNOWN', 'k', 'KEY_PARKED',
      't', (date_part('epoch', v_now) * 1000)::bigint)
      from x
    ) select count(*) into v_count from x;
    v_parked := v_parked + v_count;
  end if;
  if v_empty is not null then
    -- Deleting the row of a lane is always safe: the lane is then read from its start.
    delete from ${axis.lane} t where t.lane = any (array(
      select t.lane from ${axis.lane} t
      where t.lane = any (v_empty) and t.used_at < v_now - interval '300000 milliseconds'
      order by t.lane for update skip locked));
  end if;
  select q.due_at into v_next from ${axis.queue} q
  where q.group_name = p_group and (lane is null) is false and q.due_at is not null and q.due_at > v_now and q.due_at < 'infinity' order by q.due_at limit 1;
  o_metadata := json_build_object(
    'generation', v_generation, 'now', (date_part('epoch', v_now) * 1000000)::bigint, 'nextDue', (date_part('epoch', v_next) * 1000000)::bigint,
    'ended', v_ended, 'walked', v_walked, 'heads', v_heads, 'last', v_last, 'parked', v_parked,
    'foreign', v_foreign, 'open', case when p_fair then v_lanes end,
    'suspects', v_suspects, 'filledBy', nullif(current_setting('litebus.filled_by', true), ''))::text;
  return next;
end $litebus$`,
  `create or replace function ${axis.fn('lease_shares')}(
  p_cursor text, p_limit integer, p_owner text, p_lease_ms double precision, p_tenants text[], p_contracts text[],
  p_max_bytes bigint, p_group text
) returns table (o_seq text, o_attempts text, o_first_failure text, o_id text, o_created text,
  o_tenant text, o_contract text, o_version text, o_ordering_key text, o_key text, o_metadata text, o_trace text, o_body bytea)
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off set plan_cache_mode = force_generic_plan
as $litebus$
#variable_conflict use_column
declare
  v_now timestamptz := clock_timestamp();
  v_unfiltered boolean := p_contracts is null;
  v_generation bigint := nextval(${literal(axis.generation)}::regclass);
  v_gone text[];
  v_tenants text[] := '{}';
  v_rows tid[];
  v_lost tid[];
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  v_gone := '{}';
  if pg_try_advisory_xact_lock_shared(${String(names.inbox.laneLockClass)}, -1) then
    v_gone := array(select o.owner from ${names.owner} o where o.server_started_at = pg_postmaster_start_time() group by o.owner
    having max(coalesce(o.missed_at + o.timeout, 'infinity')) <= clock_timestamp());
  end if;
  if p_tenants is null then
    v_tenants := array(
    with recursive t(tenant, n) as (
      select p_cursor collate "C", cardinality(v_tenants)
      union all
      select q.tenant, t.n + 1 from t cross join lateral (
        select q.tenant from ${axis.queue} q where q.tenant > t.tenant and true and q.group_name = p_group and q.due_at is null and (q.lease_expires_at is null or q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end)
        and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
        order by q.tenant limit 1) q
      where t.n < p_limit
    ) select t.tenant from t offset 1);
    v_tenants := v_tenants || array(
    with recursive t(tenant, n) as (
      select ''::text collate "C", cardinality(v_tenants)
      union all
      select q.tenant, t.n + 1 from t cross join lateral (
        select q.tenant from ${axis.queue} q where q.tenant > t.tenant and q.tenant <= p_cursor and q.group_name = p_group and q.due_at is null and (q.lease_expires_at is null or q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end)
        and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
        order by q.tenant limit 1) q
      where t.n < p_limit
    ) select t.tenant from t offset 1);
  else
    v_tenants := array(
      select u.tenant from (select distinct unnest(p_tenants) collate "C" as tenant) u
      where exists (select from ${axis.queue} q where q.tenant = u.tenant and q.group_name = p_group and q.due_at is null and (q.lease_expires_at is null or q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end)
        and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0)) offset 0)
      order by u.tenant <= p_cursor, u.tenant limit p_limit);
  end if;
  select array_agg(c.tid order by c.round, c.n) filter (where not c.is_lost and (c.bytes >= p_max_bytes) is not true),
    array_agg(c.tid) filter (where c.is_lost)
  into v_rows, v_lost from (
    select r.*, u.n, sum(coalesce((select octet_length(m.body) from ${axis.message} m where m.seq = r.seq), 0)) over (order by r.round, u.n rows between unbounded preceding and 1 preceding) as bytes
    from unnest(v_tenants) with ordinality u(tenant, n) cross join lateral (
      select r.*, row_number() over () as round from (
        select q.ctid as tid, q.seq, q.lease_expires_at is not null as is_lost from ${axis.queue} q
        where q.tenant = u.tenant and q.group_name = p_group and q.due_at is null and (q.lease_expires_at is null or q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end)
        and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
        order by (q.seq + 0) limit p_limit / greatest(cardinality(v_tenants), 1) for update skip locked) r) r
  ) c;
  if v_lost is not null then
    update ${axis.queue} q set due_at = clock_timestamp(), lease_expires_at = null, losses = q.losses + (q.lease_expires_at is not null)::integer,
      first_failure_at = case when q.lease_expires_at is null then q.first_failure_at
        else coalesce(q.first_failure_at, v_now) end,
      failures = case when q.lease_expires_at is null then q.failures else case when jsonb_array_length(coalesce(q.failures, '[]')) >= 20
      then q.failures - 0 else coalesce(q.failures, '[]') end || jsonb_build_object('n', q.attempts, 'c', 'UNKNOWN', 'k', 'LEASE_EXPIRED',
      't', (date_part('epoch', v_now) * 1000)::bigint) end where q.ctid = any (v_lost);
  end if;
  return query with l as (
    update ${axis.queue} q
    set lease_expires_at = v_now + p_lease_ms * interval '1 millisecond', owner = p_owner,
      generation = v_generation, attempts = q.attempts + 1
    where q.ctid = any (v_rows)
    returning q.seq, q.tenant, q.attempts, q.first_failure_at
  )
  select l.seq::text, l.attempts::text,
    (date_part('epoch', l.first_failure_at) * 1000)::bigint::text, m.id::text,
    (date_part('epoch', m.created_at) * 1000)::bigint::text, nullif(m.tenant, ''), m.contract_name,
    m.contract_version::text, m.ordering_key, m.idempotency_key, m.metadata, m.trace, m.body
  from (select l.* from l order by row_number() over (partition by l.tenant order by l.seq), l.tenant <= p_cursor, l.tenant) l
    cross join lateral (select m.* from ${axis.message} m where m.seq = l.seq offset 0) m;
  o_metadata := json_build_object('generation', v_generation, 'last', v_tenants[cardinality(v_tenants)],
    'full', v_rows is not null or v_lost is not null or cardinality(v_tenants) = p_limit)::text;
  return next;
end $litebus$`,
  `create or replace function ${axis.fn('lease_suspect')}(
  p_due_from bigint, p_lanes text[], p_owner text, p_lease_ms double precision, p_max_attempts integer,
  p_policy text, p_tenants text[], p_contracts text[], p_group text default ''
) returns table (o_seq text, o_attempts text, o_first_failure text, o_id text, o_created text,
  o_tenant text, o_contract text, o_version text, o_ordering_key text, o_key text, o_metadata text, o_trace text, o_body bytea)
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off
as $litebus$
#variable_conflict use_column
declare
  v_now timestamptz := clock_timestamp();
  v_unfiltered boolean := p_tenants is null and p_contracts is null;
  v_trusted integer := case when p_max_attempts > 2 then 1 else 0 end;
  v_generation bigint := nextval('${axis.generation.replaceAll("'", "''")}'::regclass);
  v_seq bigint;
  v_head bigint;
  v_lane text;
  v_tried integer := 0;
  v_goes_on boolean := false;
  v_more boolean := false;
begin
  if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;
  foreach v_lane in array coalesce(p_lanes, '{}') loop
    v_tried := v_tried + 1;
    continue when not pg_try_advisory_xact_lock(
      ${String(axis.laneLockClass)}, hashtext(v_lane) & 1023);
    -- Read head, leases and blocking dead letters in one snapshot: with two, a row settled in between is in neither.
    select q.seq into v_head from ${axis.queue} q
    where (q.lane, q.seq) >= (v_lane, 0) and q.lane <= v_lane
      and (p_policy = 'skip' or not exists (select 1 from ${axis.dead} d where d.lane = v_lane and d.blocks))
      and not case when exists (select 1 from ${axis.lane} t where t.lane = v_lane) then exists (
        select 1 from ${axis.lane} t cross join lateral (
          select 1 from ${axis.queue} q
          where (q.lane, q.seq) >= (t.lane, t.run_from) and q.lane <= t.lane and (q.lane, q.seq) <= (t.lane, t.run_to)
            and q.generation = t.generation and q.lease_expires_at > v_now offset 0) q
        where t.lane = v_lane)
      else exists (
        select 1 from ${axis.queue} q where (q.lane, q.seq) >= (v_lane, 0) and q.lane <= v_lane and q.lease_expires_at > v_now)
      end
    order by q.lane, q.seq limit 1;
    select q.seq into v_seq from ${axis.queue} q
    where q.seq = v_head
      and (q.lease_expires_at is null and q.losses > v_trusted and not (q.losses > 0 and q.attempts >= p_max_attempts)) and (q.due_at is null or q.due_at <= v_now)
      and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    for update skip locked;
    exit when v_seq is not null;
  end loop;
  if v_seq is not null then
    select (q.lease_expires_at is null and q.losses > v_trusted and not (q.losses > 0 and q.attempts >= p_max_attempts)) into v_goes_on from ${axis.queue} q
    where (q.lane, q.seq) >= (v_lane, v_seq + 1) and q.lane <= v_lane order by q.lane, q.seq limit 1;
    v_goes_on := coalesce(v_goes_on, false);
  end if;
  update ${axis.lane} t set generation = v_generation, run_from = v_seq, run_to = v_seq, used_at = v_now
  where v_seq is not null and t.lane = v_lane;
  v_more := v_goes_on or v_tried < coalesce(cardinality(p_lanes), 0);
  if v_seq is null then
    select q.seq into v_seq from ${axis.queue} q where q.group_name = p_group and q.lane is null and q.due_at is not null and q.due_at >= (timestamptz 'epoch' + p_due_from * interval '1 microsecond') and q.due_at <= v_now
      and (q.lease_expires_at is null and q.losses > v_trusted and not (q.losses > 0 and q.attempts >= p_max_attempts)) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0)) order by q.due_at limit 1 for update skip locked;
  end if;
  if v_seq is not null and not v_more then
    select true into v_more from ${axis.queue} q where q.group_name = p_group and q.lane is null and q.due_at is not null and q.due_at >= (timestamptz 'epoch' + p_due_from * interval '1 microsecond') and q.due_at <= v_now
      and (q.lease_expires_at is null and q.losses > v_trusted and not (q.losses > 0 and q.attempts >= p_max_attempts)) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0)) and q.seq <> v_seq order by q.due_at limit 1;
  end if;
  return query with l as (
    update ${axis.queue} q
    set lease_expires_at = v_now + p_lease_ms * interval '1 millisecond', owner = p_owner, generation = v_generation,
      attempts = q.attempts + 1
    where q.seq = v_seq
    returning q.seq, q.attempts, q.first_failure_at
  ) select l.seq::text, l.attempts::text,
    (date_part('epoch', l.first_failure_at) * 1000)::bigint::text, m.id::text,
    (date_part('epoch', m.created_at) * 1000)::bigint::text, nullif(m.tenant, ''), m.contract_name,
    m.contract_version::text, m.ordering_key, m.idempotency_key, m.metadata, m.trace, m.body from l join ${axis.message} m on m.seq = l.seq;
  o_metadata := json_build_object('generation', v_generation, 'moreSuspects', coalesce(v_more, false),
    'laneGoesOn', v_goes_on)::text;
  return next;
end $litebus$`,
  `create or replace function ${axis.fn('sweep')}(
  p_from bigint, p_start bigint, p_to bigint, p_due_from bigint, p_due_to bigint, p_tenants text[], p_contracts text[],
  p_group text default '', p_fair boolean default false
) returns text
language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB' set enable_hashjoin = off
as $litebus$
#variable_conflict use_column
declare
  v_now timestamptz := clock_timestamp();
  v_xmin text := pg_snapshot_xmin(pg_current_snapshot())::text;
  v_due_from timestamptz := (timestamptz 'epoch' + p_due_from * interval '1 microsecond');
  v_due_to timestamptz := (timestamptz 'epoch' + p_due_to * interval '1 microsecond');
  v_unfiltered boolean := p_tenants is null and p_contracts is null;
  v_gone text[];
  v_to bigint := p_to;
  v_reach timestamptz;
  v_low bigint;
  v_due_low timestamptz;
  v_ready bigint;
  v_due bigint;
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
  v_gone := '{}';
  if pg_try_advisory_xact_lock_shared(${String(names.inbox.laneLockClass)}, -1) then
    v_gone := array(select o.owner from ${names.owner} o where o.server_started_at = pg_postmaster_start_time() group by o.owner
    having max(coalesce(o.missed_at + o.timeout, 'infinity')) <= clock_timestamp());
  end if;
  -- No scan has run yet. Sweep the rows that the first scan will skip: this process may exit before its next sweep.
  if p_to = 0 then
    select q.seq - 1 into v_to from ${axis.queue} q
    where q.group_name = p_group and q.lane is null and q.due_at is null and (q.tenant is null or not p_fair) and q.lease_expires_at is null and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    order by (q.seq + 0) limit 1;
    if v_to is null then select last_value into v_to from ${axis.sequence}; end if;
  end if;
  update ${axis.queue} q set due_at = clock_timestamp(), lease_expires_at = null, losses = q.losses + (q.lease_expires_at is not null)::integer,
      first_failure_at = case when q.lease_expires_at is null then q.first_failure_at
        else coalesce(q.first_failure_at, v_now) end,
      failures = case when q.lease_expires_at is null then q.failures else case when jsonb_array_length(coalesce(q.failures, '[]')) >= 20
      then q.failures - 0 else coalesce(q.failures, '[]') end || jsonb_build_object('n', q.attempts, 'c', 'UNKNOWN', 'k', 'LEASE_EXPIRED',
      't', (date_part('epoch', v_now) * 1000)::bigint) end
  where q.seq = any (array(
    select q.seq from ${axis.queue} q
    where (q.seq + 0) > p_from and (q.seq + 0) <= v_to and q.group_name = p_group and q.lane is null and q.due_at is null and (q.tenant is null or not p_fair)
      and ((q.lease_expires_at is null and q.seq <= p_start) or q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    order by (q.seq + 0) limit 1000 for update skip locked));
  get diagnostics v_ready = row_count;
  select q.due_at into v_reach from ${axis.queue} q
  where q.group_name = p_group and q.lane is null and q.due_at is not null and q.due_at >= v_due_to and q.due_at <= v_now
    and q.lease_expires_at is null and q.losses = 0 and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
  order by q.due_at limit 1;
  update ${axis.queue} q set due_at = clock_timestamp(), lease_expires_at = null, losses = q.losses + (q.lease_expires_at is not null)::integer,
      first_failure_at = case when q.lease_expires_at is null then q.first_failure_at
        else coalesce(q.first_failure_at, v_now) end,
      failures = case when q.lease_expires_at is null then q.failures else case when jsonb_array_length(coalesce(q.failures, '[]')) >= 20
      then q.failures - 0 else coalesce(q.failures, '[]') end || jsonb_build_object('n', q.attempts, 'c', 'UNKNOWN', 'k', 'LEASE_EXPIRED',
      't', (date_part('epoch', v_now) * 1000)::bigint) end
  where q.seq = any (array(
    select q.seq from ${axis.queue} q
    where q.group_name = p_group and q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at <= v_now and q.due_at < coalesce(v_reach, 'infinity')
      and ((q.lease_expires_at is null and q.due_at < v_due_to) or q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    order by q.due_at limit 1000 for update skip locked));
  get diagnostics v_due = row_count;
  select q.seq into v_low from ${axis.queue} q
  where (q.seq + 0) > p_from and (q.seq + 0) <= p_to and q.group_name = p_group and q.lane is null and q.due_at is null and (q.tenant is null or not p_fair) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
  order by (q.seq + 0) limit 1;
  select q.due_at into v_due_low from ${axis.queue} q
  where q.group_name = p_group and q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at < v_due_to and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
  order by q.due_at limit 1;
  return json_build_object(
    'low', coalesce(v_low - 1, p_to), 'dueLow', coalesce((date_part('epoch', v_due_low) * 1000000)::bigint, p_due_to),
    'full', greatest(v_ready, v_due) = 1000, 'xmin', v_xmin, 'xid', pg_current_xact_id()::text)::text;
end $litebus$`,
]
