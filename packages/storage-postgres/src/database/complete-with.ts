import { TransactionEndedByHandlerError } from '@litebus/core'
import { commitWithClaims } from '../claim/claim-statements.ts'
import { sqlStateOf } from '../errors/translate-error.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import { isMarked, type CommitSql, type Database, type Run, type WorkOptions } from './database.ts'
import { SharedTransaction } from './shared-transaction.ts'

/** Rolls back a transaction whose lease was lost. Internal only. */
class LeaseLost extends Error {}

/** Commits, in one round trip with the statements `before`, each of which ends with a semicolon. */
export type Commit = (before: string, how: Parameters<CommitSql>[0]) => Promise<void>

/** Work of the application that is completed in its own transaction. */
export interface CompletedWork extends WorkOptions {
  /** Description of the operation, for error messages. */
  readonly doing: string
  /** The work. If it is shared, it gets {@link SharedTransaction.beforeNext}. */
  readonly work: (transaction: PostgresTransaction, beforeNext?: () => Promise<void>) => Promise<void>
  /**
   * The fenced completion. It runs only in the original transaction (`isMarked`): if the handler ended that
   * transaction, the completion would commit independently of the handler's work. It sends `resetSql` first.
   */
  readonly complete: (run: Run, commit: Commit, resetSql: string) => Promise<'applied' | 'lost' | 'ended'>
  /** Whether the work handles several messages, which run separately if it fails. */
  readonly isShared?: boolean
}

/**
 * Runs work and completion in one transaction. The fenced completion comes last, so that the row is not locked while
 * the work runs and a lost lease rolls everything back.
 */
export async function completeWith(
  database: Database,
  { doing, work, complete, isShared = false, ...options }: CompletedWork,
): Promise<'applied' | 'leaseLost'> {
  // Errors of the work are rethrown as the handler's own; only the store's errors are translated.
  const handler: { failed: boolean; error: unknown } = { failed: false, error: undefined }
  let whatAborted = (error: unknown): unknown => error
  try {
    await database.transactionOf(
      doing,
      async (run, lent, commitSql) => {
        whatAborted = (error) => (isOfAborted(error) ? (lent.failure() ?? causeOf(error) ?? error) : error)
        const shared = isShared ? new SharedTransaction(lent) : undefined
        try {
          await work(lent.client, shared?.beforeNext)
          await lent.takeBack('succeeded')
          shared?.check()
        } catch (error) {
          handler.failed = true
          await lent.takeBack('failed')
          // The caller has to know of a lock conflict of a shared transaction, even if the handler has caught it.
          const cause = (shared && lent.lockConflict()) ?? whatAborted(error)
          handler.error = (await isOpen(run)) ? cause : new TransactionEndedByHandlerError()
          throw error
        }
        const commit: Commit = (before, how) =>
          commitWithClaims(run, lent.written.claim(), { before, commit: commitSql(how) })
        const answer = await complete(run, commit, shared?.resetSql ?? '')
        if (answer === 'ended') throw new TransactionEndedByHandlerError()
        if (answer === 'lost') throw new LeaseLost()
      },
      options,
    )
    return 'applied'
  } catch (error) {
    if (handler.failed) throw handler.error
    if (error instanceof LeaseLost || causeOf(error) instanceof LeaseLost) return 'leaseLost'
    throw commitFailure(whatAborted(error))
  }
}

/** An aborted transaction rejects the query but still counts as open. */
async function isOpen(run: Run): Promise<boolean> {
  try {
    const [row] = await run(`select ${isMarked}`, [])
    return row?.[0] === 't'
  } catch {
    return true
  }
}

/**
 * True if a statement failed because an earlier error aborted the transaction. That earlier error decides on a retry.
 */
function isOfAborted(error: unknown): boolean {
  return sqlStateOf(error) === '25P02' || sqlStateOf(causeOf(error)) === '25P02'
}

function causeOf(error: unknown): unknown {
  return error instanceof Error ? error.cause : undefined
}

/**
 * Constraint violations and conflicts at commit count as the handler's failure, as does a role it left set that lacks
 * the privilege to complete. After any other error the outcome is unknown.
 */
function commitFailure(error: unknown): unknown {
  const cause = causeOf(error)
  const code: unknown = (cause as { readonly code?: unknown } | undefined)?.code
  return typeof code === 'string' && /^(?:23...|40...|42501)$/.test(code) ? cause : error
}
