import { literal, type AxisNames } from '../../sql/names.ts'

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
 * identities, so others only learn that there is one, and write with care then:
 * they use a savepoint, and wait at most 100 ms, which is below the deadlock timeout.
 */
export function largeBatchLock({ lockSeed }: AxisNames): string {
  return `${literal(lockSeed)}::bigint`
}

/** Whether another session holds a lock. It is given back within the expression, where nothing can come in between. */
export function isHeld(lock: string): string {
  return `(case when pg_try_advisory_lock(${lock}) then not pg_advisory_unlock(${lock}) else true end)`
}

/** The identities that any transaction may lock: half of its share of a default server's lock table. */
const withoutPermit = '32'

/** The identities that a transaction may lock with a permit. The permits cover the other half: eight on a default server. */
export const maxIdentityLocks = 400

/** The class of the advisory locks that are the permits, for all installations in a database. */
const permitLockClass = '1818391920'

/**
 * Statements that add to the identities that the transaction has written, and run `otherwise` if it may not lock that many
 * individually. The lock table is shared by all sessions, so a limit per transaction alone would not protect it.
 */
export function countIdentities(count: string, otherwise: string): string {
  const withPermit = String(maxIdentityLocks)
  return `declare
      v_before bigint := coalesce(nullif(current_setting('litebus.identities', true), ''), '0');
      v_identities bigint := v_before + ${count};
    begin
      if v_before <= ${withoutPermit} and v_identities between ${withoutPermit} + 1 and ${withPermit} then
        perform from generate_series(1, current_setting('max_locks_per_transaction')::integer
            * current_setting('max_connections')::integer / 2 / ${withPermit}) permit
        where pg_try_advisory_xact_lock(${permitLockClass}, permit) limit 1;
        if not found then v_identities := ${withPermit} + 1; end if;
      end if;
      if set_config('litebus.identities', v_identities::text, true)::bigint > ${withPermit} then
        ${otherwise}
      end if;
    end;`
}
