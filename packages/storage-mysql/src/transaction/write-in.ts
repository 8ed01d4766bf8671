import { awaitingReplica } from '../database/await-replica.ts'
import type { Context } from '../database/context.ts'
import { rowsOf, type Read, type Run } from '../sql/rows.ts'
import type { JoinedTransaction } from './joined-transaction.ts'
import type { Transactions } from './transactions.ts'

/** The transaction in which a call writes: that of the application, or one of the store. */
export interface Writer {
  /** It must not read a table without locking it; see `own-rows.ts`. */
  readonly run: Run
  /** Reads what is committed now. In a transaction of the store, it also sees the writes of that transaction. */
  readonly latest: Read
  /** Reads what is committed, and what any open transaction has written. */
  readonly uncommitted: Read
  /** Present in a transaction of the application. */
  readonly joined: JoinedTransaction | undefined
  /** Calls `then` when the transaction may have committed. */
  readonly afterCommit: (then: () => void) => void
}

/** Dependencies of {@link writeIn}. */
export interface WriteParts<TTransaction> {
  readonly context: Context
  readonly transactions: Transactions<TTransaction>
  /** Completes the words "Could not". */
  readonly doing: string
}

/**
 * Performs a call in the application's transaction, or else in one of the store. It binds to the application's transaction
 * at once, and performs the call when `pending` has resolved. A transaction of the store may be tried several times.
 *
 * The commit of either transaction waits for the replica, even if the call is a repeat that changes nothing.
 */
export async function writeIn<TTransaction, TCall, TResult>(
  { context, transactions, doing }: WriteParts<TTransaction>,
  transaction: TTransaction | undefined,
  pending: TCall | Promise<TCall>,
  perform: (writer: Writer, call: TCall) => Promise<TResult>,
): Promise<TResult> {
  const { database, probes } = context
  const ready = Promise.all([pending, context.ready()]).then(([call]) => call)
  const uncommitted: Read = (sql) => probes.readUncommitted(doing, sql)
  if (transaction !== undefined) {
    const latest: Read = (sql) => database.read(doing, sql)
    const write = ready.then((call) => ({
      isSingle: false,
      async perform(run: Run, joined: JoinedTransaction) {
        const afterCommit = (then: () => void): void => {
          void joined.outcome.then((outcome) => {
            if (outcome !== 'rolledBack') then()
          })
        }
        const writer = { run, latest, uncommitted, joined, afterCommit }
        const answer = await perform(writer, call)
        for (const sql of awaitingReplica(context.t)) await run(sql)
        return answer
      },
    }))
    return transactions.join(doing, transaction, write)
  }
  const call = await ready
  const after = new Set<() => void>()
  const result = await database.transaction(doing, async ({ run, defer }) => {
    after.clear()
    const afterCommit = (then: () => void): void => void after.add(then)
    const writer = { run, latest: rowsOf(run), uncommitted, joined: undefined, afterCommit }
    const answer = await perform(writer, call)
    awaitingReplica(context.t).forEach(defer)
    return answer
  })
  for (const then of after) then()
  return result
}
