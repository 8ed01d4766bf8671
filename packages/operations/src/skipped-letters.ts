/*
 * Finds the dead letters that an operator has skipped. A store only knows that a dead letter does not block its key, which also holds
 * for a failure that a saga has been told of. The audit tells the two apart, whichever release has made the skip.
 */
import type { Axis, ListPosition, WorkItem } from '@litebus/core/adapter'
import { controlRetentionMs } from '@litebus/core/internal'
import type { DeadLetter } from '@litebus/redrive'
import { itemsOf } from './inbox-reads.ts'
import type { Context } from './options.ts'
import { ifDenied } from './families/denial.ts'
import { collect } from './partitions/merge.ts'
import { whyOf } from './selection/criteria.ts'

const batchesPerRead = 100

/** The ids of those dead letters of a place that an operator has skipped. */
export async function skippedOf(
  context: Context,
  axis: Axis,
  letters: readonly DeadLetter[],
): Promise<ReadonlySet<string>> {
  const keyed = letters.filter(({ orderingKey }) => orderingKey !== undefined)
  const items = await itemsOf(context, axis, collect(keyed, 'messageId'))
  const parked = items.filter(({ message }) => message.state === 'parked')
  return readSkips(context, axis, parked)
}

/** The same for the messages of a list. A role may be allowed to list messages, but not to read the audit. */
export function skippedAmong(
  context: Context,
  axis: Axis,
  items: readonly WorkItem[],
): Promise<ReadonlySet<string>> {
  return readSkips(context, axis, items).catch(ifDenied(context, new Set<string>()))
}

async function readSkips(
  { work, clock }: Context,
  axis: Axis,
  items: readonly WorkItem[],
): Promise<ReadonlySet<string>> {
  const deadSince = new Map(
    items
      .filter(({ isSetAside, message }) => isSetAside === true && whyOf(message) !== 'cancelled')
      .map(({ message }) => [message.id, Number(message.endedAt)]),
  )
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
