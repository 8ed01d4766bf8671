import type { TimerState } from '@litebus/core/adapter'

/** After this time the fronts are searched from the start, which finds rows that were written with triggers off. */
const trustedMs = 60_000

type Fronts = Readonly<Record<'timers' | 'triggers', readonly { readonly at: number }[]>>

/** The last result of `timer_fronts`. Any earlier one is as correct, so concurrent calls need no order. */
export class KnownFronts {
  readonly #monotonic: () => number
  #text: string | null = null
  #trustedUntil = -Infinity

  /** Knows none at first. */
  constructor(monotonic: () => number) {
    this.#monotonic = monotonic
  }

  /** The argument for the next call. */
  get text(): string | null {
    return this.#monotonic() < this.#trustedUntil ? this.#text : null
  }

  /** Keeps the result of a call that had the argument `given`. */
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
