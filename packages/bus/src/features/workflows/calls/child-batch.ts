/*
 * Handles the case that a step sends child jobs, and the store already has jobs with the same ids.
 *
 * The ids of children are derived from the id of their parent. If a parent is purged and then sent again, its
 * children get the same ids as before, so the store reports them as duplicates. The purge has cancelled the children
 * that were unfinished at that time. In place of each cancelled child, the parent sends a new child with another id.
 * The parent treats every other existing child as if it had just sent that child.
 */
import { InvalidOperationError, type SendReceipt } from '@litebus/core'
import type { JobRecord } from '@litebus/core/adapter'

interface Entry {
  readonly message: unknown
  readonly options?: { readonly sendKey: string }
}

/** The messages that one step sends as children. */
export class ChildBatch {
  /**
   * The messages to send with `sendBatch`, each with its options. At first there is one entry per child. When a
   * cancelled child is replaced, its entry stays in this list, and a new entry is appended.
   *
   * The old entry has to stay because children with equal payloads are numbered in the order of this list, and the id
   * of each is derived from its number. Removing an entry would renumber the later children with the same payload,
   * and so change their ids.
   */
  readonly entries: Entry[]
  /** For each child, the index of its current entry in `entries`. */
  readonly #latest: number[]
  readonly #examined = new Set<string>()
  /**
   * The children that existed already and whose state has not been read yet. Each id maps to the index of the
   * child.
   */
  #repeated = new Map<string, number>()

  constructor(entries: readonly Entry[]) {
    this.entries = [...entries]
    this.#latest = [...entries.keys()]
  }

  /** Ids of the existing children that made `childrenOf` throw. */
  get repeated(): readonly string[] {
    return [...this.#repeated.keys()]
  }

  /**
   * Returns the id of each child job. `receipts` is the result of sending the messages in `entries` as one batch.
   *
   * @throws InvalidOperationError if the store already had jobs with some of these ids. Such a job may have been
   * cancelled, which its receipt does not show. So read the jobs whose ids are in `repeated`, and pass their records
   * to `replaceCancelled`, which replaces only the cancelled jobs. Then send `entries` again.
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

  /**
   * Prepares a replacement for each child job that existed already and is cancelled or is being cancelled.
   * `#repeated` lists the children that existed already, and `records` has their states.
   *
   * The replacement is the same message with a new `sendKey`, which gives it another id. It is appended to `entries`,
   * the list of messages to send.
   */
  replaceCancelled(records: ReadonlyMap<string, JobRecord | undefined>): void {
    for (const [id, position] of this.#repeated) {
      const record = records.get(id)
      const isCancelled =
        record?.state === 'cancelled' || (record?.isCleaningUp ?? record?.isStopping) === true
      // Marks the id as examined, so that `childrenOf` no longer reports it as an existing job that may need a
      // replacement. This prevents an endless loop: if send middleware sets the message id, the replacement gets the
      // same id as the cancelled child, and would itself be replaced again and again.
      this.#examined.add(id)
      if (!isCancelled) continue
      const message = this.entries[position]?.message
      this.#latest[position] = this.entries.push({ message, options: { sendKey: `in place of ${id}` } }) - 1
    }
    this.#repeated.clear()
  }
}
