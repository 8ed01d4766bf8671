import type { ChoreClaim, ChoreResult, SharedChores } from '@litebus/core/adapter'
import { lockCell, saveCell } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import { micros, nameOf } from '../sql/literals.ts'

/** The cell of a chore. */
interface Chore {
  readonly holder: string
  readonly startedAt: number
  readonly heldUntil: number
  /** The result of the last successful run, and the start of that run. */
  readonly result?: { readonly value: unknown; readonly at: number } | undefined
}

/** How long the cell of a chore is kept after its hold has ended. */
const lifetime = micros(86_400_000)

/** Builds the chores of one store. No transaction is open while the work runs. */
export function createChores({ axis, t, database, ready }: Context): SharedChores {
  /** Replaces a chore by what `rule` returns, unless that is undefined. Returns both states, and the time. */
  const change = (name: string, rule: (chore: Chore | undefined, now: number) => Chore | undefined) =>
    database.transaction('share a chore', async ({ run, defer }) => {
      const { doc, now } = await lockCell(run, t, name)
      const before = doc as Chore | undefined
      const after = rule(before, now)
      if (after !== undefined) defer(saveCell(t, name, after, Math.max(now, after.heldUntil) + lifetime))
      return { before, after, now }
    })

  return {
    async run<T>(claim: ChoreClaim, work: () => Promise<T>): Promise<ChoreResult<T> | undefined> {
      await ready()
      const { holder, holdMs } = claim
      const name = nameOf('chore', axis, JSON.stringify(claim.name))
      const { before, after, now } = await change(name, (chore, time) => {
        // A start in the future means that the clock was set back.
        const isHeld =
          chore !== undefined && chore.holder !== holder && chore.startedAt <= time && time <= chore.heldUntil
        return isHeld
          ? undefined
          : { holder, startedAt: time, heldUntil: time + micros(holdMs), result: chore?.result }
      })
      if (after === undefined) {
        const { result } = before ?? {}
        return (
          result && { value: result.value as T, isOwn: false, ageMs: Math.max(0, now - result.at) / 1000 }
        )
      }
      const ifStillHeld = (update: Partial<Chore>): Promise<unknown> =>
        change(name, (chore) => (chore?.startedAt === now ? { ...chore, ...update } : undefined))
      try {
        const value = await work()
        await ifStillHeld({ result: { value, at: now } })
        return { value, isOwn: true, ageMs: 0 }
      } catch (error) {
        // If this fails too, the hold expires.
        await ifStillHeld({ heldUntil: 0 }).catch(() => undefined)
        throw error
      }
    },
  }
}
