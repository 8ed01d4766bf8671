import type { LeasedEnvelope } from '@litebus/core/adapter'
import type { HeldLeases, HeldWork } from './held-work.ts'
import { laneOf } from './run/run-queue.ts'

/** Options of {@link withoutHeld}. */
export interface HeldAgainOptions {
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
      work.goOnUnder(envelope.lease, deadline)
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
