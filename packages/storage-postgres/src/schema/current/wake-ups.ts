/*
 * Waking workflows: how a signal, or the end of a child job, makes a waiting workflow continue.
 *
 * Problem. A waiting workflow is a queue row that is postponed until its timeout. The sender of a signal
 * cannot simply make that row due. Such an update could deadlock with batches, and would fail under
 * repeatable read. And if the workflow is just running, the update would be overwritten when the run
 * postpones the row.
 *
 * Terms. A wake-up is a row in the table `inbox_wake_up` that names a job. The transaction that sends a
 * signal or ends a child only inserts a wake-up, and notifies the job's group. The group's lease calls then
 * apply it: they check what the job is waiting for, make its row due if it can continue, and delete the
 * wake-up. If the sender's own process can run the job, its commit does the same, and leases the job (`claim_woken`).
 *
 * Invariant. A wake-up commits together with its cause, and while a job is leased or its row is locked,
 * lease calls leave at least one of its wake-ups in place. So an event cannot get lost between a run's last read and the moment at which the run postpones
 * its row.
 *
 * Example. At 10:00:00.000, a run finds no signal `approved`, and decides to wait for a day. At .010, a
 * sender commits the signal and a wake-up. At .015, a lease call finds the job still leased, and leaves the
 * wake-up. At .020, the run postpones the row until tomorrow. The next lease call finds the job unleased,
 * with a signal that it waits for. It makes the row due now, and deletes the wake-up.
 *
 * An unleased job becomes due now if it has a signal that it waits for, or a step whose children have all ended. If it
 * still waits for other children, it becomes due within a minute, to copy the results.
 */
import { cancelledByOperator } from '@litebus/core/internal'
import { literal, type AxisNames, type Names } from '../../sql/names.ts'
import { claimedWakeUpsSetting, notifyGroup } from './append-wake.ts'
import { leasingSettings } from './function-parts.ts'
import { withFlag } from './lifetime-parts.ts'
import { lineSettings } from './line.ts'
import { groupOf } from './message-columns.ts'
import { unreceivedSignals } from './step-rows.ts'

/** The functions that store and apply wake-ups. */
export function wakeUpFunctions(names: Names): readonly string[] {
  return [wakeJob, wakeParent, watchChildren, signal, hasWakeUps, applyWakeUps].map((create) => create(names))
}

/** The `from` and later clauses for the wake-ups `w` of the group, from a scan position on. The expression matches only their index. */
export function wakeUpsFrom({ wakeUp }: Names, start: string): string {
  return `from ${wakeUp} w where w.group_name || '' = p_group and w.written_by >= ${start} order by w.written_by`
}

/** Selects the id for `JobStore.findByKey`. */
export function selectByKey({ message }: AxisNames, contract: string, tenant: string, keys: string): string {
  return `select m.id from ${message} m
    where m.tenant = ${tenant} and m.idempotency_key = any (${keys}) and (m.contract_name = ${contract}) is true order by m.seq + 0 limit 1`
}

function wakeJob(names: Names): string {
  const { inbox, wakeUp, sleeper } = names
  return `create or replace function ${inbox.fn('wake_job')}(p_id uuid, p_is_forced boolean) returns void
${leasingSettings}
as $litebus$
declare
  v_group text := (select ${groupOf('m')} from ${inbox.message} m where m.id = p_id);
begin
  if v_group is null then return; end if;
  insert into ${wakeUp} (group_name, id, is_forced) values (v_group, p_id, p_is_forced);
  if current_setting('${claimedWakeUpsSetting}', true) = ':' || v_group then return; end if;
  perform ${notifyGroup(names, inbox)} from ${sleeper} t
  where t.axis = 'inbox' and t.group_name = v_group and t.expires_at > clock_timestamp() limit 1;
end $litebus$`
}

/** A trigger, so that the wake-up commits with the end of the child, whoever ends it. */
function wakeParent({ inbox }: Names): string {
  return `create or replace function ${inbox.fn('wake_parent')}() returns trigger
language plpgsql volatile security definer set search_path = pg_catalog, pg_temp
as $litebus$
begin
  perform ${inbox.fn('wake_job')}(old.parent_id, false);
  return null;
end $litebus$`
}

function watchChildren({ inbox }: Names): string {
  const { message, queue, dead } = inbox
  return `create or replace function ${inbox.fn('watch_children')}(p_id uuid, p_children uuid[]) returns boolean
${leasingSettings}
as $litebus$
declare
  v_seqs bigint[] := array(select m.seq from ${message} m where m.id = any (p_children));
begin
  update ${queue} set parent_id = p_id where seq = any (array(
    select q.seq from ${queue} q where q.seq = any (v_seqs) and q.parent_id is distinct from p_id for no key update skip locked));
  if (select count(*) from ${queue} q where q.seq = any (v_seqs) and q.parent_id = p_id) = cardinality(p_children) then return true; end if;
  if not exists (select from ${message} m where m.id = p_id and m.step_writer = 'workflow') then return false; end if;
  update ${dead} set parent_id = p_id where seq = any (array(select x.seq from ${dead} x
    where x.seq = any (v_seqs) and x.code = ${literal(cancelledByOperator.code)} and x.parent_id is distinct from p_id for update skip locked));
  return (select count(*) from ${queue} q where q.seq = any (v_seqs) and q.parent_id = p_id)
    + (select count(*) from ${dead} x where x.seq = any (v_seqs) and x.parent_id = p_id) = cardinality(p_children);
end $litebus$`
}

/** Senders lock the message, which leases and settlements do not need. */
function signal({ inbox, step }: Names): string {
  const { message, queue, done, dead } = inbox
  return `create or replace function ${inbox.fn('signal')}(
  p_id uuid, p_contract text, p_tenant text, p_signal_id text, p_name text, p_value text, p_max_count integer, p_max_bytes bigint,
  p_keep_if_failed boolean default false, p_keys text[] default null, p_is_optional boolean default false
) returns text
${leasingSettings}
as $litebus$
declare
  v_seq bigint;
  v_closed jsonb;
  v_moved_to uuid;
  v_count integer;
  v_bytes bigint;
begin
  if p_keys is not null then p_id := (${selectByKey(inbox, 'p_contract', 'p_tenant', 'p_keys')}); end if;
  for v_round in 1..100 loop
    -- Unlike a lock, an update also keeps senders apart under repeatable read.
    update ${message} m set has_steps = true
    where m.id = p_id and (m.contract_name = p_contract and m.tenant = p_tenant) is true returning m.seq, m.closed_signals into v_seq, v_closed;
    if not found then return 'notFound'; end if;
    if exists (select from ${step} s where s.id = p_id and s.name = p_signal_id) then return 'alreadySent'; end if;
    exit when exists (select from ${queue} q where q.seq = v_seq);
    if p_keep_if_failed then
      -- One snapshot, since a redrive may have come in between.
      exit when exists (select from ${dead} x where x.seq = v_seq and x.code <> ${literal(cancelledByOperator.code)}
        union all select from ${queue} q where q.seq = v_seq);
    end if;
    v_moved_to := (select d.moved_to from ${done} d where d.seq = v_seq);
    if v_moved_to is null then return 'alreadyEnded'; end if;
    p_id := v_moved_to;
  end loop;
  if exists (select from jsonb_each(v_closed) c where c.value @> to_jsonb(p_name)) then return 'alreadyEnded'; end if;
  select count(*) + 1, coalesce(sum(octet_length(s.value)), 0) + octet_length(p_value) into v_count, v_bytes
  from ${step} s where s.id = p_id and s.kind = 'signal';
  if v_count > p_max_count or v_bytes > p_max_bytes then return 'full'; end if;
  insert into ${step} (id, started_at, position, kind, name, signals, value, must_finish)
  values (p_id, clock_timestamp(), v_count, 'signal', p_signal_id, array[p_name], p_value, case when p_is_optional then false end);
  perform ${inbox.fn('wake_job')}(p_id, false);
  return 'sent';
end $litebus$`
}

/** A function, because a process on Citus may have been opened before the table had a shard. */
function hasWakeUps({ inbox, wakeUp }: Names): string {
  return `create or replace function ${inbox.fn('has_wake_ups')}(p_group text) returns boolean
${leasingSettings}
as $litebus$
begin
  return exists (select from ${wakeUp} w where w.group_name = p_group);
end $litebus$`
}

/**
 * Waits for no lock. A job that is leased or locked keeps one wake-up. Returns whether the caller should lease again, and the dead
 * letters of lost signals.
 */
function applyWakeUps(names: Names): string {
  const { inbox, step, wakeUp } = names
  const { message, queue } = inbox
  return `create or replace function ${inbox.fn('apply_wake_ups')}(p_group text, p_from bigint, p_limit integer, out o_has_changed boolean, out o_letters jsonb)
${lineSettings}
as $litebus$
declare
  v_job record;
  v_step record;
  v_seq bigint;
  v_children uuid[];
  v_delay interval;
begin
  o_has_changed := false;
  o_letters := '[]';
  for v_job in
    select w.id, bool_or(w.is_forced) as is_forced, array_agg(w.nonce) as nonces
    from (select w.* ${wakeUpsFrom(names, 'p_from')} limit p_limit) w group by w.id
  loop
    v_seq := (select m.seq from ${message} m where m.id = v_job.id);
    perform from ${queue} q where q.seq = v_seq and q.generation is null for update skip locked;
    if found then
      update ${queue} q set lifetime = ${withFlag('q', 'hasSignals')}
      where q.seq = v_seq and q.lifetime -> 'hasSignals' is null and exists (select ${unreceivedSignals(names, 'v_job.id')});
      v_delay := case when v_job.is_forced then interval '0' end;
      <<steps>>
      for v_step in select s.children, s.signals from ${step} s
        where s.id = v_job.id and s.ended_at is null and s.kind in ('sleep', 'children')
      loop
        exit when v_delay = interval '0';
        if v_step.children is null then
          continue when not exists (select ${unreceivedSignals(names, 'v_job.id')} and g.signals && v_step.signals);
        else
          v_children := v_step.children;
          v_delay := interval '1 minute';
          -- Children start in their order, so the last one tends to end last.
          for v_index in reverse cardinality(v_children)..1 loop
            continue steps when exists (select from ${queue} q
              where q.seq = (select m.seq from ${message} m where m.id = v_children[v_index]) and q.parent_id = v_job.id);
          end loop;
        end if;
        v_delay := interval '0';
      end loop;
      update ${queue} q set due_at = clock_timestamp() + v_delay, queued_at = clock_timestamp()
      where q.seq = v_seq and (q.due_at > clock_timestamp() + v_delay) is true;
    elsif exists (select from ${queue} q where q.seq = v_seq) then
      continue when cardinality(v_job.nonces) = 1;
      -- A new one replaces them: the holder of the lock may be deleting any of them, after an earlier check.
      insert into ${wakeUp} (group_name, id, is_forced) values (p_group, v_job.id, v_job.is_forced);
    elsif exists (select ${unreceivedSignals(names, 'v_job.id')}) then
      o_letters := o_letters || ${inbox.fn('bury_signals')}(v_job.id);
    end if;
    delete from ${wakeUp} where ctid = any (array(select w.ctid from ${wakeUp} w
      where w.group_name = p_group and w.id = v_job.id and w.nonce = any (v_job.nonces) for update skip locked));
    o_has_changed := o_has_changed or found;
  end loop;
end $litebus$`
}
