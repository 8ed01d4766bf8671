/* Completes a message in a transaction that the application has begun. For one of the store, see `complete-in-transaction.ts`. */
import type { Clock } from '@litebus/core'
import type { Lease, OpenCompletion, Completion } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { PartitionBinding } from '../partition/binding.ts'
import type { SchemaCheck } from '../schema/schema-check.ts'
import type { AxisNames } from '../sql/names.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import { HeldTransactionEnded, type GuardedText } from '../transaction/callers-transaction.ts'
import { outcomeOfTransaction, type LateCalls } from '../transaction/late-calls.ts'
import { settle } from './settle.ts'

/** Dependencies of {@link completeIn}. */
interface CompletionParts extends SchemaCheck {
  readonly database: Database
  readonly axis: AxisNames
  readonly clock: Clock
  readonly lateCalls: LateCalls
  readonly binding: PartitionBinding
}

const doing = 'complete a message'

/**
 * Completes a message in a transaction of the application, which commits or rolls back both; undefined where its lease
 * is lost.
 */
export async function completeIn(
  { database, axis, clock, ready, isReady, lateCalls, binding }: CompletionParts,
  lease: Lease,
  transaction: PostgresTransaction,
  given: Completion = {},
): Promise<OpenCompletion | undefined> {
  const held = lateCalls.hold(transaction, { doing, atOnce: isReady() })
  try {
    if (!isReady()) await ready(held.run)
    const values = [
      lease.sequence,
      lease.generation,
      lease.owner,
      given.result ?? null,
      given.movedTo ?? null,
      given.resultVersion?.toString() ?? null,
      given.runMs?.toString() ?? null,
    ]
    const transactionId = await held.write(...binding.guard([completion(axis), values], [], 'callers'))
    if (transactionId === '') return undefined
    return {
      async outcome() {
        const named = { transactionId, isEnding: true, doing }
        const status = await outcomeOfTransaction({ database, clock }, named)
        if (status !== 'committed') return status === 'aborted' ? 'rolledBack' : 'unknown'
        // If the message still has the same lease, the completion was in a savepoint that was rolled back.
        const [row] = await database.read(
          doing,
          `select exists (select from ${axis.queue} where seq = $1::bigint and generation = $2::bigint)::text`,
          [lease.sequence, lease.generation],
        )
        return row?.[0] === 'true' ? 'rolledBack' : 'committed'
      },
    }
  } catch (error) {
    if (!(error instanceof HeldTransactionEnded)) throw error
    return await lateCalls.finish(error, {
      doing,
      subject: { messageId: lease.id, place: axis.axis },
      isCompletion: true,
      // The effects of the handler are committed: another attempt would repeat them.
      async again(): Promise<OpenCompletion | undefined> {
        const [result] = await settle(database, axis, [{ kind: 'succeeded', lease, completion: given }])
        return result === 'applied' ? { outcome: () => Promise.resolve('committed') } : undefined
      },
    })
  } finally {
    held.release()
  }
}

/**
 * Returns the transaction id, or empty text if the lease is lost. The function `settle_succeeded` is not used: it
 * requires READ COMMITTED, and here the application chooses the isolation level.
 */
function completion({ queue, done }: AxisNames): GuardedText {
  return (condition, furtherColumns) => `with q as (
      delete from ${queue} q
      where q.seq = $1::bigint and q.generation = $2::bigint and q.owner = $3::text and ${condition} returning q.seq, q.due_at, q.attempts, q.failures
    ), d as (
      insert into ${done} (seq, ended_at, result, moved_to, result_version, due_at, attempts, run_ms, failures)
      select q.seq, clock_timestamp(), $4::text, $5::text::uuid, $6::text::integer, q.due_at, q.attempts, $7::text::integer, q.failures from q
    ) select case when ${condition} then coalesce((select pg_current_xact_id()::text from q), '') end${furtherColumns}`
}
