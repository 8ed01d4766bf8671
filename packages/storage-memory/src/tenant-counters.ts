import type { LeaseRequest } from '@litebus/core/adapter'
import { limitOfTenant, nextTokenInMs } from '@litebus/core/internal'
import { GroupLimits } from './group-limits.ts'
import { turnOf, type Row } from './row.ts'
import type { Tickets } from './tickets.ts'

/** The slots, tokens and holds of the tenants of one group. */
export class TenantCounters {
  readonly #counters = new Map<string, GroupLimits>()
  readonly #tickets: Tickets

  constructor(tickets: Tickets) {
    this.#tickets = tickets
  }

  /** The counter of a tenant, which is made if there is none. */
  of(tenant: string): GroupLimits {
    const counter = this.#counters.get(tenant) ?? new GroupLimits()
    this.#counters.set(tenant, counter)
    return counter
  }

  /** The time until the tenant of a row may lease it: 0 for now, and `Infinity` if it only lacks a slot. */
  waitMs({ tenantLimits }: LeaseRequest, row: Row, now: number): number {
    const tenant = turnOf(row)
    if (tenantLimits === undefined || tenant === '') return 0
    const limit = limitOfTenant(tenantLimits, tenant) ?? {}
    const { slots, tokens, heldForMs } = this.of(tenant).allowance(
      limit,
      this.#tickets.share(now, tenant),
      now,
    )
    if (heldForMs > 0) return heldForMs
    if (limit.rateLimit !== undefined && tokens < 1) return nextTokenInMs(limit.rateLimit, tokens)
    return slots < 1 ? Infinity : 0
  }

  /** Charges a leased row. */
  charge({ tenantLimits }: LeaseRequest, row: Row, now: number): void {
    const limit = limitOfTenant(tenantLimits, turnOf(row))
    if (limit !== undefined) this.of(turnOf(row)).charge(limit, row, now)
  }

  endHolds(): void {
    for (const counter of this.#counters.values()) counter.heldUntil = 0
  }

  /** Deletes the counters that have all their slots and tokens. */
  deleteIdle(now: number): void {
    for (const [tenant, counter] of this.#counters) if (counter.isIdle(now)) this.#counters.delete(tenant)
  }
}
