/*
 * Finds the dead letters that an operator has skipped. A store only knows that a dead letter does not block its key, which also holds
 * for a failure that a saga has been told of. The audit tells the two apart, whichever release has made the skip.
 */
import type { Axis, ListPosition } from '@litebus/core/adapter'
import { cancelledByOperator, controlRetentionMs } from '@litebus/core/internal'
import { portionsOf } from '@litebus/processing/internal'
import type { DeadLetter, DeadLetterPlace } from '@litebus/redrive'
import type { Context } from './options.ts'

const batchesPerRead = 100

/** Adds the skips to the place of a store. */
export function withSkips(context: Context, axis: Axis, place: DeadLetterPlace): DeadLetterPlace {
  return {
    ...place,
    open: async (...given) => ({
      ...(await place.open(...given)),
      skippedOf: (letters) => skippedOf(context, axis, letters),
    }),
  }
}

async function skippedOf(
  { store: { work }, clock }: Context,
  axis: Axis,
  letters: readonly DeadLetter[],
): Promise<ReadonlySet<string>> {
  const keyed = letters.filter(
    ({ orderingKey, failure }) => orderingKey !== undefined && failure.code !== cancelledByOperator.code,
  )
  const deadSince = new Map<string, number>()
  for (const ids of portionsOf(keyed.map(({ messageId }) => messageId)))
    for (const { item } of await work.browse(axis, { ids, state: 'parked' }, { limit: ids.length }))
      if (item.isSetAside === true) deadSince.set(item.message.id, Number(item.message.endedAt))
  // The audit no longer says why such an old one is set aside.
  const skipped = new Set(
    [...deadSince].flatMap(([id, at]) => (at < clock.now() - controlRetentionMs ? id : [])),
  )
  const oldest = [...deadSince.values()].reduce((least, at) => Math.min(least, at), Infinity)
  for (let after: ListPosition | undefined, isDone = deadSince.size === 0; !isDone;) {
    const batches = await work.actions(undefined, { limit: batchesPerRead, after })
    for (const { item } of batches.filter(({ item }) => item.action === 'skip' && item.axis === axis))
      // A skip before the latest failure has ended with a redrive. The two times are rounded differently.
      for (const id of item.messageIds)
        if (item.at.getTime() + 1 >= (deadSince.get(id) ?? Infinity)) skipped.add(id)
    const last = batches.at(-1)
    after = last?.position
    isDone = last === undefined || last.item.at.getTime() + 1 < oldest
  }
  return skipped
}
