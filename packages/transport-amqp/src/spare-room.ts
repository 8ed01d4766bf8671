import type { ConsumeChannel } from './consume-channel.ts'

/** Options of {@link createSpareRoom}. */
export interface SpareRoomOptions {
  /** Queue that is consumed from. */
  readonly source: string
  /** Unacknowledged deliveries that one consumer may have. */
  readonly prefetch: number
  /** Number of deliveries held for a delayed requeue. */
  readonly waiting: () => number
  /** The current consuming channel. */
  readonly consuming: () => ConsumeChannel | undefined
}

/**
 * Keeps other messages flowing while deliveries are held for a delayed requeue: those count as unacknowledged and would
 * use up the prefetch. A consumer's prefetch cannot change, so extra consumers are started on the same channel until
 * none are held. Call the result whenever the number of held deliveries changes.
 */
export function createSpareRoom({ source, prefetch, waiting, consuming }: SpareRoomOptions): () => void {
  let isAdjusting = false
  const step = async (on: ConsumeChannel): Promise<boolean> => {
    // Round to the nearest prefetch: a few held deliveries leave enough room, and should not each start a consumer.
    const wanted = Math.round(waiting() / prefetch)
    if (on.consumers - 1 < wanted) return on.consume(source, prefetch)
    if (waiting() > 0 || on.consumers < 2) return false
    await on.cancelSpare()
    return true
  }
  const adjust = async (): Promise<void> => {
    if (isAdjusting) return
    isAdjusting = true
    for (let on = consuming(); on !== undefined; on = consuming()) {
      try {
        if (!(await step(on))) break
      } catch {
        // The unanswered call may have taken effect. The next channel starts with one consumer.
        await on.close()
      }
    }
    isAdjusting = false
  }
  return () => void adjust()
}
