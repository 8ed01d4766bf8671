import { InvalidOperationError, StoreUnavailableError, type Clock } from '@litebus/core'
import type { DatabaseError } from '@litebus/core/adapter'
import { NestedTransactions, type Savepoint } from '@litebus/core/internal'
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

const start = { pending: 0, ends: 0, reservations: 0, turns: 0 }

/** The transactions of one storage, and the locks that they hold. */
export class Transactions {
  readonly #reserved = new Map<string, OpenTransaction>()
  readonly #turns = new Map<string, { holder: OpenTransaction; readonly queue: (() => void)[] }>()
  readonly #waits = new Set<{ readonly transaction: OpenTransaction; readonly name: string }>()
  readonly #onCommit: (pending: readonly Pending[]) => void

  /** `onCommit` makes rows visible. */
  constructor(onCommit: (pending: readonly Pending[]) => void) {
    this.#onCommit = onCommit
  }

  /** Opens a transaction. */
  begin(): OpenTransaction {
    return new OpenTransaction(this, (transaction, committed) => {
      if (committed) this.#onCommit(transaction.pending)
      this.#end(transaction, committed, start)
    })
  }

  /** Marks what a transaction has done so far, and returns a function that undoes the rest. */
  mark(transaction: OpenTransaction): () => void {
    const { pending, ends, reservations, turns } = transaction
    const mark = {
      pending: pending.length,
      ends: ends.length,
      reservations: reservations.size,
      turns: turns.size,
    }
    return () => {
      this.#end(transaction, false, mark)
    }
  }

  /** Whether `begin` has returned this handle, and it has not committed. */
  owns(handle: object): boolean {
    return handle instanceof OpenTransaction && handle.owner === this && handle.end !== 'committed'
  }

  /** The open transaction behind a handle. */
  use(handle: MemoryTransaction): OpenTransaction {
    if (!(handle instanceof OpenTransaction) || !handle.isOpen) {
      throw new InvalidOperationError(
        'expected an open transaction of this memory storage, found one that has ended or another value; the transaction of an ORM needs postgresStorage, or a test bus without storage',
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
   *
   * @throws StoreUnavailableError if waiting would be a deadlock.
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
      if (this.#waitsFor(turn.holder, transaction))
        throw new StoreUnavailableError(
          'Could not take a lock because of a deadlock with another transaction; retry, and lock timers and keys in a fixed order',
          { cause: { code: deadlockState } },
        )
      const wait = { transaction, name }
      this.#waits.add(wait)
      await new Promise<void>((resolve) => {
        turn.queue.push(resolve)
        transaction.ends.push(() => {
          resolve()
        })
      })
      this.#waits.delete(wait)
    }
  }

  /** Whether a transaction holds the lock that `takeTurn` acquires. */
  isLocked(name: string): boolean {
    return this.#turns.has(name)
  }

  #end(
    { pending, ends, reservations, turns }: OpenTransaction,
    committed: boolean,
    from: typeof start,
  ): void {
    pending.splice(from.pending)
    for (const name of [...reservations].slice(from.reservations)) {
      reservations.delete(name)
      this.#reserved.delete(name)
    }
    const due = ends.splice(from.ends)
    for (const end of committed ? due : due.reverse()) end(committed)
    for (const name of [...turns].slice(from.turns)) {
      turns.delete(name)
      this.#passTurn(name)
    }
  }

  /** Whether one transaction waits for another, directly or through others. */
  #waitsFor(first: OpenTransaction, other: OpenTransaction): boolean {
    const reached = new Set<OpenTransaction | undefined>([first])
    for (const waiter of reached)
      for (const { transaction, name } of this.#waits)
        if (transaction === waiter) reached.add(this.#turns.get(name)?.holder)
    return reached.has(other)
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
  /** Callbacks that run at the commit or, last first, when the transaction or their savepoint rolls back. */
  readonly ends: ((committed: boolean) => void)[] = []
  readonly #end: (transaction: OpenTransaction, committed: boolean) => void
  readonly #underWay = new Set<Promise<unknown>>()
  #nested: NestedTransactions | undefined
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

  /** Runs a write of the application, apart from the savepoints that it does not belong to. */
  write<T>(operation: () => Promise<T>): Promise<T> {
    const send = (): Promise<T> => {
      const answer = operation().finally(() => this.#underWay.delete(answer))
      this.#underWay.add(answer)
      return answer
    }
    return this.#nested?.admit(send) ?? send()
  }

  /** Runs a nested transaction. */
  savepoint<T>(clock: Clock, work: () => Promise<T>): Promise<T> {
    const written = (): Promise<unknown> => Promise.allSettled(this.#underWay)
    this.#nested ??= new NestedTransactions(clock, async (): Promise<Savepoint> => {
      await written()
      const undo = this.owner.mark(this)
      return { release: written, rollback: () => written().then(undo) }
    })
    return this.#nested.run(work)
  }

  /** Runs the work of the application, and waits for its nested transactions. */
  async run<T>(work: (transaction: MemoryTransaction) => Promise<T>): Promise<T> {
    const result = await work(this)
    if (this.#nested !== undefined) await this.#nested.finish()
    return result
  }

  commit(): void {
    if (!this.isOpen) throw new InvalidOperationError('The transaction has already ended')
    this.#ended = 'committed'
    this.#end(this, true)
  }

  rollback(): void {
    if (!this.isOpen) return
    this.#ended = 'rolledBack'
    this.#nested?.abort()
    this.#end(this, false)
  }
}

/** A deadlock has the SQLSTATE that PostgreSQL gives it, so that a test in memory sees the same failure. */
const deadlockState = '40P01'

/** Implements `MessageStore.explainError`. */
export function explainError(error: unknown): DatabaseError | undefined {
  const { cause } = Object(error) as { readonly cause?: { readonly code?: unknown } | null }
  return cause?.code === deadlockState
    ? { condition: 'deadlock', code: `SQLSTATE_${deadlockState}` }
    : undefined
}
