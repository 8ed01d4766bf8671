/* Sends one statement, and formats the values that the driver does not. */
import type { PostgresResult, PostgresTransaction } from './postgres-client.ts'
import { clientBehindViews } from './viewed-clients.ts'

/** One row of a result. Every value is text or null, including message bodies; see {@link statement}. */
export type Row = readonly (string | null)[]

/** Runs a statement and returns its rows. */
export type Run = (text: string, values: readonly unknown[]) => Promise<readonly Row[]>

/** The result of a statement. */
export interface StatementResult {
  /** The rows that the statement has returned. */
  readonly rows: readonly Row[]
  /** The command tag, such as `COMMIT`. */
  readonly command: string
}

/** One of several statements that are sent together, in as few round trips as the client allows. */
export interface Statement {
  /** A single statement, with `$1` placeholders. */
  readonly text: string
  readonly values?: readonly (string | null)[]
  /** Whether a session may keep the statement with its plan. The type of its result must not depend on the schema. */
  readonly isPrepared?: boolean
  /** Whether the values may become part of the text, which the server logs if the statement fails. */
  readonly mayInline?: boolean
}

const asReceived = { getTypeParser: () => (value: unknown) => value }

/**
 * Runs one statement on a client. Without values, `text` may have several statements; the result then has the
 * last command tag, and the rows of the last `select`. The driver's type parsers are bypassed, because
 * applications can change them.
 */
export async function statement(
  client: PostgresTransaction,
  text: string,
  values: readonly unknown[] = [],
): Promise<StatementResult> {
  const sent = [...values]
  const answer: PostgresResult | PostgresResult[] = await clientBehindViews(client).query({
    text,
    values: sent,
    rowMode: 'array',
    types: asReceived,
    binary: values.length > 0,
  })
  // The driver's query object lives until a full garbage collection; clear its values so that the bodies can be freed.
  sent.length = 0
  const results = Array.isArray(answer) ? (answer as PostgresResult[]) : [answer]
  const query = results.findLast((result) => result.command === 'SELECT') ?? results.at(-1)
  return { rows: (query?.rows ?? []) as Row[], command: results.at(-1)?.command ?? '' }
}

/**
 * Converts statements into the fewest calls of {@link statement}. A query of several statements cannot have parameters,
 * so a statement whose values must not be inlined gets a call of its own.
 */
export function asQueries(statements: readonly Statement[]): readonly Statement[] {
  const queries: Statement[] = []
  for (const one of statements) {
    const { text, values } = one.mayInline === true ? inlined(one) : one
    const previous = queries.at(-1)
    if (values !== undefined || previous === undefined || previous.values !== undefined)
      queries.push({ text, ...(values && { values }) })
    else queries[queries.length - 1] = { text: `${previous.text}; ${text}` }
  }
  return queries
}

function inlined({ text, values = [] }: Statement): Statement {
  return {
    text: replacePlaceholders(text, (position) => {
      const value = values[position - 1]
      return value == null ? 'null' : inlineText(value)
    }),
  }
}

/** Replaces each `$1` placeholder of a statement with the SQL that `replacementOf` returns for its number. */
export function replacePlaceholders(text: string, replacementOf: (position: number) => string): string {
  return text.replace(/"[^"]*"|'[^']*'|\$(\d+)/gu, (quoted, position?: string) =>
    position === undefined ? quoted : replacementOf(Number(position)),
  )
}

/**
 * Returns SQL for a text value in a query that cannot have parameters. A simple text becomes a literal, which
 * is cheaper to plan, and any other text is encoded in hexadecimal. Neither form needs escaping under any
 * session setting.
 */
export function inlineText(text: string): string {
  if (/^[\w-]*$/u.test(text)) return `'${text}'`
  return `convert_from(decode('${Buffer.from(text).toString('hex')}', 'hex'), 'UTF8')`
}

/** Formats a PostgreSQL array literal of numbers, booleans or ids, which need no quotes. */
export function plainArray(values: readonly (string | number | boolean)[]): string {
  return `{${values.join(',')}}`
}

/**
 * Formats a PostgreSQL array literal of texts. The driver could do this, but scans each string twice, which
 * is a large part of a batch's cost.
 */
export function textArray(values: readonly (string | null)[]): string {
  let literal = ''
  for (const value of values)
    literal += `${literal === '' ? '{' : ','}${value === null ? 'NULL' : quoted(value)}`
  return literal === '' ? '{}' : `${literal}}`
}

/**
 * Quotes an element of an array literal, which means escaping `"` and `\`. `JSON.stringify` does that several times
 * faster than `replaceAll`. But it writes control characters as escapes that PostgreSQL does not decode, so text with
 * those characters uses `replaceAll`. Lone surrogates would have that problem too, but no store accepts them.
 */
function quoted(text: string): string {
  if (!special.test(text)) return `"${text}"`
  return control.test(text) ? `"${text.replaceAll(allSpecial, '\\$&')}"` : JSON.stringify(text)
}

const special = /["\\]/
const allSpecial = /["\\]/g
const control = /[^\u0020-\uffff]/
