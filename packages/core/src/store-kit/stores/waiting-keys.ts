/**
 * Remembers the keys of a group that were found at their limits, so that each is examined again when its wait is over, however many
 * others wait. The times are only hints, since a plan can change and a hold can be ended.
 */
export class WaitingKeys {
  /** When each key may go on, in the order in which they were examined. `Infinity` stands for a key that lacks a slot or a plan. */
  readonly #dueAt = new Map<string, number>()

  /** The number of keys. */
  get size(): number {
    return this.#dueAt.size
  }

  /** Whether a key is remembered. */
  has(key: string): boolean {
    return this.#dueAt.has(key)
  }

  /** All keys, beginning with the one that was examined longest ago. */
  keys(): IteratorObject<string> {
    return this.#dueAt.keys()
  }

  /** Records that a key was examined, and when it may go on. */
  set(key: string, dueAt: number): void {
    this.#dueAt.delete(key)
    this.#dueAt.set(key, dueAt)
  }

  /** Forgets a key. */
  delete(key: string): void {
    this.#dueAt.delete(key)
  }

  /** Forgets all keys. */
  clear(): void {
    this.#dueAt.clear()
  }

  /** The time at which the first wait is over. */
  firstDueAt(): number {
    return this.#dueAt.values().reduce((first, dueAt) => Math.min(first, dueAt), Infinity)
  }

  /** Up to `count` keys to examine: those whose wait is over, and then those whose wait has no known end. */
  next(count: number, now: number): string[] {
    const [due, open]: [string[], string[]] = [[], []]
    for (const [key, dueAt] of this.#dueAt) {
      if (dueAt <= now && due.push(key) === count) break
      if (dueAt === Infinity && open.length < count) open.push(key)
    }
    return [...due, ...open].slice(0, count)
  }
}
