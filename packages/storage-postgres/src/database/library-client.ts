import { textArray } from './array-literal.ts'
import type { PostgresQuery, PostgresResult, PostgresTransaction } from './postgres-client.ts'
import type { SavepointWatch } from './savepoint-watch.ts'

/** The library takes no statement in this transaction any more, or not yet. Never seen outside. */
export class LibraryTransactionOver extends Error {
  /** Keeps what the library said. */
  constructor(cause: unknown) {
    super('the library refuses a statement in this transaction', { cause })
  }
}

/** Sends one statement in the transaction of a library, before it returns, and answers rows with a property a column. */
export type RunInLibrary = (text: string, values: readonly unknown[]) => PromiseLike<readonly object[]>

/**
 * The open transaction of a library as the storage uses it. Each column of what is sent has a name of its own and is
 * text, since libraries give rows as objects and parse what they know.
 */
export class LibraryClient implements PostgresTransaction {
  readonly #run: RunInLibrary
  /** Whether the commit of the transaction will say that what is written by this handle now was committed. */
  readonly isCommittedWhole: () => boolean
  /** Follows the savepoints for a call that begins now, where the library needs that. */
  readonly watchSavepoints: () => SavepointWatch | undefined

  /** `run` belongs to one transaction. */
  constructor(
    run: RunInLibrary,
    { isCommittedWhole, watchSavepoints }: Pick<LibraryClient, 'isCommittedWhole' | 'watchSavepoints'>,
  ) {
    this.#run = run
    this.isCommittedWhole = isCommittedWhole
    this.watchSavepoints = watchSavepoints
  }

  query(
    text: string,
    values?: unknown[],
  ): Promise<{ rows: Record<string, unknown>[]; rowCount: number | null }>
  query(query: PostgresQuery): Promise<PostgresResult>
  async query(
    query: string | PostgresQuery,
    values: readonly unknown[] = [],
  ): Promise<PostgresResult | { rows: Record<string, unknown>[]; rowCount: number | null }> {
    try {
      if (typeof query === 'string') {
        const rows = await this.#run(query, values)
        return { rows: rows as Record<string, unknown>[], rowCount: rows.length }
      }
      const rows = await this.#run(query.text, query.values.map(valueOf))
      return { rows: rows.map((row) => Object.values(row).map(textOf)), command: '' }
    } catch (error) {
      throw serverErrorOf(error)
    }
  }
}

/** Arrays travel as text: each library has its own idea of them. */
function valueOf(value: unknown): unknown {
  if (value === undefined) return null
  return Array.isArray(value) ? textArray(value as readonly (string | null)[]) : value
}

function textOf(value: unknown): unknown {
  return typeof value === 'number' || typeof value === 'bigint' ? String(value) : value
}

const mostErrors = 20

/** The answer of the server within an error of a library, which keeps it in one of several places. */
function serverErrorOf(error: unknown): unknown {
  const errors = [error]
  for (const found of errors) {
    if (typeof found !== 'object' || found === null) continue
    const { code, severity, originalCode, cause, original, parent, meta, driverAdapterError } =
      found as Readonly<Record<string, unknown>>
    if (typeof severity === 'string' && typeof code === 'string') return found
    // Prisma keeps no more than the state: here, or as the code of what its engine says.
    const { code: engineCode } = (meta ?? {}) as { readonly code?: unknown }
    const state = [originalCode, engineCode].find(
      (one) => typeof one === 'string' && /^[0-9A-Z]{5}$/.test(one),
    )
    if (state !== undefined) {
      const refusal = new Error('PostgreSQL refused the statement', { cause: error })
      return Object.assign(refusal, { code: state, severity: 'ERROR' })
    }
    if (errors.length < mostErrors) errors.push(cause, original, parent, meta, driverAdapterError)
  }
  return refusesStatements(error) ? new LibraryTransactionOver(error) : error
}

/**
 * Libraries refuse statements with their own errors; a lost connection has a system error code or says so in the
 * message.
 */
function refusesStatements(error: unknown): boolean {
  if (!(error instanceof Error)) return false
  const { code, message } = error as Error & { readonly code?: unknown }
  return !(typeof code === 'string' && /^E[A-Z]+$/.test(code)) && !/connection/i.test(message)
}
