import { literal, type AxisNames, type Names } from '../../sql/names.ts'
import { countIdentities, idLock, isHeld, keyLock, largeBatchLock, turnOf } from './append-locks.ts'
import { mayWakeAny, notifyGroup } from './append-wake.ts'
import { fromMicros, writeTime } from './function-parts.ts'
import { copiedColumns, copiedValues } from './group-parts.ts'

const parameters = `p_ids uuid[], p_versions integer[], p_tenants text[], p_contracts text[], p_ordering_keys text[],
  p_keys text[], p_metadata text[], p_traces text[], p_groups text[], p_correlation_ids text[],
  p_causation_ids text[], p_source_ids text[], p_priorities smallint[],
  p_lanes text[], p_at bigint[], p_after double precision[], p_offsets integer[],
  p_lengths integer[], p_bodies bytea, p_given boolean[], p_locks boolean, p_waits boolean, p_turns boolean`
const argumentList = (parameters.match(/p_\w+/g) ?? []).join(', ')

/** The locks of ids that were given and of keys, each with the place of its message. */
function locks(names: AxisNames): string {
  return `select ${idLock(names, 'u.id')} as k, u.n
      from unnest(p_ids, p_given) with ordinality u(id, given, n) where u.given
      union all
      select ${keyLock(names, `coalesce(u.tenant, '')`, 'u.key')}, u.n
      from unnest(p_tenants, p_keys) with ordinality u(tenant, key, n) where u.key is not null`
}

const lockCount = `coalesce(cardinality(array_remove(p_given, false)), 0) + coalesce(cardinality(array_remove(p_keys, null)), 0)`

/** Lets producers of one ordering key take turns. */
function takeTurns(names: AxisNames): string {
  return `if p_turns then
    perform pg_advisory_xact_lock(t.k) from (
      select distinct ${turnOf(names, 'l.lane')} as k from unnest(p_lanes) l(lane) where l.lane is not null order by 1) t;
  end if;`
}

/**
 * Takes the locks of what is written, or answers `!` with the places of the messages whose locks others hold, and `~`
 * where a large batch is being written, which has none.
 */
function takeLocks(names: AxisNames): string {
  return `${takeTurns(names)}
  if p_locks then
    -- Without the offset the lock would be tried inside of the scans: unsorted, and before it is known whether an id has one.
    select string_agg(t.n::text, ',') into v_taken from (${locks(names)}
      order by 1 offset 0) t
    where not pg_try_advisory_xact_lock(t.k);
    if v_taken is not null then return '!' || v_taken; end if;
    if not p_waits and ${isHeld(largeBatchLock(names))} then return '~'; end if;
  end if;`
}

/** The messages as rows `s`, which tell when they are due, and `m`, which are those that were written. */
function writtenMessages(names: AxisNames): string {
  return `s as materialized (
    select nextval(${literal(names.sequence)}::regclass) as seq, u.*,
      case when u.at is not null then case when ${fromMicros('u.at')} > v_now then ${fromMicros('u.at')} end
        when u.after > 0 then clock_timestamp() + u.after * interval '1 millisecond' end as due_at
    from unnest(p_ids, p_versions, p_tenants, p_contracts, p_ordering_keys, p_keys, p_metadata, p_traces, p_lanes, p_at,
      p_after, p_offsets, p_lengths, p_groups, p_correlation_ids, p_causation_ids, p_source_ids, p_priorities) with ordinality
      u(id, version, tenant, contract, ordering_key, key, metadata, trace, lane, at, after, start, length,
        group_name, correlation_id, causation_id, source_id, priority, n)
  ), m as (
    insert into ${names.message}
      (seq, created_at, contract_version, id, tenant, contract_name, ordering_key, idempotency_key, metadata, trace, body,
        group_name, correlation_id, causation_id, source_id, priority)
    select s.seq, v_now, s.version, s.id, coalesce(s.tenant, ''), s.contract, s.ordering_key, s.key, s.metadata, s.trace,
      substring(p_bodies from s.start for s.length), s.group_name, s.correlation_id, s.causation_id, s.source_id, s.priority
    from s
    on conflict do nothing
    returning seq
  )`
}

/** Wakes those who sleep and look for one of these. */
function wake(shared: Names, names: AxisNames): string {
  return `if v_due and ${mayWakeAny(names)} then
    perform ${notifyGroup(shared, names)}
    from ${shared.sleeper} t where t.axis = '${names.axis}' and t.expires_at > v_now
        and (t.contracts is null or t.contracts && p_contracts)
        and (t.tenants is null or t.tenants && coalesce(array_replace(p_tenants, null, ''), array['']))
        and t.group_name = any (p_groups);
  end if;`
}

/**
 * Writes messages. Runs in the caller's transaction, so nothing in it may fail by waiting: keys are locked without
 * waiting, and a taken id or key is left out instead of raising. Answers `!` with the places of the messages whose
 * locks others hold, `~` if {@link appendWaitingFunction} has to do it, or the time of the write in milliseconds, with the slots that were written unless all were.
 */
export function appendFunction(shared: Names, names: AxisNames): string {
  const withoutLocks = `p_locks := false;
        return ${names.fn('append_waiting')}(${argumentList});`
  return `create or replace function ${names.fn('append')}(${parameters}) returns text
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
    ${countIdentities(lockCount, withoutLocks)}
  end if;
  ${takeLocks(names)}
  v_now := ${writeTime};
  with ${writtenMessages(names)}, q as (
    insert into ${names.queue} (seq, due_at, lane, ${copiedColumns})
    select s.seq, s.due_at, s.lane, ${copiedValues('s.', 's.lane')}
    from s where s.seq in (select m.seq from m) order by s.seq
    returning seq, due_at
  ) select count(*), string_agg((s.n - 1)::text, ',' order by s.n), bool_or(q.due_at is null)
    into v_written, v_slots, v_due from q join s on s.seq = q.seq;
  ${wake(shared, names)}
  return (date_part('epoch', v_now) * 1000)::bigint::text
    || case when v_written = array_length(p_ids, 1) then '' else ':' || coalesce(v_slots, '') end;
end $litebus$`
}

/**
 * The same as {@link appendFunction} where a message may meet one that has no lock: for a transaction of more identities than
 * the lock table of the server should hold, which only looks whether others hold theirs, and for whatever is written
 * while such a batch is open. It waits for a moment, in a savepoint, and less long than the server waits before it looks
 * for a deadlock: the caller's transaction stays usable, and so does that of the other one.
 */
export function appendWaitingFunction(names: AxisNames): string {
  return `create or replace function ${names.fn('append_waiting')}(${parameters}) returns text
language plpgsql volatile
as $litebus$
declare
  v_patience text := current_setting('lock_timeout');
  v_taken text;
  v_answer text;
begin
  ${takeTurns(names)}
  -- Before the timeout is lowered: a wait for a migration or an index build is no duplicate.
  lock table ${names.message}, ${names.queue} in row exclusive mode;
  begin
    perform set_config('lock_timeout', '100ms', true);
    if not p_locks then
      -- Seen by all who come from now on; whoever came before holds the locks that are looked for.
      perform pg_advisory_xact_lock_shared(${largeBatchLock(names)});
      select string_agg(t.n::text, ',') into v_taken from (${locks(names)} offset 0) t where ${isHeld('t.k')};
      if v_taken is not null then raise exception using errcode = 'LB003', message = v_taken; end if;
    end if;
    v_answer := ${names.fn('append')}(${argumentList});
    perform set_config('lock_timeout', v_patience, true);
    return v_answer;
  exception
    when sqlstate 'LB003' then return '!' || sqlerrm;
    when lock_not_available or deadlock_detected then return '!';
  end;
end $litebus$`
}

/** Knex would take the character itself for a parameter. */
const questionMark = 'chr(63)'

/**
 * The same as {@link appendFunction} for a caller who wants all of it written by this statement or nothing. Answers
 * `?` when a message met another one, or it may not take its locks: what is to be done then takes more statements, in one transaction. The
 * savepoint undoes what was written, without an error in the log of the server for each duplicate.
 */
export function appendNewFunction(shared: Names, names: AxisNames): string {
  return `create or replace function ${names.fn('append_new')}(${parameters}) returns text
language plpgsql volatile
as $litebus$
declare
  v_now timestamptz;
  v_taken text;
  v_written bigint;
  v_due boolean;
begin
  if p_locks then
    ${countIdentities(lockCount, `return ${questionMark};`)}
  end if;
  ${takeLocks(names)}
  v_now := ${writeTime};
  begin
    with ${writtenMessages(names)}, q as (
      insert into ${names.queue} (seq, due_at, lane, ${copiedColumns}) select s.seq, s.due_at, s.lane, ${copiedValues('s.', 's.lane')}
    from s
    ) select (select count(*) from m), (select bool_or(s.due_at is null) from s) into v_written, v_due;
    if v_written < array_length(p_ids, 1) then raise exception using errcode = 'LB002'; end if;
  exception when sqlstate 'LB002' then
    return ${questionMark};
  end;
  ${wake(shared, names)}
  return (date_part('epoch', v_now) * 1000)::bigint::text;
end $litebus$`
}
