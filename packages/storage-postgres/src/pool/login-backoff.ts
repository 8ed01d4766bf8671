import { clearTimeout, setTimeout } from 'node:timers'

const firstPauseMs = 100
/** The longest pause between two logins that fail. It is below the default of `connectTimeoutMs`. */
export const longestLoginPauseMs = 5000

/** Lets a pool whose last login has failed try one login at a time, with pauses that double. They are in real time. */
export class LoginBackoff {
  /** The error of the last login, while logins fail. */
  failure: Error | undefined
  readonly #onDue: () => void
  #pauseMs = 0
  #timer: NodeJS.Timeout | undefined

  /** `onDue` is called when a pause ends. */
  constructor(onDue: () => void) {
    this.#onDue = onDue
  }

  /** Whether the next login may start now. If so, the one after it has to wait for its outcome, or for the longest pause. */
  tryNext(): boolean {
    if (this.#timer !== undefined) return false
    this.#pauseMs = Math.min(2 * this.#pauseMs, longestLoginPauseMs)
    this.#pause(longestLoginPauseMs)
    return true
  }

  /** Starts a pause. Logins that were running at the same time do not lengthen it. */
  failed(error: Error): void {
    this.failure = error
    this.#pauseMs ||= firstPauseMs
    this.#pause(this.#pauseMs)
  }

  /** Allows any number of logins again. */
  reset(): void {
    clearTimeout(this.#timer)
    this.#timer = this.failure = undefined
    this.#pauseMs = 0
  }

  #pause(ms: number): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => {
      this.#timer = undefined
      this.#onDue()
    }, ms).unref()
  }
}
