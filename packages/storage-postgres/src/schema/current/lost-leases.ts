import type { AxisNames, Names } from '../names.ts'
import { failureRecord, withFailure } from './function-parts.ts'

/**
 * How long an owner's session lock may be missing before its leases end, in milliseconds. A live owner has reconnected
 * or deregistered well before that.
 */
const silentOwnerMs = 5000

/** Dead owners, for `v_gone text[]`: the locks of all their sessions have been missing for at least `silentOwnerMs`. */
export function goneOwners({ owner }: Pick<Names, 'owner'>): string {
  return `array(select o.owner from ${owner} o group by o.owner
    having max(coalesce(o.missed_at, 'infinity')) <= clock_timestamp() - interval '${String(silentOwnerMs)} milliseconds')`
}

/** True for leased rows of an alias whose lease is over: it has expired, or its owner is gone. */
export function isOver(alias = 'q'): string {
  return `${alias}.lease_expires_at <= case when ${alias}.owner = any (v_gone) then 'infinity' else v_now end`
}

/**
 * Makes a row `q` available again after its lease has lapsed, and counts the loss. Owner and generation are kept, so
 * the owner can still settle or renew until the row is leased again. Rows that are not leased are unchanged.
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
