/*
 * Ends the transactions that a frozen or unreachable process keeps open after it has lost its leases. Such a transaction
 * can no longer commit, but its locks would hold up the retry of its message.
 *
 * The transaction of a handler or step marks its connection with a named lock, whose name identifies the lease. Any other
 * session can ask who holds that lock, without a privilege. A handler's mark stays until its connection gets the next one,
 * which saves a statement: that lease ends with the transaction, and nobody looks for the marks of a lease that has ended.
 */
import { systemClock } from '@litebus/core'
import { createLogThrottle, type Lease } from '@litebus/core/adapter'
import type { Context } from '../database/context.ts'
import { seqOf } from '../database/queue-row.ts'
import { errnoOf } from '../errors/server-errors.ts'
import { Line } from '../schema/tables.ts'
import { isSessionDead, type OwnerSession } from '../signal/owner-session.ts'
import { isAmong, literal, nameOf, now } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, text, type Run } from '../sql/rows.ts'
import type { JoinedTransaction, JoinedGate } from '../transaction/joined-transaction.ts'
import type { Transactions } from '../transaction/transactions.ts'

/** A lease can have several transactions, as for steps that run in parallel. They take these numbers in turn. */
const slots = [0, 1, 2, 3, 4, 5, 6, 7]
const transactionCounts = new WeakMap<Lease, number>()

/** The mark that each connection has. */
const marks = new WeakMap<JoinedGate, string>()

/** The error for a `KILL` of another user's session. */
const killDenied = 1095

/** The name of a mark. `seq` and `generation` are expressions in SQL. */
function markOf({ queue }: Tables, seq: string, generation: string, slot: number): string {
  return `CONCAT_WS(':', 'litebus:lease:${nameOf(queue).slice(0, 12)}', ${seq}, ${generation}, ${literal(slot)})`
}

/** Marks a transaction that is lent to the work of a lease. `unmark` is the statement that removes the mark. */
export function markTransaction<TTransaction>(
  { t }: Context,
  transactions: Transactions<TTransaction>,
  handle: TTransaction,
  lease: Lease,
): Promise<{ readonly joined: JoinedTransaction; readonly unmark: string }> {
  const count = transactionCounts.get(lease) ?? 0
  transactionCounts.set(lease, count + 1)
  const mark = markOf(t, literal(seqOf(lease)), literal(Number(lease.generation)), count % slots.length)
  return transactions.join('begin a transaction', handle, {
    isSingle: true,
    async perform(run, joined) {
      const { gate } = joined
      const earlier = marks.get(gate)
      marks.set(gate, mark)
      await run(`DO ${earlier === undefined ? '' : `RELEASE_LOCK(${earlier}), `}GET_LOCK(${mark}, 0)`)
      return { joined, unmark: `DO RELEASE_LOCK(${mark})` }
    },
  })
}

/** Returns the function that ends the marked transactions of all lost leases of other processes. It never rejects. */
export function createAbandonedSearch(
  { t, database, kill, logger }: Context,
  sessions: OwnerSession,
): () => Promise<void> {
  const throttle = createLogThrottle(systemClock, 600_000)
  const holders = slots.map((slot) => `IS_USED_LOCK(${markOf(t, 'q.seq', 'q.generation', slot)})`)

  async function end(run: Run, connectionId: number): Promise<void> {
    try {
      if (await kill(run, connectionId))
        logger.warn('a transaction of another instance was ended, because it has outlived its lease', {
          connectionId,
        })
    } catch (error) {
      if (errnoOf(error) !== killDenied) throw error
      if (throttle() > 0)
        logger.warn(
          'the transactions of a frozen instance may keep their locks, since this login cannot end them: let all instances use one login',
          { connectionId },
        )
    }
  }

  async function search(): Promise<void> {
    const { id } = await sessions.current()
    // All statements use one connection, since a number from before a restart of the server would name another session.
    await database.session('end transactions without a lease', async (run) => {
      const { rows } = await run(`SELECT CONCAT_WS(',', ${holders.join()}) AS ids
        FROM ${t.queue} q FORCE INDEX (line) LEFT JOIN ${t.side} side USING (seq)
        WHERE line = ${literal(Line.leased)} AND NOT q.session <=> ${literal(id)}
          AND (GREATEST(place, COALESCE(renewed_until, 0)) <= ${now} OR q.session IS NOT NULL AND ${isSessionDead(t, 'q.session')})
        HAVING ids <> '' LIMIT 1000`)
      const found = rows.flatMap(({ ids }) => text(ids).split(',').map(Number))
      if (found.length === 0) return
      // A session that was active within the last second has a client, which ends the transaction itself. Ending a commit
      // that waits for a semi-synchronous replica would make rows visible that a failover can lose.
      const spared = await run(`SELECT id AS id FROM information_schema.processlist
        WHERE ${isAmong('id', found, literal)} AND (time < 2 OR UPPER(info) LIKE 'COMMIT%')`)
      for (const connectionId of found)
        if (!spared.rows.some((row) => integer(row.id) === connectionId)) await end(run, connectionId)
    })
  }

  // The caller's own statements report an outage.
  return () => search().catch(() => undefined)
}
