import type { DedupClaim, DedupStore, SettleResult } from '@litebus/core/adapter'
import { assertDedupClaim, resolveDedupRetention } from '@litebus/core/internal'
import { awaitStandby, standbyColumn } from '../sql/await-standby.ts'
import type { Database } from '../database/database.ts'
import type { SchemaCheck } from '../schema/schema-check.ts'
import type { Names } from '../sql/names.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import type { Run } from '../sql/statement.ts'
import { olderThan } from '../sql/time-sql.ts'
import { HeldTransactionEnded, type GuardedText } from '../transaction/callers-transaction.ts'
import { completeWith, failUnlessApplied } from '../transaction/complete-with.ts'
import type { LateCalls } from '../transaction/late-calls.ts'
import { isMarked } from '../transaction/opening.ts'

/** Dependencies of the dedup store. */
interface DedupParts extends SchemaCheck {
  readonly database: Database
  /** The same database with a longer statement timeout, for operator tasks. */
  readonly maintenance: Database
  readonly names: Names
  readonly lateCalls: LateCalls
}

/** Builds the dedup store. Each operation is one statement, and uses the database's clock. */
export function createDedupStore(parts: DedupParts): DedupStore<PostgresTransaction> {
  const { database, maintenance, names } = parts
  const readSchema: Run = (text, values) => database.read('read the schema', text, values)
  const ready = (): Promise<void> => parts.ready(readSchema)
  const sql = {
    claim: claimSql(names, database.isAwaited),
    complete: completeSql(names),
    completeOrFail: `${withCompleted(names, isMarked)}
      select ${failUnlessApplied(`coalesce((select 'applied' from c), 'lost')`)}, ${database.endsWhenIdle}`,
    release: releaseSql(names),
    retention: retentionSql(names),
  }
  const completeWithin: GuardedText = (condition, columns) => completeWithinSql(names, condition, columns)
  const completing = 'complete a key'
  return {
    async claim(key, leaseMs) {
      assertDedupClaim(key, leaseMs)
      await ready()
      const run: Run = (text, values) => database.run('claim a key', text, values)
      const [row] = await run(sql.claim, [key, leaseMs])
      // The consumer acks a delivery whose key is completed.
      if (row?.[0] === 'completed') await awaitStandby(run, row[2])
      return { state: stateOf(row?.[0]), generation: row?.[1] ?? '0' }
    },
    async complete(key, generation, { transaction } = {}) {
      const values = [key, generation]
      const alone = async (): Promise<SettleResult> => {
        await ready()
        return (await database.run(completing, sql.complete, values)).length > 0 ? 'applied' : 'leaseLost'
      }
      if (transaction === undefined) return alone()
      const held = parts.lateCalls.hold(transaction, { doing: completing, atOnce: parts.isReady() })
      try {
        if (!parts.isReady()) await parts.ready(held.run)
        const answer = await held.write(completeWithin, values)
        return answer === '*' ? 'applied' : 'leaseLost'
      } catch (error) {
        if (!(error instanceof HeldTransactionEnded)) throw error
        return await parts.lateCalls.finish(error, {
          doing: completing,
          again: alone,
          subject: { place: 'dedup' },
        })
      } finally {
        held.release()
      }
    },
    async completeInTransaction({ key, generation }, work, { signal } = {}) {
      await ready()
      return completeWith(database, {
        doing: completing,
        signal,
        async work(transaction) {
          await work(transaction)
          return [{ text: sql.completeOrFail, values: [key, generation] }]
        },
      })
    },
    async release(key, generation) {
      await ready()
      await database.run('release a key', sql.release, [key, generation])
    },
    async runRetention(request) {
      const { dedupRetentionMs, limit } = resolveDedupRetention(request)
      await ready()
      const rows = await maintenance.run('run retention of keys', sql.retention, [dedupRetentionMs, limit])
      return Number(rows[0]?.[0] ?? 0)
    },
    probe: () => parts.check(readSchema),
  }
}

/** Without a row, another claim has committed since the statement began: the next one will see it. */
function stateOf(text: string | null | undefined): DedupClaim['state'] {
  return text === 'claimed' || text === 'completed' ? text : 'inProgress'
}

/**
 * Claims a key by inserting a row or taking over an expired lease. A row locked by a completing transaction is skipped,
 * not waited for. Returns state and generation, or no row if a concurrent claim commits first. Fails once the caller
 * has timed out, since the claim would have no holder.
 */
function claimSql(names: Names, isAwaited: string): string {
  const expiry = `clock_timestamp() + $2::float8 * interval '1 millisecond'`
  const generation = `nextval('${names.dedupGeneration.replaceAll("'", "''")}'::regclass)`
  return `with taken as (
  update ${names.dedup} d set generation = ${generation}, expires_at = ${expiry}
  where d.key = any (array(select f.key from ${names.dedup} f
    where f.key = $1::text and f.expires_at <= clock_timestamp() for update skip locked))
  returning d.generation
), made as (
  insert into ${names.dedup} (key, generation, expires_at)
  select $1::text, ${generation}, ${expiry} where not exists (select from ${names.dedup} f where f.key = $1::text)
  on conflict (key) do nothing
  returning generation
)
select 'claimed', t.generation::text, null from taken t where ${isAwaited}
union all select 'claimed', m.generation::text, null from made m where ${isAwaited}
union all select case when d.ended_at is null then 'inProgress' else 'completed' end, d.generation::text, ${standbyColumn}
  from ${names.dedup} d where d.key = $1::text and not exists (select from taken) and not exists (select from made)`
}

/** Marks a claim as completed; idempotent. */
function completeSql(names: Names): string {
  return `update ${names.dedup} d set expires_at = null, ended_at = coalesce(d.ended_at, clock_timestamp())
  where d.key = $1::text and d.generation = $2::bigint returning 1::text`
}

/**
 * Completes a claim in a transaction that may have ended. Returns `*` if recorded and `-` if the claim was lost.
 * Returns null and writes nothing if `condition`, which identifies the transaction, is false.
 */
function completeWithinSql(names: Names, condition: string, furtherColumns: string): string {
  return `${withCompleted(names, condition)}
  select case when ${condition} then case when exists (select from c) then '*' else '-' end end${furtherColumns}`
}

/** A `with` clause that completes a claim if `condition` is true. Its query `c` then has a row, unless the claim was lost. */
function withCompleted(names: Names, condition: string): string {
  return `with c as (
  update ${names.dedup} d set expires_at = null, ended_at = coalesce(d.ended_at, clock_timestamp())
  where d.key = $1::text and d.generation = $2::bigint and ${condition} returning 1
)`
}

/** Releases a claim that was not completed. */
function releaseSql(names: Names): string {
  return `delete from ${names.dedup} d where d.key = $1::text and d.generation = $2::bigint and d.ended_at is null`
}

/** Deletes keys past their retention, oldest first; locked rows are skipped. */
function retentionSql(names: Names): string {
  return `with f as (
  delete from ${names.dedup} d where d.key = any (array(
    select o.key from ${names.dedup} o
    where ${olderThan('coalesce(o.ended_at, o.expires_at)', '$1')}
    order by coalesce(o.ended_at, o.expires_at) limit $2::bigint for update skip locked))
  returning 1
) select count(*)::text from f`
}
