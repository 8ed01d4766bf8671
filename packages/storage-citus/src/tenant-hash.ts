import { createHash } from 'node:crypto'

/** The name under which a cluster records {@link partitionOf}. */
export const tenantHash = 'sha256-32'

/** The partition of all that has no tenant. */
export const homePartition = 'p0'

/** The names of the partitions. */
export function partitionNames(count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `p${String(index)}`)
}

/** The partition of a tenant. Stored rows depend on it, so it must never change. */
export function partitionOf(tenantId: string, count: number): string {
  return `p${String(createHash('sha256').update(tenantId).digest().readUInt32BE() % count)}`
}

/** {@link partitionOf} in SQL, where an empty tenant is in home. */
export function partitionOfSql(tenant: string, count: string): string {
  const hash = `('x' || left(encode(sha256(convert_to(t.id, 'UTF8')), 'hex'), 8))::bit(32)::bigint`
  return `(select case t.id when '' then '${homePartition}' else 'p' || ${hash} % ${count} end from (select (${tenant})::text offset 0) t (id))`
}
