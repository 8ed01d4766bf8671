import type { EntryName } from './entry-points.ts'

/** Who opens a transaction. A pool that is short of connections prefers them in the reverse of this order. */
export type Purpose = 'handler' | 'request' | 'nested'

/** The levels that the option `isolation` offers. */
export type Isolation = 'read committed' | 'repeatable read'

/** How a transaction is to be opened. */
interface Opening {
  readonly purpose: Purpose
  readonly isolation: Isolation
  /** Names the worker of a handler. */
  readonly owner: string | undefined
  /** For a nested transaction, the gate of the transaction in whose work it is opened. */
  readonly outer: object | undefined
}

/** A pool of the application. */
export interface ApplicationPool {
  /** An object that is the same for all storages on this pool. */
  readonly key: object
  /** Returns the most connections that the pool opens. Any other value than a number means that this is unknown. */
  size(): unknown
}

/** What differs between the libraries whose transactions the storage takes. */
export interface Library<TTransaction> {
  /** Describes a transaction of this library, for errors. */
  readonly expected: string
  /** Absent for the storage's own transactions. */
  readonly entry?: EntryName
  /** The pools or database objects that lend the connections of its transactions. */
  readonly sources: WeakSet<object>
  /** Absent for the storage's own transactions. */
  readonly pool?: ApplicationPool
  /** Set if the library keeps changes in memory until the commit, so that a savepoint cannot undo them. */
  readonly defersWrites?: boolean
  /** The object under which `scopes.ts` knows a handle, or undefined if the handle is no transaction of this library. */
  keyOf(handle: object): unknown
  /** Sends a statement without parameters through a handle. It starts doing so before it returns. */
  send(handle: TTransaction, sql: string): PromiseLike<unknown>
  /** Runs `work` in a new transaction of the library. */
  transaction(work: (handle: TTransaction) => Promise<void>, opening: Opening): PromiseLike<unknown>
}
