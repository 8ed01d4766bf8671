/*
 * Completes messages in a transaction of the application. All that it writes there is one UPDATE of their own rows, which
 * moves them to the line `ended`. The next lease call wakes their successors. Nothing else changes a leased queue row, so
 * the UPDATE succeeds however old the snapshot of the transaction is.
 */
import { systemClock } from '@litebus/core'
import { withTimeoutOr, type Lease, type MessageLeaser, type OpenCompletion } from '@litebus/core/adapter'
import type { Context } from '../database/context.ts'
import { endingOf, seqOf } from '../database/queue-row.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, inChunks, isAmong, literal, now } from '../sql/literals.ts'
import type { Run } from '../sql/rows.ts'
import type { Claim } from '../transaction/claim.ts'
import type { Transactions } from '../transaction/transactions.ts'

export type Completing<TTransaction> = Required<
  Pick<MessageLeaser<TTransaction>, 'completeInTransaction' | 'completeBatchInTransaction' | 'completeIn'>
>

/** How long `outcome` waits for a transaction that its owner has not ended. */
const longestEndMs = 5000

export function createCompleting<TTransaction>(
  context: Context,
  transactions: Transactions<TTransaction>,
): Completing<TTransaction> {
  const { axis, t, database } = context
  const doing = `complete a message of the ${axis}`

  /** Returns false if a lease is lost. The caller then has to roll back, unless there was only one. */
  async function markEnded(run: Run, leases: readonly Lease[]): Promise<boolean> {
    for (const some of inChunks(leases)) {
      const each = (valueOf: (lease: Lease) => string): string =>
        `CASE seq ${some.map((lease) => `WHEN ${literal(seqOf(lease))} THEN ${valueOf(lease)}`).join(' ')} END`
      const { affected } = await run(`UPDATE ${t.queue} FORCE INDEX (PRIMARY)
        SET state = ${literal(State.done)}, line = ${literal(Line.ended)}, owner = NULL, ended_at = ${now},
          ending = ${each((lease) => literal(endingOf(lease)))}
        WHERE ${isAmong('seq', some.map(seqOf), literal)} AND owner = ${each(({ owner }) => literal(owner))}
          AND generation = ${each(({ generation }) => literal(Number(generation)))} AND id = ${each(({ id }) => binary(id))}`)
      if (affected < some.length) return false
    }
    return true
  }

  function completionOf(lease: Lease, claim: Claim): OpenCompletion {
    const { partialRollbacks } = claim
    return {
      async outcome() {
        const outcome = await withTimeoutOr(
          claim.outcome,
          { clock: systemClock, limitMs: longestEndMs },
          'unknown',
        )
        if (outcome !== 'committed' || claim.partialRollbacks === partialRollbacks) return outcome
        // A rollback to a savepoint may have undone the completion.
        const rows = await database.read(
          doing,
          `SELECT 1 FROM ${t.queue} WHERE seq = ${literal(seqOf(lease))} AND state = ${literal(State.done)}
            AND generation = ${literal(Number(lease.generation))}`,
        )
        return rows.length > 0 ? 'committed' : 'rolledBack'
      },
    }
  }

  const completeBatch: Completing<TTransaction>['completeBatchInTransaction'] = (
    leases,
    work,
    { signal } = {},
  ) =>
    transactions.completeWith((handle) => work(handle), {
      doing,
      signal,
      complete: (run) => markEnded(run, leases),
    })
  return {
    completeInTransaction: (lease, work, options) => completeBatch([lease], work, options),
    completeBatchInTransaction: completeBatch,
    completeIn: (lease, transaction) =>
      transactions.join(doing, transaction, {
        isSingle: true,
        perform: async (run, claim) =>
          (await markEnded(run, [lease])) ? completionOf(lease, claim) : undefined,
      }),
  }
}
