/**
 * Limits the slots used by messages that previously exceeded their execution budget. A hung handler holds its slot for
 * the whole budget, which is longer than the backoff, so retries could otherwise fill every slot.
 */
export interface OverdueShare {
  /** Admits a message. Returns false if it timed out before and such messages already use their share of slots. */
  enter(messageId: string): boolean
  /** Records the end of a dispatch; `overdue`: it exceeded its budget. */
  leave(messageId: string, overdue: boolean): void
}

const maxRemembered = 10_000

/** Limits such messages to a quarter of the slots, but at least one. */
export function createOverdueShare(concurrency: () => number): OverdueShare {
  const share = (): number => Math.max(1, Math.floor(concurrency() / 4))
  const overdueOnes = new Set<string>()
  /** Kept separately, since `overdueOnes` may be cleared while these messages run. */
  const running = new Set<string>()
  return {
    enter(messageId) {
      if (overdueOnes.size === 0 || !overdueOnes.has(messageId)) return true
      if (running.size >= share()) return false
      running.add(messageId)
      return true
    },
    leave(messageId, overdue) {
      if (running.size > 0 && running.delete(messageId)) overdueOnes.delete(messageId)
      if (!overdue) return
      if (overdueOnes.size >= maxRemembered) overdueOnes.clear()
      overdueOnes.add(messageId)
    },
  }
}
