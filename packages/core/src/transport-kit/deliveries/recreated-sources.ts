import type { Clock } from '../../ports/runtime/clock.ts'
import type { Finding } from '../../ports/runtime/instance-registry.ts'

/** A subscriber cannot see the replay that restores its messages, so it reports their loss for a fixed time. */
const reportMs = 3_600_000

/** Remembers the queues and subscriptions that a service has had to create again. */
export class RecreatedSources {
  readonly #clock: Clock
  readonly #times = new Map<string, number>()

  /** Starts with none. */
  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Records one. */
  add(name: string): void {
    this.#times.set(name, this.#clock.monotonic())
  }

  /** Returns and forgets those that are among the given names. */
  take(names: readonly string[]): string[] {
    return names.filter((name) => this.#times.delete(name))
  }

  /** Describes the recent ones. */
  findings(): Finding[] {
    return [...this.#times]
      .filter(([, at]) => this.#clock.monotonic() - at < reportMs)
      .map(([name]) => ({
        check: 'queues',
        severity: 'warning',
        problem: `${name} was missing within the last hour, so messages for it may be lost.`,
        remedy: 'Run litebus replay for the services that send to it.',
      }))
  }
}
