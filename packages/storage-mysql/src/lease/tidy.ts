/* Finishes what other transactions have left: rows that the application has completed, and leases that are lost. */
import { leaseExpired } from '@litebus/core/adapter'
import type { Context } from '../database/context.ts'
import { ifBusy } from '../errors/server-errors.ts'
import { expiryOf, type QueueRow } from '../database/queue-row.ts'
import { Unit } from '../database/unit.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, isAmong, literal } from '../sql/literals.ts'
import { integer, nameOrNull } from '../sql/rows.ts'

/** A row that needs attention. */
export interface LooseEnd {
  readonly seq: number
  /** Set if the process that has leased the row under this session is dead. */
  readonly deadSession?: number | undefined
}

/** The condition for rows that have ended, but whose consequences are not yet stored. */
export const looseEnds: string = isAmong('line', [Line.ended, Line.handover], literal)

/** Returns whether a row may have become ready. What another transaction has locked is left for a later call. */
export async function tidy(context: Context, found: readonly LooseEnd[]): Promise<boolean> {
  const hasWoken = await Unit.run(
    context,
    { doing: `tidy the ${context.axis}`, isSingle: true },
    async (unit) => {
      const rows = await unit.lock([...new Set(found.map(({ seq }) => seq))], 'SKIP LOCKED')
      const dead = new Set(found.map(({ deadSession }) => deadSession))
      const isLost = (row: QueueRow): boolean =>
        row.state === State.leased &&
        (expiryOf(row) <= unit.now || (row.session !== null && dead.has(row.session)))
      await endLostLeases(unit, rows.filter(isLost))
      for (const row of rows)
        if (row.line === Line.ended) unit.leave(row, State.done, row.endedAt ?? unit.now)
      return unit.woken
    },
  ).then((woken) => woken.size > 0, ifBusy(undefined))
  if (hasWoken !== undefined || found.length === 1) return hasWoken === true
  // One row whose successor is locked must not hold up the others.
  for (const one of found) await tidy(context, [one])
  return true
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
