import { TransactionEndedError, type Clock, type LogFields, type Logger } from '@litebus/core'
import { sleep, type GivenUpLog, type GivenUpMessage } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { HeldTransactionEnded } from './callers-transaction.ts'

/** A call that came too late for its transaction. */
interface LateCall<T> {
  /** Description of the operation, for error messages. */
  readonly doing: string
  /** Repeats the whole call in a transaction of the store's own. */
  readonly again: () => Promise<T>
  /** What to report as dropped if the transaction was rolled back. */
  readonly dropped: Pick<GivenUpMessage, 'messageId' | 'place' | 'count'>
}

/** Handles calls whose caller ended the transaction without awaiting them. */
export interface LateCalls {
  /**
   * Runs the call late if its transaction committed, and drops it if the transaction rolled back.
   *
   * @throws TransactionEndedError when it was rolled back.
   */
  finish<T>(ended: HeldTransactionEnded, call: LateCall<T>): Promise<T>
  /** Only whether the transaction was committed, for calls that drop no message; `fields` are for the warning. */
  isCommitted(ended: HeldTransactionEnded, doing: string, fields: LogFields): Promise<boolean>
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
  const isCommitted: LateCalls['isCommitted'] = async ({ transactionId, isEnding }, doing, fields) => {
    if (transactionId === undefined) return false
    const before = epoch?.()
    const status = await outcomeOfTransaction({ database, clock }, { transactionId, isEnding, doing })
    // On another server, the id is that of an unrelated transaction.
    if (status !== 'committed' || epoch?.() !== before) return false
    if (!told)
      logger.warn('written after its transaction had committed: await writes before the commit', fields)
    told = true
    return true
  }
  return {
    isCommitted,
    async finish(ended, { doing, again, dropped }) {
      if (await isCommitted(ended, doing, { ...dropped })) return again()
      givenUp.report({ ...dropped, as: 'dropped', category: 'CANCELLED', code: 'TRANSACTION_ENDED' })
      throw new TransactionEndedError()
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
