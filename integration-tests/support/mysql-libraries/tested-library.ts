import type { MysqlStorage } from '@litebus/storage-mysql'

/** Work in a transaction or savepoint. */
export type Work<T = unknown> = (transaction: T) => Promise<unknown>

/** A library that is connected to a database with the table `orders`. */
export interface OpenLibrary<T = unknown> {
  /** What users write. */
  readonly storage: (storage: MysqlStorage) => MysqlStorage<T>
  /** The pool or database object itself, which is no transaction. */
  readonly plain: unknown
  readonly transaction: (work: Work<T>) => Promise<unknown>
  /** Runs work in a savepoint, where the library has that. */
  readonly nested?: (transaction: T, work: Work<T>) => Promise<unknown>
  /** Writes an order through the library's model or query builder, and returns its generated id. */
  readonly insert: (transaction: T, name: string) => Promise<number>
  /** Runs SQL. */
  readonly run: (transaction: T, sql: string) => Promise<unknown>
  readonly close: () => Promise<void>
}

/** A library, or a way to use it. */
export interface TestedLibrary {
  readonly name: string
  /** The function of its entry point. */
  readonly entry: string
  /** Its savepoints have callbacks, or are written by hand, or do not exist. */
  readonly savepoints: 'callbacks' | 'byHand' | 'none'
  /** By default, its pool has one connection, so that each transaction gets the connection of the previous one. */
  readonly open: (url: string, size?: number) => Promise<OpenLibrary>
}

/** Keeps the types of one library together, and hides them from tests that run with all. */
export function library<T>(
  facts: Omit<TestedLibrary, 'open'>,
  open: (url: string, size: number) => OpenLibrary<T> | Promise<OpenLibrary<T>>,
): TestedLibrary {
  return { ...facts, open: async (url, size = 1) => (await open(url, size)) as unknown as OpenLibrary }
}

export const ignore = (): undefined => undefined

/** Runs work in a transaction or savepoint that the caller has begun by hand. */
export async function endByHand<T>(
  handle: T,
  work: Work<T>,
  end: { readonly commit: Work<T>; readonly rollback: Work<T> },
): Promise<void> {
  try {
    await work(handle)
    await end.commit(handle)
  } catch (error) {
    await end.rollback(handle).catch(ignore)
    throw error
  }
}
