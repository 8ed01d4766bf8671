/**
 * Builds the lane id of an ordering key, scoped to its tenant. The length prefix prevents collisions from
 * concatenation, and makes every lane sort before `:`, which the lane walk relies on.
 */
export function laneIdOf(tenantId: string | undefined, orderingKey: string): string {
  const tenant = tenantId ?? ''
  return `${String(tenant.length)}|${tenant}${orderingKey}`
}
