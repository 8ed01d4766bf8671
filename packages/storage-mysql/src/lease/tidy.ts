/* Finishes what other transactions have left: rows that the application has completed, notes, and leases that are lost. */
import { isLiteBusError } from '@litebus/core'
import { errorFields, type ParkedMessage } from '@litebus/core/adapter'
import { leaseExpired } from '@litebus/core/internal'
import type { Context } from '../database/context.ts'
import { errnoOf, explainError, isBusy } from '../errors/server-errors.ts'
import { expiryOf, type QueueRow } from '../database/queue-row.ts'
import { Unit } from '../database/unit.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, isAmong, literal } from '../sql/literals.ts'
import { integer, nameOrNull } from '../sql/rows.ts'

/** A row that needs attention. */
export interface LooseEnd {
  readonly seq: number
  /** Set if the row has ended, and so needs the mutex of its key. */
  readonly endedIn?: string | null
  readonly hasNote?: boolean
  /** Whether its lease had expired, or its owner had died, when it was read. */
  readonly isLost?: boolean
  /** Set if the process that has leased the row under this session is dead. */
  readonly deadSession?: number | undefined
}

/** The condition for rows that have ended, but whose consequences are not yet stored. */
export const looseEnds: string = isAmong('line', [Line.ended, Line.handover], literal)

/** How long a row is left alone after one of its rules has thrown. */
const faultPauseMs = 60_000

/** For each store, the rows that are left alone, and until when. */
const faulty = new WeakMap<Context, Map<number, number>>()

/**
 * Returns whether a row may have become ready. What another transaction has locked is left for a later call, and passed
 * to `onLocked`. The dead letters that it makes are added to `parked`.
 */
export async function tidy(
  context: Context,
  given: readonly LooseEnd[],
  onLocked?: (ends: readonly LooseEnd[]) => void,
  parked: ParkedMessage[] = [],
): Promise<boolean> {
  const paused = faulty.get(context) ?? new Map<number, number>()
  faulty.set(context, paused)
  for (const [seq, until] of paused) if (until <= performance.now()) paused.delete(seq)
  const ends = [...Map.groupBy(given, ({ seq }) => seq)].filter(([seq]) => !paused.has(seq))
  const [first] = ends
  if (first === undefined) return false
  try {
    const options = { doing: `tidy the ${context.axis}`, isSingle: true }
    const unit = await Unit.run(context, options, (own) => tidyIn(own, new Map(ends)).then(() => own))
    onLocked?.(ends.flatMap(([seq, own]) => (unit.get(seq) === undefined ? own : [])))
    parked.push(...unit.parked)
    return unit.woken.size > 0
  } catch (error) {
    if (isOutage(error)) throw error
    if (ends.length > 1) {
      // One row that meets a lock, or whose rule throws, must not hold up the others.
      const halves = [ends.splice(0, ends.length >> 1), ends].map((half) => half.flatMap(([, own]) => own))
      let hasWoken = false
      for (const half of halves) hasWoken = (await tidy(context, half, onLocked, parked)) || hasWoken
      return hasWoken
    }
    if (isBusy(error)) {
      onLocked?.(first[1])
      return false
    }
    paused.set(first[0], performance.now() + faultPauseMs)
    context.logger.error(
      'the consequences of the end of a message could not be stored, so its ordering key waits: they are tried again every minute',
      { place: context.axis, sequence: first[0], ...errorFields(error) },
    )
    return false
  }
}

/**
 * Tidies for the lease calls of one store. The calls of all groups see the same wake-ups, so one of them may make the row of another
 * ready. That other call must not answer that nothing is due, which would end a drain.
 */
export class Tidying {
  /** How often a row may have become ready. */
  wakes = 0
  readonly #context: Context
  readonly #running = new Set<Promise<void>>()

  constructor(context: Context) {
    this.#context = context
  }

  /** Like {@link tidy}. If a wake-up was locked, it also waits for the other calls that are tidying. */
  async run(
    ends: readonly LooseEnd[],
    onLocked: (ends: readonly LooseEnd[]) => void,
    parked: ParkedMessage[],
  ): Promise<void> {
    if (ends.length === 0) return
    const skipped: LooseEnd[] = []
    const own = tidy(this.#context, ends, (locked) => skipped.push(...locked), parked).then((hasWoken) => {
      this.wakes += Number(hasWoken)
    })
    this.#running.add(own)
    await own.finally(() => this.#running.delete(own))
    onLocked(skipped)
    if (skipped.some(({ hasNote }) => hasNote)) await Promise.allSettled(this.#running)
  }
}

/** Whether an error concerns the whole store, and not one row. */
function isOutage(error: unknown): boolean {
  if (!isLiteBusError(error, 'STORE_UNAVAILABLE')) return false
  const { condition } = explainError(error) ?? {}
  return errnoOf(error) === undefined || condition === 'outage' || condition === 'denied'
}

async function tidyIn(unit: Unit, ends: ReadonlyMap<number, readonly LooseEnd[]>): Promise<void> {
  const [rows] = await Promise.all([
    unit.lock([...ends.keys()], 'SKIP LOCKED'),
    unit.lockLanes([...ends.values()].flat().flatMap(({ endedIn }) => endedIn ?? [])),
  ])
  const has = (row: QueueRow, test: (end: LooseEnd) => boolean): boolean =>
    ends.get(row.seq)?.some(test) === true
  const isLost = (row: QueueRow): boolean =>
    row.state === State.leased &&
    (expiryOf(row) <= unit.now || has(row, ({ deadSession }) => deadSession === row.session))
  const noted = rows.filter((row) => has(row, ({ hasNote }) => hasNote === true))
  if (noted.length > 0) await unit.context.rules?.applyNotes(unit, noted)
  await endLostLeases(unit, rows.filter(isLost))
  for (const row of rows) if (row.line === Line.ended) unit.leave(row, row.state, row.endedAt ?? unit.now)
}

/**
 * A run of a key ends from its last row backwards. If the first row of a run returned to the line while a later one
 * was still leased, the owner could complete the later row, and the first would then run after it.
 */
async function endLostLeases(unit: Unit, lost: readonly QueueRow[]): Promise<void> {
  const lanes = [...new Set(lost.flatMap(({ lane }) => lane ?? []))]
  const isLost = new Set(lost.map(({ seq }) => seq))
  const lastHeld = new Map<string | null, number>()
  if (lanes.length > 0)
    for (const row of await unit.read(`SELECT seq, lane FROM ${unit.t.queue} FORCE INDEX (lane)
      WHERE ${isAmong('lane', lanes, binary)} AND turn = ${literal(State.leased)} ORDER BY lane, seq`))
      if (!isLost.has(integer(row.seq))) lastHeld.set(nameOrNull(row.lane), integer(row.seq))
  for (const row of lost) {
    if (row.seq < (lastHeld.get(row.lane) ?? 0)) continue
    const { owner } = row
    unit.fail(row, leaseExpired)
    row.losses += 1
    unit.lineUp(row)
    // Until somebody else leases a row without a key, its late owner can still renew or settle it.
    if (row.lane === null && row.line === Line.lost) row.owner = owner
  }
}
