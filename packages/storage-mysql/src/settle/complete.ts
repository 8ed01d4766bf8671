/*
 * Completes messages in a transaction of the application. It writes one UPDATE of their own rows there, which moves them
 * to the line `ended`. The next lease call runs their rules, and wakes their successors. A processor makes no such call after
 * a success, so the store wakes it: at once if another row may be waiting, and otherwise soon, so that one call serves many rows.
 */
import { systemClock } from '@litebus/core'
import { withTimeoutOr, type Lease, type MessageLeaser, type OpenCompletion } from '@litebus/core/adapter'
import {
  reportTo,
  type CausedMessage,
  completingOne,
  withCompletions,
  type CompletedLease,
} from '@litebus/core/internal'
import { assertFits, assertWritable, writeBatch } from '../append/write-batch.ts'
import { withFreeIds } from '../jobs/caused-messages.ts'
import { readerOf, type Context } from '../database/context.ts'
import { factsOf } from '../database/lease-facts.ts'
import { endingOf, seqOf } from '../database/queue-row.ts'
import { markTransaction } from '../lease/abandoned.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, bySize, isAmong, literal, now } from '../sql/literals.ts'
import type { Run } from '../sql/rows.ts'
import type { JoinedTransaction } from '../transaction/joined-transaction.ts'
import type { Transactions } from '../transaction/transactions.ts'
import { emptyUpdate } from '../transaction/writable.ts'

export type Completing<TTransaction> = Required<
  Pick<MessageLeaser<TTransaction>, 'completeInTransaction' | 'completeBatchInTransaction' | 'completeIn'>
>

/** How long `outcome` waits for a transaction that its owner has not ended. */
const longestEndMs = 5000

/** A report has to precede whatever is sent after the commit, so it cannot wait for a later transaction. */
function reportsOf(lease: CompletedLease): CausedMessage[] {
  const { result = '', resultVersion, movedTo } = lease
  const report = factsOf(lease)?.report
  return report === undefined || movedTo !== undefined ? [] : [reportTo(...report, { result, resultVersion })]
}

export function createCompleting<TTransaction>(
  context: Context,
  transactions: Transactions<TTransaction>,
): Completing<TTransaction> {
  const { axis, t, database } = context
  const doing = `complete a message of the ${axis}`
  const probe = emptyUpdate(t.queue, 'attempts')

  /** Returns false if a lease is lost. The caller then has to roll back, unless there was only one. */
  async function markEnded(run: Run, leases: readonly CompletedLease[]): Promise<boolean> {
    const { packetBytes } = await context.ready()
    const reports = new Map(leases.map((lease) => [lease, reportsOf(lease)]))
    const ending = (lease: CompletedLease): string =>
      literal(endingOf({ ...lease, isReported: reports.get(lease)?.length === 1 || undefined }))
    for (const some of bySize(leases, ({ result = '' }) => 512 + 2 * result.length, 256 * 1024)) {
      const each = (valueOf: (lease: CompletedLease) => string): string =>
        `CASE seq ${some.map((lease) => `WHEN ${literal(seqOf(lease))} THEN ${valueOf(lease)}`).join(' ')} END`
      const update = `UPDATE ${t.queue} FORCE INDEX (PRIMARY)
        SET state = ${literal(State.done)}, line = ${literal(Line.ended)}, owner = NULL, ended_at = ${now},
          ending = ${each(ending)}, run_ms = ${each(({ runMs }) => literal(runMs))},
          wait_ms = GREATEST(0, (ended_at - due_at) DIV 1000 - run_ms)
        WHERE ${isAmong('seq', some.map(seqOf), literal)} AND owner = ${each(({ owner }) => literal(owner))}
          AND generation = ${each(({ generation }) => literal(Number(generation)))} AND id = ${each(({ id }) => binary(id))}`
      assertFits('the result of a job', update, packetBytes)
      if ((await run(update)).affected < some.length) return false
    }
    const messages = await withFreeIds(readerOf(context, doing), t.message, [...reports.values()].flat())
    assertWritable(messages, packetBytes)
    await writeBatch({ t, run, packetBytes }, messages)
    return true
  }

  function wakeAfter(leases: readonly Lease[]): void {
    for (const facts of leases.map(factsOf)) {
      if (facts?.isWatched === false) continue
      if (facts?.isAwaited === false) context.wakeSoon(facts.group)
      else context.wake(facts?.group)
    }
  }

  function completionOf(lease: Lease, joined: JoinedTransaction): OpenCompletion {
    const { partialRollbacks } = joined
    void joined.outcome.then(() => {
      wakeAfter([lease])
    })
    return {
      async outcome() {
        const outcome = await withTimeoutOr(
          joined.outcome,
          { clock: systemClock, limitMs: longestEndMs },
          'unknown',
        )
        if (outcome !== 'committed' || joined.partialRollbacks === partialRollbacks) return outcome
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

  const completeBatch: Completing<TTransaction>['completeBatchInTransaction'] = async (
    leases,
    work,
    { signal } = {},
  ) => {
    let completed: readonly CompletedLease[] = leases
    const result = await transactions.completeWith(
      async (handle) => {
        const marked = leases[0] && (await markTransaction(context, transactions, handle, leases[0]))
        // A handler may have ended the transaction, or caught a deadlock. The next message must not be blamed for that.
        const beforeNext = (): Promise<void> =>
          transactions
            .join(doing, handle, { isSingle: true, perform: () => Promise.resolve() })
            .catch((error: unknown) => {
              throw marked?.joined.failure ?? error
            })
        completed = withCompletions(leases, (await work(handle, beforeNext)) ?? undefined)
      },
      { doing, probe, owner: leases[0]?.owner, signal, complete: (run) => markEnded(run, completed) },
    )
    if (result === 'applied') wakeAfter(leases)
    return result
  }
  return {
    completeInTransaction: completingOne(completeBatch),
    completeBatchInTransaction: completeBatch,
    completeIn: (lease, transaction, completion) =>
      transactions.join(doing, transaction, {
        isSingle: factsOf(lease)?.report === undefined,
        perform: async (run, joined) =>
          (await markEnded(run, [{ ...lease, ...completion }])) ? completionOf(lease, joined) : undefined,
      }),
  }
}
