import type { Clock } from '@litebus/core'
import type { Finding, StreamNotes, StreamState } from '@litebus/core/adapter'
import { isAcknowledged, reportMs, type Fact, type Facts } from './notes.ts'

/** Longer than a subscriber needs to reconnect (30 seconds by default) and then check its subscription. */
const holdMs = 60_000

/** How often the subscribers of a held stream are counted. */
export const recountMs = 5000

/** What a publisher knows about one stream. All instances of its service share it through the notes. */
export class PublishedStream {
  readonly name: string
  /** The result of the last inspection; undefined if the broker does not tell. */
  state: StreamState | undefined
  /** A sign of a loss in the outcome of a publish. No event is published until it is recorded. */
  symptom: 'missing' | 'unrouted' | undefined
  readonly #notes: StreamNotes
  readonly #clock: Clock
  #facts: Facts = {}
  #readAt = 0
  #unrouted = 0

  constructor(name: string, notes: StreamNotes, clock: Clock) {
    this.name = name
    this.#notes = notes
    this.#clock = clock
  }

  /** Whether an event has reached a subscriber since the last loss, and the next one should too. */
  get isRouted(): boolean {
    return this.#facts.routed?.value === 1 && !this.#isRetired()
  }

  /** Milliseconds until its events should be tried again; 0 if they can be published. */
  get waitMs(): number {
    const leftMs = Math.ceil(holdMs - this.#lossAgeMs())
    if (leftMs <= 0 || this.state?.keepsEvents === true || this.#absent() === 0) return 0
    return this.#absent() === undefined ? leftMs : Math.min(leftMs, recountMs)
  }

  /** Adopts notes that were just read. */
  load(facts: Facts = {}): void {
    this.#facts = { ...facts }
    this.#readAt = this.#clock.monotonic()
  }

  /**
   * Records what has changed. `known` must be older than `state`: otherwise a stream that another instance has just
   * created would look lost.
   */
  async compare(state: StreamState | undefined, known: Facts = {}): Promise<void> {
    const { symptom } = this
    const exists = state?.exists ?? symptom !== 'missing'
    const before = known.subscribers?.value ?? 0
    const subscribers = accountedFor(state) ?? before
    const retired = state?.retired ?? 0
    const retiredBefore = known.retired?.value ?? 0
    // Retired subscribers are not missed when their record is gone, as on another broker.
    const expected = before - Math.max(0, retiredBefore - retired)
    const isUnrouted = symptom === 'unrouted' && retired === 0
    const isUnmarked = state?.isMarked === false && known.marked?.value === 1
    const hasExisted = (known.subscribers ?? known.routed) !== undefined
    if (hasExisted && (!exists || isUnmarked || subscribers < expected || isUnrouted)) {
      const awaited =
        known.lost !== undefined && known.lost.ageMs < holdMs && !isAcknowledged(known, 'lost')
          ? known.lost.value
          : 0
      await this.note('lost', Math.max(expected, awaited, known.routed?.value ?? 0))
      for (const fact of ['routed', 'unrouted'] as const)
        if (known[fact] !== undefined) await this.note(fact, 0)
      if (isUnmarked) await this.note('marked', 0)
    }
    if (state?.exists === true && subscribers !== known.subscribers?.value)
      await this.note('subscribers', subscribers)
    if (state?.exists === true && retired !== retiredBefore) await this.note('retired', retired)
    if (state?.isMarked === true && known.marked?.value !== 1) await this.note('marked', 1)
    this.state = state
    if (this.symptom === symptom) this.symptom = undefined
  }

  /** Writes a note, which applies to this instance at once. */
  note(fact: Fact, value: number): Promise<void> {
    this.#facts[fact] = { value, ageMs: this.#readAt - this.#clock.monotonic() }
    return this.#notes.set({ stream: this.name, fact, value })
  }

  /** Counts an event without a subscriber. Returns false if the stream has never lost any, or on purpose. */
  countUnrouted(): boolean {
    this.#unrouted += 1
    if (this.#isRetired() || isAcknowledged(this.#facts, 'lost')) return false
    return (this.#facts.lost?.value ?? 0) > 0 || this.#facts.routed?.value === 0
  }

  /** Stores the count. */
  async flush(): Promise<void> {
    const value = this.#unrouted
    this.#unrouted = 0
    if (value > 0) await this.#notes.add({ stream: this.name, fact: 'unrouted', value })
  }

  /** Describes a recent loss. */
  findings(): Finding[] {
    if (this.#lossAgeMs() > reportMs) return []
    const unrouted = this.#facts.unrouted?.value ?? 0
    const absent = this.#absent() ?? 0
    const isHeld = this.waitMs > 0
    const isOpen = isHeld || absent > 0 || (unrouted > 0 && !this.isRouted && !this.#isRetired())
    if (!isOpen && this.#ageOf('replayed') < this.#ageOf('lost')) return []
    const parts = [
      `The broker has lost the stream ${this.name}, or a subscription to it, within the last day.`,
    ]
    if (isHeld) parts.push('Its events wait for up to a minute, so that the subscribers can return.')
    else if (absent > 0) parts.push(`Subscribers that have not returned: ${String(absent)}.`)
    if (unrouted > 0) parts.push(`Events that have reached no subscriber since: ${String(unrouted)}.`)
    return [
      {
        check: 'queues',
        severity: isOpen ? 'error' : 'warning',
        problem: parts.join(' '),
        key: JSON.stringify([this.name, isHeld, !isHeld && absent > 0, unrouted > 0]),
        remedy:
          'Start all subscribers, and replay the stream. If the loss was intended or is repaired, acknowledge it.',
        alarm: { name: this.name, replay: { stream: this.name } },
      },
    ]
  }

  /** Whether its last subscriber was removed on purpose. */
  #isRetired(): boolean {
    return this.state?.subscribers === 0 && (this.state.retired ?? 0) > 0
  }

  #lossAgeMs(): number {
    return isAcknowledged(this.#facts, 'lost') ? Number.POSITIVE_INFINITY : this.#ageOf('lost')
  }

  #ageOf(fact: Fact): number {
    return (this.#facts[fact]?.ageMs ?? Number.POSITIVE_INFINITY) + this.#clock.monotonic() - this.#readAt
  }

  /** The subscribers that have not returned; undefined if they cannot be counted. */
  #absent(): number | undefined {
    const present = accountedFor(this.state)
    return present === undefined ? undefined : Math.max(0, (this.#facts.lost?.value ?? 0) - present)
  }
}

/** The subscriptions that exist or were removed on purpose. */
function accountedFor(state: StreamState | undefined): number | undefined {
  return state?.subscribers === undefined ? undefined : state.subscribers + (state.retired ?? 0)
}
