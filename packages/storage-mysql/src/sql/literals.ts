/*
 * Turns values into SQL. Statements of the storage also run in the application's sessions, whose `sql_mode`, character
 * set and driver options it cannot know. So every value is written as an integer or as a hexadecimal literal. Both mean
 * the same in every session, and neither has a character that could end a literal or pass for a placeholder.
 */
import { createHash, randomInt } from 'node:crypto'
import { ArgumentError } from '@litebus/core'

/** The server's clock in microseconds since 1970, whatever the time zone of the session. All stored times use this unit. */
export const now: string = `TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))`

/**
 * An optimizer hint that makes a range scan of the table `q` stop at the end of its range.
 *
 * InnoDB normally notices that a range has ended only when it reaches an index entry that is not deleted. An old snapshot
 * keeps deleted entries from being purged, so even the scan of an empty range can read thousands of them.
 *
 * MySQL compares each page with the end of the range if two conditions hold. First, it must not push a condition down to
 * the index, which this hint prevents. Second, the query must need a column outside the index; that is why some queries have
 * the condition `size >= 0`. MariaDB ignores the hint.
 */
export const endsAtItsBound = '/*+ NO_ICP(q) */'

/** What {@link literal} accepts. A string is stored as UTF-8. */
export type Value = string | number | Uint8Array | null | undefined

/** The literal of a value. `null` and `undefined` are both `NULL`. */
export function literal(value: Value): string {
  if (value === null || value === undefined) return 'NULL'
  if (typeof value === 'string') return `X'${Buffer.from(value).toString('hex')}'`
  if (typeof value !== 'number')
    return `X'${Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('hex')}'`
  if (!Number.isSafeInteger(value)) throw new ArgumentError(`expected an integer, found ${String(value)}`)
  return String(value)
}

/** The literal of a value as JSON. */
export function jsonLiteral(value: unknown): string {
  return value === undefined ? 'NULL' : literal(JSON.stringify(value))
}

/** The 16 bytes of a UUID, or of a name from {@link nameOf}. */
export function binary(id: string | null | undefined): string {
  if (id === null || id === undefined) return 'NULL'
  const digits = id.replaceAll('-', '')
  if (!/^[0-9a-f]{32}$/iu.test(digits)) throw new ArgumentError('expected a UUID, found another text')
  return `X'${digits}'`
}

/** The condition that an expression has one of these values. It is false for an empty list. */
export function isAmong<T>(expression: string, values: readonly T[], encode: (value: T) => string): string {
  return values.length === 0 ? 'FALSE' : `${expression} IN (${values.map((one) => encode(one)).join()})`
}

/** Joins the conditions that are present. */
export function allOf(conditions: readonly (string | false | undefined)[]): string {
  return conditions.filter(Boolean).join(' AND ') || 'TRUE'
}

/** Combines queries, each with its own order and limit, into one statement. */
export function unionOf(queries: readonly string[]): string {
  return queries.map((query) => `(${query})`).join(' UNION ALL ')
}

/**
 * A name of 16 bytes, in hexadecimal, for a list of texts. An index entry holds at most 3072 bytes, which a tenant and a
 * key can exceed, so indexes hold such names instead. The texts must not contain NUL.
 */
export function nameOf(...parts: readonly string[]): string {
  return createHash('sha256').update(parts.join('\0')).digest('hex').slice(0, 32)
}

/** A number that no other row is going to have, for tables that cannot use AUTO_INCREMENT. */
export function randomKey(): number {
  return randomInt(2 ** 48 - 1)
}

/** Converts milliseconds to microseconds. The bound keeps the sum of a time and a duration a safe integer. */
export function micros(ms: number): number {
  return Math.max(-7e15, Math.min(Math.ceil(ms * 1000), 7e15))
}

/**
 * Divides the values of an `IN` list among statements. With a longer list, MariaDB builds a temporary table and MySQL
 * may scan, and a locking statement would then lock rows that it does not name.
 */
export function* inChunks<T>(values: readonly T[]): Generator<readonly T[]> {
  for (let from = 0; from < values.length; from += 500) yield values.slice(from, from + 500)
}

/** Divides items among statements, so that the sizes in each add up to at most `limit`. A larger item stands alone. */
export function* bySize<T>(items: readonly T[], sizeOf: (item: T) => number, limit: number): Generator<T[]> {
  let some: T[] = []
  let size = 0
  for (const item of items) {
    if (some.length > 0 && size + sizeOf(item) > limit) {
      yield some
      some = []
      size = 0
    }
    some.push(item)
    size += sizeOf(item)
  }
  if (some.length > 0) yield some
}

/**
 * Deletes the rows in which a column has one of some literals. The column has to be the first of `index`.
 *
 * With an `IN` list, both servers scan a small table despite an index hint, and so wait for each row that another
 * transaction has inserted. A join looks each value up.
 */
export function deleteFrom(
  table: string,
  column: string,
  literals: readonly string[],
  index = 'PRIMARY',
): string {
  if (literals.length === 0) return 'DO 0'
  const wanted = literals.map((value) => `SELECT ${value} AS wanted`).join(' UNION ALL ')
  return `DELETE ${table} FROM (${wanted}) w STRAIGHT_JOIN ${table} FORCE INDEX (${index}) ON ${column} = wanted`
}

/** The condition that a column is beyond the position after which a page begins. Undefined for the first page. */
export function beyond(
  column: string,
  order: '<' | '>',
  after: readonly string[] | undefined,
): string | undefined {
  return after && `${column} ${order} ${literal(Number(after[0]))}`
}
