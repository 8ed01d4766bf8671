/*
 * A unit of work is one transaction of the store. It locks queue rows by primary key without waiting, lets the rules
 * change them as plain objects, and writes the differences. `mysql-storage.ts` explains why.
 */
import type { StoredMessage } from '@litebus/core'
import type { FailureRecord, Lease, ParkedMessage } from '@litebus/core/adapter'
import { boundedDelayMs, failureCode, failureHistoryLength } from '@litebus/core/internal'
import { isBusy } from '../errors/server-errors.ts'
import { Line, mutexCount, State } from '../schema/tables.ts'
import {
  binary,
  bySize,
  deleteFrom,
  inChunks,
  isAmong,
  literal,
  micros,
  now,
  randomKey,
  unionOf,
} from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, rowsOf, text, type Read } from '../sql/rows.ts'
import type { Attempts, Database, OwnTransaction } from './database.ts'
import {
  changingColumns,
  isAsleep,
  isHeldBy,
  messageOf,
  queueRowOf,
  seqOf,
  storedFailuresOf,
  type QueueRow,
} from './queue-row.ts'
import type { ContextFor } from './store-parts.ts'

type Context = ContextFor<Unit>

/** What a locking read does with a row that another transaction has locked: it fails the unit, or leaves the row out. */
export type OnLocked = 'NOWAIT' | 'SKIP LOCKED'

/** Options of {@link Unit.run}. */
export interface UnitOptions extends Attempts {
  /** Completes the words "Could not". */
  readonly doing: string
  /** @defaultValue the database of the context */
  readonly database?: Database
  /**
   * If a rule throws for a row that ends, the unit runs again without the rules, and leaves its rows in the line `ended`.
   * `tidy` then applies the rules to each row alone, so that the faulty row holds up no other. @defaultValue false
   */
  readonly survivesRules?: boolean
}

/** A locked row, and what the database has of it. */
interface Entry {
  readonly row: QueueRow
  saved: QueueRow
  savedSide: string
  /** Present if it was read together with the lock. */
  message?: StoredMessage
}

type Member = keyof typeof changingColumns
const members = Object.keys(changingColumns) as readonly Member[]

/** The values of one UPDATE stay below this size, unless a single row exceeds it. */
const largestUpdate = 128 * 1024

/** A larger body is read only once its row is certain to be leased. */
const largestEarlyBody = 64 * 1024

export class Unit {
  readonly context: Context
  readonly t: Tables
  readonly own: OwnTransaction
  /** The groups in which a row has become ready. Their processors are woken after the commit; for `undefined`, all. */
  readonly woken: Set<string | undefined> = new Set()
  /** The dead letters that the rules have made of signals. */
  readonly parked: ParkedMessage[] = []
  /** The server's time when the last rows were locked. */
  now = 0
  readonly read: Read
  readonly #entries = new Map<number, Entry>()
  readonly #mutexes = new Set<number>()
  /** The rows for which a rule has to run before the commit. */
  readonly #events: { readonly rule: 'left' | 'stopping'; readonly row: QueueRow }[] = []

  private constructor(context: Context, own: OwnTransaction) {
    this.context = context
    this.t = context.t
    this.own = own
    this.read = rowsOf(own.run)
  }

  /** Runs `work` in a new unit, and commits. If the unit meets a lock, `work` is called again with another one. */
  static async run<T>(context: Context, options: UnitOptions, work: (unit: Unit) => Promise<T>): Promise<T> {
    const { doing, database = context.database } = options
    await context.ready()
    const state = { skipsRules: false }
    const inUnit = async (own: OwnTransaction): Promise<readonly [T, Unit['woken']]> => {
      const unit = new Unit(context, own)
      const result = await work(unit)
      if (state.skipsRules) unit.#postponeRules()
      await unit.applyRules().catch((error: unknown) => {
        state.skipsRules = options.survivesRules === true && !isBusy(error)
        throw error
      })
      await unit.#finish()
      return [result, unit.woken]
    }
    const attempt = () => database.transaction(doing, inUnit, options)
    const [result, woken] = await attempt().catch((error: unknown) => {
      if (!state.skipsRules) throw error
      return attempt()
    })
    for (const group of woken) context.wake(group)
    return result
  }

  /** A row that this unit has locked. */
  get(seq: number): QueueRow | undefined {
    return this.#entries.get(seq)?.row
  }

  /** Locks rows, and returns those that exist and are now locked, in the given order. */
  async lock(seqs: readonly number[], onLocked: OnLocked = 'NOWAIT'): Promise<QueueRow[]> {
    const { queue, side } = this.t
    const missing = [...new Set(seqs)].filter((seq) => !this.#entries.has(seq))
    if (missing.length > 0)
      for (const found of await this.read(
        `SELECT q.*, s.renewed_until, s.job, ${now} AS now FROM ${queue} q FORCE INDEX (PRIMARY)
        LEFT JOIN ${side} s FORCE INDEX (PRIMARY) USING (seq) WHERE ${isAmong('q.seq', missing, literal)} FOR UPDATE ${onLocked}`,
      )) {
        const row = queueRowOf(found)
        this.now = integer(found.now)
        this.#entries.set(row.seq, { row, saved: { ...row }, savedSide: sideOf(row) })
      }
    return seqs.flatMap((seq) => this.get(seq) ?? [])
  }

  /** Locks those of these rows that are free, and reads their messages in the same round trip, for {@link messagesOf}. */
  async lockWithMessages(seqs: readonly number[]): Promise<void> {
    if (seqs.length === 0) return
    const { queue, message } = this.t
    const [, found] = await Promise.all([
      this.lock(seqs, 'SKIP LOCKED'),
      this.read(`SELECT seq, created_at, metadata, body FROM ${queue} q FORCE INDEX (PRIMARY)
        STRAIGHT_JOIN ${message} m FORCE INDEX (PRIMARY) ON m.id = q.id
        WHERE ${isAmong('seq', seqs, literal)} AND size <= ${literal(largestEarlyBody)}`),
    ])
    // A row that was not free has no entry. Its message may be changing, as by a correction.
    for (const row of found) {
      const entry = this.#entries.get(integer(row.seq))
      if (entry !== undefined) entry.message = messageOf(row)
    }
  }

  /** The messages of locked rows, by their ids. */
  async messagesOf(rows: readonly QueueRow[]): Promise<ReadonlyMap<string, StoredMessage>> {
    const messages = rows.flatMap(({ seq }) => this.#entries.get(seq)?.message ?? [])
    const unread = rows.filter(({ seq }) => this.#entries.get(seq)?.message === undefined)
    const found =
      unread.length === 0
        ? []
        : await this.read(`SELECT created_at, metadata, body FROM ${this.t.message} FORCE INDEX (PRIMARY)
          WHERE ${isAmong('id', unread, ({ id }) => binary(id))}`)
    return new Map([...messages, ...found.map(messageOf)].map((message) => [message.id, message]))
  }

  /** Locks the rows whose `seq` a query returns. The query itself locks nothing, so the rows may have changed since. */
  async lockFound(sql: string, onLocked?: OnLocked): Promise<QueueRow[]> {
    return this.lock(
      (await this.read(sql)).map(({ seq }) => integer(seq)),
      onLocked,
    )
  }

  /** Locks the rows that exist among these message ids, and returns them in the order of their sequence. */
  async lockIds(ids: readonly string[]): Promise<QueueRow[]> {
    const rows: QueueRow[] = []
    for (const some of inChunks(ids))
      rows.push(
        ...(await this.lockFound(
          `SELECT seq FROM ${this.t.queue} FORCE INDEX (id) WHERE ${isAmong('id', some, binary)}`,
        )),
      )
    return rows.sort((a, b) => a.seq - b.seq)
  }

  /** Locks the row of a lease, and returns it if that lease still stands. */
  async lockLeased(lease: Lease): Promise<QueueRow | undefined> {
    await this.lock([seqOf(lease)])
    return this.heldBy(lease)
  }

  async messageOf({ id }: QueueRow): Promise<StoredMessage> {
    const [row = {}] = await this.read(
      `SELECT created_at, metadata, body FROM ${this.t.message} WHERE id = ${binary(id)}`,
    )
    return messageOf(row)
  }

  /** The locked row of a lease, if that lease still stands. */
  heldBy(lease: Lease): QueueRow | undefined {
    const row = this.get(seqOf(lease))
    return isHeldBy(row, lease) ? row : undefined
  }

  /** Tries to take the mutexes of lanes, and returns the lanes whose mutex the unit now has. */
  async lockLanes(lanes: readonly string[], onLocked: OnLocked = 'SKIP LOCKED'): Promise<Set<string>> {
    const missing = [...new Set(lanes.map(mutexOf))].filter((n) => !this.#mutexes.has(n))
    if (missing.length > 0)
      for (const { n } of await this.read(
        `SELECT n FROM ${this.t.mutex} FORCE INDEX (PRIMARY) WHERE ${isAmong('n', missing, literal)} FOR UPDATE ${onLocked}`,
      ))
        this.#mutexes.add(integer(n))
    return new Set(lanes.filter((lane) => this.#mutexes.has(mutexOf(lane))))
  }

  /** Makes a waiting row visible to lease calls, at `place` or when it is due, whichever is later. */
  awake(row: QueueRow, place: number): void {
    row.line = row.losses > 0 ? Line.lost : row.priority
    row.place = Math.max(place, row.dueAt)
    if (row.place <= this.now) this.woken.add(row.group)
  }

  /** Ends the lease of a row that is to run again. Without a delay, the row returns to its former place. */
  lineUp(row: QueueRow, delayMs?: number): void {
    row.state = State.waiting
    row.owner = row.renewedUntil = null
    if (delayMs !== undefined) row.dueAt = this.now + micros(boundedDelayMs(delayMs))
    this.awake(row, 0)
    if (row.job.isStopping === true) this.#events.push({ rule: 'stopping', row })
  }

  /** Like {@link lineUp}, and refunds the attempt. */
  release(row: QueueRow, delayMs?: number): void {
    this.lineUp(row, delayMs)
    row.attempts = Math.max(0, row.attempts - 1)
  }

  /** Adds a failure to the history of a row. */
  fail(row: QueueRow, { category, code, text, errorIdentity }: Omit<FailureRecord, 'attempt' | 'at'>): void {
    row.failureCode = failureCode(code)
    const failure = {
      attempt: row.attempts,
      category,
      code: row.failureCode,
      at: this.now / 1000,
      text,
      errorIdentity,
    }
    row.failures = JSON.stringify([...storedFailuresOf(row), failure].slice(-failureHistoryLength))
    row.firstFailureAt ??= this.now
  }

  /** Ends a row, as a success or as a dead letter. Every row ends here, and wakes its successor with the commit. */
  leave(row: QueueRow, state: number, endedAt: number = this.now): void {
    row.state = state
    row.line = Line.handover
    row.owner = row.renewedUntil = null
    row.endedAt = endedAt
    this.#events.push({ rule: 'left', row })
  }

  /** Takes a row out of the lane of its ordering key for good, and lets that key continue. */
  async releaseKey(row: QueueRow): Promise<void> {
    const lanes = await this.lockLanes(row.lane === null ? [] : [row.lane], 'NOWAIT')
    row.lane = null
    row.job.isKeyReleased = true
    if (isAsleep(row)) this.awake(row, this.now)
    await this.wakeHeads(lanes)
  }

  /** Leaves a wake-up for a row, which need not be locked. A forced one makes the row due whatever its steps are. */
  note(seq: number, { isForced = false }: { readonly isForced?: boolean } = {}): void {
    this.own.defer(noteOf(this.t, seq, isForced))
    this.woken.add(undefined)
  }

  /** Runs the rules for the rows that have ended so far, and for those that end as a consequence. */
  async applyRules(): Promise<void> {
    // The loop also reaches the events that its rules add.
    for (const { rule, row } of this.#events)
      if (rule === 'left' || row.state === State.waiting) await this.context.rules?.[rule](this, row)
    this.#events.length = 0
  }

  /** Deletes locked rows with their side rows and notes. */
  remove(rows: readonly QueueRow[]): void {
    for (const { seq } of rows) this.#entries.delete(seq)
    const seqs = rows.map(({ seq }) => literal(seq))
    for (const table of [this.t.side, this.t.queue]) this.own.defer(deleteFrom(table, 'seq', seqs))
    this.own.defer(deleteFrom(this.t.note, 'seq', seqs, 'seq'))
  }

  /** Wakes the first row of each lane that has no run. The unit must hold the mutexes of these lanes. */
  async wakeHeads(lanes: ReadonlySet<string>): Promise<void> {
    this.#write()
    if (lanes.size === 0) return
    const heads = await this.read(
      unionOf(
        [...lanes].map(
          (lane) => `SELECT seq, line, grp FROM ${this.t.queue} FORCE INDEX (lane)
          WHERE lane = ${binary(lane)} AND ${isAmong('turn', [State.leased, State.waiting], literal)} ORDER BY turn, seq LIMIT 1`,
        ),
      ),
    )
    // A head that is not asleep may have arrived during the run, and no lease call follows a success by itself.
    for (const { line, grp } of heads) if (integer(line) !== Line.leased) this.woken.add(text(grp))
    const sleeping = heads.filter(({ line }) => isAsleep({ line: integer(line) }))
    for (const row of (await this.lock(sleeping.map(({ seq }) => integer(seq)))).filter(isAsleep)) {
      const { place } = row
      this.awake(row, this.now)
      if (row.job.turnRuns !== undefined && row.dueAt <= this.now) row.place = place
    }
    this.#write()
  }

  #postponeRules(): void {
    for (const { rule, row } of this.#events.splice(0)) {
      if (rule === 'left') row.line = Line.ended
      this.woken.add(row.group)
    }
  }

  /** A row whose mutex is taken stays in `handover`, where the next lease call finds it. */
  async #finish(): Promise<void> {
    const left = [...this.#entries.values()]
      .map(({ row }) => row)
      .filter(({ line }) => line === Line.handover)
    const lanes = await this.lockLanes(left.flatMap(({ lane }) => lane ?? []))
    for (const row of left) {
      if (row.lane !== null && !lanes.has(row.lane)) this.woken.add(row.group)
      else {
        row.line = row.state === State.done ? Line.done : Line.dead
        row.place = row.endedAt ?? this.now
      }
    }
    await this.wakeHeads(lanes)
  }

  #write(): void {
    const entries = [...this.#entries.values()]
    const changed = entries.filter(({ row, saved }) => members.some((name) => row[name] !== saved[name]))
    const sizeOf = ({ row }: Entry): number => 200 + (row.failures?.length ?? 0) + (row.ending?.length ?? 0)
    for (const some of bySize(changed, sizeOf, largestUpdate)) this.own.defer(updateOf(this.t, some))
    const sides = entries
      .filter(({ row, savedSide }) => sideOf(row) !== savedSide)
      .map(({ row }) => sideOf(row))
    for (const some of bySize(sides, ({ length }) => length, largestUpdate))
      this.own.defer(`INSERT INTO ${this.t.side} VALUES ${some.join()}
        ON DUPLICATE KEY UPDATE renewed_until = VALUES(renewed_until), saga = VALUES(saga), job = VALUES(job)`)
    for (const entry of entries)
      Object.assign(entry, { saved: { ...entry.row }, savedSide: sideOf(entry.row) })
  }
}

/** The statement that leaves a wake-up for a row. */
export function noteOf({ note }: Tables, seq: number, isForced: boolean): string {
  return `INSERT INTO ${note} VALUES (${literal(randomKey())}, ${literal(seq)}, NULL, ${literal(Number(isForced))})`
}

function mutexOf(lane: string): number {
  return Number.parseInt(lane.slice(0, 4), 16) % mutexCount
}

/** The values of a side row. */
function sideOf({ seq, renewedUntil, job }: QueueRow): string {
  const doc = JSON.stringify(job)
  return `(${literal(seq)}, ${literal(renewedUntil)}, ${binary(job.saga?.instanceId)}, ${literal(doc === '{}' ? null : doc)})`
}

/** One statement that writes the changed members of several rows. */
function updateOf({ queue }: Tables, changed: readonly Entry[]): string {
  const isOf = (entries: readonly Entry[]): string => isAmong('seq', entries, ({ row }) => literal(row.seq))
  const assignments = members.flatMap((name) => {
    const some = changed.filter(({ row, saved }) => row[name] !== saved[name])
    if (some[0] === undefined) return []
    const column = changingColumns[name]
    const valueOf = ({ row }: Entry): string => (name === 'lane' ? binary(row.lane) : literal(row[name]))
    const { row: first } = some[0]
    if (changed.every(({ row }) => row[name] === first[name])) return `${column} = ${valueOf(some[0])}`
    const cases = [...Map.groupBy(some, valueOf)].map(
      ([value, entries]) => `WHEN ${isOf(entries)} THEN ${value}`,
    )
    return `${column} = CASE ${cases.join(' ')} ELSE ${column} END`
  })
  return `UPDATE ${queue} FORCE INDEX (PRIMARY) SET ${assignments.join()} WHERE ${isOf(changed)}`
}
