import { InboxStorageError, StoreUnavailableError } from '../../api/errors/errors.ts'

/**
 * Refuses a write that would exceed a store's limit on pending rows. The messages are valid, and capacity returns as
 * other rows finish, so this is reported as an outage.
 *
 * @throws StoreUnavailableError when there is no room now.
 * @throws InboxStorageError when the batch alone exceeds the limit, so that it can never fit.
 */
export function assertRoom({
  pending,
  count,
  limit,
}: {
  /** Rows already pending. */
  readonly pending: number
  /** Rows to be written. */
  readonly count: number
  /** Maximum number of pending rows. */
  readonly limit: number
}): void {
  if (pending + count <= limit) return
  if (count > limit) {
    throw new InboxStorageError(
      `expected a batch of at most ${String(limit)} messages, the limit of pending rows, found ${String(count)}`,
    )
  }
  throw new StoreUnavailableError(
    `The store has no room for ${String(count)} messages, because it has reached the limit of ${String(limit)} pending rows; retry when pending messages have finished, or raise maxPendingRows`,
  )
}
