import { storedGroup } from './group-name.ts'

/**
 * Builds the lane id of an ordering key, scoped to its group and tenant. The length prefix prevents collisions from
 * concatenation, and sorts before `:`.
 */
export function laneIdOf(tenantId: string | undefined, orderingKey: string, group?: string): string {
  const tenant = tenantId ?? ''
  return `${prefixOf(group)}${String(tenant.length)}|${tenant}${orderingKey}`
}

/** {@link laneIdOf} in SQL, for a message `m` and its stored group. The length is in UTF-16 code units. */
export function laneIdSql(group: string): string {
  return `coalesce('@' || nullif(${group}, '') || '|', '')
    || length(regexp_replace(m.tenant, '[\u{10000}-\u{10ffff}]', '..', 'g')) || '|' || m.tenant || m.ordering_key`
}

function prefixOf(group: string | undefined): string {
  const name = storedGroup(group)
  return name === '' ? '' : `@${name}|`
}
