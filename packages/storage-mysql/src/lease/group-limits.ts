/* The limits of a group and of its tenants. Only a group with such limits has a cell that its lease calls lock in turn. */
import type { TenantLimit } from '@litebus/core'
import type { LeaseRequest } from '@litebus/core/adapter'
import {
  burstOf,
  defaultGroup,
  limitOfTenant,
  nextTokenInMs,
  tokensOf,
  type Allowance,
} from '@litebus/core/internal'
import { lockCell, saveCell } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import type { Unit } from '../database/unit.ts'
import type { Read } from '../sql/rows.ts'
import { counterOf, limitCellOf, readUsage, type Buckets, type Usage } from './limit-usage.ts'

/** The number of leased rows of each tenant. */
export type Held = ReadonlyMap<string, number>

export function countsLeases({ globalConcurrency, tenantLimits }: LeaseRequest): boolean {
  return (globalConcurrency ?? tenantLimits) !== undefined
}

/** The slots and tokens that a lease call may take from a group and its tenants. */
export class Counters {
  readonly #request: LeaseRequest
  readonly #usage: Usage

  private constructor(request: LeaseRequest, usage: Usage) {
    this.#request = request
    this.#usage = usage
  }

  /** Reads the counters without a lock, to choose candidates. */
  static async read(context: Context, read: Read, request: LeaseRequest): Promise<Counters> {
    return new Counters(
      request,
      await readUsage(context, read, request.group ?? defaultGroup, countsLeases(request)),
    )
  }

  /** Locks the counters. Other lease calls of the group wait until the unit ends. */
  static async lock(unit: Unit, request: LeaseRequest): Promise<Counters> {
    await lockCell(unit.own.run, unit.t, limitCellOf(unit.context.axis, request.group ?? defaultGroup))
    return Counters.read(unit.context, unit.read, request)
  }

  /**
   * Counts the slots that were taken when the candidates were read as still taken, and returns whether any was free. The
   * row that has left such a slot may have woken the next row of its key, whose turn it is, but which is no candidate yet.
   */
  keepTaken(earlier: Held): boolean {
    const { leased } = this.#usage
    const freed = [...earlier].filter(([tenant, count]) => count > (leased.get(tenant) ?? 0))
    for (const [tenant, count] of freed) leased.set(tenant, count)
    return freed.length > 0
  }

  /** What the limits of the whole group allow. */
  get allowance(): Allowance {
    return this.#allowanceOf(null)
  }

  /** The tenants that may lease nothing now. */
  get limitedTenants(): readonly string[] {
    const { leased, buckets, running, reserved, heldUntil } = this.#usage
    const known = new Set([leased, buckets, running, reserved, heldUntil].flatMap((one) => [...one.keys()]))
    return [...known].filter((tenant) => tenant !== null).filter((tenant) => this.waitMs(tenant) > 0)
  }

  /** The time until a tenant may lease a row: 0 for now, and `Infinity` if it only lacks a slot. */
  waitMs(tenant: string): number {
    if (this.#request.tenantLimits === undefined) return 0
    const { rateLimit } = this.#limitOf(tenant)
    const { slots, tokens, heldForMs } = this.#allowanceOf(tenant)
    if (heldForMs > 0) return Math.ceil(heldForMs)
    if (rateLimit !== undefined && tokens < 1) return nextTokenInMs(rateLimit, tokens)
    return slots >= 1 ? 0 : Infinity
  }

  /** Takes a slot and a token for a leased row. */
  charge(tenant: string): void {
    const { leased, buckets, now } = this.#usage
    leased.set(tenant, (leased.get(tenant) ?? 0) + 1)
    for (const owner of [null, tenant]) {
      const { rateLimit } = this.#limitOf(owner)
      if (rateLimit !== undefined)
        buckets.set(owner, [owner, tokensOf(counterOf(this.#usage, owner), rateLimit) - 1, now])
    }
  }

  /** Writes locked counters back, without the buckets that are full. */
  save(unit: Unit): void {
    const { buckets } = this.#usage
    if (buckets.size === 0) return
    const kept: Buckets = [...buckets.values()].filter(([owner, , , fullAt = 0]) => {
      const { rateLimit } = this.#limitOf(owner)
      if (rateLimit === undefined) return fullAt > this.#usage.now
      return tokensOf(counterOf(this.#usage, owner), rateLimit) < burstOf(rateLimit)
    })
    unit.own.defer(
      saveCell(unit.t, limitCellOf(unit.context.axis, this.#request.group ?? defaultGroup), kept),
    )
  }

  #limitOf(owner: string | null): TenantLimit {
    const { globalConcurrency: concurrency, rateLimit, tenantLimits } = this.#request
    return owner === null ? { concurrency, rateLimit } : (limitOfTenant(tenantLimits, owner) ?? {})
  }

  #allowanceOf(owner: string | null): Allowance {
    const { concurrency = Infinity, rateLimit } = this.#limitOf(owner)
    const counter = counterOf(this.#usage, owner)
    const reserved = this.#usage.reserved.get(owner) ?? []
    return {
      slots: concurrency - counter.usedSlots - reserved.length,
      tokens: reserved.reduce((tokens, cost) => tokens - cost, tokensOf(counter, rateLimit)),
      heldForMs: counter.heldForMs,
    }
  }
}
