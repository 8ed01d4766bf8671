import type { HeldLeases } from './held-work.ts'

/** The share of `maxHeldBytes` that one batch of the loop may take, so that leasing overlaps with dispatching. */
const batchShare = 1 / 4

/** The byte limit of the loop's next lease call. */
export function nextBatchBytes(held: HeldLeases, maxHeldBytes: number): number {
  return Math.min(Math.ceil(maxHeldBytes * batchShare), maxHeldBytes - held.bytes)
}

/**
 * Whether unstarted rows take the bytes of a whole batch. Only one row per ordering key is leased then; otherwise the rows
 * behind a few slow handlers would use up `maxHeldBytes` and stall all other keys.
 */
export function hasLargeQueue(held: HeldLeases, maxHeldBytes: number): boolean {
  const batchBytes = maxHeldBytes * batchShare
  if (held.bytes < batchBytes) return false
  return (
    held.all().reduce((sum, { stage, bytes }) => (stage === 'queued' ? sum + bytes : sum), 0) >= batchBytes
  )
}
