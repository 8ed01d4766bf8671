/* Stores and reads holds; `limit-cells.ts` explains their cells. */
import type { LimitStore } from '@litebus/core/adapter'
import { laterHold } from '@litebus/core/internal'
import { lockCell, saveCell } from '../database/cells.ts'
import { readerOf, type Context } from '../database/context.ts'
import type { OwnTransaction } from '../database/database.ts'
import { hasListingProcess } from '../signal/owner-session.ts'
import { binary, now, randomKey } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, parsed } from '../sql/rows.ts'
import { heldUntilOf, holdCellOf, savingHolds, type Holds, type KeyHold } from './limit-cells.ts'

function documentOf(t: Tables, name: string): string {
  return `(SELECT doc FROM ${t.cell} WHERE name = ${binary(name)})`
}

/** Lengthens the hold of a group or key, if `forMs` ends later. It also moves the listed holds to their cells, if it may. */
export async function writeHold(
  { run, defer }: Pick<OwnTransaction, 'run' | 'defer'>,
  t: Tables,
  {
    group,
    key,
    forMs,
  }: { readonly group: string; readonly key?: string | undefined; readonly forMs: number },
): Promise<void> {
  const cell = await lockCell(run, t, holdCellOf(group))
  const [row] = (
    await run(
      `SELECT ${hasListingProcess(t)} AS lists, ${documentOf(t, holdCellOf(group, key ?? ''))} AS doc`,
    )
  ).rows
  const { heldUntil = 0, epoch = randomKey(), keys = [] } = (cell.doc ?? {}) as Partial<Holds>
  const until = cell.now / 1000 + forMs
  const listed = new Map(keys.filter(([, end]) => end > cell.now / 1000))
  if (key !== undefined)
    listed.set(
      key,
      Math.max(until, listed.get(key) ?? 0, heldUntilOf({ epoch }, parsed(row?.doc) as KeyHold | undefined)),
    )
  const lists = integer(row?.lists) === 1
  const holds: Holds = {
    turnsOf: group,
    heldUntil: key === undefined ? Math.max(heldUntil, until) : heldUntil,
    epoch,
    ...(lists && { keys: [...listed] }),
  }
  defer(saveCell(t, holdCellOf(group), holds))
  savingHolds(
    t,
    group,
    epoch,
    [...listed].filter(([one]) => !lists || one === key),
  ).forEach(defer)
}

export function createHolds(context: Context): Pick<LimitStore, 'hold' | 'endHolds' | 'holdOf'> {
  const { t, database, ready } = context
  const doing = 'change the holds of a group'
  return {
    async hold(group, key, forMs) {
      await ready()
      await database.transaction(doing, (own) => writeHold(own, t, { group, key, forMs }))
    },
    async endHolds(group) {
      await ready()
      await database.transaction(doing, async ({ run, defer }) => {
        await lockCell(run, t, holdCellOf(group))
        defer(saveCell(t, holdCellOf(group), { turnsOf: group } satisfies Holds))
      })
    },
    async holdOf(group, key) {
      const [row] = await readerOf(
        context,
        'read a hold',
      )(
        `SELECT ${now} AS now, ${documentOf(t, holdCellOf(group))} AS doc, ${documentOf(t, holdCellOf(group, key ?? ''))} AS own`,
      )
      const holds = (parsed(row?.doc) ?? {}) as Partial<Holds>
      const listed = holds.keys?.find(([one]) => one === key)?.[1] ?? 0
      const ofKey = Math.max(listed, heldUntilOf(holds, parsed(row?.own) as KeyHold | undefined))
      return laterHold(integer(row?.now) / 1000, holds.heldUntil ?? 0, ofKey, key)
    },
  }
}
