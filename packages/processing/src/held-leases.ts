import type { LeasedEnvelope } from '@litebus/core/adapter'
import { laneOf, type HeldWork } from './held-work.ts'

/**
 * All rows whose leases one processor holds. Rows are identified by their `HeldWork` objects. The generation number
 * of a lease could not serve as a key, because the rows of one lease call may have the same number.
 */
export interface HeldLeases {
  /** The number of held rows. */
  readonly size: number
  /** Total size of their bodies. */
  readonly bytes: number
  add(work: HeldWork): void
  remove(work: HeldWork): void
  /** All rows, in no particular order. */
  all(): HeldWork[]
}

/**
 * Keeps the rows in an array, and removes a row by moving the last row into its place.
 *
 * A `Set` would use more memory. V8 replaces the hash table of a `Set` as entries come and go, and each discarded
 * table points to its replacement. That chain of old tables keeps removed messages in memory until a full garbage
 * collection.
 */
export function createHeldLeases(): HeldLeases {
  const held: HeldWork[] = []
  let bytes = 0
  return {
    get size() {
      return held.length
    },
    get bytes() {
      return bytes
    },
    add: (work) => {
      bytes += work.bytes
      work.heldIndex = held.push(work) - 1
    },
    remove: (work) => {
      const last = held.at(-1)
      if (last === undefined || held[work.heldIndex] !== work) return
      held[work.heldIndex] = last
      last.heldIndex = work.heldIndex
      held.pop()
      bytes -= work.bytes
    },
    all: () => [...held],
  }
}

/**
 * Tracks the lease calls in flight. Such a call may return a row that this processor is still working on, if
 * the row's earlier lease has expired in the store.
 */
export interface LeaseCalls {
  /** The number of calls in flight. */
  readonly size: number
  /** Runs and tracks a call. */
  run<T>(call: () => Promise<T>): Promise<T>
  /** Calls back when the calls now in flight have finished, or immediately if there are none. */
  afterwards(then: () => void): void
}

export function createLeaseCalls(): LeaseCalls {
  const calls = new Set<Promise<unknown>>()
  return {
    get size() {
      return calls.size
    },
    async run(call) {
      const answer = call()
      calls.add(answer)
      try {
        return await answer
      } finally {
        calls.delete(answer)
      }
    },
    afterwards(then) {
      if (calls.size === 0) then()
      else void Promise.allSettled(calls).then(then)
    },
  }
}

interface HeldAgainOptions {
  readonly held: HeldLeases
  /** The time at which the new leases expire, by this process's monotonic clock. */
  readonly deadline: number
  /**
   * Called for a held row whose run has to be given up. A lease call can return a message that this processor is
   * still running, for example after its lease has expired. Normally that run continues under the new lease. This
   * function is called if the message must run again from the start instead, as after a redrive.
   */
  readonly onLost: (work: HeldWork) => void
}

/**
 * Handles the messages of a new batch that this processor already holds, and returns the envelopes that need a new run.
 *
 * If the earlier lease has merely expired, the existing run continues under the new lease, so that the message does
 * not run twice. Otherwise, as after a redrive, the existing run is reported to `onLost`, and the message starts a
 * new run.
 */
export function withoutHeld(
  envelopes: readonly LeasedEnvelope[],
  { held, deadline, onLost }: HeldAgainOptions,
): readonly LeasedEnvelope[] {
  if (held.size === 0 || envelopes.length === 0) return envelopes
  const sequences = new Set(envelopes.map(({ lease }) => lease.sequence))
  const again = held.all().filter((work) => !work.isReturning && sequences.has(work.envelope.lease.sequence))
  if (again.length === 0) return envelopes
  // `again` was selected by sequence number, so it may contain unrelated rows: after a failover to a lagging
  // standby, the store may give the same numbers to other messages. Match rows to envelopes by message id
  // (`lease.id`) instead.
  const own = new Map(again.map((work) => [work.envelope.lease.id, work]))
  const adopted = new Set<HeldWork>()
  const restartedKeys = new Set<string | undefined>()
  /**
   * True if a row can continue its run without breaking key order.
   *
   * False if an earlier message of the row's ordering key has to run again, in this processor or in another. To
   * keep the order, this row must then start over after that earlier message.
   */
  const keepsOrder = ({ predecessor, lane }: HeldWork): boolean =>
    !restartedKeys.has(lane) &&
    (predecessor === undefined || predecessor.result === 'succeeded' || adopted.has(predecessor))
  return envelopes.filter((envelope) => {
    const work = own.get(envelope.lease.id)
    const mayContinue = work !== undefined && !work.keepsToLease
    if (mayContinue && isContinuedBy(work.envelope, envelope) && keepsOrder(work)) {
      work.adoptLease(envelope.lease, deadline)
      adopted.add(work)
      return false
    }
    if (envelope.message.orderingKey !== undefined) restartedKeys.add(laneOf(envelope.message))
    if (work !== undefined) {
      work.isReturning = true
      onLost(work)
    }
    return true
  })
}

/**
 * True if a new lease continues the run of an old lease. False after a redrive, which resets the attempts, and
 * after a correction, which changes the body. Also false if the old lease object is frozen, because `adoptLease`
 * could not update that object.
 */
function isContinuedBy(old: LeasedEnvelope, next: LeasedEnvelope): boolean {
  return (
    next.attempt > old.attempt &&
    !Object.isFrozen(old.lease) &&
    Buffer.compare(old.message.body, next.message.body) === 0
  )
}
