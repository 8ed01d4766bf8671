import type { AxisNames } from '../sql/names.ts'

/** The unfinished appends of each store, by the ids that they have inserted. */
const writersOfStores = new WeakMap<AxisNames, Map<string, UndoableWrites>>()
let started = 0

/**
 * What an append has inserted, and deletes again if the rest of its batch is refused. A concurrent append in the same
 * transaction sees these rows, and must not report its messages as duplicates of them.
 */
export class UndoableWrites {
  /** The ids that were inserted. */
  readonly ids: string[] = []
  readonly #number = (started += 1)
  readonly #end = Promise.withResolvers<undefined>()
  readonly #writers: Map<string, UndoableWrites>

  /** Begins an append to the store that owns `axis`. */
  constructor(axis: AxisNames) {
    this.#writers = writersOfStores.get(axis) ?? new Map<string, UndoableWrites>()
    writersOfStores.set(axis, this.#writers)
  }

  /** Records inserted ids. */
  add(ids: readonly string[]): void {
    for (const id of ids) {
      this.ids.push(id)
      this.#writers.set(id, this)
    }
  }

  /** If another append may still delete the message, returns its end, or `later` if that append may be waiting for this one. */
  dependencyOn(id: string): Promise<undefined> | 'later' | undefined {
    const writer = this.#writers.get(id)
    if (writer === undefined || writer === this) return undefined
    return writer.#number < this.#number ? writer.#end.promise : 'later'
  }

  /** The rows are final, or were deleted. */
  end(): void {
    for (const id of this.ids) if (this.#writers.get(id) === this) this.#writers.delete(id)
    this.#end.resolve(undefined)
  }
}
