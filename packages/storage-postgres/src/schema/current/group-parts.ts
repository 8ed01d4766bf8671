/**
 * The group of a message, from its metadata, where it is the first member. The default group is the empty string in
 * SQL. The text is not parsed: JSON types reject some header values, and the metadata of a foreign row may be invalid.
 */
export function groupIn(metadata: string): string {
  return `case when starts_with(${metadata}, '{"group":"') then split_part(${metadata}, '"', 4) else '' end`
}

/** The indexed part of a contract name. A whole name and a lane could exceed the size of an index entry. */
export function contractPrefix(contract: string): string {
  return `left(${contract}, 100)`
}

/** The columns that a queue row copies from its message. */
export const copiedColumns = 'group_name, tenant, contract'

/** The values of {@link copiedColumns}. A lane includes its tenant, and only lanes are searched by contract. */
export function copiedValues(prefix: string, lane: string): string {
  return `${groupIn(`${prefix}metadata`)},
      case when ${lane} is null then nullif(${prefix}tenant, '') end,
      case when ${lane} is null then '' else ${contractPrefix(`${prefix}contract`)} end`
}

/** The sequence of a row `q` as the group indexes have it. The planner cannot use the primary key for this expression. */
export const position = '(q.seq + 0)'

/** True for the group's rows `q` without ordering key and due time. With `p_fair`, `lease_shares` takes those of tenants. */
export const isReadyRow =
  'q.group_name = p_group and q.lane is null and q.due_at is null and (q.tenant is null or not p_fair)'

/** True for the group's rows `q` that have a due time and no ordering key. */
export const isTimedRow = 'q.group_name = p_group and q.lane is null and q.due_at is not null'

/** The start of the group's lanes; see `lanesOfGroup`. */
const lanePrefix = `(case when p_group = '' then '' else '@' || p_group || '|' end)`

/** True for the group's rows `q` with an ordering key. */
export const isKeyedRow: string = `q.lane > ${lanePrefix} and q.lane < ${lanePrefix} || ':'`
