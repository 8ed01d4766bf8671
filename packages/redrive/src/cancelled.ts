import { cancelledByOperator } from '@litebus/core/internal'
import { requestDefaults, type RedriveRequest } from './arguments.ts'
import type { DeadLetter } from './dead-letter.ts'
import type { DeadLetterPlace, OpenPlace } from './place.ts'

/** Whether an operator has cancelled a message, or those of a cause. */
export function isCancelled({ failure }: Pick<DeadLetter, 'failure'>): boolean {
  return failure.code === cancelledByOperator.code
}

/** A redrive repeats a skipped dead letter only if it selects by id. */
export function leavesSkipped({ forPurge, messageIds, sourceIds, leaveSetAside }: RedriveRequest): boolean {
  return forPurge !== true && (leaveSetAside === true || (messageIds ?? sourceIds) === undefined)
}

/** A redrive revives a cancelled message only if it selects by id or cause. */
export function leavesCancelled(request: RedriveRequest): boolean {
  return leavesSkipped(request) && request.groups === undefined
}

/** How a place is opened. */
export interface Opening {
  readonly filter: RedriveRequest
  readonly onlyLooks: boolean
  /** Whether cancelled messages must not use up the limit, which would hide the dead letters behind them. */
  readonly passesCancelled?: boolean
}

/** Opens a place. `passed` is the number of matching cancelled messages that were not read. */
export async function openPlace(
  place: DeadLetterPlace,
  { filter, onlyLooks, passesCancelled = false }: Opening,
): Promise<{ readonly open: OpenPlace; readonly passed: number }> {
  const { limit = requestDefaults.limit } = filter
  const open = await place.open(limit, { onlyLooks, filter })
  if (
    !passesCancelled ||
    !open.hasMore ||
    place.canSearch !== true ||
    place.groups === undefined ||
    !open.letters.some(isCancelled)
  )
    return { open, passed: 0 }
  await open.close()
  const causes = await place.groups(filter)
  const groups = causes.filter((cause) => !isCancelled(cause)).map(({ groupId }) => groupId)
  return {
    open: await place.open(limit, { onlyLooks, filter: { ...filter, groups } }),
    passed: causes.filter(isCancelled).reduce((sum, { count }) => sum + count, 0),
  }
}
