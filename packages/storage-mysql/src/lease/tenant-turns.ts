/*
 * Lets the tenants of a group take turns, in the order of their ids, from one lease call to the next.
 *
 * While a look shows all due rows, it is enough to sort those. In a backlog, one tenant can fill the whole front of the
 * line. The store then walks along the index `tenant`: it reads a few rows after the tenant that had the last turn, and
 * skips to the next tenant, however many rows the last one has. Tenants that are at their limits are skipped altogether.
 * Each `limitKey` of a tenant counts as a tenant of its own here; see `tenant-column.ts`.
 */
import type { Priority } from '@litebus/core'
import type { LeaseRequest } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import { readerOf, type Context } from '../database/context.ts'
import { Line } from '../schema/tables.ts'
import { isAmong, literal, now } from '../sql/literals.ts'
import { integer } from '../sql/rows.ts'
import { limitKeyIn } from '../sql/tenant-column.ts'
import { Counters } from './group-limits.ts'
import { candidateOf, filterOf, type Candidate, type Sight } from './look.ts'

/** A sight whose candidates are in the order of their turns. */
export interface FairSight extends Sight {
  /** How long each tenant that has due rows and is at its limit has to wait. */
  readonly waitsMs: readonly number[]
}

/** The statements that one walk may take. Each reaches at least one tenant. */
const maxSteps = 16

export class TenantTurns {
  readonly #context: Context
  /** The tenant that had the last turn, by group and line. */
  readonly #last = new Map<string, string>()
  /** The turns in which walks have met a key that is still at its limit, by group and line. Later walks skip them. */
  readonly #limitedTurns = new Map<string, readonly string[]>()

  constructor(context: Context) {
    this.#context = context
  }

  /** `count` is the number of rows that the look has read of each line. */
  async arrange(
    request: LeaseRequest,
    sight: Sight,
    order: readonly Priority[],
    count: number,
  ): Promise<FairSight> {
    const read = readerOf(this.#context, `lease from the ${this.#context.axis}`)
    const hasLimits = request.tenantLimits !== undefined && sight.front.length > 0
    const counters = hasLimits ? await Counters.read(this.#context, read, request) : undefined
    const limited = new Set(counters?.limitedTenants)
    // Lost rows go first, so that other rows of its tenant do not take every token from a suspect.
    const candidates = sight.front.filter(({ line }) => line === Line.lost)
    const waiting = new Set(sight.front.map(({ tenant }) => limitKeyIn(tenant)))
    let hasMore = false
    for (const line of order.map((priority) => Line[priority])) {
      const front = sight.front.filter((one) => one.priority === line && one.line !== Line.lost)
      const isCut = front.filter((one) => one.line === line).length >= count
      const walk = isCut ? await this.#walk(request, line, limited, count) : { rows: [], hasMore: false }
      const blocked = front.filter((one) => one.line !== line)
      candidates.push(...this.#interleave(request, line, isCut ? [...walk.rows, ...blocked] : front))
      hasMore ||= walk.hasMore
      if (isCut) for (const tenant of limited) waiting.add(tenant)
    }
    return {
      ...sight,
      hasMore,
      candidates: candidates.filter(({ tenant }) => !limited.has(limitKeyIn(tenant))),
      waitsMs: [...limited]
        .filter((tenant) => waiting.has(tenant))
        .map((tenant) => counters?.waitMs(tenant) ?? 0),
    }
  }

  /** Records whose turn it has been. */
  record(
    request: LeaseRequest,
    leased: readonly { readonly priority: number; readonly turn: string }[],
  ): void {
    for (const { priority, turn } of leased) this.#last.set(keyOf(request, priority), turn)
  }

  async #walk(request: LeaseRequest, line: number, limited: ReadonlySet<string>, count: number) {
    const { t, axis } = this.#context
    const read = readerOf(this.#context, `lease from the ${axis}`)
    const start = this.#last.get(keyOf(request, line)) ?? ''
    const isLimited = (turn: string): boolean => limited.has(limitKeyIn(turn))
    const skipped = this.#limitedTurns.get(keyOf(request, line))?.filter(isLimited) ?? []
    this.#limitedTurns.set(keyOf(request, line), skipped)
    const rows: Candidate[] = []
    const tenants = new Set<string>()
    let hasMore = false
    let steps = 0
    // First the tenants after the last one, and then the others.
    for (const range of [`tenant > ${literal(start)}`, `tenant <= ${literal(start)}`])
      for (let after = 'TRUE'; ;) {
        if ((steps += 1) > maxSteps || tenants.size >= count) return { rows, hasMore: true }
        // To leave out the delayed rows of a tenant, the server would read them all. So the first steps get a few of them,
        // and skip the rest. The later steps do leave them out, so that many such tenants cannot hide one with due rows.
        const isDue = `ready_place <= ${now}`
        const found = await read(`SELECT seq, lane, line, place, priority, tenant, ${isDue} AS is_due
            FROM ${t.queue} FORCE INDEX (tenant)
            WHERE ready_line = ${literal(line)} AND grp = ${literal(request.group ?? defaultGroup)} AND ${range} AND ${after}
              AND NOT (${isAmong('tenant', [...limited, ...skipped], literal)}) AND ${steps > maxSteps / 2 ? isDue : 'TRUE'} AND ${filterOf(request)}
            ORDER BY tenant, ready_place, seq LIMIT ${literal(count)}`)
        const due = found.filter((row) => integer(row.is_due) === 1).map(candidateOf)
        rows.push(...due)
        for (const turn of new Set(due.map(({ tenant }) => tenant)))
          if (isLimited(turn)) skipped.push(turn)
          else tenants.add(turn)
        if (found.length < count) break
        hasMore ||= integer(found.at(-1)?.is_due) === 1
        after = `tenant > ${literal(found.at(-1)?.tenant)}`
      }
    return { rows, hasMore }
  }

  /** One candidate of each tenant in turn. */
  #interleave(request: LeaseRequest, line: number, candidates: readonly Candidate[]): Candidate[] {
    const last = Buffer.from(this.#last.get(keyOf(request, line)) ?? '')
    const turns = new Map<string, number>()
    const lanes = new Set<string>()
    return candidates
      .map((candidate) => {
        const { tenant, lane } = candidate
        // The later rows of a key run in the turn of its first.
        const isFollower = lane !== null && lanes.size === lanes.add(lane).size
        const turn = (turns.get(tenant) ?? 0) + Number(!isFollower)
        turns.set(tenant, turn)
        // The server sorts tenants by their bytes.
        const bytes = Buffer.from(tenant)
        return { candidate, turn, bytes, hasHadTurn: Number(bytes.compare(last) <= 0) }
      })
      .sort((a, b) => a.turn - b.turn || a.hasHadTurn - b.hasHadTurn || a.bytes.compare(b.bytes))
      .map(({ candidate }) => candidate)
  }
}

function keyOf({ group = defaultGroup }: LeaseRequest, line: number): string {
  return `${group} ${String(line)}`
}
