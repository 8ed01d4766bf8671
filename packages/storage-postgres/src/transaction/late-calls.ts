/* Stores or rejects a call that came too late for its transaction, by the rule in `callers-transaction.ts`. */
import type { Clock, Logger } from '@litebus/core'
import { sleep, type GivenUpLog, type GivenUpMessage } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import {
  holdTransaction,
  type HeldTransaction,
  type HeldTransactionEnded,
  type HoldOptions,
} from './callers-transaction.ts'
import { scopeOf } from './scope.ts'

/** A call that came too late for its transaction. */
interface LateCall<T> {
  /** Description of the operation, for error messages. */
  readonly doing: string
  /** Repeats the whole call in a transaction of the store's own. */
  readonly again: () => Promise<T>
  /** Identifies the call in the log. */
  readonly subject: Pick<GivenUpMessage, 'messageId' | 'place' | 'count'>
  /** Whether the call completes a message. Its rejection drops no message, because the handler runs again. @defaultValue false */
  readonly isCompletion?: boolean
}

/** Handles the calls to which the application passes its transaction, and which it may fail to await. */
export interface LateCalls {
  /** Calls `holdTransaction`, after a warning if the end of this handle's transaction cannot be seen. */
  hold(transaction: PostgresTransaction, options: HoldOptions): HeldTransaction
  /**
   * Repeats the call if there is proof that its transaction committed. Otherwise logs the call, and rejects it.
   *
   * @throws InvalidOperationError without such proof; usually a `TransactionEndedError`.
   */
  finish<T>(ended: HeldTransactionEnded, call: LateCall<T>): Promise<T>
}

/** Dependencies of {@link createLateCalls}. */
interface LateCallParts {
  readonly database: Database
  readonly clock: Clock
  readonly logger: Logger
  readonly givenUp: GivenUpLog
  /** See `Placement.epoch`. */
  readonly epoch?: (() => unknown) | undefined
}

/** Warns only about the first late write, since repeats usually come from the same line of application code. */
export function createLateCalls({ database, clock, logger, givenUp, epoch }: LateCallParts): LateCalls {
  let told = false
  const isCommitted = async ({ deciding }: HeldTransactionEnded, doing: string): Promise<boolean> => {
    if (deciding === undefined) return false
    const before = epoch?.()
    const status = await outcomeOfTransaction({ database, clock }, { ...deciding, doing })
    // On another server, the id is that of an unrelated transaction.
    return status === 'committed' && epoch?.() === before
  }
  return {
    hold(transaction, options) {
      scopeOf(transaction)?.warn?.(logger)
      return holdTransaction(transaction, options)
    },
    async finish(ended, { doing, again, subject, isCompletion = false }) {
      if (await isCommitted(ended, doing)) {
        if (!told)
          logger.warn('written after its transaction had committed: await writes before the commit', subject)
        told = true
        return again()
      }
      if (isCompletion) logger.warn('completeIn was rejected, because its transaction had ended', subject)
      else givenUp.report({ ...subject, as: 'dropped', category: 'CANCELLED', code: 'TRANSACTION_ENDED' })
      throw ended.refusal
    },
  }
}

/** How long to poll a transaction that is ending, and at which interval. */
const longestEndMs = 5000
const pauseMs = 50

/**
 * Queries a transaction's status: `committed`, `aborted`, `in progress`, or null if the server no longer knows it.
 * With `isEnding`, its commit or rollback is in progress, so the outcome is worth waiting for.
 */
export async function outcomeOfTransaction(
  { database, clock }: { readonly database: Pick<Database, 'read'>; readonly clock: Clock },
  { transactionId, isEnding, doing }: { transactionId: string; isEnding: boolean; doing: string },
): Promise<string | null | undefined> {
  for (let waitedMs = 0; ; waitedMs += pauseMs) {
    const [row] = await database.read(doing, 'select pg_xact_status($1::xid8)', [transactionId])
    if (!isEnding || row?.[0] !== 'in progress' || waitedMs >= longestEndMs) return row?.[0]
    await sleep(clock, pauseMs)
  }
}
