/* How a unique job gets the payload of its latest request. */
import type { Names } from '../../sql/names.ts'
import { leasingSettings } from './function-parts.ts'

/** The setting that tells the trigger `reset_steps` that a new body is no correction. */
export const replacesPayloadSetting = `'litebus.replaces_payload'`

/** The JSON of a timer's message can have escapes that PostgreSQL refuses to parse. */
const version = `'"contractVersion":([0-9]+)'`

/** The text of the message `kept`, with the contract version of the message `latest`. */
export function withVersionOf(kept: string, latest: string): string {
  return `regexp_replace(${kept}, ${version}, '"contractVersion":' || substring(${latest} from ${version}))`
}

/** Gives waiting rows the body of a trigger. Returns false, and changes nothing, if one that needs it is leased or has another version. */
export function passPayloadFunction(names: Names): string {
  const { message, queue } = names.inbox
  return `create or replace function ${names.fn('timer_pass_payload')}(p_ids uuid[], p_message text, p_body bytea) returns boolean
${leasingSettings}
as $litebus$
declare
  v_version integer := substring(p_message from ${version});
  v_stale bigint[] := array(select m.seq from ${message} m
    where m.id = any (p_ids) and (m.contract_version, m.body) is distinct from (v_version, p_body));
begin
  if v_stale = '{}' then return true; end if;
  if cardinality(v_stale) > (select count(*) from (select from ${queue} q where q.seq = any (v_stale) and q.generation is null
    and (select m.contract_version from ${message} m where m.seq = q.seq) = v_version for update skip locked) f)
  then
    return false;
  end if;
  perform set_config(${replacesPayloadSetting}, 'on', true);
  update ${message} m set body = p_body where m.seq = any (v_stale);
  perform set_config(${replacesPayloadSetting}, 'off', true);
  return true;
end $litebus$`
}
