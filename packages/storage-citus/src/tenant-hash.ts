import { createHash } from 'node:crypto'

/** The name under which a cluster records {@link partitionOf}. */
export const tenantHash = 'sha256-32'

/** The names of the partitions. The first is home. */
export function partitionNames(count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `p${String(index)}`)
}

/** The partition of a tenant. Stored rows depend on it, so it must never change. */
export function partitionOf(tenantId: string, count: number): string {
  return `p${String(createHash('sha256').update(tenantId).digest().readUInt32BE() % count)}`
}
