/*
 * Lets a job overtake the other messages of its group when the turn of its limited step has come. Behind a backlog, or behind the
 * prefetched rows, it would leave the limit unused. Such jobs may fill three quarters of the slots, so the others always go on.
 */
import type { LeaseBatch } from '@litebus/core/adapter'
import type { HeldWork } from '../held-work.ts'
import type { RunQueue } from '../run/run-queue.ts'

/** A longer list means that the jobs do not come. */
const maxExpected = 100
/** How many lease calls ask for a job in a group that is at a limit. The job may also have gone to another instance. */
const maxAsks = 16

/** The woken jobs of one processor. */
export class WokenJobs {
  readonly #queue: RunQueue
  readonly #concurrency: () => number
  /** The sequences of the woken jobs that are not held here, and that no lease call has asked for. */
  readonly #expected = new Set<string>()
  readonly #overtaking = new Set<HeldWork>()
  /** The jobs that a limit of their own group may have kept back, and how often they were asked for. */
  readonly #keptBack = new Map<string, number>()
  #hasBacklog = false
  #isLimited = false

  constructor(queue: RunQueue, concurrency: () => number) {
    this.#queue = queue
    this.#concurrency = concurrency
  }

  /** How many further jobs may overtake. */
  get room(): number {
    for (const work of this.#overtaking)
      if (work.stage !== 'queued' && work.stage !== 'running') this.#overtaking.delete(work)
    return Math.max(1, Math.floor(0.75 * this.#concurrency())) - this.#overtaking.size
  }

  /** Whether a lease call should ask for the expected jobs. Without a backlog in the store, an ordinary call finds them. */
  get needsLease(): boolean {
    const isBehind = this.#hasBacklog || this.#isLimited || this.#queue.startable > 0
    return this.#expected.size + this.#keptBack.size > 0 && isBehind && this.room > 0
  }

  expect(sequences: readonly string[]): void {
    if (this.#expected.size >= maxExpected) this.#expected.clear()
    for (const sequence of sequences.slice(0, maxExpected)) this.#expected.add(sequence)
    for (const { envelope } of this.#overtaking) this.#expected.delete(envelope.lease.sequence)
    this.#promote((sequence) => this.#expected.delete(sequence))
  }

  /** The sequences for a lease call. Each is asked for once, unless it is expected again or kept back. */
  takeExpected(): string[] {
    const sequences = [...new Set([...this.#keptBack.keys(), ...this.#expected])]
    this.#expected.clear()
    return sequences
  }

  /** To be called when the rows of a batch are queued. `asked` is the member `woken` of its request. */
  leased(
    { envelopes, more, limitedBy, hasLimitedTenants }: LeaseBatch,
    asked: readonly string[] | undefined,
  ): void {
    if (asked === undefined) {
      this.#hasBacklog = more
      this.#isLimited = limitedBy !== undefined || hasLimitedTenants === true
    } else this.#countAsks(asked)
    for (const { lease } of envelopes) this.#keptBack.delete(lease.sequence)
    const wanted = asked === undefined ? this.#expected : new Set(asked)
    if (wanted.size === 0) return
    this.#promote((sequence) => wanted.has(sequence))
    for (const { lease } of envelopes) wanted.delete(lease.sequence)
    // A full batch has left the others for the next call.
    if (asked !== undefined && envelopes.length > 0 && this.room <= 0)
      for (const sequence of wanted) this.#expected.add(sequence)
  }

  /** The next slot or token of a limited group would go to its backlog, so the jobs are asked for before each ordinary call. */
  #countAsks(asked: readonly string[]): void {
    for (const sequence of asked) {
      const asks = (this.#keptBack.get(sequence) ?? 0) + 1
      this.#keptBack.delete(sequence)
      if (this.#isLimited && asks < maxAsks && this.#keptBack.size < maxExpected)
        this.#keptBack.set(sequence, asks)
    }
  }

  #promote(isWoken: (sequence: string) => boolean): void {
    let { room } = this
    const matches = (work: HeldWork): boolean =>
      room > 0 && isWoken(work.envelope.lease.sequence) && room-- > 0
    for (const work of this.#queue.promote(matches)) this.#overtaking.add(work)
  }
}
