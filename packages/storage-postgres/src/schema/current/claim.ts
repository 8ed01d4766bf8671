import { literal, type AxisNames, type Names } from '../../sql/names.ts'
import { sql } from './blocks.ts'
import { isSingle, laneMutex } from './examine-key.ts'
import { filterParameters, lineSettings, rowsWithMessages } from './line.ts'
import { wakeUpsFrom } from './wake-ups.ts'

const claimSettings = `${lineSettings} set lock_timeout = '100ms'`

const declinesIfUnsafe = `-- A key has to be read with a new snapshot. After a long wait for a lock, the caller may have given up.
  if current_setting('transaction_isolation') <> 'read committed' or current_setting('transaction_read_only') = 'on'
    or clock_timestamp() > statement_timestamp() + interval '1 second' then
    return '{"rows": [], "hasDeclined": true}';
  end if;`

/** Leases a row, and adds it to `v_rows`. `runs` and `failures` are its columns `o_attempts` and `o_first_failure`, as in `lease`. */
function leaseRow({ queue, message }: AxisNames, seq: string, runs: string, failures: string): string {
  return `update ${queue} q set lease_expires_at = clock_timestamp() + p_lease_ms * interval '1 millisecond', owner = p_owner,
      generation = v_generation, attempts = q.attempts + 1
    where q.seq = ${seq}
    returning (select v_rows || json_build_array(m.seq::text, ${runs}, ${failures}, m.id, (date_part('epoch', m.created_at) * 1000)::bigint::text,
        m.tenant, m.contract_name, m.contract_version::text, m.ordering_key, m.idempotency_key, m.metadata, m.trace, encode(m.body, 'base64'))
      from ${message} m where m.seq = q.seq) into v_rows;`
}

/**
 * Leases new rows by sequence or, if `p_seqs` is null, by id. Afterwards they look as if `lease` had taken them. It waits for
 * no row and only briefly for a table, because it can run in a sender's transaction. Returns a `ClaimAnswer` as JSON.
 */
export function claimFunction(names: AxisNames): string {
  const { message, lane } = names
  // One keyed row in 128 is left to `lease`, which creates and advances the scan position of its key.
  const isOrdinary = `(q.group_name = p_group and q.attempts = 0 and q.due_at is null and q.priority = 0 and not q.is_asleep
      and not q.is_anchor and m.is_wanted and m.bytes <= p_max_bytes and (q.lane is null or hashint8(q.seq) & 127 <> 0))`
  const unleased = `from ${rowsWithMessages(names)}
    where q.seq = any (p_seqs) and q.lease_expires_at is null`
  return sql`
create or replace function ${names.fn('claim')}(
  ${filterParameters},
  p_owner text, p_lease_ms double precision, p_max_bytes integer, p_seqs bigint[], p_ids uuid[]
) returns text
${claimSettings}
as $litebus$
declare
  v_row record;
  v_is_single boolean;
  v_has_position boolean;
  v_generation bigint;
  v_rows json[] := '{}';
  v_has_declined boolean := false;
begin
  ${declinesIfUnsafe}
  if p_seqs is null then p_seqs := array(select m.seq from ${message} m where m.id = any (p_ids)); end if;
  for v_row in select q.seq, q.lane ${unleased} and ${isOrdinary} is true order by q.seq for update of q skip locked loop
    v_generation := coalesce(v_generation, nextval(${literal(names.generation)}::regclass));
    if v_row.lane is not null then
      v_is_single := ${laneMutex(names, 'v_row.lane')};
      if v_is_single then
        select ${isSingle(names, 'v_row', 't.safe_from')}, t.lane is not null into v_is_single, v_has_position
        from (select) one left join ${lane} t on t.lane = v_row.lane;
      end if;
      if v_is_single and v_has_position then
        update ${lane} t set generation = v_generation, run_from = v_row.seq, run_to = v_row.seq, used_at = clock_timestamp()
        where t.lane = (select l.lane from ${lane} l where l.lane = v_row.lane for update skip locked);
        v_is_single := found;
      end if;
      v_has_declined := v_has_declined or not v_is_single;
      continue when not v_is_single;
    end if;
    ${leaseRow(names, 'v_row.seq', "'1'", 'null')}
  end loop;
  if cardinality(v_rows) < cardinality(p_seqs) and not v_has_declined then
    v_has_declined := exists (select ${unleased} and ${isOrdinary} is not true);
  end if;
  return json_build_object('generation', v_generation, 'rows', v_rows, 'hasDeclined', v_has_declined)::text;
end $litebus$`
}

/**
 * Applies the wake-up that this transaction has written, and leases its job if that makes it due. This spares the two lease calls
 * that would do the same. It declines several wake-ups, and a job that is not simply postponed. Returns a `ClaimAnswer` as JSON.
 */
export function claimWokenFunction(names: Names): string {
  const { inbox } = names
  const runs = "concat_ws(' ', q.attempts, coalesce(q.aborted_runs, 0), m.step_writer)"
  return sql`
create or replace function ${inbox.fn('claim_woken')}(
  ${filterParameters},
  p_owner text, p_lease_ms double precision, p_max_bytes integer
) returns text
${claimSettings}
as $litebus$
declare
  v_xid bigint := pg_current_xact_id_if_assigned()::text::bigint;
  v_ids uuid[] := array(select w.id from (select w.id, w.written_by ${wakeUpsFrom(names, 'v_xid')} limit 2) w where w.written_by = v_xid);
  v_seq bigint := (select m.seq from ${inbox.message} m where m.id = v_ids[1]);
  v_generation bigint;
  v_rows json[] := '{}';
begin
  ${declinesIfUnsafe}
  perform from ${rowsWithMessages(inbox)}
  where q.seq = v_seq and (cardinality(v_ids) = 1 and q.group_name = p_group and q.generation is null and q.due_at > clock_timestamp()
    and q.lane is null and q.priority = 0 and q.losses = 0 and m.is_wanted and m.bytes <= p_max_bytes) is true for update of q skip locked;
  if not found then return json_build_object('rows', v_rows, 'hasDeclined', v_seq is not null)::text; end if;
  perform ${inbox.fn('apply_wake_ups')}(p_group, v_xid, 1);
  if (select q.due_at <= clock_timestamp() from ${inbox.queue} q where q.seq = v_seq) then
    v_generation := nextval(${literal(inbox.generation)}::regclass);
    ${leaseRow(inbox, 'v_seq', runs, "(date_part('epoch', q.first_failure_at) * 1000)::bigint::text")}
  end if;
  -- A poll may have skipped another wake-up of the locked job, so one has to follow unless the job runs.
  return json_build_object('generation', v_generation, 'rows', v_rows, 'hasDeclined', v_generation is null)::text;
end $litebus$`
}
