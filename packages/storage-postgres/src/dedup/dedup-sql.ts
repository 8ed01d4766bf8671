import type { Names } from '../sql/names.ts'
import { olderThan } from '../sql/time-sql.ts'

/**
 * Claims a key by inserting a row or taking over an expired lease. A row locked by a completing transaction is skipped,
 * not waited for. Returns state and generation, or no row if a concurrent claim commits first. Fails once the caller
 * has timed out, since the claim would have no holder.
 */
export function claimSql(names: Names, isAwaited: string): string {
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
select 'claimed', t.generation::text from taken t where ${isAwaited}
union all select 'claimed', m.generation::text from made m where ${isAwaited}
union all select case when d.ended_at is null then 'inProgress' else 'completed' end, d.generation::text
  from ${names.dedup} d where d.key = $1::text and not exists (select from taken) and not exists (select from made)`
}

/** Marks a claim as completed; idempotent. */
export function completeSql(names: Names): string {
  return `update ${names.dedup} d set expires_at = null, ended_at = coalesce(d.ended_at, clock_timestamp())
  where d.key = $1::text and d.generation = $2::bigint returning 1::text`
}

/**
 * Completes a claim in a transaction that may have ended. Returns `*` if recorded and `-` if the claim was lost.
 * Returns null and writes nothing if `condition`, which identifies the transaction, is false.
 */
export function completeWithinSql(names: Names, condition: string, furtherColumns = ''): string {
  return `with c as (
  update ${names.dedup} d set expires_at = null, ended_at = coalesce(d.ended_at, clock_timestamp())
  where d.key = $1::text and d.generation = $2::bigint and ${condition} returning 1
) select case when ${condition} then case when exists (select from c) then '*' else '-' end end${furtherColumns}`
}

/** Releases a claim that was not completed. */
export function releaseSql(names: Names): string {
  return `delete from ${names.dedup} d where d.key = $1::text and d.generation = $2::bigint and d.ended_at is null`
}

/** Deletes keys past their retention, oldest first; locked rows are skipped. */
export function retentionSql(names: Names): string {
  return `with f as (
  delete from ${names.dedup} d where d.key = any (array(
    select o.key from ${names.dedup} o
    where ${olderThan('coalesce(o.ended_at, o.expires_at)', '$1')}
    order by coalesce(o.ended_at, o.expires_at) limit $2::bigint for update skip locked))
  returning 1
) select count(*)::text from f`
}
