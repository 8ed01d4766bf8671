import type { OpenTransaction } from './transaction.ts'

interface Entry<T> {
  readonly trigger: T
  /** Undefined once it has committed. */
  writer: OpenTransaction | undefined
  droppedBy?: OpenTransaction | undefined
}

/** The triggers that have not been merged, by the name of their timer and in the order of their calls. Nobody waits for it. */
export class TriggerLog<T> {
  readonly #entries = new Map<string, Set<Entry<T>>>()

  /** Adds a trigger, which others see after the commit. */
  add(name: string, trigger: T, transaction: OpenTransaction): void {
    const entry: Entry<T> = { trigger, writer: transaction }
    this.#entries.set(name, (this.#entries.get(name) ?? new Set<Entry<T>>()).add(entry))
    transaction.ends.push((isCommitted) => {
      if (isCommitted) entry.writer = undefined
      else this.#delete(name, entry)
    })
  }

  /** The latest trigger that a transaction sees, and whether it has written it. */
  latest(
    name: string,
    transaction: OpenTransaction,
  ): { readonly trigger: T; readonly isOwn: boolean } | undefined {
    const entry = this.#seenBy(name, transaction).at(-1)
    return entry && { trigger: entry.trigger, isOwn: entry.writer === transaction }
  }

  /** Deletes, at its commit, the triggers that the holder of a timer's lock sees. Returns them. */
  drop(name: string, transaction: OpenTransaction): T[] {
    const entries = this.#seenBy(name, transaction)
    for (const entry of entries) {
      entry.droppedBy = transaction
      transaction.ends.push((isCommitted) => {
        if (isCommitted) this.#delete(name, entry)
        else entry.droppedBy = undefined
      })
    }
    return entries.map(({ trigger }) => trigger)
  }

  /** The committed triggers, with the names of their timers. */
  committed(): (readonly [string, T])[] {
    return [...this.#entries.keys()].flatMap((name) =>
      this.#seenBy(name).map(({ trigger }) => [name, trigger] as const),
    )
  }

  /** Removes and returns the committed triggers of a timer. */
  take(name: string): T[] {
    const entries = this.#seenBy(name)
    for (const entry of entries) this.#delete(name, entry)
    return entries.map(({ trigger }) => trigger)
  }

  #seenBy(name: string, transaction?: OpenTransaction): Entry<T>[] {
    return [...(this.#entries.get(name) ?? [])].filter(
      ({ writer = transaction, droppedBy }) =>
        writer === transaction && (droppedBy === undefined || droppedBy !== transaction),
    )
  }

  #delete(name: string, entry: Entry<T>): void {
    const entries = this.#entries.get(name)
    entries?.delete(entry)
    if (entries?.size === 0) this.#entries.delete(name)
  }
}
