import { cancelledByOperator } from '@litebus/core/internal'
import { literal, type AxisNames } from '../../sql/names.ts'

/**
 * Head of every leasing function. Plans are fixed by construction: statistics of a queue are always out of date, and
 * a plan that reads the whole table is what a queue cannot survive. JIT would start on the disabled plans' cost.
 */
export const leasingSettings = `language plpgsql volatile
set enable_seqscan = off set enable_bitmapscan = off set enable_mergejoin = off set jit = off set work_mem = '32MB'`

/**
 * The time of a write. Its transaction has its id before it reads the clock or takes a sequence, also where it is held up in
 * between: the positions of the lease scans rely on both.
 */
export const writeTime =
  "case when pg_current_xact_id() is not null then date_trunc('milliseconds', clock_timestamp()) end"

/** For functions whose plans do not depend on their arguments: planning every call anew would cost a tenth of it. */
export const onePlan = 'set plan_cache_mode = force_generic_plan'

/**
 * Refuses other isolation levels. Leasing decides in several statements, each of which must see what committed
 * before it; the caller answers this code with an explicit READ COMMITTED transaction.
 */
export const isolationGuard = `if current_setting('transaction_isolation') <> 'read committed' then
    raise exception using errcode = 'LB001',
      message = 'expected isolation level read committed, found ' || current_setting('transaction_isolation');
  end if;`

/** Ends an `exists` that is asked for few rows: without it the planner may read the whole table into a hash instead. */
export const rowByRow = 'offset 0'

/** Selects the dead letters that block a lane. */
export function blockingLetters({ dead }: AxisNames, lane: string): string {
  return `select from ${dead} d where d.lane = ${lane} and d.blocks`
}

/** Appends one failed attempt to a history, keeping the last 20. */
export function withFailure(history: string, failure: string): string {
  return `case when jsonb_array_length(coalesce(${history}, '[]')) >= 20
      then ${history} - 0 else coalesce(${history}, '[]') end || ${failure}`
}

/** The record of an attempt that failed by `category` and `code` at `at`. */
export function failureRecord(parts: {
  readonly attempt: string
  readonly category: string
  readonly code: string
  readonly at: string
}): string {
  return `jsonb_build_object('n', ${parts.attempt}, 'c', ${parts.category}, 'k', ${parts.code},
      't', (date_part('epoch', ${parts.at}) * 1000)::bigint)`
}

/** Microseconds since the epoch of a timestamp. */
export function micros(expression: string): string {
  return `(date_part('epoch', ${expression}) * 1000000)::bigint`
}

/** A timestamp from microseconds since the epoch. */
export function fromMicros(expression: string): string {
  return `(timestamptz 'epoch' + ${expression} * interval '1 microsecond')`
}

/**
 * True for rows `q` of a lane from a sequence on, for scans in the order of lane and sequence. Not an equation: with it the
 * primary key has that order too, and where keys are few the planner would read all rows by it.
 */
export function rowsOfLane(lane: string, from: string): string {
  return `(q.lane, q.seq) >= (${lane}, ${from}) and q.lane <= ${lane}`
}

/**
 * True for rows with an ordering key. Written so that it matches the index of their due times and no other one: planned while
 * the queue was empty, each index would do.
 */
export const hasLane = '(lane is null) is false'

/** The same for a query. PostgreSQL 19 simplifies the condition of that index to the second form, and earlier versions need the first. */
export const selectsLanes: string = `${hasLane} and lane is not null`

/** Without its queue row, a lease can be neither renewed nor settled. The trigger `wake_key` replaces an anchor. */
export function cancelAsOperator({ queue, dead }: AxisNames, seqs: string): string {
  const [category, code] = [literal(cancelledByOperator.category), literal(cancelledByOperator.code)]
  const failure = failureRecord({ attempt: 'q.attempts', category, code, at: 'now()' })
  return `with q as (delete from ${queue} where seq = any (${seqs}) returning *)
    insert into ${dead} (seq, ended_at, attempts, blocks, lane, category, code, first_failure_at, failures)
    select q.seq, now(), q.attempts, false, q.lane, ${category}, ${code}, coalesce(q.first_failure_at, now()), ${withFailure('q.failures', failure)} from q`
}
