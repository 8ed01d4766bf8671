import { literal, type AxisNames, type Names } from '../names.ts'

/** The functions of version 2, frozen as released. The maintained definitions are in `../current`. */
export const functionsOfVersion2 = (names: Names, axis: AxisNames): readonly string[] => [
  `create or replace function ${axis.fn('sweep')}(
  p_from bigint, p_start bigint, p_to bigint, p_due_from bigint, p_due_to bigint, p_tenants text[], p_contracts text[]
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
  v_gone := array(select o.owner from ${names.owner} o group by o.owner
    having max(coalesce(o.missed_at, 'infinity')) <= clock_timestamp() - interval '5000 milliseconds');
  -- No scan has run yet. Sweep the rows that the first scan will skip: this process may exit before its next sweep.
  if p_to = 0 then
    select q.seq - 1 into v_to from ${axis.queue} q
    where q.seq > 0 and q.lane is null and q.due_at is null and q.lease_expires_at is null and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    order by q.seq limit 1;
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
    where q.seq > p_from and q.seq <= v_to and q.lane is null and q.due_at is null
      and ((q.lease_expires_at is null and q.seq <= p_start) or q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    order by q.seq limit 1000 for update skip locked));
  get diagnostics v_ready = row_count;
  select q.due_at into v_reach from ${axis.queue} q
  where q.lane is null and q.due_at is not null and q.due_at >= v_due_to and q.due_at <= v_now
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
    where q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at <= v_now and q.due_at < coalesce(v_reach, 'infinity')
      and ((q.lease_expires_at is null and q.due_at < v_due_to) or q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    order by q.due_at limit 1000 for update skip locked));
  get diagnostics v_due = row_count;
  select q.seq into v_low from ${axis.queue} q
  where q.seq > p_from and q.seq <= p_to and q.lane is null and q.due_at is null order by q.seq limit 1;
  select q.due_at into v_due_low from ${axis.queue} q
  where q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at < v_due_to
  order by q.due_at limit 1;
  return json_build_object(
    'low', coalesce(v_low - 1, p_to), 'dueLow', coalesce((date_part('epoch', v_due_low) * 1000000)::bigint, p_due_to),
    'full', greatest(v_ready, v_due) = 1000, 'xmin', v_xmin, 'xid', pg_current_xact_id()::text)::text;
end $litebus$`,
  `create or replace function ${axis.fn('lease_ready')}(
  p_from bigint, p_due_from bigint, p_due_limit integer, p_limit integer, p_owner text, p_lease_ms double precision,
  p_max_attempts integer, p_marks boolean, p_lanes boolean, p_lanes_if_full boolean, p_tenants text[], p_contracts text[]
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
    select array(
      select q.ctid from ${axis.queue} q
      where q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at <= v_now
        and q.lease_expires_at is null and q.losses <= v_trusted and not (q.losses > 0 and q.attempts >= p_max_attempts) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
      order by q.due_at limit p_due_limit for update skip locked) as tids
  ), locked as materialized (
    select d.tids || array(
      select q.ctid from ${axis.queue} q
      where q.seq > p_from and q.lane is null and q.due_at is null and q.lease_expires_at is null and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
      order by q.seq limit p_limit - cardinality(d.tids) for update skip locked) as tids
    from due d
  ), found as materialized (
    select set_config('litebus.found', cardinality(k.tids)::text, true) as told from locked k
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
    v_lanes := exists (select 1 from ${axis.queue} q where q.lane is not null);
  end if;

  -- Search for suspects only up to the first ordinary due row: an outage can leave a million due rows.
  select q.due_at into v_due_to from ${axis.queue} q
  where q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at <= v_now
    and q.lease_expires_at is null and q.losses <= v_trusted and not (q.losses > 0 and q.attempts >= p_max_attempts) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
  order by q.due_at limit 1;
  select q.due_at into v_suspect from ${axis.queue} q
  where q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at <= v_now
    and q.due_at < coalesce(v_due_to, 'infinity') and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    and q.lease_expires_at is null and (q.losses > v_trusted or (q.losses > 0 and q.attempts >= p_max_attempts))
  order by q.due_at limit 1;
  if v_suspect is not null then
    with x as (
      delete from ${axis.queue} q where q.seq = any (array(select q.seq from ${axis.queue} q
        where q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at <= v_now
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
  where q.lane is null and q.due_at is not null and q.due_at >= v_due_from and q.due_at <= v_now
    and q.due_at < coalesce(v_due_to, 'infinity') and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0))
    and q.lease_expires_at is null and (q.losses > v_trusted or (q.losses > 0 and q.attempts >= p_max_attempts))
  order by q.due_at limit 1;
  end if;
  select q.due_at into v_next from ${axis.queue} q
  where q.lane is null and q.due_at is not null and q.due_at > v_now and q.due_at < 'infinity' order by q.due_at limit 1;
  o_metadata := json_build_object(
    'generation', v_generation, 'sequence', v_sequence, 'parked', v_parked, 'now', (date_part('epoch', v_now) * 1000000)::bigint,
    'suspect', (date_part('epoch', v_suspect) * 1000000)::bigint, 'dueTo', (date_part('epoch', v_due_to) * 1000000)::bigint, 'nextDue', (date_part('epoch', v_next) * 1000000)::bigint,
    'xmin', v_xmin, 'lanes', v_lanes, 'full', current_setting('litebus.found')::bigint >= p_limit,
    'xid', case when p_marks then pg_current_xact_id() else pg_current_xact_id_if_assigned() end::text)::text;
  return next;
end $litebus$`,
  `create or replace function ${axis.fn('lease_lanes')}(
  p_cursor text, p_keys integer, p_per_key integer, p_limit integer, p_owner text, p_lease_ms double precision,
  p_max_attempts integer, p_policy text, p_busy text[], p_tenants text[], p_contracts text[]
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
  v_ended bigint := 0;
  v_empty text[];
  v_last text;
  v_walked integer;
  v_heads integer;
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
  v_gone := array(select o.owner from ${names.owner} o group by o.owner
    having max(coalesce(o.missed_at, 'infinity')) <= clock_timestamp() - interval '5000 milliseconds');
  with recursive k(lane, from_seq, seq, due_at, lease_expires_at, owner, losses, attempts, heads, n, is_last) as (
    select p_cursor collate "C", 0::bigint, 0::bigint, null::timestamptz, null::timestamptz,
      null::text collate "C", 0, 0, 1::bigint, 0::bigint, true
    union all
    select coalesce(g.lane, t.lane), t.from_seq, g.seq, g.due_at, g.lease_expires_at, g.owner, g.losses, g.attempts,
      coalesce(g.heads, 1), k.n + coalesce(g.heads, 1), coalesce(g.is_last, true)
    from k left join lateral (
      select t.lane, t.safe_from as from_seq from ${axis.lane} t where t.lane > k.lane order by t.lane limit 1
    ) t on true left join lateral (
      select h.*, count(*) over () as heads, h.lane = max(h.lane) over () as is_last from (
        select distinct on (q.lane) q.* from (
          select q.lane, q.seq, q.due_at, q.lease_expires_at, q.owner, q.losses, q.attempts
          from ${axis.queue} q where q.lane > k.lane and q.lane < coalesce(t.lane, ':')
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
    array_agg(c.lane) filter (where c.wanted and c.lease_expires_at <= case when c.owner = any (v_gone) then 'infinity' else v_now end)
  into v_walked, v_heads, v_last, v_empty, v_lanes, v_park, v_exhausted, v_suspects, v_lost from c;
  if v_lost is not null then
    update ${axis.queue} q set lease_expires_at = null, losses = q.losses + (q.lease_expires_at is not null)::integer,
      first_failure_at = case when q.lease_expires_at is null then q.first_failure_at
        else coalesce(q.first_failure_at, v_now) end,
      failures = case when q.lease_expires_at is null then q.failures else case when jsonb_array_length(coalesce(q.failures, '[]')) >= 20
      then q.failures - 0 else coalesce(q.failures, '[]') end || jsonb_build_object('n', q.attempts, 'c', 'UNKNOWN', 'k', 'LEASE_EXPIRED',
      't', (date_part('epoch', v_now) * 1000)::bigint) end
    where q.seq = any (array(
      select q.seq from ${axis.queue} q
      where q.seq = any (array(
          select r.seq from unnest(v_lost) u(lane) cross join lateral (
            select q.seq from ${axis.queue} q where (q.lane, q.seq) >= (u.lane, 0) and q.lane <= u.lane
            order by q.lane, q.seq limit greatest(p_per_key, 1000)) r))
        and q.lease_expires_at <= case when q.owner = any (v_gone) then 'infinity' else v_now end
      order by q.seq for update skip locked));
    get diagnostics v_ended = row_count;
    -- This update gave the transaction its id, so it must not lease as well; see pending_xid below.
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
    ), pick as materialized (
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
    ), locked as materialized (
      select q.ctid as tid from ${axis.queue} q
      where q.ctid = any (array(select pick.tid from pick))
        and q.lease_expires_at is null and q.losses <= v_trusted and (q.due_at is null or q.due_at <= v_now)
      for update skip locked
    ), cut as materialized (
      -- If rows locked by others used up the limit, later lanes may have work: record where the search continues.
      select p.n, min(p.seq) as seq, case when (select count(*) from pick) = p_limit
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
  where (lane is null) is false and q.due_at is not null and q.due_at > v_now and q.due_at < 'infinity' order by q.due_at limit 1;
  o_metadata := json_build_object(
    'generation', v_generation, 'now', (date_part('epoch', v_now) * 1000000)::bigint, 'nextDue', (date_part('epoch', v_next) * 1000000)::bigint,
    'ended', v_ended, 'walked', v_walked, 'heads', v_heads, 'last', v_last, 'parked', v_parked,
    'suspects', v_suspects, 'filledBy', nullif(current_setting('litebus.filled_by', true), ''))::text;
  return next;
end $litebus$`,
  `create or replace function ${axis.fn('lease_suspect')}(
  p_due_from bigint, p_lanes text[], p_owner text, p_lease_ms double precision, p_max_attempts integer,
  p_policy text, p_tenants text[], p_contracts text[]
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
    select q.seq into v_seq from ${axis.queue} q where q.lane is null and q.due_at is not null and q.due_at >= (timestamptz 'epoch' + p_due_from * interval '1 microsecond') and q.due_at <= v_now
      and (q.lease_expires_at is null and q.losses > v_trusted and not (q.losses > 0 and q.attempts >= p_max_attempts)) and (v_unfiltered or exists (
        select 1 from ${axis.message} f where f.seq = q.seq
          and (p_tenants is null or f.tenant = any (p_tenants))
          and (p_contracts is null or f.contract_name = any (p_contracts)) offset 0)) order by q.due_at limit 1 for update skip locked;
  end if;
  if v_seq is not null and not v_more then
    select true into v_more from ${axis.queue} q where q.lane is null and q.due_at is not null and q.due_at >= (timestamptz 'epoch' + p_due_from * interval '1 microsecond') and q.due_at <= v_now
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
    update ${axis.queue} q set lease_expires_at = null, owner = null, generation = null, losses = 0,
      due_at = v_now + l.delay * interval '1 millisecond',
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
  `do $litebus$ declare g record; begin
  for g in select a.grantee, a.privilege_type from pg_catalog.pg_proc c, pg_catalog.aclexplode(c.proacl) a
    where c.oid = ${literal(`${axis.fn('settle_failed')}(bigint[], bigint[], text, double precision[], text[], text[])`)}::regprocedure and a.grantee <> c.proowner
  loop
    execute format('grant %s on %s to %s', g.privilege_type, ${literal(`function ${axis.fn('settle_failed')}(bigint[], bigint[], text, double precision[], text[], text[], text[])`)},
      case when g.grantee = 0 then 'public' else g.grantee::regrole::text end);
  end loop;
end $litebus$`,
  `drop function ${axis.fn('settle_failed')}(bigint[], bigint[], text, double precision[], text[], text[])`,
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
  -- An owner that renews is alive even without its listening connection: its leases end only by expiry.
  delete from ${names.owner} o where o.ctid = any (array(
    select o.ctid from ${names.owner} o where o.owner = p_owner and o.missed_at is not null for update skip locked));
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
  `create function ${axis.fn('check_server')}(p_server text) returns text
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
  `do $litebus$ declare g record; begin
  for g in select a.grantee, a.privilege_type from pg_catalog.pg_proc c, pg_catalog.aclexplode(c.proacl) a
    where c.oid = ${literal(`${axis.fn('append_one')}(uuid, integer, text, bytea, text, text, text)`)}::regprocedure and a.grantee <> c.proowner
  loop
    execute format('grant %s on %s to %s', g.privilege_type, ${literal(`function ${axis.fn('check_server')}(text)`)},
      case when g.grantee = 0 then 'public' else g.grantee::regrole::text end);
  end loop;
end $litebus$`,
]
