import { DueHeap } from './due-heap.ts'
import { tenantOf, type Row } from './row.ts'

/** Waiting rows by due time, in one heap per tenant and contract, so that a lease skips the backlog of others. */
export class DueRows {
  readonly #heaps = new Map<string, DueHeap>()

  /** The first row of each tenant and contract. */
  get heads(): Row[] {
    return [...this.#heaps.keys()].flatMap((key) => this.#head(key) ?? [])
  }

  /** Adds a row. */
  push(row: Row): void {
    const heap = this.#heaps.get(keyOf(row)) ?? new DueHeap()
    heap.push(row)
    this.#heaps.set(keyOf(row), heap)
  }

  /** Removes and yields the due rows from these heads on, oldest first. */
  *take(heads: readonly Row[], now: number): Generator<Row[]> {
    const merged = new DueHeap()
    for (const head of heads) merged.push(head)
    for (let row = merged.pop(); row !== undefined && row.dueAt <= now; row = merged.pop()) {
      this.#heaps.get(keyOf(row))?.pop()
      const next = this.#head(keyOf(row))
      if (next !== undefined) merged.push(next)
      yield [row]
    }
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
  return `${tenantOf(row)}\0${row.message.contractName}\0${String(row.message.contractVersion)}`
}
