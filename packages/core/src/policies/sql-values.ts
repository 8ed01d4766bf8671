/*
 * Removes the values of a failed statement from the texts of its error. They can be anything that the application stores, such as a
 * new token. What the server says about one value stays, such as the key that already exists, because programs decide on it.
 */
import type { ClientError } from './outages/client-error.ts'
import { ifReadable, wrappedErrorsOf } from './outages/wrapped-errors.ts'

/** A text that quotes values, and what takes its place. */
type Quotation = readonly [text: string, without: string]

/** The texts and numbers that mysql2 and Knex write into a statement. A quoted name is matched too, so that it can be kept whole. */
const mysqlLiterals = /`[^`]*`|X?'[^'\\]*(?:\\.[^'\\]*)*'|\b\d+(?:\.\d+)?\b/gsu

/** For a violated NOT NULL, CHECK or view, the detail of PostgreSQL lists the whole row. */
const statesWithRow: ReadonlySet<unknown> = new Set(['23502', '23514', '44000'])

/** Returns a function that removes the values from a text of this error, or of one that it wraps. Never throws. */
export function sqlValueRemover(error: unknown): (text: string) => string {
  const quotations = wrappedErrorsOf(error).flatMap((one) => ifReadable(() => quotationsOf(one)) ?? [])
  return (given) =>
    quotations.reduce((text, [quoted, without]) => text.replaceAll(quoted, () => without), given)
}

function quotationsOf(error: ClientError): Quotation[] {
  const message = String(error.message)
  if (typeof error['sqlMessage'] === 'string') {
    // Knex puts its own rendering of the statement before the server's message.
    const ending = ` - ${error['sqlMessage']}`
    return [error['sql'], message.endsWith(ending) && message.slice(0, -ending.length)]
      .filter((statement) => typeof statement === 'string')
      .map((statement) => [statement, withoutLiterals(statement)])
  }
  const { code, originalCode = code, detail, query } = error
  if (statesWithRow.has(originalCode) && typeof detail === 'string')
    return [[detail, detail.replace(/\(.*\)/su, '(?)')]]
  const ofDrizzle = typeof query === 'string' && `Failed query: ${query}`
  return ofDrizzle && message.startsWith(`${ofDrizzle}\nparams: `) ? [[message, ofDrizzle]] : []
}

function withoutLiterals(statement: string): string {
  return statement.replaceAll(mysqlLiterals, (part) => (part.startsWith('`') ? part : '?'))
}
