/*
 * With `leaseOnWrite`, a transaction leases the row that it has inserted, and the processor gets the message from memory.
 * This is called a claim. It saves the whole transaction of a lease call. Declining a claim is always correct, because the
 * row then waits for a lease call like any other.
 *
 * The row is inserted as waiting. Directly before the COMMIT, one UPDATE of that row leases it. So the lease begins with
 * the commit, however long the transaction has been open, and a transaction that ends in any other way leases nothing. The
 * processor gets the message only after the server has confirmed the commit. If the answer is lost, the lease is released.
 *
 * A row is claimed only if all of these hold:
 *
 * - It has no ordering key, delay or priority, and at most 64 KiB. Keys need their mutex, which senders never take.
 * - The last lease call of its group in this process has left no row behind, and the group has no limits or fair turns.
 * - The processor that made this call keeps a free slot, and no suspect is running.
 * - No message of the group has failed or was released here within the last second.
 * - The processor has run for five seconds, or has leased a message. A script that sends and exits thus leaves no lease.
 * - Nothing can have changed or undone the row since its insert; see `JoinedTransaction.beforeCommit`.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { systemClock, type StoredMessage } from '@litebus/core'
import {
  inFreshContext,
  withTimeoutOr,
  type Lease,
  type LeaseBatch,
  type LeaseRequest,
  type NewMessage,
  type SlotOffer,
  type SuspectGate,
} from '@litebus/core/adapter'
import { defaultGroup, matchesFilter } from '@litebus/core/internal'
import type { Context } from '../database/context.ts'
import { withFacts } from '../database/lease-facts.ts'
import { Unit } from '../database/unit.ts'
import { Line, State } from '../schema/tables.ts'
import type { LiveSession } from '../signal/owner-session.ts'
import { literal, micros, now } from '../sql/literals.ts'
import type { Run } from '../sql/rows.ts'
import type { Outcome } from '../transaction/joined-transaction.ts'

/** A lease call that has left no row behind. Claims are made on its terms. */
interface Poll {
  readonly request: LeaseRequest
  readonly offer: SlotOffer
  readonly session: LiveSession
}

interface Group {
  poll: Poll | undefined
  /** The slots of the claims that the processor has not received yet. */
  reserved: number
  /** The ends of the initial pause, and of the pause after a failure. */
  startsAt: number
  pausedUntil: number
}

/** A row that an open transaction has inserted. */
export interface Claimable {
  readonly seq: number
  readonly message: StoredMessage
  readonly outcome: Promise<Outcome>
}

const largestBody = 64 * 1024
const initialPauseMs = 5000
/** If the fault lies in this process, other processes get their chance at the next messages. */
const pauseAfterFailureMs = 1000
/** How long a processor waits for a commit, which the application's connection may never answer. */
const longestCommitMs = 5000
const releaseAgainMs = 1000

export const noBatch: LeaseBatch = { envelopes: [], parked: 0, more: false }

/** The claims of one store. It makes none until a processor has passed an offer, which needs `leaseOnWrite`. */
export class Claims {
  readonly #context: Context
  readonly #suspects: SuspectGate
  readonly #groups = new Map<string, Group>()
  /** For each `LeaseRequest.claim`, the function that returns its message. */
  readonly #open = new WeakMap<object, () => Promise<LeaseBatch>>()

  constructor(context: Context, suspects: SuspectGate) {
    this.#context = context
    this.#suspects = suspects
  }

  /** To be called at the start of a lease call. */
  polling({ group = defaultGroup, offer }: LeaseRequest): void {
    const own = this.#groups.get(group)
    if (own !== undefined) own.poll = undefined
    else if (offer !== undefined) {
      const startsAt = performance.now() + initialPauseMs
      this.#groups.set(group, { poll: undefined, reserved: 0, startsAt, pausedUntil: 0 })
    }
  }

  /** To be called at the end of a lease call. */
  polled(request: LeaseRequest, session: LiveSession, { envelopes }: LeaseBatch, isCaughtUp: boolean): void {
    const { group = defaultGroup, offer } = request
    const own = this.#groups.get(group)
    if (own === undefined) return
    own.poll = isCaughtUp && offer !== undefined ? { request, offer, session } : undefined
    if (envelopes.length > 0) own.startsAt = 0
  }

  pause(group: string): void {
    const own = this.#groups.get(group)
    if (own !== undefined) own.pausedUntil = performance.now() + pauseAfterFailureMs
  }

  /** Whether a message is of a kind that this process may claim. */
  accepts({ group = defaultGroup, orderingKey, visibility, priority, body }: NewMessage): boolean {
    const isPlain = (orderingKey ?? visibility ?? priority) === undefined && body.byteLength <= largestBody
    return isPlain && this.#groups.has(group)
  }

  /** To be called directly before the commit. Returns false if it has declined. It rethrows the error of its statement. */
  async claim(run: Run, row: Claimable): Promise<boolean> {
    const own = this.#groups.get(row.message.group ?? defaultGroup)
    const poll = own?.poll
    if (own === undefined || poll === undefined || !this.#hasRoom(own, poll, row.message)) return false
    const { request, session } = poll
    const leased = Promise.withResolvers<boolean>()
    // The processor computes its deadline now, so that the lease cannot expire earlier in the store than it believes.
    void inFreshContext(() => this.#deliver(own, poll, row, leased.promise))
    try {
      const { affected } = await run(`UPDATE ${this.#context.t.queue} FORCE INDEX (PRIMARY)
        SET state = ${literal(State.leased)}, line = ${literal(Line.leased)}, place = ${now} + ${literal(micros(request.leaseMs))},
          owner = ${literal(request.owner)}, session = ${literal(session.id)}, generation = 1, attempts = 1
        WHERE seq = ${literal(row.seq)} AND generation = 0`)
      leased.resolve(affected === 1)
    } finally {
      leased.resolve(false)
    }
    return leased.promise
  }

  /** Answers the lease call with which the processor collects a claim. */
  collect(claim: object): Promise<LeaseBatch> {
    const read = this.#open.get(claim)
    this.#open.delete(claim)
    return read?.() ?? Promise.resolve(noBatch)
  }

  /** The last slot is left to a lease call, so that a stream of claims cannot keep older rows from running. */
  #hasRoom(
    { reserved, startsAt, pausedUntil }: Group,
    { request, offer, session }: Poll,
    message: StoredMessage,
  ): boolean {
    return (
      performance.now() >= Math.max(startsAt, pausedUntil) &&
      session.guard.isValid() &&
      !this.#suspects.hasRunningSuspect &&
      matchesFilter(request, message) &&
      reserved + 1 < offer.freeSlots()
    )
  }

  /** Hands the message to the processor, or else releases it. It never rejects. */
  async #deliver(
    own: Group,
    poll: Poll,
    { seq, message, outcome }: Claimable,
    leased: Promise<boolean>,
  ): Promise<void> {
    const { group = defaultGroup, id, causationId } = message
    const lease = withFacts(
      { id, sequence: String(seq), owner: poll.request.owner, generation: '1' },
      { group, lane: null, isWatched: true, isAwaited: causationId !== undefined },
    )
    const ended = leased.then((isLeased) => (isLeased ? outcome : 'notLeased'))
    const state = { isHandedOver: false }
    const claim = {}
    this.#open.set(claim, async () => {
      const how = await withTimeoutOr(ended, { clock: systemClock, limitMs: longestCommitMs }, 'unknown')
      if (how !== 'committed') return noBatch
      state.isHandedOver = true
      const envelopes = [{ lease, message, attempt: 1, suspect: false }]
      return { ...noBatch, envelopes, guard: poll.session.guard, isWatched: true }
    })
    own.reserved += 1
    await poll.offer.lease(claim, 1).catch(() => undefined)
    own.reserved -= 1
    if (state.isHandedOver) return
    this.pause(group)
    const how = await ended
    if (how === 'committed' || how === 'unknown') await this.#release(lease, poll.request.leaseMs)
  }

  /** Tries until the lease has expired. A transaction whose connection is lost can keep the row locked for a while. */
  async #release(lease: Lease, leaseMs: number): Promise<void> {
    const options = { doing: `release messages in the ${this.#context.axis}`, isSingle: true }
    for (const until = performance.now() + leaseMs; performance.now() < until;) {
      const releasing = Unit.run(this.#context, options, async (unit) => {
        const row = await unit.lockLeased(lease)
        if (row !== undefined) unit.release(row)
      })
      if (
        await releasing.then(
          () => true,
          () => false,
        )
      )
        return
      await delay(releaseAgainMs, undefined, { ref: false })
    }
  }
}
