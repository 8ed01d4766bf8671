/*
 * The ids of children derive from that of their parent, so a message that was purged and comes again finds its former children.
 * It keeps those that have run, and sends new ones for those that its purge has cancelled.
 */
import { InvalidOperationError, type SendReceipt } from '@litebus/core'
import type { JobRecord } from '@litebus/core/adapter'

interface Entry {
  readonly message: unknown
  readonly options?: { readonly sendKey: string }
}

/** The messages that one step sends as children. */
export class ChildBatch {
  /** A replaced entry stays, since the ids of later ones with an equal payload depend on it. */
  readonly entries: Entry[]
  /** The index of the latest entry of each child. */
  readonly #latest: number[]
  readonly #examined = new Set<string>()
  /** The position of each child that was stored before, and has not been examined, by its id. */
  #repeated = new Map<string, number>()

  constructor(entries: readonly Entry[]) {
    this.entries = [...entries]
    this.#latest = [...entries.keys()]
  }

  /** The ids for which `childrenOf` has thrown. */
  get repeated(): readonly string[] {
    return [...this.#repeated.keys()]
  }

  /**
   * The ids of the children, given the receipts of all entries.
   *
   * @throws InvalidOperationError if some were stored before, and have to be examined first.
   */
  childrenOf(receipts: readonly SendReceipt[]): string[] {
    const children = this.#latest.flatMap((index) => receipts[index] ?? [])
    this.#repeated = new Map(
      children.flatMap(({ id, outcome }, position) =>
        outcome === 'alreadySent' && !this.#examined.has(id) ? [[id, position]] : [],
      ),
    )
    if (this.#repeated.size > 0)
      throw new InvalidOperationError('expected new child jobs, found earlier ones')
    return children.map(({ id }) => id)
  }

  /** Adds a new entry for each repeated child that is cancelled. */
  replaceCancelled(records: ReadonlyMap<string, JobRecord | undefined>): void {
    for (const [id, position] of this.#repeated) {
      const record = records.get(id)
      const isCancelled =
        record?.state === 'cancelled' || (record?.isCleaningUp ?? record?.isStopping) === true
      // Send middleware may fix the id, so that the new entry leads to the same child.
      this.#examined.add(id)
      if (!isCancelled) continue
      const message = this.entries[position]?.message
      this.#latest[position] = this.entries.push({ message, options: { sendKey: `in place of ${id}` } }) - 1
    }
    this.#repeated.clear()
  }
}
