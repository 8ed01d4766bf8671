import { storedGroup } from './group-name.ts'

/**
 * Builds the lane id of an ordering key, scoped to its group and tenant. The length prefix prevents collisions from
 * concatenation, and sorts before `:`.
 */
export function laneIdOf(tenantId: string | undefined, orderingKey: string, group?: string): string {
  const tenant = tenantId ?? ''
  return `${prefixOf(group)}${String(tenant.length)}|${tenant}${orderingKey}`
}

/** {@link laneIdOf} in SQL, for a message `m` and its stored group. */
export function laneIdSql(group: string): string {
  return `coalesce('@' || nullif(${group}, '') || '|', '')
    || ${utf16Length('m.tenant')} || '|' || m.tenant || m.ordering_key`
}

/** SQL for the length of a text as JavaScript counts it. */
export function utf16Length(text: string): string {
  return `length(regexp_replace(${text}, '[\u{10000}-\u{10ffff}]', '..', 'g'))`
}

function prefixOf(group: string | undefined): string {
  const name = storedGroup(group)
  return name === '' ? '' : `@${name}|`
}
