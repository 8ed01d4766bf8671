/** Decides when to lease the next batch, and how large it is. */
export interface Demand {
  /**
   * Whether to lease another batch. `startable` rows wait only for a slot, `running` rows are being dispatched, and
   * `settling` rows wait for their outcome to be persisted.
   */
  hasRoom(startable: number, running: number, settling: number): boolean
  /** Row limit for the lease call that starts now. */
  limit(nowMs: number): number
  /** Records how many rows were leased, and whether the store has more. */
  leased(rows: number, more: boolean): void
  /** Records that a lease call failed, or returned after its leases had expired. */
  failed(): void
  /** Row limit per ordering key for the next batch. `behind`: rows already queued behind another of their key. */
  mostPerKey(behind: number): number
  /** Records the duration of one pass. */
  observe(rows: number, durationMs: number): void
}

/** How far ahead rows are leased: about the round trip of a lease. */
const aheadMs = 20

/** Target time for starting all rows of a batch. Larger batches would withhold work from idle instances. */
const longestBatchMs = 1000

/** Up to this many batches may be unfinished, and as many may await settlement: lease, dispatch and settle overlap. */
const batches = 3

/**
 * Adapts prefetch to handler speed: fast handlers find rows waiting, slow ones leave rows to other instances. Prefetch
 * is at least `concurrency`, capped at `batchSize`. Finished rows do not block leasing while settles keep up; otherwise
 * a relay would stall on every settle.
 *
 * The lease limit starts at `concurrency`, doubles after a full batch is consumed quickly, and shrinks after a slow
 * one. A failed call halves it, down to one row, since large messages may not arrive in time together.
 *
 * Rows queued behind another of their key do not block leasing, or one slow key would stall all others. There is room
 * for two batches of them, and a key gets a quarter of what is left. If one key took it all, the others would need a
 * lease call per message.
 */
export function createDemand({
  concurrency,
  batchSize,
  maxPerKey,
}: {
  readonly concurrency: number
  readonly batchSize: number
  readonly maxPerKey: number
}): Demand {
  const least = Math.min(concurrency, batchSize)
  const mostUnfinished = Math.max(batches * batchSize, concurrency + batchSize)
  const mostFinished = batches * batchSize
  let rowsPerMs = 0
  let limit = least
  let lastMs = Number.NEGATIVE_INFINITY
  let wasFull = false
  let ceiling = batchSize
  return {
    hasRoom(startable, running, settling) {
      const lowWater = Math.max(least, Math.min(batchSize, Math.floor(rowsPerMs * aheadMs)))
      return (
        startable <= lowWater && startable + running + batchSize <= mostUnfinished && settling < mostFinished
      )
    },
    limit(nowMs) {
      // Elapsed time reflects handler speed only if there was a backlog throughout.
      if (wasFull) {
        const lastedMs = nowMs - lastMs
        const fitting = lastedMs > longestBatchMs ? (limit * longestBatchMs) / lastedMs : 2 * limit
        limit = Math.max(least, Math.min(batchSize, Math.floor(fitting)))
      }
      lastMs = nowMs
      wasFull = false
      return Math.min(limit, ceiling)
    },
    leased(rows, more) {
      // Half counts as full: a store may split the limit between due and new messages.
      wasFull = more && rows >= limit / 2
      ceiling = Math.min(batchSize, 2 * ceiling)
    },
    failed() {
      ceiling = Math.ceil(Math.min(limit, ceiling) / 2)
    },
    mostPerKey: (behind) =>
      behind === 0 ? maxPerKey : Math.max(1, Math.min(maxPerKey, Math.floor((2 * batchSize - behind) / 4))),
    observe(rows, durationMs) {
      const rate = rows / Math.max(durationMs, 0.01)
      rowsPerMs = rowsPerMs === 0 ? rate : rowsPerMs * 0.7 + rate * 0.3
    },
  }
}
