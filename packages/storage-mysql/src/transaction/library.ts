import type { EntryName } from './entry-points.ts'

/** Who opens a transaction. A pool that is short of connections prefers them in the reverse of this order. */
export type Purpose = 'handler' | 'request' | 'nested'

/** What differs between the libraries whose transactions the storage takes. */
export interface Library<TTransaction> {
  /** Describes a transaction of this library, for errors. */
  readonly expected: string
  /** Absent for the storage's own transactions. */
  readonly entry?: EntryName
  /** The pools or database objects that lend the connections of its transactions. */
  readonly sources: WeakSet<object>
  /** Set if the library keeps changes in memory until the commit, so that a savepoint cannot undo them. */
  readonly defersWrites?: boolean
  /** The object under which `scopes.ts` knows a handle, or undefined if the handle is no transaction of this library. */
  keyOf(handle: object): unknown
  /** Sends a statement without parameters through a handle. It starts doing so before it returns. */
  send(handle: TTransaction, sql: string): PromiseLike<unknown>
  /** Runs `work` in a new transaction of the library. `owner` names the worker of a handler. */
  transaction(
    work: (handle: TTransaction) => Promise<void>,
    purpose: Purpose,
    owner?: string,
  ): PromiseLike<unknown>
}
