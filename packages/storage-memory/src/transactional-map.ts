import type { OpenTransaction } from './transaction.ts'

/** A map whose writes take effect when their transaction commits. Writers of one key must hold a common lock. */
export class TransactionalMap<T> {
  /** The committed entries, in the order of their last writes. */
  readonly committed: Map<string, T> = new Map<string, T>()
  readonly #writes = new Map<string, { readonly value: T | undefined }[]>()

  /** The value that the holder of the lock sees. */
  latest(key: string): T | undefined {
    const write = this.#writes.get(key)?.at(-1)
    return write === undefined ? this.committed.get(key) : write.value
  }

  /** Whether an open transaction has written the key. */
  isWritten(key: string): boolean {
    return this.#writes.has(key)
  }

  /** Writes a value; undefined deletes the entry. */
  write(key: string, value: T | undefined, transaction: OpenTransaction): void {
    const write = { value }
    const writes = this.#writes.get(key) ?? []
    writes.push(write)
    this.#writes.set(key, writes)
    transaction.ends.push((isCommitted) => {
      writes.splice(writes.indexOf(write), 1)
      if (writes.length === 0) this.#writes.delete(key)
      if (!isCommitted) return
      this.committed.delete(key)
      if (value !== undefined) this.committed.set(key, value)
    })
  }
}
