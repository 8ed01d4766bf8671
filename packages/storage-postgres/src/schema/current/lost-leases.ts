import type { AxisNames, Names } from '../names.ts'
import { failureRecord, withFailure } from './function-parts.ts'

/**
 * The dead owners, as `text[]`: the locks of all their sessions have been missing for their timeout. Rows from an earlier
 * run of the server do not count, since a restart releases the locks of live owners too. Neither do rows written by
 * packages of schema version 2, which trust a lease until it expires.
 */
export function goneOwners({ owner }: Names): string {
  return `array(select o.owner from ${owner} o where o.server_started_at = pg_postmaster_start_time() group by o.owner
    having max(coalesce(o.missed_at + o.timeout, 'infinity')) <= clock_timestamp())`
}

/**
 * Arguments of the advisory lock that transactions share while they end the leases of dead owners. An owner that returns
 * takes it exclusively, so that no transaction which saw it as dead can end its new leases.
 */
export function takeoverLock({ inbox }: Names): string {
  return `${String(inbox.laneLockClass)}, -1`
}

/** Statement that sets `v_gone` to the owners whose leases this transaction may end. */
export function lockGoneOwners(names: Names): string {
  return `v_gone := '{}';
  if pg_try_advisory_xact_lock_shared(${takeoverLock(names)}) then
    v_gone := ${goneOwners(names)};
  end if;`
}

/** True for leased rows of an alias whose lease is over: it has expired, or its owner is gone. */
export function isOver(alias = 'q'): string {
  return `${alias}.lease_expires_at <= case when ${alias}.owner = any (v_gone) then 'infinity' else v_now end`
}

/**
 * Makes a row `q` available again after its lease has lapsed, and counts the loss. Unless owner and generation are
 * cleared too, the owner can still settle or renew until the row is leased again. Rows that are not leased are unchanged.
 */
export const endLostLease: string = `lease_expires_at = null, losses = q.losses + (q.lease_expires_at is not null)::integer,
      first_failure_at = case when q.lease_expires_at is null then q.first_failure_at
        else coalesce(q.first_failure_at, v_now) end,
      failures = case when q.lease_expires_at is null then q.failures else ${withFailure(
        'q.failures',
        failureRecord({
          attempt: 'q.attempts',
          category: `'UNKNOWN'`,
          code: `'LEASE_EXPIRED'`,
          at: 'v_now',
        }),
      )} end`

/**
 * Consecutive lost leases that are tolerated before a message is a suspect, for `v_trusted integer`: one, since most
 * crashes are not caused by the message; none if `maxAttempts` is 2 or less.
 */
export const trustedLosses = 'case when p_max_attempts > 2 then 1 else 0 end'

/** True for waiting rows of an alias that lost a lease and have no attempts left. */
export function isExhausted(alias = 'q'): string {
  return `(${alias}.losses > 0 and ${alias}.attempts >= p_max_attempts)`
}

/**
 * Statement that parks exhausted rows; `rows` selects their sequences and locks them. Their number goes to `v_parked`.
 */
export function parkExhausted(names: AxisNames, rows: string): string {
  return `with x as (
      delete from ${names.queue} q where q.seq = any (array(${rows}))
      returning q.seq, q.lane, q.attempts, q.first_failure_at, q.failures
    ), i as (
      insert into ${names.dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
      select x.seq, v_now, x.attempts, true, x.lane, 'UNKNOWN', 'LEASE_EXPIRED', coalesce(x.first_failure_at, v_now),
        coalesce(x.failures, '[]')
      from x
    ) select count(*) into v_parked from x;`
}
