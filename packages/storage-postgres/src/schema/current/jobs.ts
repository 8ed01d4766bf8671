import { defaultGroup, failurePrefix } from '@litebus/core/internal'
import { literal, type Names } from '../names.ts'
import { leasingSettings } from './function-parts.ts'
import { groupOf, headersPattern } from './message-columns.ts'

/**
 * Appends one message per handler of `failureOf`; while a handler moves, for its newer group. A trigger, so that this
 * commits with the dead letter whoever writes it. It must not fail, so it parses neither body nor metadata. The
 * `append_one` of version 3 takes the group from the metadata.
 */
export function announceFailureFunction({ inbox, subscription, lineage }: Names): string {
  const member = (name: string): string =>
    `substring(r.fields from ${literal(String.raw`"${name}":("(?:[^"\\]|\\.)*")`)})`
  return `create or replace function ${inbox.fn('announce_failure')}() returns trigger
${leasingSettings} security definer set search_path = pg_catalog, pg_temp
as $litebus$
declare
  r record;
  v_id text;
begin
  for r in
    select s.*, m.id, m.contract_version, m.tenant, m.ordering_key, m.trace, m.body, ${groupOf('m')} as failed_in,
      substring(m.metadata from ${headersPattern}) as headers, regexp_replace(m.metadata, ${headersPattern}, '') as fields
    from ${inbox.message} m, lateral (
      select distinct on (1) coalesce(l.lineage, s.group_name) as lineage, s.group_name, s.contract_name
      from ${subscription} s left join ${lineage} l using (contract_name, group_name)
      where s.contract_name = ${literal(failurePrefix)} || m.contract_name order by 1, s.added_at desc) s
    where m.seq = new.seq
  loop
    v_id := coalesce(btrim(${member('originalId')}, '"'), r.id::text);
    perform ${inbox.fn('append_one')}(gen_random_uuid(), r.contract_version, r.contract_name,
      convert_to(jsonb_strip_nulls(jsonb_build_object(
        'messageId', v_id, 'orderingKey', r.ordering_key, 'group', coalesce(nullif(r.failed_in, ''), '${defaultGroup}'), 'attempts', new.attempts,
        'failure', jsonb_build_object('category', new.category, 'code', new.code, 'text', new.failures -> -1 -> 'm')
      ))::text || chr(10), 'UTF8') || coalesce(r.body, ''),
      r.tenant,
      '{' || concat_ws(',',
        '"group":' || to_json(nullif(r.group_name, '${defaultGroup}'))::text,
        '"lineage":' || to_json(nullif(r.lineage, r.group_name))::text,
        '"correlationId":' || coalesce(${member('correlationId')}, ${member('sourceId')}, to_json(v_id)::text),
        '"causationId":' || to_json(v_id)::text, r.headers) || '}',
      r.trace);
  end loop;
  return null;
end $litebus$`
}
