/* Makes dead letters of the signals that a finished job has not received. See `WorkflowStore`. */
import type { SignalRecord } from '@litebus/core/adapter'
import { lostSignalOf, signalNotReceived } from '@litebus/core/internal'
import { homeOf, readRows, readSteps, readUnreceived } from '../database/job-rows.ts'
import { endingIn, type QueueRow } from '../database/queue-row.ts'
import type { Unit } from '../database/unit.ts'
import { State } from '../schema/tables.ts'
import { binary } from '../sql/literals.ts'
import { appendIn } from './caused-messages.ts'

/** The signals that a row has not received, if it has succeeded or was cancelled for good. */
export async function lostSignalsOf({ read, t }: Unit, row: QueueRow): Promise<SignalRecord[]> {
  if (row.state !== State.done || endingIn(row).movedTo !== undefined) return []
  const any = await read(`SELECT 1 FROM ${t.signal} WHERE home = ${binary(homeOf(row))} LIMIT 1`)
  const signals = any.length === 0 ? [] : await readUnreceived(read, t, row, await readSteps(read, t, row))
  return signals.filter(({ isOptional }) => isOptional !== true)
}

export async function buryLostSignals(unit: Unit, row: QueueRow): Promise<void> {
  const signals = await lostSignalsOf(unit, row)
  if (signals.length === 0) return
  const job = await unit.messageOf(row)
  const all = signals.map((signal) => lostSignalOf(job, signal))
  const known = new Set(
    (
      await readRows(
        unit.read,
        unit.t,
        all.map(({ id }) => id),
      )
    ).map(({ id }) => id),
  )
  const letters = all.filter(({ id }) => !known.has(id))
  if (letters.length === 0) return
  await appendIn(unit, letters)
  const { category, code } = signalNotReceived
  for (const letter of await unit.lockIds(letters.map(({ id }) => id))) {
    unit.fail(letter, signalNotReceived)
    unit.leave(letter, State.dead)
    unit.parked.push({ id: letter.id, contractName: letter.contractName, category, code })
  }
}
