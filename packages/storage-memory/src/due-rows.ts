import { DueHeap } from './due-heap.ts'
import { priorityOf, tenantOf, turnOf, type Row } from './row.ts'

/** Waiting rows by due time, in one heap per priority, tenant, limit key and contract, so that a lease skips the backlog of others. */
export class DueRows {
  readonly #heaps = new Map<string, DueHeap>()

  /** The first row of each heap. */
  get heads(): Row[] {
    return [...this.#heaps.keys()].flatMap((key) => this.#head(key) ?? [])
  }

  /** Adds a row. */
  push(row: Row): void {
    const heap = this.#heaps.get(keyOf(row)) ?? new DueHeap()
    heap.push(row)
    this.#heaps.set(keyOf(row), heap)
  }

  /** Removes one of the {@link DueRows.heads}, and returns the row that takes its place. */
  shift(head: Row): Row | undefined {
    this.#heaps.get(keyOf(head))?.pop()
    return this.#head(keyOf(head))
  }

  /** Removes those of the rows that it has. */
  remove(rows: readonly Row[]): void {
    for (const [key, ofHeap] of Map.groupBy(rows, keyOf)) this.#heaps.get(key)?.remove(new Set(ofHeap))
  }

  /** Drops purged rows, and the heap once it is empty. */
  #head(key: string): Row | undefined {
    const heap = this.#heaps.get(key)
    while (heap?.first !== undefined && heap.first.place !== 'queue') heap.pop()
    if (heap?.first === undefined) this.#heaps.delete(key)
    return heap?.first
  }
}

function keyOf(row: Row): string {
  return `${priorityOf(row)}\0${tenantOf(row)}\0${turnOf(row)}\0${row.message.contractName}\0${String(row.message.contractVersion)}`
}
