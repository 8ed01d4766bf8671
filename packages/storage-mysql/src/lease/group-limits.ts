/* The limits of a group and of its tenants. Only a group with such limits has a cell that its lease calls lock in turn. */
import type { RateLimit } from '@litebus/core'
import type { Axis, LeaseRequest } from '@litebus/core/adapter'
import { burstOf, defaultGroup, limitOfTenant, nextTokenInMs, type Allowance } from '@litebus/core/internal'
import { lockCell, saveCell } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import type { Unit } from '../database/unit.ts'
import { Line } from '../schema/tables.ts'
import { binary, literal, micros, nameOf, now } from '../sql/literals.ts'
import { integer, parsed, text, type Read } from '../sql/rows.ts'

/** The token buckets that are not full, each with its tokens at a time. The bucket of the whole group has no tenant. */
export type Buckets = readonly (readonly [tenant: string | null, tokens: number, at: number])[]

/** The number of leased rows of each tenant. */
export type Held = ReadonlyMap<string, number>

export function countsLeases({ globalConcurrency, tenantLimits }: LeaseRequest): boolean {
  return (globalConcurrency ?? tenantLimits) !== undefined
}

export function limitCellOf(axis: Axis, group: string): string {
  return nameOf('limit', axis, group)
}

/** The free slots and tokens of a group and of its tenants at one moment. */
export class Counters {
  readonly #request: LeaseRequest
  /** The number of leased rows of each tenant. */
  readonly #held: Map<string, number>
  readonly #tokens = new Map<string | null, number>()
  readonly #now: number

  private constructor(
    request: LeaseRequest,
    held: Map<string, number>,
    buckets: Buckets | undefined,
    time: number,
  ) {
    this.#request = request
    this.#held = held
    this.#now = time
    for (const [tenant, tokens, at] of buckets ?? []) {
      const rate = this.#rateOf(tenant)
      // The absolute value keeps a clock that was set back from stopping the group.
      const refilled = rate && tokens + (Math.abs(time - at) * rate.max) / micros(rate.perMs)
      if (rate !== undefined && refilled !== undefined && refilled < burstOf(rate))
        this.#tokens.set(tenant, refilled)
    }
  }

  /** Reads the counters without a lock, to choose candidates. */
  static async read({ t, axis }: Context, read: Read, request: LeaseRequest): Promise<Counters> {
    const name = binary(limitCellOf(axis, request.group ?? defaultGroup))
    const [row] = await read(`SELECT ${now} AS now, (SELECT doc FROM ${t.cell} WHERE name = ${name}) AS doc`)
    return new Counters(
      request,
      await readHeld(read, t.queue, request),
      parsed(row?.doc) as Buckets,
      integer(row?.now),
    )
  }

  /** Locks the counters. Other lease calls of the group wait until the unit ends. */
  static async lock(unit: Unit, request: LeaseRequest): Promise<Counters> {
    const cell = await lockCell(
      unit.own.run,
      unit.t,
      limitCellOf(unit.context.axis, request.group ?? defaultGroup),
    )
    return new Counters(
      request,
      await readHeld(unit.read, unit.t.queue, request),
      cell.doc as Buckets,
      cell.now,
    )
  }

  /**
   * Counts the slots that were taken when the candidates were read as still taken, and returns whether any was free. The
   * row that has left such a slot may have woken the next row of its key, whose turn it is, but which is no candidate yet.
   */
  keepTaken(earlier: Held): boolean {
    const freed = [...earlier].filter(([tenant, count]) => count > (this.#held.get(tenant) ?? 0))
    for (const [tenant, count] of freed) this.#held.set(tenant, count)
    return freed.length > 0
  }

  /** What the limits of the whole group allow. */
  get allowance(): Allowance {
    const held = [...this.#held.values()].reduce((sum, count) => sum + count, 0)
    return { slots: (this.#request.globalConcurrency ?? Infinity) - held, tokens: this.#tokensOf(null) }
  }

  /** The tenants that may lease nothing now. */
  get limitedTenants(): readonly string[] {
    const known = new Set([...this.#held.keys(), ...this.#tokens.keys()])
    return [...known].filter((tenant) => tenant !== null).filter((tenant) => this.waitMs(tenant) > 0)
  }

  /** The time until a tenant may lease a row: 0 for now, and `Infinity` if it only lacks a slot. */
  waitMs(tenant: string): number {
    const { concurrency = Infinity, rateLimit } = limitOfTenant(this.#request.tenantLimits, tenant) ?? {}
    const tokens = this.#tokensOf(tenant)
    if (rateLimit !== undefined && tokens < 1) return nextTokenInMs(rateLimit, tokens)
    return (this.#held.get(tenant) ?? 0) < concurrency ? 0 : Infinity
  }

  /** Takes a slot and a token for a leased row. */
  charge(tenant: string): void {
    this.#held.set(tenant, (this.#held.get(tenant) ?? 0) + 1)
    for (const owner of [null, tenant])
      if (this.#rateOf(owner) !== undefined) this.#tokens.set(owner, this.#tokensOf(owner) - 1)
  }

  /** Writes locked counters back. */
  save(unit: Unit): void {
    if (this.#tokens.size === 0) return
    const buckets: Buckets = [...this.#tokens].map(([tenant, tokens]) => [tenant, tokens, this.#now])
    unit.own.defer(
      saveCell(unit.t, limitCellOf(unit.context.axis, this.#request.group ?? defaultGroup), buckets),
    )
  }

  #rateOf(tenant: string | null): RateLimit | undefined {
    return (tenant === null ? this.#request : limitOfTenant(this.#request.tenantLimits, tenant))?.rateLimit
  }

  #tokensOf(tenant: string | null): number {
    const rate = this.#rateOf(tenant)
    return rate === undefined ? Infinity : (this.#tokens.get(tenant) ?? burstOf(rate))
  }
}

async function readHeld(read: Read, queue: string, request: LeaseRequest): Promise<Map<string, number>> {
  if (!countsLeases(request)) return new Map()
  const rows = await read(`SELECT tenant, COUNT(*) AS count FROM ${queue} FORCE INDEX (line)
    WHERE line = ${literal(Line.leased)} AND grp = ${literal(request.group ?? defaultGroup)} GROUP BY tenant`)
  return new Map(rows.map(({ tenant, count }) => [text(tenant), integer(count)]))
}
