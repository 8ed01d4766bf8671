/* The answers of the server. Every value arrives as bytes, so that no option of the application's driver can change it. */

/** One value of a row. */
export type Cell = Buffer | null | undefined

/** One row, by the names of its columns. */
export type Row = Readonly<Record<string, Cell>>

/** The answer to one statement. */
export interface Answer {
  readonly rows: readonly Row[]
  /** The rows that a write has changed. Depending on the session, rows that it has matched but left equal count too. */
  readonly affected: number
  /** The first value that an insert has generated for AUTO_INCREMENT, or else 0. */
  readonly insertId: number
  /** The server's status flags. Drivers do not show them for every answer. */
  readonly status: number | undefined
}

/**
 * Runs one statement. If it can wait for rows that a transaction of the application has locked, `awaited` is a query for
 * these rows. A transaction of the store that may not wait tries their locks first.
 */
export type Run = (sql: string, awaited?: string) => Promise<Answer>

export function text(cell: Cell): string {
  return cell?.toString() ?? ''
}

export function textOrNull(cell: Cell): string | null {
  return cell?.toString() ?? null
}

export function integer(cell: Cell): number {
  return Number(cell?.toString('latin1') ?? 0)
}

export function integerOrNull(cell: Cell): number | null {
  return cell === null || cell === undefined ? null : integer(cell)
}

/** Reads a name, as `nameOf` returns it. */
export function nameOrNull(cell: Cell): string | null {
  return cell?.toString('hex') ?? null
}

export function uuid(cell: Cell): string {
  return (nameOrNull(cell) ?? '').replace(/(.{8})(.{4})(.{4})(.{4})/u, '$1-$2-$3-$4-')
}

/** Reads JSON that the storage has written. `NULL` is `undefined`. */
export function parsed(cell: Cell | string): unknown {
  return cell === null || cell === undefined ? undefined : JSON.parse(cell.toString())
}

/** Converts a stored time. */
export function dateOf(micros: number): Date {
  return new Date(micros / 1000)
}

/** Runs one query. */
export type Read = (sql: string) => Promise<readonly Row[]>

export function rowsOf(run: Run): Read {
  return async (sql) => (await run(sql)).rows
}
