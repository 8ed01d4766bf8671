import type { Axis } from '../../api/messages/message-state.ts'
import { optional, type DefaultedRule, type OptionShape } from '../../util/options/option-rules.ts'
import { withDefaults } from '../../util/options/read-options.ts'
import type { Lease } from '../../ports/queue/lease.ts'

/**
 * What a store may lease now:
 *
 * - `shared`: ordinary messages, that is, messages that are not suspects.
 * - `suspect`: exactly one suspect.
 * - `closed`: nothing, because a suspect is running or waiting to run.
 */
export type GateDecision = 'shared' | 'suspect' | 'closed'

/** Options of a {@link SuspectGate}. */
export interface SuspectGateOptions {
  /**
   * The longest time for which the gate pauses the leasing of ordinary messages so that suspects can run alone, in
   * milliseconds. Ordinary messages then get an equally long turn. If messages that were leased earlier are still
   * running after half this time, a waiting suspect starts anyway.
   * @defaultValue 5000
   */
  readonly patienceMs?: number
  /**
   * Called when the gate's state has changed. Processors that got the answer `closed` should then try to lease again.
   */
  readonly onChange?: () => void
}

/** The rule of a storage's `suspectPatienceMs`, which becomes the `patienceMs` of its gate. */
export const suspectPatienceRule: DefaultedRule = optional.nullable(optional.duration(5000))

const shape: OptionShape<SuspectGateOptions> = {
  patienceMs: suspectPatienceRule,
  onChange: optional.nullable(optional.kind('function?', () => undefined)),
}

/** The result of one lease call. */
export interface GateGrant {
  /**
   * What the gate had allowed for this call: `shared` for ordinary messages, or `suspect` for one suspect.
   */
  readonly decision: Exclude<GateDecision, 'closed'>
  /** The processor that made the call. */
  readonly claimant: string
  /** Axis of the leases. */
  readonly axis: Axis
  /** The leases, possibly none. */
  readonly leases: readonly Lease[]
  /** The monotonic time at which the leases expire locally. */
  readonly untilMs: number
  /**
   * Whether the call saw suspects that it did not lease. If so, the gate may pause ordinary messages so that those
   * suspects can run.
   */
  readonly suspectsWaiting: boolean
}

/** Identifies the running suspect. */
interface Suspect {
  readonly axis: Axis
  readonly sequence: string
}

/**
 * The generation of a held lease, and the monotonic time at which it expires. Leases share one such object if they
 * come from the same store call and have the same generation.
 */
interface Held {
  readonly generation: string
  readonly untilMs: number
}

/**
 * How long the gate waits before it allows another attempt to lease a suspect, after such an attempt has returned
 * nothing. That can happen if the suspect's row was locked, for example.
 */
const restMs = 1000

/**
 * The maximum number of processors in `#claims`. A limit is needed because a processor that stops is never removed.
 */
const mostClaims = 100

/** Interval between scans for expired leases while no suspect is waiting or running. */
const pruneMs = 10_000

/**
 * Isolates suspects. A suspect is a message that has lost two leases in a row, and so may be crashing its process.
 * A crash also ends the leases of the healthy messages in that process, so they can become suspects too. Processors
 * that share a storage therefore run one suspect at a time, so that the faulty message cannot make the others lose
 * their leases again.
 *
 * Ordinary messages wait while a suspect runs. Before a suspect starts, it waits for the messages that are already
 * leased to finish. `patienceMs` limits both waits, so that neither a handler that runs for hours nor a thousand
 * suspects can starve other work.
 *
 * The gate has no clock and does no I/O: times are passed in.
 */
export class SuspectGate {
  readonly #patienceMs: number
  readonly #onChange: () => void
  /**
   * The processors that want to lease a suspect, because their last lease call saw one. The value is the time at
   * which the processor began to wait for the held leases to end, or undefined if it has not begun to wait.
   */
  readonly #claims = new Map<string, number | undefined>()
  /**
   * The processors that may have ordinary messages waiting. The gate closes to ordinary messages so that a suspect can
   * run alone. It empties this set when it closes, and then adds each processor whose lease call it refuses. A
   * processor is removed when one of its calls finds no ordinary message.
   *
   * While the set has members:
   * - Reopening the gate calls `onChange`, to wake those processors.
   * - The period reserved for ordinary messages (`#openUntilMs`) is not cut short.
   */
  readonly #refused = new Set<string>()
  readonly #held: Readonly<Record<Axis, Map<string, Held>>> = { inbox: new Map(), outbox: new Map() }
  #callsInFlight = 0
  /** The suspect that is running or being leased. */
  #suspect: Suspect | 'leasing' | undefined
  /** When the gate closed to ordinary messages. */
  #closedSinceMs: number | undefined
  /** No suspect is leased before this time: it is the turn of ordinary messages. */
  #openUntilMs = Number.NEGATIVE_INFINITY
  /** No suspect is leased before this time, because the last call for a suspect returned nothing. */
  #restsUntilMs = Number.NEGATIVE_INFINITY
  /**
   * Processors that saw suspects but were not allowed to lease one. The processor in `#last` skips one turn if any
   * other processor is in this set, so that the processors take turns at leasing suspects.
   */
  readonly #waiting = new Set<string>()
  /**
   * The processor that leased a suspect most recently. The next time this processor could lease a suspect, it gives
   * way to the processors in `#waiting`. The field is cleared at that point, so the processor gives way only once.
   */
  #last: string | undefined
  #nextPruneMs = 0

  /** Builds an open gate. */
  constructor(options: SuspectGateOptions = {}) {
    const { patienceMs, onChange } = withDefaults(options, shape)
    this.#patienceMs = patienceMs
    this.#onChange = onChange
  }

  /** Number of held, unexpired leases known to this gate. */
  get heldCount(): number {
    return this.#held.inbox.size + this.#held.outbox.size
  }

  /** Whether a suspect is running. No other suspect can start until it has ended, which can take any time. */
  get hasRunningSuspect(): boolean {
    return typeof this.#suspect === 'object'
  }

  /**
   * Decides what `claimant` may lease now. Unless the answer is `closed`, the caller must call the method
   * {@link SuspectGate.granted} after its lease call.
   */
  ask(claimant: string, nowMs: number): GateDecision {
    const isAwaited = this.#claims.size > 0 || this.#suspect !== undefined
    if (isAwaited || nowMs >= this.#nextPruneMs) this.#prune(nowMs)
    if (this.#isTurnOver(nowMs)) this.#open(nowMs)
    const decision = this.#decide(claimant, nowMs)
    if (decision === 'shared') this.#callsInFlight += 1
    else if (decision === 'suspect') this.#suspect = 'leasing'
    else this.#refused.add(claimant)
    return decision
  }

  /**
   * Records the result of a lease call; a failed call has no leases. Returns true if the call leased nothing and an
   * immediate retry might succeed.
   */
  granted(grant: GateGrant, nowMs: number): boolean {
    const { decision, claimant, axis, leases, suspectsWaiting } = grant
    const [lease] = leases
    this.#hold(axis, leases, grant.untilMs)
    if (decision === 'suspect') {
      this.#suspectLeased(grant, nowMs)
      return lease === undefined
    }
    this.#callsInFlight -= 1
    if (!suspectsWaiting) this.#claims.delete(claimant)
    else if (!this.#claims.has(claimant)) this.#claims.set(claimant, undefined)
    if (lease !== undefined) return false
    this.#refused.delete(claimant)
    // No ordinary work is left, so end the turn of ordinary messages early, and let suspects run.
    if (this.#isAlone && this.#refused.size === 0) this.#openUntilMs = nowMs
    return suspectsWaiting && this.#mayRun(nowMs)
  }

  /** Records renewed leases. */
  renewed(axis: Axis, leases: readonly Lease[], untilMs: number): void {
    const held = this.#held[axis]
    const stands = ({ sequence, generation }: Lease): boolean => held.get(sequence)?.generation === generation
    this.#hold(axis, leases.filter(stands), untilMs)
  }

  /** Records leases that were settled, released or lost. */
  ended(axis: Axis, leases: readonly Lease[], nowMs: number): void {
    const held = this.#held[axis]
    const suspect = this.#suspect
    for (const { sequence, generation } of leases) {
      if (held.get(sequence)?.generation !== generation) continue
      held.delete(sequence)
      this.#endSuspect(axis, sequence)
    }
    const mayBegin = this.#closedSinceMs !== undefined && this.heldCount === 0
    const hasEnded = suspect !== this.#suspect
    if (hasEnded && this.#isTurnOver(nowMs)) this.#open(nowMs)
    else if (mayBegin || hasEnded) this.#onChange()
  }

  /** No lease is held, and no ordinary lease call is in flight. */
  get #isAlone(): boolean {
    return this.heldCount === 0 && this.#callsInFlight === 0
  }

  #mayRun(nowMs: number): boolean {
    return this.#suspect === undefined && nowMs >= Math.max(this.#openUntilMs, this.#restsUntilMs)
  }

  /** Records a lease call for a suspect. An empty result ends the suspects' turn. */
  #suspectLeased({ claimant, axis, leases: [lease], suspectsWaiting }: GateGrant, nowMs: number): void {
    this.#claims.delete(claimant)
    if (lease === undefined) {
      this.#suspect = undefined
      this.#restsUntilMs = nowMs + restMs
      this.#open(nowMs)
      return
    }
    this.#suspect = { axis, sequence: lease.sequence }
    this.#last = claimant
    if (suspectsWaiting) this.#claims.set(claimant, undefined)
  }

  #decide(claimant: string, nowMs: number): GateDecision {
    const hasClaim = this.#claims.has(claimant)
    if (!hasClaim || !this.#mayRun(nowMs) || this.#letsOthersGoFirst(claimant)) {
      if (hasClaim) this.#waiting.add(claimant)
      return this.#closedSinceMs === undefined ? 'shared' : 'closed'
    }
    if (this.#closedSinceMs === undefined) {
      this.#closedSinceMs = nowMs
      this.#refused.clear()
    }
    const sinceMs = this.#claims.get(claimant) ?? nowMs
    this.#claims.set(claimant, sinceMs)
    // Measure how long this processor has waited to lease a suspect. Count from when the gate closed, which another
    // processor may have done earlier. But if the gate has reopened and closed again between two polls of this
    // processor, count from when this processor began to wait (`sinceMs`), so that its wait does not restart.
    const waitedMs = nowMs - Math.min(sinceMs, this.#closedSinceMs)
    return this.#isAlone || waitedMs >= this.#patienceMs / 2 ? 'suspect' : 'closed'
  }

  /**
   * True if `claimant` has to let another processor lease the next suspect. That is the case if `claimant` leased
   * the last suspect, and other processors are waiting to lease one. `claimant` gives way only once, because the
   * waiting processors may have stopped.
   */
  #letsOthersGoFirst(claimant: string): boolean {
    if (this.#last !== claimant) return false
    this.#last = undefined
    this.#waiting.delete(claimant)
    const isAwaited = this.#waiting.size > 0
    this.#waiting.clear()
    return isAwaited
  }

  #isTurnOver(nowMs: number): boolean {
    if (this.#closedSinceMs === undefined) return false
    const isVacant = this.#suspect === undefined && this.#claims.size === 0
    return isVacant || nowMs - this.#closedSinceMs >= this.#patienceMs
  }

  /** Reopens the gate. Ordinary messages get a turn that is as long as they have waited, but at most `patienceMs`. */
  #open(nowMs: number): void {
    if (this.#closedSinceMs === undefined) return
    this.#openUntilMs = nowMs + Math.min(nowMs - this.#closedSinceMs, this.#patienceMs)
    this.#closedSinceMs = undefined
    if (this.#refused.size > 0) this.#onChange()
  }

  #hold(axis: Axis, leases: readonly Lease[], untilMs: number): void {
    const map = this.#held[axis]
    let held: Held | undefined
    for (const { sequence, generation } of leases) {
      if (held?.generation !== generation) held = { generation, untilMs }
      map.set(sequence, held)
    }
  }

  #endSuspect(axis: Axis, sequence: string): void {
    const suspect = this.#suspect
    if (typeof suspect !== 'object' || suspect.axis !== axis || suspect.sequence !== sequence) return
    this.#suspect = undefined
  }

  #prune(nowMs: number): void {
    this.#nextPruneMs = nowMs + pruneMs
    for (const axis of ['inbox', 'outbox'] as const) {
      for (const [sequence, held] of this.#held[axis]) {
        if (held.untilMs > nowMs) continue
        this.#held[axis].delete(sequence)
        this.#endSuspect(axis, sequence)
      }
    }
    // Safe to clear: live processors register again when they next see suspects.
    if (this.#claims.size > mostClaims) {
      this.#claims.clear()
      this.#waiting.clear()
    }
  }
}
