import type { LeaseRequest } from '@litebus/core/adapter'
import { compareLanes, lanesOfGroup, lanesOfTenant, type LaneRange } from '../database/lane-id.ts'

/** Limit on interrupted tenants. Beyond it, a tenant keeps its turn up to its last lane. */
const maxInterrupted = 10_000

/** The range that one lease statement walks. */
export interface LaneSegment extends LaneRange {
  /** The cursor once the range is exhausted; empty at the end of a lap. */
  readonly next: string
  /** True if it starts inside an interrupted tenant, whose earlier lanes this lap skips. */
  readonly isResumed: boolean
}

/** Decides which lanes a walk visits: those of its group and tenants, and with fair shares one batch per tenant and lap. */
export class LaneRoute {
  #ranges: readonly LaneRange[] | undefined
  /** Tenants whose turn ended before their last lane, in the order in which the walk returns to them. */
  readonly #interrupted: { readonly start: string; readonly lane: string }[] = []

  /**
   * The next range after a cursor. It extends to the last tenant of a filter, so that an idle poll is one statement. If
   * that statement ends among the lanes of another tenant, the next one skips the rest of them.
   */
  enter(request: LeaseRequest, cursor: string): LaneSegment {
    const ranges = (this.#ranges ??= rangesOf(request))
    const range = ranges.find(({ until }) => compareLanes(cursor, until) < 0)
    if (range === undefined) return { after: cursor, until: cursor, next: '', isResumed: false }
    const start = compareLanes(cursor, range.after) < 0 ? range.after : cursor
    const resumed = this.#interrupted[0]?.start === start ? this.#interrupted.shift() : undefined
    const from = { after: resumed?.lane ?? start, isResumed: resumed !== undefined }
    const { until } = ranges.at(-1) ?? range
    const stop = this.#interrupted[0]?.start
    return stop !== undefined && compareLanes(from.after, stop) < 0 && compareLanes(stop, until) < 0
      ? { ...from, until: stop, next: stop }
      : { ...from, until, next: '' }
  }

  /** Ends a tenant's turn after one of its lanes, and returns the cursor at which the walk continues. */
  interrupt(tenant: LaneRange, lane: string): string {
    if (this.#interrupted.length >= maxInterrupted) return lane
    this.#interrupted.push({ start: tenant.after, lane })
    return tenant.until
  }
}

function rangesOf({ group, tenants }: LeaseRequest): readonly LaneRange[] {
  if (tenants === undefined) return [lanesOfGroup(group)]
  return [...new Set(tenants)]
    .map((tenant) => lanesOfTenant(group, tenant))
    .sort((a, b) => compareLanes(a.after, b.after))
}
