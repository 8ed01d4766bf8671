import { idleLaneMs } from '../schema/current/lease-lanes.ts'
import { LaneRoute } from './lane-route.ts'

/** Limit on lanes tracked as busy; the oldest are evicted first. */
const rememberedLanes = 10_000
/** Maximum lanes passed to one lease call, to mark or to search for suspects. */
const mostAsked = 200
/** Rows leased from a lane before it gets a lane row. Fewer dead index entries cost a walk less than that row does. */
const rowsWorthMarking = 32

/** A scan of all lanes that spans several calls. */
export interface LaneSearch {
  /** The starting cursor; the scan ends when it has wrapped around to it. */
  readonly start: string
  /** The lane after which the scan continues. */
  readonly cursor: string
  /** Batches of lanes scanned so far. */
  readonly rounds: number
  /** Whether the scan has passed the last lane. */
  readonly wrapped: boolean
  /** When its last call ended. */
  readonly seenMs: number
}

/** The cursor of the round-robin walk over lanes, and statistics about recently leased lanes. */
export class LaneWalk {
  /** The walk continues after this lane. */
  cursor = ''
  readonly route: LaneRoute = new LaneRoute()
  /** An unfinished scan that has found nothing yet. */
  search: LaneSearch | undefined
  /** Until this time, rows without an ordering key are leased before lanes. */
  restUntilMs: number = Number.NEGATIVE_INFINITY
  /** Lanes whose head was a suspect, until a lease of suspects has tried them. */
  readonly #suspects = new Set<string>()
  #rowsPerLane = 4
  /** Lanes that were leased lately, with the time and their total of rows; those at the end were leased last. */
  readonly #leased = new Map<string, { readonly atMs: number; readonly total: number }>()
  /**
   * Busy lanes that have no lane row yet, in the order in which the walk revisits them. The
   * value is the walk in which marking was first requested.
   */
  readonly #toMark = new Map<string, number | undefined>()
  #walks = 0
  #metAny = false

  /** Whether there are lanes to look for suspects in. */
  get hasSuspects(): boolean {
    return this.#suspects.size > 0
  }

  /** Lanes for the next lease of a suspect. */
  get suspects(): readonly string[] {
    return [...this.#suspects].slice(0, mostAsked)
  }

  /** Records lanes whose head is a suspect. */
  sawSuspects(lanes: readonly string[]): void {
    for (const lane of lanes) if (this.#suspects.size < rememberedLanes) this.#suspects.add(lane)
  }

  /** Removes the lanes that a suspect lease has tried, in order, up to the one that it leased from, if any. */
  triedSuspects(lanes: readonly string[], taken: { readonly lane: string; readonly goesOn: boolean }): void {
    for (const lane of lanes) {
      if (lane !== taken.lane || !taken.goesOn) this.#suspects.delete(lane)
      if (lane === taken.lane) return
    }
  }

  /** How many lanes to scan to lease `limit` rows. */
  lanesFor(limit: number, round: number): number {
    const needed = Math.ceil((limit / this.#rowsPerLane) * 1.1) * 2 ** round
    return Math.min(Math.max(needed, 4), 1000)
  }

  /**
   * Lanes that get a lane row, with a position past their dead index entries, if they are leased now. The walk has to
   * step over such a row for minutes, so lanes with a few messages get none.
   */
  get toMark(): readonly string[] {
    return [...this.#toMark.keys()].slice(0, mostAsked)
  }

  /** True if lanes were leased recently, so that the end of a run may unblock one. */
  get isActive(): boolean {
    return this.#leased.size > 0
  }

  /** Resets the cursor after the last lane. */
  cameAround(): void {
    this.cursor = ''
    if (this.#metAny) this.#walks += 1
    this.#metAny = false
  }

  /** Records the leased lanes with their row counts, and which lanes the lease call was asked to mark. */
  learn(
    rowsByLane: ReadonlyMap<string, number>,
    { asked, nowMs }: { readonly asked: readonly string[]; readonly nowMs: number },
  ): void {
    if (rowsByLane.size === 0) return
    this.#metAny = true
    const wasAsked = new Set(asked)
    let rows = 0
    for (const [lane, count] of rowsByLane) {
      rows += count
      const last = this.#leased.get(lane)
      const before = last === undefined || nowMs - last.atMs >= idleLaneMs ? 0 : last.total
      const total = before + count
      if (before < rowsWorthMarking && total >= rowsWorthMarking) this.#toMark.set(lane, undefined)
      else if (wasAsked.has(lane)) this.#toMark.delete(lane)
      // Delete first, so that the entry moves to the end of the map.
      this.#leased.delete(lane)
      this.#leased.set(lane, { atMs: nowMs, total })
    }
    this.#rowsPerLane = this.#rowsPerLane * 0.7 + (rows / rowsByLane.size) * 0.3
    for (const lane of asked) this.#wasAskedFor(lane)
    for (const lane of this.#leased.keys()) {
      if (this.#leased.size <= rememberedLanes) break
      this.#leased.delete(lane)
      this.#toMark.delete(lane)
    }
  }

  /** Moves a lane that a full walk did not encounter to the back, since it may never appear again. */
  #wasAskedFor(lane: string): void {
    if (!this.#toMark.has(lane)) return
    const since = this.#toMark.get(lane)
    if (since === undefined) this.#toMark.set(lane, this.#walks)
    else if (this.#walks > since + 1) {
      this.#toMark.delete(lane)
      this.#toMark.set(lane, undefined)
    }
  }
}
