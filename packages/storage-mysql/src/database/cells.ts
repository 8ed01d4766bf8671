/* Small named documents, which transactions lock one at a time. */
import { binary, isAmong, jsonLiteral, literal, now } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, parsed, type Run } from '../sql/rows.ts'

/** A cell that is locked until the end of the transaction. */
export interface LockedCell {
  /** Undefined if the cell is new. */
  readonly doc: unknown
  /** The server's time. */
  readonly now: number
}

/** A query for the rows of a table whose primary key is `name`, as the second argument of {@link Run}. */
export function rowsNamed(table: string, names: readonly string[]): string {
  return `SELECT 1 FROM ${table} FORCE INDEX (PRIMARY) WHERE ${isAmong('name', names, binary)}`
}

/**
 * Locks a cell, and creates it if need be. It inserts first, since locking a missing row would lock a gap. Retention
 * deletes a new cell that `isTransient`, unless the transaction saves it.
 */
export async function lockCell(
  run: Run,
  t: Tables,
  name: string,
  { isTransient = false }: { readonly isTransient?: boolean } = {},
): Promise<LockedCell> {
  await run(
    `INSERT INTO ${t.cell} (name, expires_at) VALUES (${binary(name)}, ${isTransient ? '0' : 'NULL'}) ON DUPLICATE KEY UPDATE name = name`,
    rowsNamed(t.cell, [name]),
  )
  const [row] = (
    await run(
      `SELECT doc, ${now} AS now FROM ${t.cell} FORCE INDEX (PRIMARY) WHERE name = ${binary(name)} LIMIT 1 FOR UPDATE`,
    )
  ).rows
  return { doc: parsed(row?.doc), now: integer(row?.now) }
}

/** The statement that replaces a locked cell. Retention deletes the cell after `expiresAt`. */
export function saveCell(t: Tables, name: string, doc: unknown, expiresAt?: number): string {
  return `UPDATE ${t.cell} FORCE INDEX (PRIMARY) SET doc = ${jsonLiteral(doc)}, expires_at = ${literal(expiresAt)}
    WHERE name = ${binary(name)}`
}
