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
  let wasLeftIdle = (): boolean => false
  let firstErrorOf = (error: unknown): unknown => error
  try {
    await database.transactionOf(
      doing,
      async (run, lent, commitSql) => {
        firstErrorOf = (error) =>
          isInFailedTransaction(error) ? (lent.failure() ?? causeOf(error) ?? error) : error
        // A request gets the error of its own statement. A message has a mark, and its dead letter has to name the cause.
        if (options.mark !== undefined) wasLeftIdle = () => serverErrorsOf(lent.client).wasIdleTooLong
        const shared = isShared ? new SharedTransaction(lent) : undefined
        try {
          await work(lent.client, shared?.beforeNext)
          await lent.takeBack('succeeded')
          shared?.check()
        } catch (error) {
          handler.failed = true
          await lent.takeBack('failed')
          // The caller has to know of a lock conflict of a shared transaction, even if the handler has caught it.
          const cause = (shared && lent.lockConflict()) ?? firstErrorOf(error)
          handler.error = (await isOpen(run)) ? cause : new TransactionEndedByHandlerError()
          throw error
        }
        const commit: Commit = (before, how) => {
          // From here on, only the store can leave the transaction idle.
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

/** Reading this undefined setting raises an error without a function of the schema, which may not exist yet. */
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

/** Takes one round trip: if the check fails, the server skips the commit. */
async function checkAndCommit(commit: Commit): Promise<'applied' | 'ended'> {
  try {
    // Not chained, so that `now()` never precedes the application's call.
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
function isInFailedTransaction(error: unknown): boolean {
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

/**
 * Well below the default `deadlock_timeout`. Handlers that see one message each cannot order their locks, so their shared
 * transaction gives way before the server would choose a request as the victim.
 */
const lockTimeoutMs = 100

/** Keeps the messages that are handled one after another in a transaction from harming each other, or other transactions. */
class SharedTransaction {
  readonly #lent: LentTransaction
  #hasLockTimeout = false

  constructor(lent: LentTransaction) {
    this.#lent = lent
  }

  /** Prepares for a further message. The first may wait for locks, since it holds only those that it would hold alone. */
  readonly beforeNext = async (): Promise<void> => {
    if (this.#lent.hasEnded()) throw new TransactionEndedByHandlerError()
    this.check()
    if (this.#hasLockTimeout) return
    this.#hasLockTimeout = true
    await statement(this.#lent.client, `set local lock_timeout = ${String(lockTimeoutMs)}`)
  }

  /** Throws an error that a handler has caught, and that it would not have met alone. */
  check(): void {
    // A message that starts in an aborted transaction can recover only by undoing the writes of an earlier one.
    const error = this.#lent.refusal() ?? (this.#hasLockTimeout ? this.#lent.lockConflict() : undefined)
    if (error !== undefined) throw error
  }

  /** Statements to send ahead of the completion, which has to outwait a renewal of its leases. */
  get resetSql(): string {
    return this.#hasLockTimeout ? 'set local lock_timeout to default; ' : ''
  }
}
