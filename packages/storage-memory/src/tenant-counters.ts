import type { LeaseRequest } from '@litebus/core/adapter'
import { limitOfTenant, nextTokenInMs } from '@litebus/core/internal'
import { GroupLimits } from './group-limits.ts'
import { tenantOf, type Row } from './row.ts'

/** The slots and tokens of the tenants of one group. */
export class TenantCounters {
  readonly #counters = new Map<string, GroupLimits>()

  /** The time until the tenant of a row may lease it: 0 for now, and `Infinity` if it only lacks a slot. */
  waitMs({ tenantLimits }: LeaseRequest, row: Row, now: number): number {
    const limit = limitOfTenant(tenantLimits, tenantOf(row))
    const counter = this.#counters.get(tenantOf(row))
    if (limit === undefined || counter === undefined) return 0
    const { concurrency: globalConcurrency, rateLimit } = limit
    const { slots, tokens } = counter.allowance({ globalConcurrency, rateLimit }, now)
    if (rateLimit !== undefined && tokens < 1) return nextTokenInMs(rateLimit, tokens)
    return slots < 1 ? Infinity : 0
  }

  /** Charges a leased row. */
  charge({ tenantLimits }: LeaseRequest, row: Row, now: number): void {
    const limit = limitOfTenant(tenantLimits, tenantOf(row))
    if (limit === undefined) return
    const counter = this.#counters.get(tenantOf(row)) ?? new GroupLimits()
    counter.charge({ globalConcurrency: limit.concurrency, rateLimit: limit.rateLimit }, row, now)
    this.#counters.set(tenantOf(row), counter)
  }

  /** Deletes the counters that have all their slots and tokens. */
  deleteIdle(now: number): void {
    for (const [tenant, counter] of this.#counters) if (counter.isIdle(now)) this.#counters.delete(tenant)
  }
}
