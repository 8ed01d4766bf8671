import type { TimerState } from '@litebus/core/adapter'

/**
 * How long the results of `timer_fronts` are reused before that function has to search the timer indexes from
 * their beginning again. Only such a full search finds rows that were written while PostgreSQL triggers were
 * disabled.
 */
const trustedMs = 60_000

type Fronts = Readonly<Record<'timers' | 'triggers', readonly { readonly at: number }[]>>

/**
 * Keeps the last result of the SQL function `timer_fronts`, so that its next search need not start at the beginning
 * of the index.
 *
 * Pending timers are divided into sets that fire in separate batches: the timers of unique jobs form one set per
 * contract and priority, and all other timers form one set. The result has the earliest due time of each set, which
 * is called its front. Given an earlier result, the function searches from those fronts.
 *
 * The function also finds every row that was written since that result, even a row that is due before its front. So an
 * old result is still safe to use, and it is harmless if a slow call overwrites a newer result here.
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
   * Stores `text`, a result of `timer_fronts`, and returns the earliest due time in that result. `given` is the
   * argument of that call. If it was null, the call has made a full search, so the next one is due in
   * `trustedMs`.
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
