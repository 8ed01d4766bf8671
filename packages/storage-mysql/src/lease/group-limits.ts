/* The limits of a group and of its tenants. Only a group with such limits has a cell that its lease calls lock in turn. */
import type { LeaseRequest } from '@litebus/core/adapter'
import {
  defaultGroup,
  isPlanPending,
  limitOfTenant,
  nextTokenInMs,
  tokensOf,
  type Allowance,
  type KeyLimit,
} from '@litebus/core/internal'
import { lockCell } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import type { Unit } from '../database/unit.ts'
import type { Read } from '../sql/rows.ts'
import { limitCellOf } from './limit-cells.ts'
import { counterOf, readUsage, saveUsage, takeTokens, type Usage } from './limit-usage.ts'

/** The number of leased rows of each tenant. */
export type Held = ReadonlyMap<string, number>

export function countsLeases({ globalConcurrency, tenantLimits }: LeaseRequest): boolean {
  return (globalConcurrency ?? tenantLimits) !== undefined
}

/** The slots and tokens that a lease call may take from a group, and from the tenants that it has named. */
export class Counters {
  readonly #request: LeaseRequest
  readonly #usage: Usage

  private constructor(request: LeaseRequest, usage: Usage) {
    this.#request = request
    this.#usage = usage
  }

  /** Reads the counters without a lock, to choose candidates. */
  static async read(
    context: Context,
    read: Read,
    request: LeaseRequest,
    tenants: Iterable<string>,
  ): Promise<Counters> {
    const terms = {
      countsLeases: countsLeases(request),
      keys: request.tenantLimits === undefined ? [] : tenants,
    }
    return new Counters(request, await readUsage(context, read, request.group ?? defaultGroup, terms))
  }

  /** Locks the counters. Other lease calls of the group wait until the unit ends. */
  static async lock(unit: Unit, request: LeaseRequest, tenants: Iterable<string>): Promise<Counters> {
    await lockCell(unit.own.run, unit.t, limitCellOf(unit.context.axis, request.group ?? defaultGroup))
    return Counters.read(unit.context, unit.read, request, tenants)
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

  /** The time until a tenant may lease a row: 0 for now, and `Infinity` if it lacks only a slot, or its plan. */
  waitMs(tenant: string): number {
    if (this.#request.tenantLimits === undefined) return 0
    if (isPlanPending(this.#request.tenantLimits, tenant)) return Infinity
    const { rateLimit } = this.#limitOf(tenant)
    const { slots, tokens, heldForMs } = this.#allowanceOf(tenant)
    if (heldForMs > 0) return Math.ceil(heldForMs)
    if (rateLimit !== undefined && tokens < 1) return nextTokenInMs(rateLimit, tokens)
    return slots >= 1 ? 0 : Infinity
  }

  /** Takes a slot and a token for a leased row. */
  charge(tenant: string): void {
    const { leased } = this.#usage
    leased.set(tenant, (leased.get(tenant) ?? 0) + 1)
    for (const owner of [null, tenant]) takeTokens(this.#usage, owner, this.#limitOf(owner), 1)
  }

  /** Writes locked counters back. */
  save(unit: Unit): Promise<void> {
    return saveUsage(unit, this.#request.group ?? defaultGroup, this.#usage)
  }

  #limitOf(owner: string | null): KeyLimit {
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
