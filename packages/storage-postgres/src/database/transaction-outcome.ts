import type { Clock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import type { Database } from './database.ts'

/** How long to poll a transaction that is ending, and at which interval. */
const longestEndMs = 5000
const pauseMs = 50

/** An application's transaction, identified by its id. */
export interface NamedTransaction {
  /** Its id. */
  readonly transactionId: string
  /** Whether its commit or rollback is in progress, so that the outcome is worth waiting for. */
  readonly isEnding: boolean
  /** Description of the operation, for error messages. */
  readonly doing: string
}

/** Queries a transaction's status: `committed`, `aborted`, `in progress`, or null if the server no longer knows it. */
export async function outcomeOfTransaction(
  { database, clock }: { readonly database: Pick<Database, 'read'>; readonly clock: Clock },
  { transactionId, isEnding, doing }: NamedTransaction,
): Promise<string | null | undefined> {
  for (let waitedMs = 0; ; waitedMs += pauseMs) {
    const [row] = await database.read(doing, 'select pg_xact_status($1::xid8)', [transactionId])
    if (!isEnding || row?.[0] !== 'in progress' || waitedMs >= longestEndMs) return row?.[0]
    await sleep(clock, pauseMs)
  }
}
