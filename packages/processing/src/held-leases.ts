import type { LeasedEnvelope } from '@litebus/core/adapter'
import type { HeldWork } from './held-work.ts'
import { laneOf } from './run/run-queue.ts'

/** All rows held in this process. Rows of one lease call may share a generation. */
export interface HeldLeases {
  /** How many are held. */
  readonly size: number
  /** Total size of their bodies. */
  readonly bytes: number
  /** Adds a row. */
  add(work: HeldWork): void
  /** Removes a row. */
  remove(work: HeldWork): void
  /** All rows, in no particular order. */
  all(): HeldWork[]
}

/**
 * Uses an array with swap-remove instead of a `Set`: the outgrown hash tables of a `Set` link to their successors,
 * which keeps every message alive until a full garbage collection.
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
      work.place = held.push(work) - 1
    },
    remove: (work) => {
      const last = held.at(-1)
      if (last === undefined || held[work.place] !== work) return
      held[work.place] = last
      last.place = work.place
      held.pop()
      bytes -= work.bytes
    },
    all: () => [...held],
  }
}

/** Lease calls in flight. Each may return a row that this processor still holds. */
export interface LeaseCalls {
  /** How many there are. */
  readonly size: number
  /** Runs and tracks a call. */
  run<T>(call: () => Promise<T>): Promise<T>
  /** Calls back when the calls now in flight have finished, or immediately if there are none. */
  afterwards(then: () => void): void
}

/** Creates an empty tracker. */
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
  /** Local expiry of the new leases. */
  readonly deadline: number
  /** Called for a held row whose message starts anew. */
  readonly onLost: (work: HeldWork) => void
}

/**
 * Returns the envelopes that need a run of their own. If this processor still holds a message whose lease has merely expired,
 * that run adopts the new lease, so that the message does not run twice. Any other earlier run has lost its message.
 */
export function withoutHeld(
  envelopes: readonly LeasedEnvelope[],
  { held, deadline, onLost }: HeldAgainOptions,
): readonly LeasedEnvelope[] {
  if (held.size === 0 || envelopes.length === 0) return envelopes
  const sequences = new Set(envelopes.map(({ lease }) => lease.sequence))
  const again = held.all().filter((work) => !work.isReturning && sequences.has(work.envelope.lease.sequence))
  if (again.length === 0) return envelopes
  // By id: after a failover, a lagging standby may reuse sequence numbers for other messages.
  const own = new Map(again.map((work) => [work.envelope.lease.id, work]))
  const adopted = new Set<HeldWork>()
  const restartedKeys = new Set<string | undefined>()
  /** If an earlier message of a key runs again, here or elsewhere, the later ones must follow it. */
  const keepsOrder = ({ predecessor, envelope }: HeldWork): boolean =>
    !restartedKeys.has(laneOf(envelope.message)) &&
    (predecessor === undefined || predecessor.result === 'succeeded' || adopted.has(predecessor))
  return envelopes.filter((envelope) => {
    const work = own.get(envelope.lease.id)
    if (work !== undefined && isContinuedBy(work.envelope, envelope) && keepsOrder(work)) {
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

/** A redrive resets the attempts, and a correction changes the body. */
function isContinuedBy(old: LeasedEnvelope, next: LeasedEnvelope): boolean {
  return (
    next.attempt > old.attempt &&
    !Object.isFrozen(old.lease) &&
    Buffer.compare(old.message.body, next.message.body) === 0
  )
}
