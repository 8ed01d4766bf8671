/*
 * Runs the application's work in a transaction of the store: a transactional handler or step, or `bus.transaction`.
 * `completeWith` lends the client, runs the work, takes the client back, and sends the completion with the commit.
 */
import { TransactionEndedByHandlerError } from '@litebus/core'
import { callingGroup, idleTransactionError } from '@litebus/core/internal'
import type { CommitSql, Database, WorkOptions } from '../database/database.ts'
import { sqlStateOf } from '../errors/translate-error.ts'
import { serverErrorsOf } from '../pool/client-state.ts'
import { requestsGroup } from '../pool/connection-budget.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import { statement, type Run } from '../sql/statement.ts'
import { commitWithClaims } from './commit-claims.ts'
import { isMarked, type LentTransaction } from './lent-transaction.ts'

/** Thrown to roll back a transaction whose lease was lost. It never leaves this file. */
class LeaseLost extends Error {}

/** Commits, in one round trip with the statements `before`, each of which ends with a semicolon. */
export type Commit = (before: string, how: Parameters<CommitSql>[0]) => Promise<void>

/** The application's work, and the completion that commits with it. */
export interface CompletedWork extends WorkOptions {
  /** Description of the operation, for error messages. */
  readonly doing: string
  /**
   * The application's work. If `isShared` is set, the work gets {@link SharedTransaction.beforeNext} to call
   * between messages.
   */
  readonly work: (transaction: PostgresTransaction, beforeNext?: () => Promise<void>) => Promise<void>
  /**
   * Completes the message if its lease is still held, and commits. This function has to send `resetSql`
   * first. It also has to check the SQL condition `isMarked`, which is true only in the transaction that the
   * handler was given: if the handler has ended the original transaction, the completion would otherwise
   * commit independently of the handler's work.
   */
  readonly complete: (run: Run, commit: Commit, resetSql: string) => Promise<'applied' | 'lost' | 'ended'>
  /**
   * Whether the work handles several messages in this one transaction. If the transaction fails, the messages
   * run again separately.
   */
  readonly isShared?: boolean
}

/**
 * Runs the work and the completion in one transaction. The completion comes last, so that the message's row
 * is not locked while the work runs. The completion checks the lease, and rolls everything back if the lease
 * is lost.
 */
export async function completeWith(
  database: Database,
  { doing, work, complete, isShared = false, ...options }: CompletedWork,
): Promise<'applied' | 'leaseLost'> {
  // Errors of the work are rethrown as the handler's own; only the store's errors are translated.
  const handler: { failed: boolean; error: unknown } = { failed: false, error: undefined }
  let wasLeftIdle = (): boolean => false
  let firstErrorOf = (error: unknown): unknown => error
  try {
    await database.transactionOf(
      doing,
      async (run, lent, commitSql) => {
        firstErrorOf = (error) =>
          isInFailedTransaction(error) ? (lent.failure() ?? causeOf(error) ?? error) : error
        // `options.mark` is set only for the transaction of a message's handler. If the server ends such a
        // transaction because it was idle for too long, the error has to name that cause, since the error may
        // end up in a dead letter. A `bus.transaction` keeps the error of its own statement.
        if (options.mark !== undefined) wasLeftIdle = () => serverErrorsOf(lent.client).wasIdleTooLong
        const shared = isShared ? new SharedTransaction(lent) : undefined
        try {
          await work(lent.client, shared?.beforeNext)
          await lent.takeBack('succeeded')
          shared?.check()
        } catch (error) {
          handler.failed = true
          await lent.takeBack('failed')
          // If several messages share the transaction, a deadlock or lock timeout is reported as the cause
          // even if the handler has caught that error, because the sharing itself may have caused the
          // conflict, and the caller needs to know of the conflict.
          const cause = (shared && lent.lockConflict()) ?? firstErrorOf(error)
          handler.error = (await isOpen(run)) ? cause : new TransactionEndedByHandlerError()
          throw error
        }
        const commit: Commit = (before, how) => {
          // The handler has returned. If no idle timeout has occurred so far, this turns the check off, so
          // that a later idle timeout is not blamed on the handler.
          if (!wasLeftIdle()) wasLeftIdle = () => false
          return commitWithClaims(run, lent.written.claim(), { before, commit: commitSql(how) })
        }
        const answer = await complete(run, commit, shared?.resetSql ?? '')
        if (answer === 'ended') throw new TransactionEndedByHandlerError()
        if (answer === 'lost') throw new LeaseLost()
      },
      options,
    )
    return 'applied'
  } catch (error) {
    if (wasLeftIdle()) throw idleTransactionError()
    if (handler.failed) throw handler.error
    if (error instanceof LeaseLost || causeOf(error) instanceof LeaseLost) return 'leaseLost'
    throw commitFailure(firstErrorOf(error))
  }
}

/**
 * The name of a setting that does not exist. Reading it raises an error, without needing a function of the
 * schema, which may not be installed yet.
 */
const endedEarly = 'litebus.transaction_was_ended_by_the_application'

/** Runs application work in a transaction on a pooled connection, under the same rules as a transactional handler. */
export async function runTransaction<T>(
  database: Database,
  work: (transaction: PostgresTransaction) => Promise<T>,
): Promise<T> {
  let result: T | undefined
  await completeWith(database, {
    doing: 'run a transaction',
    group: callingGroup.getStore()?.group ?? requestsGroup,
    async work(transaction) {
      result = await work(transaction)
    },
    complete: (_, commit) => checkAndCommit(commit),
  })
  return result as T
}

/**
 * Checks that the application has not ended the transaction, and commits, in one round trip. If the check
 * fails, the server skips the commit.
 */
async function checkAndCommit(commit: Commit): Promise<'applied' | 'ended'> {
  try {
    // This commit does not begin the next transaction, so that `now()` in a `bus.transaction` is never
    // earlier than the application's call.
    await commit(
      `select case when ${isMarked} then null else current_setting('${endedEarly}') end; `,
      'alone',
    )
    return 'applied'
  } catch (error) {
    if (sqlStateOf(error) === '42704' && String(error).includes(endedEarly)) return 'ended'
    throw error
  }
}

/**
 * True if the transaction that the handler was given is still open. Also true if the query fails, as it does
 * in a transaction that an error has aborted. False if the handler has committed the transaction or rolled it
 * back.
 */
async function isOpen(run: Run): Promise<boolean> {
  try {
    const [row] = await run(`select ${isMarked}`, [])
    return row?.[0] === 't'
  } catch {
    return true
  }
}

/**
 * Whether a statement has failed only because an earlier error had aborted the transaction. In that case, the
 * earlier error decides whether the message is retried.
 */
function isInFailedTransaction(error: unknown): boolean {
  return sqlStateOf(error) === '25P02' || sqlStateOf(causeOf(error)) === '25P02'
}

function causeOf(error: unknown): unknown {
  return error instanceof Error ? error.cause : undefined
}

/**
 * Returns the error to report for a failed commit. Three kinds of errors count as a failure of the handler,
 * and for these the server's original error is returned: a constraint violation, a conflict with another
 * transaction, and a missing privilege of a role that the handler has left set. After any other error, the
 * outcome of the commit is unknown.
 */
function commitFailure(error: unknown): unknown {
  const cause = causeOf(error)
  const code: unknown = (cause as { readonly code?: unknown } | undefined)?.code
  return typeof code === 'string' && /^(?:23...|40...|42501)$/.test(code) ? cause : error
}

/**
 * The lock timeout of a transaction that several messages share. Its handlers each see only one message, so
 * they cannot take their locks in a fixed order. The timeout is well below the default `deadlock_timeout`, so
 * that this transaction gives way before the server could abort another transaction of the application.
 */
const lockTimeoutMs = 100

/**
 * Guards a transaction in which several messages are handled one after another. It keeps one handler from
 * undoing the writes of an earlier one, and keeps the locks that accumulate from deadlocking other
 * transactions.
 */
class SharedTransaction {
  readonly #lent: LentTransaction
  #hasLockTimeout = false

  constructor(lent: LentTransaction) {
    this.#lent = lent
  }

  /**
   * Prepares the transaction for each message after the first, and sets the short lock timeout. The first
   * message needs no such timeout, since during that message the transaction holds only the locks that this
   * message would hold alone.
   */
  readonly beforeNext = async (): Promise<void> => {
    if (this.#lent.hasEnded()) throw new TransactionEndedByHandlerError()
    this.check()
    if (this.#hasLockTimeout) return
    this.#hasLockTimeout = true
    await statement(this.#lent.client, `set local lock_timeout = ${String(lockTimeoutMs)}`)
  }

  /** Throws if a handler has caught an error that it met only because the transaction is shared. */
  check(): void {
    // A handler that has met an aborted transaction can only have recovered by undoing the writes of an
    // earlier message, so the transaction must not commit.
    const error = this.#lent.refusal() ?? (this.#hasLockTimeout ? this.#lent.lockConflict() : undefined)
    if (error !== undefined) throw error
  }

  /**
   * The SQL that restores the lock timeout before the completion. The completion may have to wait longer, for
   * a renewal that has locked its rows.
   */
  get resetSql(): string {
    return this.#hasLockTimeout ? 'set local lock_timeout to default; ' : ''
  }
}
