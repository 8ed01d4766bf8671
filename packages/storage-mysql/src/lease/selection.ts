/*
 * The second step of a lease call: a unit decides which candidates to lease.
 *
 * A candidate without an ordering key is leased if it is still due once it is locked. A candidate with a key only
 * proposes that key. Under the key's mutex, the unit reads the first rows of the key again, and decides by those. A key
 * has at most one run, which starts at its first waiting row.
 *
 * Any other candidate of the key is put to sleep, so that no later call reads it again. For example, 10,000 rows behind a
 * dead letter are each read once. The row that ends a run wakes the next one; see `Unit.wakeHeads`.
 *
 * While a group keeps up, a call has only a few candidates, and will lease them all. The unit then takes the mutexes, reads
 * the keys, locks the candidates and reads their messages in one round trip. It ignores what it has read of a key whose
 * mutex it did not get. In a backlog, each step waits for the one before, so that instances do not lock each other's rows.
 *
 * Invariant: a key with waiting rows has a leased row, a row in `ended` or `handover`, or a waiting row that is not
 * asleep. A call that finds no such row would leave the key stranded.
 */
import type { Failure } from '@litebus/core'
import type { LeaseRequest, ParkedMessage } from '@litebus/core/adapter'
import { keyParked, leaseExpired, matchesFilter, maxPerKeyOf } from '@litebus/core/internal'
import { isAsleep, type QueueRow } from '../database/queue-row.ts'
import type { Unit } from '../database/unit.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, endsAtItsBound, isAmong, literal, micros, unionOf } from '../sql/literals.ts'
import { integer, nameOrNull } from '../sql/rows.ts'
import { limitKeyIn } from '../sql/tenant-column.ts'
import type { Counters } from './group-limits.ts'
import type { Proposal } from './look.ts'

/** The terms of one selection. */
export interface Terms {
  /** Its `limit` and `maxBytes` are what is left for this selection. */
  readonly request: LeaseRequest & { readonly passesSuspects?: boolean }
  /** Whether it leases one suspect, instead of ordinary rows. */
  readonly takesSuspect: boolean
  readonly session: number
  /** Present if the group or its tenants have limits. */
  readonly counters?: Counters | undefined
}

/** The first rows of one key, as the unit has read them under the key's mutex. */
interface Front {
  /** How many rows a run of this key may have. */
  readonly depth: number
  readonly leased: readonly number[]
  /** Empty while the key has a run. */
  readonly waiting: readonly number[]
  readonly hasDeadLetter: boolean
}

/** A selection with at most this many candidates may read everything in one round trip. */
const mostAtOnce = 16

export class Selection {
  readonly leased: QueueRow[] = []
  readonly parked: ParkedMessage[] = []
  /** Whether it has passed over a suspect that is due. */
  hasSuspects = false
  /** Whether it has left rows that another call could lease. */
  hasMore = false
  readonly #unit: Unit
  readonly #terms: Terms
  #bytesLeft: number
  /** The tenants whose next token is kept for a suspect. */
  readonly #reserved = new Set<string>()

  constructor(unit: Unit, terms: Terms) {
    this.#unit = unit
    this.#terms = terms
    this.#bytesLeft = terms.request.maxBytes ?? Infinity
  }

  async choose(candidates: readonly Proposal[]): Promise<void> {
    const unit = this.#unit
    const { limit } = this.#terms.request
    const proposed = Map.groupBy(candidates, ({ lane }) => lane)
    const unlocked = (proposed.get(null) ?? []).map(({ seq }) => seq)
    const few = candidates.length <= Math.min(limit, mostAtOnce) ? candidates.map(({ seq }) => seq) : []
    const fronts = await this.#readFronts(proposed, Math.max(limit, candidates.length), few)
    const keyed = [...fronts].flatMap(([lane, { waiting }]) => [
      ...(proposed.get(lane) ?? []).map(({ seq }) => seq),
      ...waiting,
    ])
    await unit.lock([...unlocked.splice(0, limit), ...keyed], 'SKIP LOCKED')
    for (const { seq, lane } of candidates) {
      // Rows that another call has taken leave room for further candidates.
      if (seq === unlocked[0] && this.leased.length < limit)
        await unit.lock(unlocked.splice(0, limit - this.leased.length), 'SKIP LOCKED')
      const row = unit.get(seq)
      const front = lane === null ? undefined : fronts.get(lane)
      if (lane === null && row !== undefined) this.#run([row])
      else if (front === undefined) this.hasMore = true
      else if (row?.state === State.waiting && row.lane === lane) this.#decideKey(row, front)
    }
  }

  /** Reads the fronts of the proposed keys whose mutex is free, but only of as many as could fill `room` rows. It locks the rows `few` in the same round trip. */
  async #readFronts(
    proposed: ReadonlyMap<string | null, readonly Proposal[]>,
    room: number,
    few: readonly number[],
  ): Promise<ReadonlyMap<string, Front>> {
    const { request } = this.#terms
    const wanted = [...proposed.keys()].filter((lane) => lane !== null)
    const locking = this.#unit.lockLanes(wanted)
    const toRead = few.length > 0 ? wanted : [...(await locking)]
    const share = Math.max(4, Math.ceil(request.limit / toRead.length))
    const depthOf = (lane: string): number =>
      Math.min(maxPerKeyOf(request), request.limit, Math.max(share, proposed.get(lane)?.length ?? 0))
    // If the index covered this query, MySQL would scan all of it while its statistics say that the table is nearly empty.
    const first = (lane: string, states: readonly number[], count: number): string =>
      `SELECT ${endsAtItsBound} seq, lane, turn FROM ${this.#unit.t.queue} q FORCE INDEX (lane)
      WHERE lane = ${binary(lane)} AND ${isAmong('turn', states, literal)} AND size >= 0 ORDER BY turn, seq LIMIT ${literal(count)}`
    const queries = toRead.flatMap((lane) => [
      // One row more than a run can take, which is the one that has to sleep until the run ends.
      first(lane, [State.leased, State.waiting], depthOf(lane) + 1),
      ...(request.onKeyDeadLetter === 'skip' ? [] : [first(lane, [State.dead], 1)]),
    ])
    const [lanes, found] = await Promise.all([
      locking,
      queries.length === 0 ? [] : this.#unit.read(unionOf(queries)),
      this.#unit.lockWithMessages(few),
    ])
    const rowsOf = Map.groupBy(found, ({ lane }) => nameOrNull(lane))
    const fronts = new Map<string, Front>()
    let left = room
    for (const lane of lanes) {
      if (left <= 0) break
      const inState = (state: number): number[] =>
        (rowsOf.get(lane) ?? [])
          .filter(({ turn }) => integer(turn) === state)
          .map(({ seq }) => integer(seq))
          .sort((a, b) => a - b)
      const leased = inState(State.leased)
      const waiting = leased.length > 0 ? [] : inState(State.waiting)
      const hasDeadLetter = inState(State.dead).length > 0
      const parked = hasDeadLetter
        ? await this.#unit.context.rules?.passDeadLetters(this.#unit, lane)
        : undefined
      // The lane has changed, so the next round decides it.
      this.parked.push(...(parked ?? []))
      if (parked !== undefined) continue
      fronts.set(lane, {
        depth: depthOf(lane),
        leased,
        waiting,
        hasDeadLetter,
      })
      left -= Math.min(waiting.length, depthOf(lane))
    }
    return fronts
  }

  #decideKey(row: QueueRow, front: Front): void {
    const unit = this.#unit
    const waiting = front.waiting.map((seq) => unit.get(seq))
    const [head] = waiting
    if (row !== head) {
      // Another transaction has the first row, and may be about to remove it. Or this row was leased a moment ago, and
      // may be all that is left of that run. In both cases, nothing else is certain to wake the key.
      if ((waiting.length > 0 && head === undefined) || front.leased.includes(row.seq)) return
      row.line = Line.asleep
      if (head?.line !== Line.asleep) return
      unit.awake(head, unit.now)
      this.hasMore = true
    } else if (!front.hasDeadLetter) {
      const turn = { place: head.place, runs: (head.job.turnRuns ?? 0) + 1 }
      const next = waiting[this.#run(waiting.slice(0, front.depth))]
      if (next !== head && next?.state === State.waiting) this.#sleepBehind(head, next, turn)
      if (next === head && isAsleep(head) && head.state === State.waiting) unit.awake(head, head.place)
    } else if (this.#terms.request.onKeyDeadLetter === 'park') {
      for (const one of waiting) if (this.#matches(one)) this.#park(one, keyParked)
    } else row.line = Line.blocked
  }

  /** The row after a run wakes when that run ends: in the place of its key until the turn is over, and then at the back. */
  #sleepBehind(first: QueueRow, next: QueueRow, { place, runs }: { place: number; runs: number }): void {
    const { runsPerTurn = 1 } = this.#terms.request
    next.line = Line.asleep
    if (runs >= runsPerTurn || next.priority !== first.priority || next.dueAt > this.#unit.now) return
    next.place = place
    next.job.turnRuns = runs
  }

  /** Leases the rows at the start of a list that can run together, and returns their number. */
  #run(rows: readonly (QueueRow | undefined)[]): number {
    const { request, takesSuspect, counters } = this.#terms
    const [first] = rows
    if (!this.#isReady(first)) return 0
    if (this.#isExhausted(first)) {
      this.#park(first, leaseExpired)
      return 0
    }
    const key = limitKeyIn(first.turn)
    if (this.#reserved.has(key) || (counters?.waitMs(key) ?? 0) > 0) return 0
    if (
      !takesSuspect &&
      this.#isSuspect(first) &&
      request.tenantLimits !== undefined &&
      request.passesSuspects !== true
    )
      this.#reserved.add(key)
    const limit = takesSuspect ? 1 : request.limit
    const isFull = (): boolean => this.leased.length >= limit || this.#bytesLeft <= 0
    if (this.#isSuspect(first) && (!takesSuspect || isFull())) this.hasSuspects = true
    else if (isFull()) this.hasMore = true
    if (this.#isSuspect(first) !== takesSuspect) return 0
    const joins = (row: QueueRow): boolean =>
      row === first || (!this.#isSuspect(row) && !this.#isExhausted(row) && row.priority === first.priority)
    let count = 0
    for (const row of rows) {
      if (isFull() || !this.#isReady(row) || !joins(row)) break
      this.#lease(row)
      count += 1
    }
    return count
  }

  #lease(row: QueueRow): void {
    const { request, session, counters } = this.#terms
    row.state = State.leased
    row.line = Line.leased
    row.dueAt = row.place
    row.place = this.#unit.now + micros(request.leaseMs)
    row.owner = request.owner
    row.session = session
    row.generation += 1
    row.attempts += 1
    row.job.turnRuns = undefined
    counters?.charge(limitKeyIn(row.turn))
    this.#bytesLeft -= row.size
    this.leased.push(row)
  }

  #park(row: QueueRow, failure: Failure): void {
    // An expired lease is already in the history of its row.
    if (failure === keyParked) this.#unit.fail(row, failure)
    this.parked.push({ id: row.id, contractName: row.contractName, ...failure })
    this.#unit.leave(row, failure === keyParked ? State.aside : State.dead)
    this.hasMore ||= row.lane !== null
  }

  #matches(row: QueueRow | undefined): row is QueueRow {
    return row?.state === State.waiting && matchesFilter(this.#terms.request, row)
  }

  #isReady(row: QueueRow | undefined): row is QueueRow {
    return this.#matches(row) && row.dueAt <= this.#unit.now
  }

  /**
   * A suspect runs alone, because it may be crashing its process. One lost lease may be chance, so it normally takes two.
   * With at most two attempts, one suffices, since the row would otherwise be a dead letter before it has run alone.
   */
  #isSuspect({ losses }: QueueRow): boolean {
    return losses > (this.#terms.request.maxAttempts > 2 ? 1 : 0)
  }

  #isExhausted({ losses, attempts }: QueueRow): boolean {
    return losses > 0 && attempts >= this.#terms.request.maxAttempts
  }
}
