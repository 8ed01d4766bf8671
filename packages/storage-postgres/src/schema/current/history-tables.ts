import type { AxisNames } from '../../sql/names.ts'
import { leasingSettings } from './function-parts.ts'
import { groupOf } from './message-columns.ts'

/**
 * Keeps the history of a dead letter. A trigger, so that the redrives and purges of released packages keep it too. It runs
 * before the delete, since a purge deletes the message in the same statement.
 */
export function keepFailureFunction(names: AxisNames): string {
  const { failure, message } = names
  return `create or replace function ${names.fn('keep_failure')}() returns trigger
${leasingSettings} security definer set search_path = pg_catalog, pg_temp
as $litebus$
begin
  insert into ${failure} (seq, ended_at, id, contract_name, group_name, code, failures)
  select old.seq, old.ended_at, m.id, m.contract_name, ${groupOf('m')}, old.code, old.failures
  from ${message} m where m.seq = old.seq;
  return old;
end $litebus$`
}

/** Deletes the error texts of the former dead letters of some messages, since these can quote the payload. */
export function forgetErrorTexts({ failure }: AxisNames, ids: string): string {
  return `update ${failure} f set failures = (
    select coalesce(jsonb_agg(e.value - 'm'), '[]') from jsonb_array_elements(f.failures) e) where f.id = any (${ids})`
}
