import type { Hold } from './history.ts'

/** Holds requests and handlers during a `block` command. At other times it is open. */
export class Gate {
  /** How many have been held since it closed. */
  arrivals = 0
  readonly #waiting = new Map<Hold, (() => void)[]>()

  get isClosed(): boolean {
    return this.#waiting.size > 0
  }

  close(): void {
    this.arrivals = 0
    this.#waiting.set('brief', []).set('long', [])
  }

  open(...holds: Hold[]): void {
    for (const hold of holds) {
      for (const resume of this.#waiting.get(hold) ?? []) resume()
      this.#waiting.delete(hold)
    }
  }

  /** Resolves when the gate is open, or the process has crashed. */
  async pass(hold: Hold, crashed: AbortSignal): Promise<void> {
    const waiting = this.#waiting.get(hold)
    if (waiting === undefined || crashed.aborted) return
    this.arrivals += 1
    await new Promise<unknown>((resolve) => {
      waiting.push(resolve.bind(undefined, undefined))
      crashed.addEventListener('abort', resolve)
    })
  }
}
