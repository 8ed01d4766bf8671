/*
 * Removes the values of a failed statement from the texts of its error, and the arguments of a failed process. They can be anything that the application stores, such as a
 * new token. What the server says about one value stays, such as the key that already exists, because programs decide on it.
 */
import type { ClientError } from './outages/client-error.ts'
import { ifReadable, wrappedErrorsOf } from './outages/wrapped-errors.ts'

/** A text that quotes values, and what takes its place. */
type Quotation = readonly [text: string, without: string]

/** The texts and numbers that a client writes into a statement. The first group matches what is kept whole, such as a quoted name. */
const literals = {
  mysql: /(`[^`]*`)|X?'[^'\\]*(?:\\.[^'\\]*)*'|\b\d+(?:\.\d+)?\b/gsu,
  postgres: /("[^"]*"|\$\d+)|(?:'[^']*')+|\b\d+(?:\.\d+)?\b/gu,
}

/** For a violated NOT NULL, CHECK or view, the detail of PostgreSQL lists the whole row. */
const statesWithRow: ReadonlySet<unknown> = new Set(['23502', '23514', '44000'])

/** Returns a function that removes the values from a text of this error, or of one that it wraps. Never throws. */
export function sqlValueRemover(error: unknown): (text: string) => string {
  const quotations = wrappedErrorsOf(error).flatMap((one) => ifReadable(() => quotationsOf(one)) ?? [])
  return (given) =>
    quotations.reduce((text, [quoted, without]) => text.replaceAll(quoted, () => without), given)
}

function quotationsOf(error: ClientError): Quotation[] {
  const { code, originalCode = code, severity, detail, query, sql, sqlMessage, cmd } = error
  const message = String(error.message)
  const found: Quotation[] = []
  const addStatement = (text: string, pattern: RegExp): void => {
    found.push([text, text.replaceAll(pattern, (_, kept?: string) => kept ?? '?')])
  }
  if (typeof sqlMessage === 'string') {
    // Knex puts its own rendering of the statement before the server's message.
    if (message.endsWith(` - ${sqlMessage}`))
      addStatement(message.slice(0, -` - ${sqlMessage}`.length), literals.mysql)
    if (typeof sql === 'string') addStatement(sql, literals.mysql)
  }
  // Sequelize adds its statement to the error of pg.
  if (typeof severity === 'string' && typeof sql === 'string') addStatement(sql, literals.postgres)
  if (statesWithRow.has(originalCode) && typeof detail === 'string')
    found.push([detail, detail.replace(/\(.*\)/su, '(?)')])
  // The message of Drizzle ends with all parameters.
  if (typeof query === 'string' && message.startsWith(`Failed query: ${query}\nparams: `))
    found.push([message, `Failed query: ${query}`])
  // `exec` and `execFile` of Node quote their command line.
  if (typeof cmd === 'string' && 'killed' in error) found.push([cmd, cmd.replace(/[\s=].*/su, ' ?')])
  return found
}
