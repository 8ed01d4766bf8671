import { processWide } from '@litebus/core/adapter'
import type { HeldLeases } from '../held-leases.ts'

/** One processor's share of `maxHeldBytes`, which several processors may have in common. */
export interface ByteShare {
  /**
   * True if the processor may lease more. After a false answer, `onRoom` is called as soon as the processor may
   * lease again.
   */
  hasRoom(): boolean
  /** How many bytes the processor may hold now. */
  limit(): number
  /** The byte limit of the polling loop's next lease call. */
  nextBatchBytes(): number
  /**
   * Whether the bodies of the queued rows take a quarter of this processor's byte limit, or more. While this
   * is true, the processor leases only one row per ordering key. Without that rule, the rows that wait behind
   * a few slow handlers would use up the limit, and no other key could be leased.
   */
  hasLargeQueue(): boolean
  /** Reserves `bytes` while a lease call is in flight, so that other processors do not count on the same bytes. */
  reserve<T>(bytes: number, lease: () => Promise<T>): Promise<T>
  /** Wakes the processors that wait for free bytes. Call it whenever this processor stops holding a row. */
  freed(): void
  /** Removes this processor from those that share `maxHeldBytes`, so that the others can use its bytes. */
  close(): void
}

interface Member {
  readonly held: HeldLeases
  reservedBytes: number
}

interface Budget {
  readonly members: Set<Member>
  /** One callback for each processor that has reached its byte limit, and waits until it may lease again. */
  readonly waiting: Set<() => void>
}

const budgets = processWide('byteBudgets', () => new WeakMap<object, Budget>())

/**
 * The fraction of a processor's limit that one batch may take. It is less than 1, so that leasing overlaps with
 * dispatching.
 */
const batchShare = 1 / 4
/**
 * Half of `maxHeldBytes` is reserved, in equal parts, for the processors that share the limit. Any of them may use
 * the other half. With 64 MiB and four processors, 32 MiB are reserved, so each processor can always hold 8 MiB.
 *
 * No processor may use the reserved part of another, because a hung handler would never give those bytes back.
 */
const guaranteedShare = 1 / 2

/**
 * Returns a processor's share of `maxHeldBytes`. Processors with the same `sharedBudget` object divide that
 * limit among them. A processor that is alone has all of it.
 */
export function createByteShare(
  { maxHeldBytes, sharedBudget = {} }: { readonly maxHeldBytes: number; readonly sharedBudget?: object },
  held: HeldLeases,
  onRoom: () => void,
): ByteShare {
  const budget: Budget = budgets.get(sharedBudget) ?? { members: new Set(), waiting: new Set() }
  budgets.set(sharedBudget, budget)
  const { members, waiting } = budget
  const own: Member = { held, reservedBytes: 0 }
  members.add(own)

  const limit = (): number => {
    const guaranteed = Math.ceil((maxHeldBytes * guaranteedShare) / Math.max(1, members.size))
    let left = maxHeldBytes
    let borrowers = 1
    for (const other of members) {
      if (other === own) continue
      left -= Math.max(guaranteed, other.held.bytes + other.reservedBytes)
      if (other.held.bytes >= guaranteed) borrowers += 1
    }
    return Math.max(guaranteed, Math.min(left, Math.floor(maxHeldBytes / borrowers)))
  }
  const wakeIfRoom = (): void => {
    if (held.bytes >= limit()) return
    waiting.delete(wakeIfRoom)
    onRoom()
  }
  const freed = (): void => {
    for (const wake of waiting) wake()
  }
  return {
    limit,
    freed,
    hasRoom() {
      if (held.bytes < limit()) return true
      waiting.add(wakeIfRoom)
      return false
    },
    nextBatchBytes: () => Math.max(1, Math.min(Math.ceil(limit() * batchShare), limit() - held.bytes)),
    hasLargeQueue() {
      const batchBytes = limit() * batchShare
      if (held.bytes < batchBytes) return false
      return (
        held.all().reduce((sum, { stage, bytes }) => (stage === 'queued' ? sum + bytes : sum), 0) >=
        batchBytes
      )
    },
    async reserve(bytes, lease) {
      own.reservedBytes += bytes
      try {
        return await lease()
      } finally {
        own.reservedBytes -= bytes
        freed()
      }
    },
    close() {
      members.delete(own)
      waiting.delete(wakeIfRoom)
      freed()
    },
  }
}
