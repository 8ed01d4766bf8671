import type { AxisNames } from '../../sql/names.ts'
import { micros } from './function-parts.ts'

/** Identifies a server, and changes on restart. It is a number, so that the session's time zone does not affect it. */
export const serverStart: string = micros('pg_postmaster_start_time()') + '::text'

/**
 * Returns empty text on the given server. On any other it returns that server's start time and `@`, or raises if its
 * sequence is behind. Tables are read only in that case, since the read would make serializable writers conflict.
 */
export function checkServerFunction(names: AxisNames): string {
  return `create or replace function ${names.fn('check_server')}(p_server text) returns text
language plpgsql volatile
as $litebus$
begin
  if p_server = ${serverStart} then return ''; end if;
  if exists (select from ${names.sequence} s where s.last_value + s.is_called::integer <= greatest(
      (select max(m.seq) from ${names.message} m),
      (select max(greatest(l.run_to, l.safe_from - 1, l.pending_from - 1)) from ${names.lane} l))) then
    raise exception using errcode = 'LB004', message = 'the sequence of the ${names.axis} is behind its table';
  end if;
  return ${serverStart} || '@';
end $litebus$`
}
