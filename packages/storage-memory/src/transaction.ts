import { InvalidOperationError } from '@litebus/core'
import type { AxisState } from './axis-state.ts'
import type { Row } from './row.ts'

/** A transaction of a memory storage: what is appended with it becomes visible at its commit, or never. */
export interface MemoryTransaction {
  /** False once it is committed or rolled back. */
  readonly isOpen: boolean
  /** Makes everything visible that was appended. */
  commit(): void
  /** Discards everything that was appended; does nothing if the transaction has ended. */
  rollback(): void
}

interface Pending {
  readonly state: AxisState
  readonly row: Row
}

/** The transactions of one storage, and the locks that they hold. */
export class Transactions {
  readonly #reserved = new Map<string, OpenTransaction>()
  readonly #turns = new Map<string, { holder: OpenTransaction; readonly queue: (() => void)[] }>()
  readonly #onCommit: (pending: readonly Pending[]) => void

  /** `onCommit` makes rows visible. */
  constructor(onCommit: (pending: readonly Pending[]) => void) {
    this.#onCommit = onCommit
  }

  /** Opens a transaction. */
  begin(): OpenTransaction {
    return new OpenTransaction(this, (transaction, committed) => {
      for (const name of transaction.reservations) this.#reserved.delete(name)
      if (committed) this.#onCommit(transaction.pending)
      for (const end of transaction.ends) end(committed)
      for (const name of transaction.turns) this.#passTurn(name)
    })
  }

  /** Whether `begin` has returned this handle, and it has not committed. */
  owns(handle: object): boolean {
    return handle instanceof OpenTransaction && handle.owner === this && handle.end !== 'committed'
  }

  /** The open transaction behind a handle. */
  use(handle: MemoryTransaction): OpenTransaction {
    if (!(handle instanceof OpenTransaction) || !handle.isOpen) {
      throw new InvalidOperationError(
        'expected an open transaction of this memory storage, found one that has ended or another value',
      )
    }
    return handle
  }

  /** Whether another open transaction is writing this identity. */
  isReservedByOther(name: string, transaction: OpenTransaction): boolean {
    const holder = this.#reserved.get(name)
    return holder !== undefined && holder !== transaction
  }

  /** Reserves an identity until the transaction ends. */
  reserve(name: string, transaction: OpenTransaction): void {
    this.#reserved.set(name, transaction)
    transaction.reservations.add(name)
  }

  /**
   * Acquires a lane's lock for a transaction and holds it until the transaction ends; returns early if it ends while
   * waiting.
   */
  async takeTurn(name: string, transaction: OpenTransaction): Promise<void> {
    while (transaction.isOpen) {
      const turn = this.#turns.get(name)
      if (turn === undefined) {
        this.#turns.set(name, { holder: transaction, queue: [] })
        transaction.turns.add(name)
        return
      }
      if (turn.holder === transaction) return
      await new Promise<void>((resolve) => {
        turn.queue.push(resolve)
        transaction.ends.push(() => {
          resolve()
        })
      })
    }
  }

  /** Whether a transaction holds the lock that `takeTurn` acquires. */
  isLocked(name: string): boolean {
    return this.#turns.has(name)
  }

  #passTurn(name: string): void {
    const turn = this.#turns.get(name)
    this.#turns.delete(name)
    for (const wake of turn?.queue ?? []) wake()
  }
}

/** The storage's side of a transaction. */
export class OpenTransaction implements MemoryTransaction {
  readonly owner: Transactions
  readonly pending: Pending[] = []
  readonly reservations: Set<string> = new Set<string>()
  readonly turns: Set<string> = new Set<string>()
  /** Callbacks that run when the transaction ends, with whether it committed. */
  readonly ends: ((committed: boolean) => void)[] = []
  readonly #end: (transaction: OpenTransaction, committed: boolean) => void
  #ended: 'committed' | 'rolledBack' | undefined

  /** `end` is called once. */
  constructor(owner: Transactions, end: (transaction: OpenTransaction, committed: boolean) => void) {
    this.owner = owner
    this.#end = end
  }

  get isOpen(): boolean {
    return this.#ended === undefined
  }

  /** How it has ended. */
  get end(): 'committed' | 'rolledBack' | undefined {
    return this.#ended
  }

  commit(): void {
    if (!this.isOpen)
      throw new InvalidOperationError('expected an open transaction, found one that has ended')
    this.#ended = 'committed'
    this.#end(this, true)
  }

  rollback(): void {
    if (!this.isOpen) return
    this.#ended = 'rolledBack'
    this.#end(this, false)
  }
}
