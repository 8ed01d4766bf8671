import type { GroupSignal } from './work-signal.ts'

/** One work signal per group, so that a busy group neither wakes an idle one nor withdraws its request for notifications. */
export class AxisSignals {
  readonly #signals = new Map<string, GroupSignal>()
  readonly #create: (group: string) => GroupSignal

  /** `create` is called once for each group that this process polls. */
  constructor(create: (group: string) => GroupSignal) {
    this.#create = create
  }

  /** The signal of a group. */
  of(group: string): GroupSignal {
    const signal = this.#signals.get(group) ?? this.#create(group)
    this.#signals.set(group, signal)
    return signal
  }

  /** The signal of a group, if this process polls it. */
  find(group: string): GroupSignal | undefined {
    return this.#signals.get(group)
  }

  /** Wakes the processors of a group. */
  raise(group: string): void {
    this.#signals.get(group)?.raise()
  }

  /** Wakes all processors. */
  raiseAll(): void {
    for (const signal of this.#signals.values()) signal.raise()
  }

  /** Withdraws all requests for notifications. */
  async close(): Promise<void> {
    await Promise.all([...this.#signals.values()].map((signal) => signal.close()))
  }
}
