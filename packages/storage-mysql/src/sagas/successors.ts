import type { ParkedMessage } from '@litebus/core/adapter'
import { keyOwnerOf, keyParked } from '@litebus/core/internal'
import type { Metadata } from '../database/queue-row.ts'
import type { Unit } from '../database/unit.ts'
import { State } from '../schema/tables.ts'
import { binary, literal } from '../sql/literals.ts'
import { integer, parsed } from '../sql/rows.ts'

/** How many rows at each end of a blocked key are examined. */
const depth = 500

/**
 * A dead letter does not block a later saga instance that uses the same key. If such an instance has a message in the
 * lane, the letter is set aside. What the letter's own instance has queued behind it must still not run, so that becomes
 * dead letters too. Returns those, or undefined if the lane stays as it is. The unit must hold the mutex of the lane.
 */
export async function passDeadLetters(
  unit: Unit,
  lane: string,
): Promise<readonly ParkedMessage[] | undefined> {
  const ownersOf = async (state: number, order: 'ASC' | 'DESC') =>
    (
      await unit.read(`SELECT seq, metadata FROM ${unit.t.queue} FORCE INDEX (lane) STRAIGHT_JOIN ${unit.t.message} USING (id)
        WHERE lane = ${binary(lane)} AND turn = ${literal(state)} ORDER BY seq ${order} LIMIT ${literal(depth)}`)
    ).flatMap(({ seq, metadata }) => {
      const owner = keyOwnerOf(parsed(metadata) as Metadata)
      return owner === undefined ? [] : { seq: integer(seq), owner }
    })
  const letters = await ownersOf(State.dead, 'ASC')
  if (letters.length === 0) return undefined
  const waiting = [...(await ownersOf(State.waiting, 'ASC')), ...(await ownersOf(State.waiting, 'DESC'))]
  const passed = letters.filter(({ owner }) =>
    waiting.some((one) => one.owner.saga === owner.saga && one.owner.id > owner.id),
  )
  if (passed.length === 0) return undefined
  const behind = waiting.filter((one) => passed.some(({ owner }) => owner.id === one.owner.id))
  const parked: ParkedMessage[] = []
  for (const row of await unit.lock([...passed, ...behind].map(({ seq }) => seq))) {
    if (row.state === State.dead) row.state = State.aside
    if (row.state !== State.waiting) continue
    unit.fail(row, keyParked)
    unit.leave(row, State.aside)
    parked.push({ id: row.id, contractName: row.contractName, ...keyParked })
  }
  await unit.wakeHeads(new Set([lane]))
  return parked
}
