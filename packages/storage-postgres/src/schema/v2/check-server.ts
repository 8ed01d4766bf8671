import { grantFunctionLike } from '../grants.ts'
import { literal, type AxisNames } from '../names.ts'
import { micros } from '../v1/function-parts.ts'

/** Tells a server from others, and from itself before a restart. A number does not depend on the time zone of the session. */
export const serverStart: string = micros('pg_postmaster_start_time()') + '::text'

/**
 * Answers nothing on the given server, and `@` on another one; raises where the sequence of that one is behind its table.
 * Only then is the table read: the read would make serializable writers conflict with each other.
 */
export function checkServerFunction(names: AxisNames): readonly string[] {
  const name = names.fn('check_server')
  return [
    `create function ${name}(p_server text) returns text
language plpgsql volatile
as $litebus$
begin
  if p_server = ${serverStart} then return ''; end if;
  if exists (select from (select max(m.seq) as seq from ${names.message} m) h
      where h.seq > coalesce(pg_sequence_last_value(${literal(names.sequence)}::regclass), 0)) then
    raise exception using errcode = 'LB004', message = 'the sequence of the ${names.axis} is behind its table';
  end if;
  return '@';
end $litebus$`,
    grantFunctionLike(
      `${names.fn('append_one')}(uuid, integer, text, bytea, text, text, text)`,
      `${name}(text)`,
    ),
  ]
}
