import { isLiteBusError } from '@litebus/core'
import { processWide } from '@litebus/core/adapter'
import { LibraryTransactionOver } from '../errors/internal-errors.ts'
import type { PostgresQuery, PostgresResult, PostgresTransaction } from '../sql/postgres-client.ts'
import { textArray } from '../sql/statement.ts'
import { scopeKey, scopeOf, type Scope } from './scope.ts'

/** For the client of a library's handle in a transactional handler, the client that the store has lent to that library. */
export const lentBehind: WeakMap<object, PostgresTransaction> = processWide(
  'lentClients',
  () => new WeakMap(),
)

/** Sends one statement in a library's transaction before returning. Resolves with rows as objects keyed by column. */
export type RunInLibrary = (text: string, values: readonly unknown[]) => PromiseLike<readonly object[]>

/** Whether an error of a library says that its transaction accepts no statement any more. */
export type IsRefusal = (error: Error & { readonly code?: unknown }) => boolean

/** What a library reports about its transaction during one call, where the call's mark cannot show it. */
export interface TransactionWatch {
  /** Whether a savepoint that was open when the call began has been rolled back. */
  isRolledBack(): boolean
  /**
   * Whether the library has seen the transaction commit. Needed if the library accepts statements while its commit is in
   * progress. `refusal` is the error with which it has refused a statement of the call, if it has.
   */
  isCommitted?(refusal: unknown): boolean
  /** Has to be called at the end of the call. */
  stop(): void
}

/**
 * Adapts a library's open transaction for the storage. Every selected column must be text with a unique name, since
 * libraries return rows as objects and parse the types they know.
 */
export class LibraryClient implements PostgresTransaction {
  readonly #run: RunInLibrary
  readonly #isRefusal: IsRefusal
  /** Whether a commit of the transaction proves that what this handle writes now was committed. */
  readonly isCommittedWhole: () => boolean
  /** Starts a watch for a call that begins now, where the library needs one. Other releases of this package use this name. */
  readonly watchSavepoints: () => TransactionWatch | undefined
  /** Set if the library rejects all late statements: why a statement may run outside the open transaction. */
  readonly escapeCause: string | undefined

  /** `run` belongs to one transaction. */
  constructor(
    run: RunInLibrary,
    traits: Pick<LibraryClient, 'isCommittedWhole' | 'watchSavepoints' | 'escapeCause'> & {
      readonly scope: Scope | undefined
      readonly isRefusal: IsRefusal
    },
  ) {
    Object.assign(this, { [scopeKey]: traits.scope })
    this.#run = run
    this.#isRefusal = traits.isRefusal
    this.escapeCause = traits.escapeCause
    this.isCommittedWhole = traits.isCommittedWhole
    this.watchSavepoints = traits.watchSavepoints
  }

  /** The adapter of a library may come from another copy of this package than its storage, as with Citus. */
  static [Symbol.hasInstance](value: unknown): boolean {
    return 'isCommittedWhole' in (Object(value) as object)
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
    // postgres.js 3 never answers a statement that comes after its transaction and finds the connection busy.
    if (scopeOf(this)?.hasEnded() === true) throw new LibraryTransactionOver(undefined)
    try {
      if (typeof query === 'string') {
        const rows = await this.#run(query, values)
        return { rows: rows as Record<string, unknown>[], rowCount: rows.length }
      }
      const rows = await this.#run(withTextParameters(query.text), query.values.map(valueOf))
      return { rows: rows.map((row) => Object.values(row).map(textOf)), command: '' }
    } catch (error) {
      const isRefusal = error instanceof Error && this.#isRefusal(error)
      throw serverErrorOf(error) ?? (isRefusal ? new LibraryTransactionOver(error) : error)
    }
  }
}

/** A parameter with a cast to any type but `text` and `bytea`. */
const typedParameter = /(\$\d+)::(?!(?:text|bytea)\b(?!\[))/g

/**
 * Turns `$1::boolean[]` into `$1::text::boolean[]`. postgres.js asks the server for the type of each parameter, and applies
 * the application's serializer for that type, which would treat our text as a value that still has to be formatted.
 */
function withTextParameters(text: string): string {
  return text.replaceAll(typedParameter, '$1::text::')
}

/** Arrays are sent as text literals, since each library encodes them differently. */
function valueOf(value: unknown): unknown {
  if (value === undefined) return null
  return Array.isArray(value) ? textArray(value as readonly (string | null)[]) : value
}

function textOf(value: unknown): unknown {
  return typeof value === 'number' || typeof value === 'bigint' ? String(value) : value
}

const mostErrors = 20

/** Extracts the server's error from a library's error, if it has one; libraries nest it under different properties. */
function serverErrorOf(error: unknown): unknown {
  if (isLiteBusError(error)) return error
  const errors = [error]
  for (const found of errors) {
    if (typeof found !== 'object' || found === null) continue
    const { code, severity, originalCode, cause, original, parent, meta, driverAdapterError } =
      found as Readonly<Record<string, unknown>>
    if (typeof severity === 'string' && typeof code === 'string') return found
    // Prisma keeps only the SQLSTATE: in `originalCode`, or in `meta.code` for errors of its engine.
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
  return undefined
}
