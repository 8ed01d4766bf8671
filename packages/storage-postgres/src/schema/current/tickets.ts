/*
 * The functions behind `LimitStore`. Only `take_tickets` enforces limits, under the locks of lease calls.
 *
 * Locks are taken in this order: the queue row of a job, the lock of a group, the mutex of a key, and then counters and tickets.
 * Lease calls only try the first three, and `call_tickets` skips locked tickets, so none of them can deadlock.
 */
import { leastTokens, maxWokenTickets } from '@litebus/core/internal'
import type { Names } from '../../sql/names.ts'
import { isolationGuard } from './function-parts.ts'
import { countedSeconds, heldForMs, leasedMessages, limitLock } from './group-limits.ts'
import { lineSettings } from './line.ts'
import { goneOwners } from './lost-leases.ts'
import { afterCharge, bucketColumns, limitColumns, setBucket, tenantLock, tokens } from './tenant-counters.ts'
import { isUnwoken, runningSteps } from './ticket-rows.ts'

export function ticketFunctions(names: Names): readonly string[] {
  return [readTickets, takeTickets, callTickets, dropTickets].map((create) => create(names))
}

/** Selects the counter of the group `p_group`, or of a key in it. */
function counter(names: Names, key?: string): string {
  const row =
    key === undefined
      ? `t.*, 0::double precision as refill_seconds, null::double precision as provisional_seconds, null::double precision as provisional_tokens
        from ${names.groupLimit} t where t.axis = 'inbox' and t.group_name = p_group`
      : `t.* from ${names.inbox.tenant} t where t.group_name = p_group and t.tenant = ${key}`
  return `select ${leasedMessages(names.inbox)} + ${runningSteps(names, key)} as slots, t.held_until, t.${bucketColumns.join(', t.')}
      from (select) one left join lateral (select ${row} offset 0) t on true`
}

/** Returns a `TicketLine` as JSON, with arrays in place of objects. `p_after` has a key for each priority. */
function readTickets(names: Names): string {
  const { ticket, groupLimit, inbox } = names
  const inLine = `from ${ticket} k where k.group_name = p_group and k.priority = v_priority and ${isUnwoken}`
  const asTicket = `json_build_array(k.seq::text, k.step, k.limit_key, k.cost, k.position, k.priority, k.job_group = p_group,
      1000 * date_part('epoch', k.reserved_until - v_now), k.job_group)`
  // Release 3.0 reads only four members. If those showed a token that `take_tickets` refuses, it would ask again without a pause.
  const asJson = `json_build_array(t.slots, least(t.tokens, 1 - t.provisional_tokens),
      1000 * (${countedSeconds} - coalesce(t.provisional_seconds, 0)), ${heldForMs},
      case when t.provisional_tokens is not null then json_build_array(t.tokens, 1000 * t.provisional_seconds, t.provisional_tokens) end)`
  return `create or replace function ${inbox.fn('read_tickets')}(
  p_group text, p_after text[], p_max_keys integer, p_per_key integer, p_keys text[], p_seqs bigint[], p_lapsed_ms double precision
) returns text
${lineSettings}
as $litebus$
declare
  -- Read first, so that it is out of date if a call commits during this function.
  v_version bigint := (select t.calls from ${groupLimit} t where t.axis = 'inbox' and t.group_name = p_group);
  v_now timestamptz := clock_timestamp();
  v_gone text[] := ${goneOwners(names)};
  -- On Citus, the row type of a shard has no array type of the same name.
  v_tickets json[];
  v_cuts text[] := '{null,null,null}';
  v_keys text[];
  v_key text collate "C";
begin
  v_tickets := array(select ${asTicket} from ${ticket} k where k.seq = any (p_seqs) and (k.group_name = p_group and k.generation is null) is true)
    || array(select ${asTicket} from ${ticket} k where k.group_name = p_group and k.reserved_until > v_now - p_lapsed_ms * interval '1 millisecond'
      order by k.reserved_until desc limit ${String(maxWokenTickets)});
  for v_priority in 0..2 loop
    v_keys := '{}';
    v_key := p_after[v_priority + 1];
    loop
      v_key := coalesce((select k.limit_key ${inLine} and k.limit_key > v_key order by k.limit_key limit 1),
        (select k.limit_key ${inLine} order by k.limit_key limit 1));
      exit when v_key is null or v_key = any (v_keys);
      if cardinality(v_keys) = p_max_keys then
        v_cuts[v_priority + 1] := v_keys[p_max_keys];
        v_keys := v_keys || p_keys;
        exit;
      end if;
      v_keys := v_keys || v_key;
    end loop;
    v_tickets := v_tickets || array(select ${asTicket} from unnest(v_keys) u(key) cross join lateral (
      select k.* ${inLine} and k.limit_key = u.key order by k.seq, k.position limit p_per_key) k);
  end loop;
  v_keys := p_keys || array(select u.ticket ->> 2 from unnest(v_tickets) u(ticket));
  return json_build_object('version', coalesce(v_version, 0), 'cuts', v_cuts,
    'tickets', v_tickets,
    'counter', (select ${asJson} from (${counter(names)}) t),
    'counters', (select json_object_agg(u.key, ${asJson})
      from (select distinct unnest(v_keys)) u(key) cross join lateral (${counter(names, 'u.key')}) t))::text;
end $litebus$`
}

/**
 * Returns whether each step has started, or null if the lease is lost. A charge in `p_requests` is an array from `chargeValues`.
 */
function takeTickets(names: Names): string {
  const { ticket, groupLimit, inbox } = names
  const judge = (
    charge: string,
    key?: string,
  ): string => `select p_concurrency is not null as has_slot, p_rate is not null or p_is_provisional as has_bucket, b.*,
        ${heldForMs} = 0 and (t.slots < p_concurrency) is not false and (${tokens} + c.paid >= ${String(leastTokens)}) is not false as allows
      from (select ${limitColumns(charge)}, (${charge} ->> 4)::double precision as paid) c, (${counter(names, key)}) t,
        lateral (${afterCharge('greatest(0, r.cost - c.paid)')}) b`
  return `create or replace function ${inbox.fn('take_tickets')}(
  p_seq bigint, p_generation bigint, p_owner text, p_group text, p_requests jsonb
) returns text
${lineSettings}
as $litebus$
declare
  v_now timestamptz;
  v_gone text[] := ${goneOwners(names)};
  v_job record;
  v_group record;
  v_key record;
  r record;
  v_starts boolean;
  v_has_group_slot boolean;
  v_has_key_slot boolean;
  v_has_stored boolean := false;
  v_started boolean[] := '{}';
begin
  ${isolationGuard}
  select q.group_name, q.priority, q.has_tickets into v_job from ${inbox.queue} q
  where q.seq = p_seq and (q.generation = p_generation and q.owner = p_owner and q.lease_expires_at is not null) is true
  for no key update;
  if not found then return null; end if;
  for r in select * from jsonb_to_recordset(p_requests)
    u(step text, key text, cost double precision, "position" integer, of_group jsonb, of_key jsonb, follows jsonb)
  loop
    v_starts := r.of_group is not null;
    if v_starts then
      perform pg_advisory_xact_lock(${limitLock(inbox, 'p_group')});
      if r.key <> '' then perform pg_advisory_xact_lock(${tenantLock(inbox, 'r.key')}); end if;
      if r.follows is not null then
        delete from ${ticket} k where k.seq = (r.follows ->> 0)::bigint and k.step = r.follows ->> 2
          and (k.generation = (r.follows ->> 1)::bigint) is true;
      end if;
      v_now := clock_timestamp();
      select * into v_group from (${judge('r.of_group')}) j;
      select * into v_key from (${judge('r.of_key', 'r.key')}) j;
      v_starts := v_group.allows and v_key.allows;
    end if;
    v_has_group_slot := false;
    v_has_key_slot := false;
    if v_starts then
      v_has_group_slot := v_group.has_slot;
      v_has_key_slot := v_key.has_slot;
      if v_group.has_bucket then
        insert into ${groupLimit} (axis, group_name, tokens, counted_at, leased) values ('inbox', p_group, v_group.tokens, v_now, '{}')
        on conflict (axis, group_name) do update set tokens = excluded.tokens, counted_at = excluded.counted_at;
      end if;
      if v_key.has_bucket then
        insert into ${inbox.tenant} (group_name, tenant, ${bucketColumns.join(', ')}, leased)
        values (p_group, r.key, v_key.${bucketColumns.join(', v_key.')}, '{}')
        on conflict (group_name, tenant) do update set ${setBucket};
      end if;
    end if;
    if v_job.has_tickets then delete from ${ticket} k where k.seq = p_seq and k.step = r.step; end if;
    if not v_starts or v_has_group_slot or v_has_key_slot then
      insert into ${ticket} (seq, step, generation, cost, position, priority, job_group, has_group_slot, has_key_slot, group_name, limit_key)
      values (p_seq, r.step, case when v_starts then p_generation end, r.cost, r.position, v_job.priority,
        v_job.group_name, v_has_group_slot, v_has_key_slot, p_group, r.key);
      v_has_stored := true;
    end if;
    v_started := v_started || v_starts;
  end loop;
  if v_has_stored and v_job.has_tickets is null then update ${inbox.queue} q set has_tickets = true where q.seq = p_seq; end if;
  return to_json(v_started)::text;
end $litebus$`
}

function callTickets({ ticket, groupLimit, inbox }: Names): string {
  return `create or replace function ${inbox.fn('call_tickets')}(
  p_group text, p_version bigint, p_seqs bigint[], p_steps text[], p_reserve_ms double precision
) returns boolean
${lineSettings}
as $litebus$
declare
  v_seqs bigint[];
begin
  ${isolationGuard}
  insert into ${groupLimit} as t (axis, group_name, leased, calls) values ('inbox', p_group, '{}', p_version + 1)
  on conflict (axis, group_name) do update set calls = excluded.calls where coalesce(t.calls, 0) = p_version;
  if not found then return false; end if;
  with c as (
    update ${ticket} k set reserved_until = clock_timestamp() + p_reserve_ms * interval '1 millisecond'
    where k.ctid = any (array(select r.tid from unnest(p_seqs, p_steps) u(seq, step) cross join lateral (
      select k.ctid as tid from ${ticket} k where k.seq = u.seq and k.step = u.step and (k.group_name = p_group and ${isUnwoken}) is true
      for update skip locked) r))
    returning k.seq
  ) select array_agg(c.seq) into v_seqs from c;
  perform ${inbox.fn('wake_job')}(m.id, true) from ${inbox.message} m where m.seq = any (v_seqs);
  return true;
end $litebus$`
}

/** A trigger, so that no ticket outlives its job, whoever ends that. */
function dropTickets({ ticket, inbox }: Names): string {
  return `create or replace function ${inbox.fn('drop_tickets')}() returns trigger
language plpgsql volatile security definer set search_path = pg_catalog, pg_temp set enable_seqscan = off
as $litebus$
begin
  delete from ${ticket} k where k.seq = old.seq;
  return null;
end $litebus$`
}
