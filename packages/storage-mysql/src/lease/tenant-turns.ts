/*
 * Lets the tenants of a group take turns, in the order of their ids, from one lease call to the next.
 *
 * While a look shows all due rows, it is enough to sort those. In a backlog, one tenant can fill the whole front of the
 * line. The store then walks along the index `tenant`: it reads a few rows after the tenant that had the last turn, and
 * skips to the next tenant, however many rows the last one has. Tenants that a walk has found at their limits are skipped
 * altogether, until their counters show that they can go on. If there are many of them, `rotation.ts` replaces the walk.
 * Each `limitKey` of a tenant counts as a tenant of its own here; see `tenant-column.ts`.
 */
import type { Priority } from '@litebus/core'
import type { LeaseRequest } from '@litebus/core/adapter'
import { claimantOf, defaultGroup, WaitingKeys } from '@litebus/core/internal'
import { readerOf, type Context } from '../database/context.ts'
import { Line } from '../schema/tables.ts'
import { inChunks, isAmong, literal, now } from '../sql/literals.ts'
import { integer } from '../sql/rows.ts'
import { limitKeyIn } from '../sql/tenant-column.ts'
import { Counters } from './group-limits.ts'
import { candidateOf, filterOf, type Candidate, type Sight } from './look.ts'
import { Rotation } from './rotation.ts'

/** A sight whose candidates are in the order of their turns. */
export interface FairSight extends Sight {
  /** If tenants with due rows are at their limits, how long the first of them has to wait. */
  readonly waitsMs: readonly number[]
  /** Whether a walk has ended among tenants that the next one skips. */
  readonly reachesFurther?: boolean
}

/** The statements that one walk may take. Each reaches at least one tenant. */
const maxSteps = 16
/** The most tenants that a walk names in order to skip them. */
const maxSkipped = 64
/** How many tenants whose wait may be over one call examines again. */
const maxRechecks = 256

/** What is known about the limits of the turns in one group. */
interface Standings {
  readonly limited: WaitingKeys
  /** By filter and line. Empty unless more than `maxSkipped` turns are limited. */
  readonly rotations: Map<string, Rotation>
}

/** The due rows that a call has read of one line. */
interface Reading {
  readonly rows: readonly Candidate[]
  readonly hasMore: boolean
  readonly reachesFurther?: boolean
}

export class TenantTurns {
  readonly #context: Context
  /** The tenant that had the last turn, by group and line. */
  readonly #last = new Map<string, string>()
  readonly #standings = new Map<string, Standings>()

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
    const { group = defaultGroup } = request
    const lines = order.map((priority) => {
      const line = Line[priority]
      const front = sight.front.filter((one) => one.priority === line && one.line !== Line.lost)
      return { line, front, isCut: front.filter((one) => one.line === line).length >= count }
    })
    // A request without these limits, as for the messages that have no handler, skips nobody.
    const standings =
      request.tenantLimits === undefined
        ? noStandings()
        : this.#standings.getOrInsertComputed(group, noStandings)
    const { limited, rotations } = standings
    // A look that shows all due rows also shows who waits.
    if (!lines.some(({ isCut }) => isCut)) limited.clear()
    const doubtful = [
      ...limited.next(maxRechecks, performance.now()),
      ...(limited.size > maxSkipped ? [] : limited.keys()),
    ]
    const examined = new Set<string>()
    /** Returns the turns that this call had not examined yet. */
    const examine = async (turns: readonly string[]): Promise<readonly string[]> => {
      const unseen = [...new Set(turns).difference(examined)]
      for (const turn of unseen) examined.add(turn)
      for (const some of inChunks(unseen)) await this.#examine(request, some, standings)
      return unseen
    }
    await examine([...doubtful, ...turnsOf(sight.front)])
    if (limited.size <= maxSkipped) rotations.clear()
    const readLine = async (line: number): Promise<Reading> => {
      if (limited.size <= maxSkipped) return this.#walk(request, line, limited, count)
      const rotation = rotations.getOrInsertComputed(
        rotationKeyOf(request, line),
        () => new Rotation(this.#context, line),
      )
      const { arrived, reached, leased } = await rotation.discover(request)
      const due = [...arrived.filter((turn) => !limited.has(turn)), ...reached]
      // The turns join before the read that may fail, because they are discovered only once.
      for (const turn of due) if (!limited.has(turn)) rotation.add(turn)
      for (const turn of leased) if (!limited.has(turn)) rotation.add(turn, false)
      await examine(due)
      return rotation.visit(request, count, leased)
    }
    // Lost rows go first, so that other rows of its tenant do not take every token from a suspect.
    const candidates = sight.front.filter(({ line }) => line === Line.lost)
    let [hasMore, reachesFurther] = [false, false]
    for (const { line, front, isCut } of lines) {
      const rotationKey = rotationKeyOf(request, line)
      if (!isCut) rotations.delete(rotationKey)
      for (const turn of turnsOf(front)) if (!limited.has(turn)) rotations.get(rotationKey)?.add(turn)
      const walk: Reading = isCut ? await readLine(line) : { rows: [], hasMore: false }
      const unseen = await examine(turnsOf(walk.rows))
      const blocked = front.filter((one) => one.line !== line)
      candidates.push(...this.#interleave(request, line, isCut ? [...walk.rows, ...blocked] : front))
      hasMore ||= walk.hasMore
      reachesFurther ||= walk.reachesFurther ?? (walk.hasMore && unseen.some((turn) => limited.has(turn)))
    }
    return {
      ...sight,
      hasMore,
      reachesFurther,
      candidates: candidates.filter(({ tenant }) => !limited.has(tenant)),
      waitsMs: limited.size === 0 ? [] : [Math.max(1, Math.ceil(limited.firstDueAt() - performance.now()))],
    }
  }

  /** Reads the counters of these turns, and records which of them have to wait. */
  async #examine(
    request: LeaseRequest,
    turns: readonly string[],
    { limited, rotations }: Standings,
  ): Promise<void> {
    if (request.tenantLimits === undefined) return
    const read = readerOf(this.#context, `lease from the ${this.#context.axis}`)
    const counters = await Counters.read(this.#context, read, request, turns.map(limitKeyIn))
    const at = performance.now()
    for (const turn of turns) {
      const waitMs = counters.waitMs(limitKeyIn(turn))
      for (const rotation of rotations.values())
        if (waitMs > 0) rotation.delete(turn)
        else if (limited.has(turn)) rotation.add(turn)
      if (waitMs > 0) limited.set(turn, at + waitMs)
      else limited.delete(turn)
    }
  }

  /** Records whose turn it has been. */
  record(
    request: LeaseRequest,
    leased: readonly { readonly priority: number; readonly turn: string }[],
  ): void {
    const { rotations = [] } = this.#standings.get(request.group ?? defaultGroup) ?? {}
    for (const { priority, turn } of leased) {
      this.#last.set(keyOf(request, priority), turn)
      for (const rotation of rotations.values()) rotation.served(turn)
    }
  }

  async #walk(request: LeaseRequest, line: number, limited: WaitingKeys, count: number): Promise<Reading> {
    const { t, axis } = this.#context
    const read = readerOf(this.#context, `lease from the ${axis}`)
    const start = this.#last.get(keyOf(request, line)) ?? ''
    const isSkipped = isAmong('tenant', [...limited.keys()], literal)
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
              AND NOT (${isSkipped}) AND ${steps > maxSteps / 2 ? isDue : 'TRUE'} AND ${filterOf(request)}
            ORDER BY tenant, ready_place, seq LIMIT ${literal(count)}`)
        const due = found.filter((row) => integer(row.is_due) === 1).map(candidateOf)
        rows.push(...due)
        for (const { tenant } of due) tenants.add(tenant)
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

function noStandings(): Standings {
  return { limited: new WaitingKeys(), rotations: new Map() }
}

/** A rotation drops the turns that have no row for its request, so requests with other filters cannot share it. */
function rotationKeyOf(request: LeaseRequest, line: number): string {
  return JSON.stringify([claimantOf('', { ...request, owner: '' }), request.paused, line])
}

function keyOf({ group = defaultGroup }: LeaseRequest, line: number): string {
  return `${group} ${String(line)}`
}

function turnsOf(rows: readonly Candidate[]): string[] {
  return [...new Set(rows.map(({ tenant }) => tenant))]
}
