/* Deduplication for consumers without an inbox. A key keeps its row when it is released, so that no generation repeats. */
import type { DedupClaim, DedupStore } from '@litebus/core/adapter'
import { assertDedupClaim, resolveDedupRetention } from '@litebus/core/internal'
import { deleteNamed } from '../admin/forget.ts'
import { awaitingReplica } from '../database/await-replica.ts'
import type { Context } from '../database/context.ts'
import type { OwnTransaction } from '../database/database.ts'
import { ifBusy } from '../errors/server-errors.ts'
import { binary, literal, micros, nameOf, now } from '../sql/literals.ts'
import { integer, text, type Row, type Run } from '../sql/rows.ts'
import type { Transactions } from '../transaction/transactions.ts'
import { emptyUpdate } from '../transaction/writable.ts'

const [held, completed, released] = [0, 1, 2]

export function createDedupStore<TTransaction>(
  { t, database, maintenance, ready }: Context,
  transactions: Transactions<TTransaction>,
  probe: () => Promise<void>,
): DedupStore<TTransaction> {
  const isKey = (key: string): string => `name = ${binary(nameOf(key))}`
  const isClaim = (key: string, generation: string): string =>
    `${isKey(key)} AND generation = ${literal(Number(generation))}`
  const select = (key: string): string =>
    `SELECT generation, state, at > ${now} AS is_running FROM ${t.dedup} WHERE ${isKey(key)}`

  /** The answer for a key that is not free. */
  function takenAs(row: Row | undefined): DedupClaim | undefined {
    const generation = text(row?.generation)
    if (row === undefined) return undefined
    if (integer(row.state) === completed) return { state: 'completed', generation }
    return integer(row.state) === held && integer(row.is_running) === 1
      ? { state: 'inProgress', generation }
      : undefined
  }

  async function take(run: Run, key: string, leaseMs: number): Promise<DedupClaim> {
    // The time keeps a generation from repeating after retention has deleted the row.
    const first = `INSERT IGNORE INTO ${t.dedup} VALUES (${binary(nameOf(key))}, ${now}, ${literal(released)}, ${now})`
    const lock = async (): Promise<Row | undefined> => (await run(`${select(key)} FOR UPDATE NOWAIT`)).rows[0]
    const row = (await lock()) ?? (await run(first).then(lock))
    const taken = takenAs(row)
    if (taken !== undefined) return taken
    const generation = integer(row?.generation) + 1
    await run(`UPDATE ${t.dedup} SET generation = ${literal(generation)}, state = ${literal(held)},
      at = ${now} + ${literal(micros(leaseMs))} WHERE ${isKey(key)}`)
    return { state: 'claimed', generation: String(generation) }
  }

  /** It always changes `at`, since a session may not count a row that stays equal. */
  async function complete(run: Run, key: string, generation: string): Promise<boolean> {
    const { affected } = await run(`UPDATE ${t.dedup} FORCE INDEX (PRIMARY)
      SET at = IF(state = ${literal(completed)}, at + 1, ${now}), state = ${literal(completed)}
      WHERE ${isClaim(key, generation)} AND state <> ${literal(released)}`)
    return affected > 0
  }

  const completing = 'complete a key'
  return {
    probe,
    async claim(key, leaseMs) {
      assertDedupClaim(key, leaseMs)
      await ready()
      const doing = 'claim a key'
      const [row] = await database.read(doing, select(key))
      // A row that is locked is being claimed or completed by somebody else.
      const locked: DedupClaim = { state: 'inProgress', generation: String(integer(row?.generation)) }
      const taken = takenAs(row)
      if (taken?.state === 'inProgress') return taken
      const claimIn = async ({ run, defer }: OwnTransaction): Promise<DedupClaim> => {
        const claim = taken ?? (await take(run, key, leaseMs))
        // The consumer acknowledges the delivery of a completed key.
        if (claim.state === 'completed') awaitingReplica(t).forEach(defer)
        return claim
      }
      return database.transaction(doing, claimIn, { isSingle: true }).catch(ifBusy(locked))
    },
    async complete(key, generation, { transaction } = {}) {
      const perform = (run: Run): Promise<boolean> => complete(run, key, generation)
      const isApplied = await (transaction === undefined
        ? database.transaction(completing, ({ run }) => perform(run))
        : transactions.join(completing, transaction, { isSingle: true, perform }))
      return isApplied ? 'applied' : 'leaseLost'
    },
    completeInTransaction: ({ key, generation }, work, { signal } = {}) =>
      transactions.completeWith(work, {
        doing: completing,
        probe: emptyUpdate(t.dedup, 'state'),
        signal,
        complete: (run) => complete(run, key, generation),
      }),
    async release(key, generation) {
      await database.write(
        'release a key',
        `UPDATE ${t.dedup} SET state = ${literal(released)}, at = ${now} WHERE ${isClaim(key, generation)} AND state = ${literal(held)}`,
      )
    },
    async runRetention(request) {
      const { dedupRetentionMs, limit } = resolveDedupRetention(request)
      await ready()
      return deleteNamed(maintenance, t.dedup, `at <= ${now} - ${literal(micros(dedupRetentionMs))}`, limit)
    },
  }
}
