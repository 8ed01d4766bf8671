/*
 * Finds the turns that can run in one line while many others are at their limits. A walk would have to name or read all of those.
 *
 * A rotation remembers the turns that may have due rows and are not at their limits, and a lease call visits only the next few.
 * A turn joins when its wait is over, when one of its rows becomes due, and while it has a leased row, which can return to an old
 * place. It leaves when it reaches a limit, or when a visit finds nothing.
 *
 * A round through the index `tenant` finds the rest: the rows from before the rotation began, those that were committed very
 * late, and the turns whose limits were raised. The first round advances with each call, and later ones once a second.
 */
import type { LeaseRequest } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import { readerOf, type Context } from '../database/context.ts'
import { Line } from '../schema/tables.ts'
import { latestCommitMs } from '../signal/work-signal.ts'
import { endsAtItsBound, literal, micros, now, unionOf } from '../sql/literals.ts'
import { integer, text } from '../sql/rows.ts'
import { candidateOf, filterOf, type Candidate } from './look.ts'

/** The turns that one step of a round reads. */
const roundSteps = { first: 1000, later: 128 }
const sweepEveryMs = 1000
/** A row is committed a moment after its place, so each call reads this many of the newest again. A sweep reads all recent ones. */
const newestRows = 16
/** The most turns with due rows that one call visits. */
const maxVisits = 128

const Kind = { time: 0, arrived: 1, leased: 2, due: 3, delayed: 4 } as const

/** The turns that a call has come across. */
interface Discovery {
  /** They have a new due row. */
  readonly arrived: readonly string[]
  /** They have a due row, and the round has reached them. */
  readonly reached: readonly string[]
  readonly leased: ReadonlySet<string>
}

export class Rotation {
  readonly #context: Context
  readonly #line: number
  /** In the order of their visits, with whether each is believed to have a due row. */
  readonly #turns = new Map<string, boolean>()
  /** The last turn that the round has read. */
  #cursor: string | undefined
  /** The times of the last call and the last sweep, by the clock of the server. */
  #readAt: { readonly call: number; readonly sweep: number } | undefined
  #nextSweepAt = 0
  #isFirstRound = true

  constructor(context: Context, line: number) {
    this.#context = context
    this.#line = line
  }

  /** A turn that is already there keeps its place. */
  add(turn: string, isDue = true): void {
    this.#turns.set(turn, isDue || this.#turns.get(turn) === true)
  }

  delete(turn: string): void {
    this.#turns.delete(turn)
  }

  /** Sends a turn to the back. */
  served(turn: string): void {
    if (this.#turns.delete(turn)) this.add(turn)
  }

  async discover(request: LeaseRequest): Promise<Discovery> {
    const { queue } = this.#context.t
    const [line, grp] = [literal(this.#line), literal(request.group ?? defaultGroup)]
    const started = performance.now()
    const isSweep = started >= this.#nextSweepAt
    const step = this.#isFirstRound ? roundSteps.first : isSweep ? roundSteps.later : 0
    const readAt = this.#readAt
    const from = readAt && (isSweep ? readAt.sweep - micros(latestCommitMs) : readAt.call)
    const dueRows = `${literal(Kind.arrived)}, tenant, 0 FROM ${queue} q FORCE INDEX (line)
      WHERE line = ${line} AND grp = ${grp} AND place <= ${now} AND ${filterOf(request)}`
    const round = `SELECT IF(MIN(ready_place) <= ${now}, ${literal(Kind.due)}, ${literal(Kind.delayed)}), tenant, 0
      FROM ${queue} FORCE INDEX (tenant)
      WHERE ready_line = ${line} AND grp = ${grp} AND ${this.#cursor === undefined ? 'TRUE' : `tenant > ${literal(this.#cursor)}`}
      GROUP BY ready_line, grp, tenant ORDER BY ready_line, grp, tenant LIMIT ${literal(step)}`
    const rows = await this.#read([
      `SELECT ${literal(Kind.time)} AS kind, NULL AS tenant, ${now} AS time`,
      `SELECT DISTINCT ${literal(Kind.leased)}, tenant, 0 FROM ${queue} FORCE INDEX (line)
        WHERE line = ${literal(Line.leased)} AND grp = ${grp}`,
      `SELECT ${dueRows} ORDER BY place DESC LIMIT ${literal(newestRows)}`,
      ...(from === undefined ? [] : [`SELECT DISTINCT ${dueRows} AND place >= ${literal(from)}`]),
      ...(step > 0 ? [round] : []),
    ])
    const ofKind = (...kinds: number[]) => rows.filter(({ kind }) => kinds.includes(integer(kind)))
    const turnsOf = (...kinds: number[]): string[] => ofKind(...kinds).map(({ tenant }) => text(tenant))
    const time = integer(ofKind(Kind.time)[0]?.time)
    this.#readAt = { call: time, sweep: isSweep ? time : (readAt?.sweep ?? time) }
    if (isSweep) this.#nextSweepAt = started + Math.max(sweepEveryMs, 10 * (performance.now() - started))
    if (step > 0) {
      const read = turnsOf(Kind.due, Kind.delayed)
      this.#cursor = read.length < step ? undefined : read.at(-1)
      this.#isFirstRound &&= this.#cursor !== undefined
    }
    return {
      arrived: turnsOf(Kind.arrived),
      reached: turnsOf(Kind.due),
      leased: new Set(turnsOf(Kind.leased)),
    }
  }

  /** Reads about `count` due rows of the next turns. `reachesFurther`: a further call would read other turns. */
  async visit(
    request: LeaseRequest,
    count: number,
    leased: ReadonlySet<string>,
  ): Promise<{ readonly rows: Candidate[]; readonly hasMore: boolean; readonly reachesFurther: boolean }> {
    const visited: string[] = []
    let due = 0
    for (const [turn, isDue] of this.#turns) {
      if (due === Math.min(count, maxVisits)) break
      visited.push(turn)
      due += Number(isDue)
    }
    const reachesFurther = this.#isFirstRound || visited.length < this.#turns.size
    const share = Math.ceil(count / Math.max(1, due)) + 1
    const queries = visited.map(
      (
        turn,
      ) => `SELECT ${endsAtItsBound} seq, lane, line, place, priority, tenant FROM ${this.#context.t.queue} q FORCE INDEX (tenant)
        WHERE ready_line = ${literal(this.#line)} AND grp = ${literal(request.group ?? defaultGroup)} AND tenant = ${literal(turn)}
          AND ready_place <= ${now} AND ${filterOf(request)} ORDER BY ready_place, seq LIMIT ${literal(share)}`,
    )
    const rows = queries.length === 0 ? [] : (await this.#read(queries)).map(candidateOf)
    const rowsOf = Map.groupBy(rows, ({ tenant }) => tenant)
    for (const turn of visited)
      if (rowsOf.has(turn) || leased.has(turn)) this.#turns.set(turn, rowsOf.has(turn))
      else this.#turns.delete(turn)
    return {
      rows,
      reachesFurther,
      hasMore: reachesFurther || rowsOf.values().some(({ length }) => length === share),
    }
  }

  #read(queries: readonly string[]) {
    return readerOf(this.#context, `lease from the ${this.#context.axis}`)(unionOf(queries))
  }
}
