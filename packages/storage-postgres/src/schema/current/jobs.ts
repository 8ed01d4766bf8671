import { defaultGroup, failurePrefix, repeatedStart } from '@litebus/core/internal'
import { literal, type Names } from '../../sql/names.ts'
import { laneIdSql } from '../../sql/stored-message.ts'
import { freeId } from './free-id.ts'
import { leasingSettings } from './function-parts.ts'
import { membersOf } from './json-members.ts'
import { groupOf, isRerunCopy } from './message-columns.ts'
import { sagaInstanceOf } from './sagas.ts'

/**
 * Appends one message per handler of `failureOf`; while a handler moves, for its newer group. A trigger, so that this
 * commits with the dead letter whoever writes it. It must not fail, whatever the body and the metadata are.
 */
export function announceFailureFunction({ inbox, subscription, lineage, saga }: Names): string {
  return `create or replace function ${inbox.fn('announce_failure')}() returns trigger
${leasingSettings} security definer set search_path = pg_catalog, pg_temp
as $litebus$
declare
  r record;
  v_id text;
  v_saga_key text;
begin
  -- A repeated start or a rerun says nothing about the work that was done before.
  if exists (select from ${inbox.message} m where m.seq = new.seq and ${isRerunCopy('m')}) then return null; end if;
  if new.category = ${literal(repeatedStart.category)} and new.code in (${repeatedStart.codes.map(literal).join(', ')}) then
    update ${inbox.dead} x set blocks = false where x.seq = new.seq and new.lane is not null;
    return null;
  end if;
  for r in
    select s.*, m.id, m.contract_version, m.tenant, m.ordering_key, m.trace, m.body, ${groupOf('m')} as failed_in,
      ${membersOf(inbox, 'm.metadata')} as members, m.correlation_id, m.source_id, ${sagaInstanceOf(inbox)} as sender,
      case when m.causation_id ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' then m.causation_id::uuid end as cause
    from ${inbox.message} m, lateral (
      select distinct on (1) coalesce(l.lineage, s.group_name) as lineage, s.group_name, s.contract_name
      from ${subscription} s left join ${lineage} l using (contract_name, group_name)
      where s.contract_name = ${literal(failurePrefix)} || m.contract_name order by 1, s.added_at desc) s
    where m.seq = new.seq
  loop
    v_id := coalesce(btrim(r.members ->> 'originalId', '"'), r.id::text);
    v_saga_key := case when r.sender ->> 'saga' = r.group_name collate "default" then r.sender ->> 'key' end;
    perform ${inbox.fn('append_one_full')}(${freeId(inbox.message, `'failure ' || v_id || ' ' || r.lineage`)},
      r.contract_version, r.contract_name,
      convert_to(jsonb_strip_nulls(jsonb_build_object(
        'messageId', v_id, 'orderingKey', r.ordering_key, 'group', coalesce(nullif(r.failed_in, ''), '${defaultGroup}'), 'attempts', new.attempts,
        'failure', jsonb_build_object('category', new.category, 'code', new.code, 'text', new.failures -> -1 -> 'm')
      ))::text || chr(10), 'UTF8') || coalesce(r.body, ''),
      r.tenant,
      '{' || concat_ws(',',
        '"group":' || to_json(nullif(r.group_name, '${defaultGroup}'))::text,
        '"lineage":' || to_json(nullif(r.lineage, r.group_name))::text,
        case when v_saga_key is not null then '"hasSagaKey":true' end, '"sagaInstance":' || (r.members ->> 'sagaInstance'),
        '"sagaRequests":' || (r.members ->> 'sagaRequests'),
        '"correlationId":' || coalesce(r.members ->> 'correlationId', r.members ->> 'sourceId', to_json(v_id)::text),
        '"causationId":' || to_json(v_id)::text, '"headers":' || (r.members ->> 'headers')) || '}',
      r.trace, coalesce(nullif(r.group_name, '${defaultGroup}'), ''),
      case when r.members ->> 'correlationId' is not null then r.correlation_id
        when r.members ->> 'sourceId' is not null then r.source_id else v_id end,
      v_saga_key, (select ${laneIdSql('m.saga')}
        from (select r.sender ->> 'saga' as saga, r.tenant, v_saga_key as ordering_key) m),
      null, null, null, false, false, v_id, null, null);
    -- The compensation of a saga must not wait behind the failure of a command that one of its steps has sent.
    update ${inbox.dead} x set blocks = false where x.seq = new.seq and (v_saga_key = r.ordering_key collate "default"
      -- Packages from before schema version 6 record no instance.
      or r.sender is null
      and exists (select from ${inbox.message} c where c.id = r.cause and ${groupOf('c')} = r.group_name collate "default")
      and exists (select from ${saga} s where s.key = r.ordering_key collate "default" and s.saga = r.group_name collate "default"
        and s.tenant = r.tenant collate "default" and s.status <> 'waiting'));
  end loop;
  return null;
end $litebus$`
}
