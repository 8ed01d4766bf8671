import type { TimerState } from '@litebus/core/adapter'

/**
 * The time between full searches by the SQL function `timer_fronts`, which finds the earliest due timers. Normally it
 * resumes from its last result, and relies on a PostgreSQL trigger to mark the rows written since then. A full search
 * reads the indexes from their beginning, so it also finds rows written while triggers were disabled.
 */
const trustedMs = 60_000

type Fronts = Readonly<Record<'timers' | 'triggers', readonly { readonly at: number }[]>>

/**
 * Keeps the last result of the SQL function `timer_fronts`, so that its next search need not start at the beginning
 * of the index.
 *
 * Pending timers are divided into sets that fire in separate batches: the timers of unique jobs form one set per
 * contract and priority, and all other timers form one set. The result has the earliest due time of each set, which
 * is called its front. When it is passed its previous result, the function starts at those fronts.
 *
 * The function separately looks up the rows written since that result, so it also finds one that is due before its
 * front. So an old result is still safe to use, and it is harmless if a slow call overwrites a newer result here.
 */
export class KnownFronts {
  readonly #monotonic: () => number
  #text: string | null = null
  #trustedUntil = -Infinity

  /** Starts without a result, so the first call of `timer_fronts` makes a full search. */
  constructor(monotonic: () => number) {
    this.#monotonic = monotonic
  }

  /** The argument for the next call of `timer_fronts`: its last result, or null if a full search is due. */
  get text(): string | null {
    return this.#monotonic() < this.#trustedUntil ? this.#text : null
  }

  /**
   * Stores `text`, which `timer_fronts` has returned for the argument `given`, and returns the earliest due time in
   * it. A null argument means a full search, so the next full search is then due in `trustedMs`.
   */
  learn(given: string | null, text: string): Pick<TimerState, 'nextTimerAt' | 'hasTriggers'> {
    if (given === null) this.#trustedUntil = this.#monotonic() + trustedMs
    this.#text = text
    const { timers, triggers } = JSON.parse(text) as Fronts
    const times = [...timers, ...triggers].map(({ at }) => at)
    return {
      nextTimerAt: times.length === 0 ? undefined : Math.min(...times),
      ...(triggers.length > 0 && { hasTriggers: true }),
    }
  }
}
