/**
 * Backoff steps of an idle processor. It requests notifications only after 20 ms of idleness, because a notification
 * costs every commit a global lock. It then polls again soon: a write that began before the request may commit after
 * the poll.
 */
const idleSteps: readonly { readonly waitMs: number; readonly asksBefore: boolean }[] = Object.freeze([
  { waitMs: 20, asksBefore: false },
  { waitMs: 5, asksBefore: true },
  { waitMs: 20, asksBefore: true },
  { waitMs: 80, asksBefore: true },
  { waitMs: 320, asksBefore: true },
])

/** The current backoff step of an idle processor. */
export class IdlePlan {
  #step = 0
  /** How often the first step is still repeated. */
  #repeats = 0

  /** Starts over, for a process that has no request for notifications. */
  reset(): void {
    this.#step = 0
  }

  /** Starts over, and repeats the first step for a quarter of a second, because notifications were too frequent. */
  postponeRequest(): void {
    this.#step = 0
    this.#repeats = 12
  }

  /** Call after a wait timed out with no work. An interrupted wait repeats its step. */
  advance(): void {
    if (this.#repeats > 0) this.#repeats -= 1
    else this.#step = Math.min(this.#step + 1, idleSteps.length)
  }

  /** The wait to take now, and whether to ask for notifications before it. */
  current(maxWaitMs: number): { readonly waitMs: number; readonly asksBefore: boolean } {
    const step = idleSteps[this.#step]
    if (step === undefined) return { waitMs: maxWaitMs, asksBefore: true }
    return { waitMs: Math.min(step.waitMs, maxWaitMs), asksBefore: step.asksBefore }
  }
}
