import { trackTransactions, type PostgresStorage } from '@litebus/storage-postgres'
import type { LibraryStorage } from '@litebus/storage-postgres/drizzle'
import type pg from 'pg'

/** A library that is connected to a database with a table `orders (id text primary key)`. */
export interface OpenLibrary<T> {
  /** What users write. */
  readonly storage: (storage: PostgresStorage) => LibraryStorage<T>
  /** The connection or pool itself, which is no transaction. */
  readonly plain: unknown
  /** Runs work in a transaction. */
  readonly transaction: (work: (transaction: T) => Promise<void>) => Promise<unknown>
  /** Runs work in a transaction within one, where the library has that. */
  readonly nested?: (transaction: T, work: (inner: T) => Promise<void>) => Promise<unknown>
  /** Writes an order. */
  readonly insert: (transaction: T, id: string) => Promise<unknown>
  /** The copy of `pg` that it uses. @defaultValue that of the tests */
  readonly driver?: Pick<typeof pg, 'Client'>
  readonly close: () => Promise<unknown>
}

/** How a library is connected. */
interface OpenOptions {
  /** The size of its pool. @defaultValue 10 */
  readonly max?: number
  /** Whether `trackTransactions` is called, if the library needs it. @defaultValue true */
  readonly isTracked?: boolean
}

/** Connects a library. */
export type OpenOne = (url: string, options?: OpenOptions) => Promise<OpenLibrary<never>>

/** A library, or a way to use it. */
export interface TestedLibrary {
  readonly name: string
  readonly open: OpenOne
}

/** Keeps the types of one library together, and hides them from tests that run with all. */
export function library<T>(
  open: (
    url: string,
    options: { readonly max: number; readonly track: typeof trackTransactions },
  ) => Promise<OpenLibrary<T>>,
): OpenOne {
  return async (url, { max = 10, isTracked = true } = {}) =>
    (await open(url, {
      max,
      track: isTracked ? trackTransactions : (database) => database,
    })) as unknown as OpenLibrary<never>
}
