/*
 * The lead is how long before its token or slot a limiter wakes a job. If it is too short, the limit lies unused while the job is on
 * its way. If it is too long, jobs wait in their runs, and keep the slots of their group from other messages. The right time depends
 * on the store and on that group, so it follows the woken steps. One that could start at once lengthens the lead, at least to the time
 * that it has needed. One that had to wait shortens it by a part of that wait.
 */
import type { Clock } from '@litebus/core'

/** The longest lead, and the longest time for which a step waits in its run. */
export const longestStayMs = 1000
const firstLeadMs = 200
const growthMs = 25
/** The share of a wait by which the lead shrinks, and the weight of one step in the usual duration. */
const weight = 0.1
/** So many waiting steps cost little, and keep slots that slow handlers might not give back for seconds. They hardly shorten the lead. */
const few = { steps: 2, weight: 0.002 }

/** A step that has a slot. */
interface Running {
  readonly key: string
  readonly startedAt: number
  /** Whether a forecast has found its end within the lead. */
  isForeseen?: boolean
}

/** The steps that have slots in this process, of a group or of one key. */
export interface SlotForecast {
  readonly running: number
  /** How often one of their slots is expected to be freed within the lead. */
  readonly freed: number
}

export class Lead {
  readonly #clock: Clock
  readonly #running = new Set<Running>()
  /** When the latest tickets were woken, in that order. */
  readonly #wokenAt = new Map<string, number>()
  #usualMs: number | undefined
  ms: number = firstLeadMs

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Records that this limiter has woken the ticket with this id. */
  woke(id: string): void {
    const now = this.#clock.monotonic()
    for (const [other, at] of this.#wokenAt) {
      if (now - at < 2 * longestStayMs) break
      this.#wokenAt.delete(other)
    }
    this.#wokenAt.delete(id)
    this.#wokenAt.set(id, now)
  }

  /** Records that a woken step could start as soon as it came. */
  cameLate(id: string): void {
    const now = this.#clock.monotonic()
    this.ms = Math.min(longestStayMs, Math.max(this.ms + growthMs, now - (this.#wokenAt.get(id) ?? now)))
  }

  /** Records how long a step has waited in its run, and how many others are still waiting. */
  waited(ms: number, others: number): void {
    this.ms = Math.max(0, this.ms - (others < few.steps ? few.weight : weight) * ms)
  }

  /** Records that a step has taken a slot. Returns the function that records its end. */
  started(key: string): () => void {
    const step = { key, startedAt: this.#clock.monotonic() }
    this.#running.add(step)
    return () => {
      this.#running.delete(step)
      const tookMs = Math.max(1, this.#clock.monotonic() - step.startedAt)
      this.#usualMs = weight * tookMs + (1 - weight) * (this.#usualMs ?? tookMs)
    }
  }

  forecast(leadMs: number, key?: string): SlotForecast {
    const steps = [...this.#running].filter((step) => step.key === (key ?? step.key))
    for (const step of steps) step.isForeseen = this.#leftMs(step) <= this.ms
    const usualMs = this.#usualMs ?? Infinity
    // A step that is far beyond its usual end may last any time.
    const ending = steps
      .map((step) => this.#leftMs(step))
      .filter((leftMs) => leftMs <= leadMs && leftMs > -longestStayMs)
    const freed = ending.reduce(
      (sum, leftMs) => sum + 1 + Math.floor((leadMs - Math.max(0, leftMs)) / usualMs),
      0,
    )
    return { running: steps.length, freed: leadMs > 0 ? freed : 0 }
  }

  /** The time until the end of a further step comes within the lead. For a step that is shorter than the lead, that is its start. */
  nextForecastInMs(): number {
    return this.#running
      .values()
      .filter(({ isForeseen }) => isForeseen !== true)
      .reduce(
        (least, step) => Math.min(least, Math.max(1, Math.ceil(this.#leftMs(step) - this.ms))),
        Infinity,
      )
  }

  #leftMs({ startedAt }: Running): number {
    return startedAt + (this.#usualMs ?? Infinity) - this.#clock.monotonic()
  }
}
