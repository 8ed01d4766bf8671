/* Lease calls rewrite the cell of a group's buckets, so the turns of its steps and its hold have a second cell. */
import type { RateBucket, RateStore } from '@litebus/core/adapter'
import { lockCell, saveCell } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import { nameOf } from '../sql/literals.ts'
import { limitCellOf, type Buckets } from './group-limits.ts'

/** The document of the second cell. `advanceTime` finds it by its first member. */
export interface Turns extends Pick<RateBucket, 'nextTurnAt' | 'heldUntil'> {
  readonly turnsOf: string
}

export function turnsCellOf(group: string): string {
  return nameOf('turns', group)
}

export function createRateStore({ axis, t, database, ready }: Context): RateStore {
  return {
    async change(group, change) {
      await ready()
      return database.transaction('change the tokens of a rate limit', async ({ run, defer }) => {
        const cell = await lockCell(run, t, limitCellOf(axis, group))
        const { doc, now } = await lockCell(run, t, turnsCellOf(group))
        const buckets = (cell.doc ?? []) as Buckets
        const [, tokens = Infinity, at = now] = buckets.find(([tenant]) => tenant === null) ?? []
        const { nextTurnAt = 0, heldUntil = 0 } = (doc ?? {}) as Partial<Turns>
        const { bucket, result } = change({ tokens, countedAt: at / 1000, nextTurnAt, heldUntil }, now / 1000)
        const changed: Buckets = [
          ...buckets.filter(([tenant]) => tenant !== null),
          [null, bucket.tokens, Math.round(bucket.countedAt * 1000)],
        ]
        const turns: Turns = { turnsOf: group, nextTurnAt: bucket.nextTurnAt, heldUntil: bucket.heldUntil }
        defer(saveCell(t, limitCellOf(axis, group), changed))
        defer(saveCell(t, turnsCellOf(group), turns))
        return result
      })
    },
  }
}
