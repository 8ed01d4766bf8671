import type { AxisNames } from '../../sql/names.ts'
import { leasingSettings } from './function-parts.ts'
import { groupOf } from './message-columns.ts'
import { contractPrefix } from './queue-kinds.ts'

/** The columns that a queue row copies from its message. */
export const copiedColumns = 'group_name, tenant, line_tenant, contract, priority'

/** Matches a `limitKey` at the start of the metadata, where no header can imitate it. The SQL must have no backslash. */
const keyPattern = `replace('^[{]("group":"[^"]*",|)"limitKey":("([^"~~]|~~.)*")', '~', chr(92))`

/**
 * The values of {@link copiedColumns}. A row with a `limitKey` has that in `tenant`, so that it takes the place of the tenant in the
 * index of turns, and its real tenant in `line_tenant`.
 */
export function copiedValues(prefix: string, lane: string, priority = `${prefix}priority`): string {
  const metadata = `${prefix}metadata`
  const hasKey = `strpos(${metadata}, '"limitKey":') > 0 and ${metadata} ~ ${keyPattern}`
  return `${prefix}group_name,
      case when ${hasKey} then (regexp_match(${metadata}, ${keyPattern}))[2]::json #>> '{}'
        when ${lane} is null then nullif(${prefix}tenant, '') end,
      case when ${hasKey} then coalesce(${prefix}tenant, '') when ${lane} is not null then nullif(${prefix}tenant, '') end,
      ${contractPrefix(`${prefix}contract`)}, coalesce(${priority}, 0)`
}

/** The start of the group's lanes, which end before this text followed by a colon; see `laneIdOf`. */
export const lanePrefix = `case when p_group = '' then '' else '@' || p_group || '|' end`

/** Replaces the trigger function that gives a requeued row the columns that it copies from its message. */
export function restoreGroupFunction(names: AxisNames): string {
  return `create or replace function ${names.fn('restore_group')}() returns trigger
${leasingSettings}
as $litebus$
begin
  update ${names.queue} q set (${copiedColumns}) = (${copiedValues('m.', 'q.lane')})
  from (select ${groupOf('m')} as group_name, m.tenant, m.metadata, m.priority, m.contract_name as contract
    from ${names.message} m where m.seq = old.seq) m
  where q.seq = old.seq;
  return null;
end $litebus$`
}
