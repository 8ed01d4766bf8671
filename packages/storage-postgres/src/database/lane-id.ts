import { storeLimits } from '@litebus/core/adapter'
import { storedGroup } from './group-name.ts'

/** The lanes between two bounds, which are not lanes themselves. */
export interface LaneRange {
  readonly after: string
  readonly until: string
}

/** Sorts after every ordering key. */
const afterAllKeys = '\u{10FFFF}'.repeat(storeLimits.keyLength / 2 + 1)

/**
 * Builds the lane id of an ordering key, scoped to its group and tenant. The length prefix prevents collisions from
 * concatenation, and sorts before `:`.
 */
export function laneIdOf(tenantId: string | undefined, orderingKey: string, group?: string): string {
  const tenant = tenantId ?? ''
  return `${prefixOf(group)}${String(tenant.length)}|${tenant}${orderingKey}`
}

/** The lanes of a group. */
export function lanesOfGroup(group: string | undefined): LaneRange {
  const after = prefixOf(group)
  return { after, until: `${after}:` }
}

/** The lanes of one tenant of a group. */
export function lanesOfTenant(group: string | undefined, tenantId: string | undefined): LaneRange {
  const after = laneIdOf(tenantId, '', group)
  return { after, until: after + afterAllKeys }
}

/** Compares bytewise, as the database does. */
export function compareLanes(lane: string, other: string): number {
  return Buffer.compare(Buffer.from(lane), Buffer.from(other))
}

function prefixOf(group: string | undefined): string {
  const name = storedGroup(group)
  return name === '' ? '' : `@${name}|`
}
