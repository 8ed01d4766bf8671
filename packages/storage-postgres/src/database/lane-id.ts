import { storedGroup } from './group-name.ts'

/**
 * Builds the lane id of an ordering key, scoped to its group and tenant. The length prefix prevents collisions from
 * concatenation, and sorts before `:`.
 */
export function laneIdOf(tenantId: string | undefined, orderingKey: string, group?: string): string {
  const tenant = tenantId ?? ''
  return `${prefixOf(group)}${String(tenant.length)}|${tenant}${orderingKey}`
}

function prefixOf(group: string | undefined): string {
  const name = storedGroup(group)
  return name === '' ? '' : `@${name}|`
}
