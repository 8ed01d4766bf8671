import { literal, type AxisNames } from '../names.ts'

/**
 * Locks keep two open transactions from writing one identity: the second would wait for the first inside the caller's
 * transaction. They are made here, since a hash costs the server a tenth of what it costs its clients.
 */
export function idLock({ lockSeed }: AxisNames, id: string): string {
  return `uuid_hash_extended(${id}, ${literal(lockSeed)}::bigint)`
}

/** The lock of an idempotency key. */
export function keyLock({ lockSeed }: AxisNames, tenant: string, key: string): string {
  return `hashtextextended(${key}, hashtextextended(${tenant}, ${literal(lockSeed)}::bigint))`
}

/** The lock by which producers of one ordering key take turns. */
export function turnOf({ lockSeed }: AxisNames, lane: string): string {
  return `hashtextextended('t' || ${lane}, ${literal(lockSeed)}::bigint)`
}

/**
 * The lock that large batches share while they are open. They would crowd the lock table of the server with their
 * identities, so others only learn that there is one, and write with care then.
 */
export function largeBatchLock({ lockSeed }: AxisNames): string {
  return `${literal(lockSeed)}::bigint`
}

/** Whether another session holds a lock. It is given back within the expression, where nothing can come in between. */
export function isHeld(lock: string): string {
  return `(case when pg_try_advisory_lock(${lock}) then not pg_advisory_unlock(${lock}) else true end)`
}

/** Maximum identities that a transaction locks individually; the server's lock table has 6400 slots by default. */
const lockLimit = 5000

/** Adds to the number of identities that the transaction has written, and tells whether it is over the limit. */
export function exceedsLockLimit(count: string): string {
  return `set_config('litebus.identities',
    (coalesce(nullif(current_setting('litebus.identities', true), ''), '0')::bigint + ${count})::text, true)::bigint > ${String(lockLimit)}`
}
