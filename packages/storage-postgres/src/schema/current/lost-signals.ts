/*
 * Makes dead letters of the signals that a finished job has not received. That happens when a lease call applies a wake-up of the
 * job. A signal that arrives during the last run, or commits after it, still has its own wake-up. For an earlier signal, the lease
 * call has set the flag `hasSignals` in the job's `lifetime`, and a trigger stores another wake-up when the job ends.
 */
import { defaultGroup, lostSignalPrefix, signalNotReceived } from '@litebus/core/internal'
import { literal, type Names } from '../../sql/names.ts'
import { idSeries } from './free-id.ts'
import { failureRecord, leasingSettings } from './function-parts.ts'
import { membersOf } from './json-members.ts'
import { groupOf } from './message-columns.ts'
import { unreceivedSignals } from './step-rows.ts'

/** The functions for lost signals. */
export function lostSignalFunctions(names: Names): readonly string[] {
  return [keepSignals(names), burySignals(names)]
}

/** Stores a wake-up if the job `id` has a signal that no step has received. */
export function wakeForSignals(names: Names, id: string): string {
  return `if exists (select ${unreceivedSignals(names, id)}) then perform ${names.inbox.fn('wake_job')}(${id}, false); end if`
}

function keepSignals(names: Names): string {
  return `create or replace function ${names.inbox.fn('keep_signals')}() returns trigger
${leasingSettings} security definer set search_path = pg_catalog, pg_temp
as $litebus$
declare
  v_id uuid := (select m.id from ${names.inbox.message} m where m.seq = old.seq);
begin
  ${wakeForSignals(names, 'v_id')};
  return null;
end $litebus$`
}

/** Returns the id and contract of each new dead letter. */
function burySignals(names: Names): string {
  const { inbox } = names
  const [category, code] = [literal(signalNotReceived.category), literal(signalNotReceived.code)]
  const failure = failureRecord({ attempt: '0', category, code, at: 'now()' })
  return `create or replace function ${inbox.fn('bury_signals')}(p_id uuid) returns jsonb
${leasingSettings}
as $litebus$
declare
  v_job record;
  v_signal record;
  v_id uuid;
  v_letters jsonb := '[]';
begin
  select m.tenant, ${groupOf('m')} as group_name, coalesce(m.correlation_id, m.source_id, p_id::text) as correlation_id,
    ${membersOf(inbox, 'm.metadata')} as members into v_job
  from ${inbox.message} m where m.id = p_id and exists (select from ${inbox.done} d where d.seq = m.seq and d.moved_to is null);
  if not found then return v_letters; end if;
  for v_signal in select g.position, ${literal(lostSignalPrefix)} || g.signals[1] as contract, g.value
    ${unreceivedSignals(names, 'p_id')} and g.must_finish is not false order by g.position
  loop
    v_id := (${idSeries(`'signal ' || p_id || ' ' || v_signal.position`)} limit 1);
    continue when exists (select from ${inbox.message} m where m.id = v_id);
    perform ${inbox.fn('append_one_full')}(v_id, 1, v_signal.contract,
      case when starts_with(v_signal.value, '{') then decode(v_signal.value::json ->> 'body', 'base64') else convert_to(v_signal.value, 'UTF8') end,
      v_job.tenant,
      '{' || concat_ws(',', '"group":' || to_json(nullif(nullif(v_job.group_name, ''), '${defaultGroup}'))::text,
        '"correlationId":' || coalesce(v_job.members ->> 'correlationId', v_job.members ->> 'sourceId', to_json(p_id)::text),
        '"causationId":' || to_json(p_id)::text) || '}',
      null, v_job.group_name, v_job.correlation_id, null, null, null, null, null, false, false, p_id::text, null, null);
    with q as (delete from ${inbox.queue} where seq = (select m.seq from ${inbox.message} m where m.id = v_id) returning seq)
    insert into ${inbox.dead} (seq, ended_at, attempts, blocks, category, code, first_failure_at, failures)
    select q.seq, now(), 0, false, ${category}, ${code}, now(),
      jsonb_build_array(${failure} || jsonb_build_object('m', ${literal(signalNotReceived.text)}::text)) from q;
    if found then v_letters := v_letters || jsonb_build_object('id', v_id, 'contractName', v_signal.contract); end if;
  end loop;
  return v_letters;
end $litebus$`
}
