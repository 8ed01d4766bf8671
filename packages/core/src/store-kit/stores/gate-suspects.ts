import type { Axis } from '../../api/messages/message-state.ts'
import type { Clock } from '../../ports/runtime/clock.ts'
import type { Lease, LeaseBatch, LeaseRequest } from '../../ports/queue/lease.ts'
import type { MessageLeaser } from '../../ports/queue/message-store.ts'
import { assertLeaseRequest, claimantOf } from './lease-request.ts'
import type { SuspectGate } from './suspect-gate.ts'

/** The result of leasing either ordinary messages or a suspect. */
export interface SeparateLease {
  /** The leased messages. */
  readonly batch: LeaseBatch
  /** Whether there may be due suspects that were not leased. */
  readonly suspectsWaiting: boolean
}

/** A store with separate lease calls for ordinary messages and suspects; {@link gateSuspects} picks one. */
export interface SeparateLeaser<TTransaction> extends Omit<MessageLeaser<TTransaction>, 'lease'> {
  /**
   * Leases ordinary messages, that is, messages that are due and are not suspects.
   *
   * Normally the store leaves room in the concurrency and rate limits for a waiting suspect. If `passesSuspects` is
   * true, it leaves no such room. The flag is set while a suspect is running, since no other suspect can start then.
   */
  leaseOrdinary(request: LeaseRequest & { readonly passesSuspects?: boolean }): Promise<SeparateLease>
  /** Leases at most one suspect: a message that lost its last leases and may be crashing its process. */
  leaseSuspect(request: LeaseRequest): Promise<SeparateLease>
}

/** Options of {@link gateSuspects}. */
export interface SuspectGating {
  /** Inbox or outbox. */
  readonly axis: Axis
  /** Shared by the stores of one process that work on the same data. */
  readonly gate: SuspectGate
  /** Time source. */
  readonly clock: Clock
}

const nothing: LeaseBatch = Object.freeze({ envelopes: [], parked: 0, more: false })

/**
 * The maximum number of store calls in one `lease`. The worst case is this sequence: `leaseSuspect` finds that the
 * expected suspect is gone, `leaseOrdinary` leases nothing but sees another suspect, and `leaseSuspect` is called
 * again.
 */
const mostCalls = 3

/**
 * Combines `leaseOrdinary` and `leaseSuspect` into one `lease`; on each call, the `SuspectGate` decides
 * whether it is the turn of ordinary messages or of a suspect.
 */
export function gateSuspects<TTransaction>(
  store: SeparateLeaser<TTransaction>,
  { axis, gate, clock }: SuspectGating,
): MessageLeaser<TTransaction> {
  const ended = (leases: readonly Lease[]): void => {
    gate.ended(axis, leases, clock.monotonic())
  }

  /**
   * Asks the gate what may be leased now, and leases it: ordinary messages (`shared`), one suspect (`suspect`), or
   * nothing (`closed`).
   *
   * `gate.granted` reports the result to the gate. It is called even if the store call fails, because the gate would
   * otherwise count that call as in flight forever.
   */
  const leaseOnce = async (
    request: LeaseRequest,
  ): Promise<SeparateLease & { readonly askAgain: boolean }> => {
    const claimant = claimantOf(axis, request)
    const decision = gate.ask(claimant, clock.monotonic())
    if (decision === 'closed') return { batch: nothing, suspectsWaiting: true, askAgain: false }
    let leased: SeparateLease = { batch: nothing, suspectsWaiting: false }
    let askAgain = false
    try {
      leased = await (decision === 'shared'
        ? store.leaseOrdinary(gate.hasRunningSuspect ? { ...request, passesSuspects: true } : request)
        : store.leaseSuspect(request))
    } finally {
      const nowMs = clock.monotonic()
      const leases = leased.batch.envelopes.map((envelope) => envelope.lease)
      const { suspectsWaiting } = leased
      const untilMs = nowMs + request.leaseMs
      askAgain = gate.granted({ decision, claimant, axis, leases, untilMs, suspectsWaiting }, nowMs)
    }
    return { ...leased, askAgain }
  }

  return {
    async lease(request) {
      assertLeaseRequest(request)
      request.signal?.throwIfAborted()
      let found = await leaseOnce(request)
      for (let calls = 1; found.askAgain && calls < mostCalls; calls += 1) {
        const { parked } = found.batch
        const next = await leaseOnce(request).catch((error: unknown) => {
          if (parked === 0) throw error
        })
        // `next` is undefined if the latest `leaseOnce` has failed after an earlier one had turned messages into dead
        // letters (`parked > 0`). The caller has to learn of those dead letters, so return the earlier batch and drop
        // the error. If the fault persists, the caller's next `lease` fails.
        if (next === undefined) return { ...found.batch, withheld: true }
        found = { ...next, batch: joined(found.batch, next.batch) }
      }
      return found.suspectsWaiting ? { ...found.batch, withheld: true } : found.batch
    },
    async renew(leases, leaseMs) {
      const results = await store.renew(leases, leaseMs)
      const stands = leases.filter((_, index) => results[index] !== 'lost')
      gate.renewed(axis, stands, clock.monotonic() + leaseMs)
      if (stands.length < leases.length) ended(leases.filter((_, index) => results[index] === 'lost'))
      return results
    },
    async settle(outcomes, options) {
      const results = await store.settle(outcomes, options)
      ended(outcomes.map((outcome) => outcome.lease))
      return results
    },
    async release(leases, options) {
      await store.release(leases, options)
      ended(leases)
    },
    async completeInTransaction(lease, work, options) {
      const result = await store.completeInTransaction(lease, work, options)
      ended([lease])
      return result
    },
    async completeBatchInTransaction(leases, work, options) {
      const result = await store.completeBatchInTransaction(leases, work, options)
      // Tell the gate that the leases have ended only if the transaction has committed. Any other result means that
      // at least one lease was lost, and the whole batch was rolled back. The other leases are then still held, and
      // the result does not say which ones they are.
      if (result === 'applied') ended(leases)
      return result
    },
    async completeIn(lease, transaction, given) {
      const completion = await store.completeIn(lease, transaction, given)
      if (completion === undefined) ended([lease])
      return (
        completion && {
          outcome: () =>
            completion.outcome().finally(() => {
              ended([lease])
            }),
        }
      )
    },
  }
}

function joined(first: LeaseBatch, second: LeaseBatch): LeaseBatch {
  const parkedMessages = [...(first.parkedMessages ?? []), ...(second.parkedMessages ?? [])]
  return {
    ...second,
    parked: first.parked + second.parked,
    ...(parkedMessages.length === 0 ? {} : { parkedMessages }),
    more: first.more || second.more,
  }
}
