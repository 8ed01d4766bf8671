import type { AxisNames } from '../../sql/names.ts'

/**
 * Parses a JSON object into one whose values are the JSON texts of its members, in their order; null if it is not valid.
 * PostgreSQL rejects the escapes of NUL and of lone surrogates, which headers can have, so each Unicode escape is masked as
 * that of a backslash meanwhile. It reads no table, and roles that only inspect need it, so all may execute it.
 */
export function jsonMembersFunction(names: AxisNames): string {
  const escape = "chr(92) || 'u'"
  const masked = "chr(92) || 'u005c'"
  return `create or replace function ${names.fn('json_members')}(p_json text) returns json
language plpgsql immutable strict
as $litebus$
begin
  return (select coalesce(json_object_agg(e.key, replace(e.value::text, ${masked}, ${escape}) order by e.n), '{}')
    from json_each(replace(p_json, ${escape}, ${masked})::json) with ordinality e(key, value, n));
exception when data_exception or program_limit_exceeded then
  return null;
end $litebus$`
}

/** Calls that function. */
export function membersOf(names: AxisNames, json: string): string {
  return `${names.fn('json_members')}(${json})`
}
