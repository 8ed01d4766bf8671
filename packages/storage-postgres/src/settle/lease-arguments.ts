/* Formats leases, and the results that they carry, as the arguments of SQL statements. */
import type { Lease } from '@litebus/core/adapter'
import type { CompletedLease } from '@litebus/core/internal'
import type { AxisNames } from '../sql/names.ts'
import { plainArray } from '../sql/statement.ts'

/** The leases of one owner as arguments for the SQL functions. The arrays are PostgreSQL array literals. */
interface LeaseArrays {
  readonly sequences: string
  readonly generations: string
  readonly owner: string
}

/** The arrays for leases of one owner. */
export function leaseArrays(leases: readonly Lease[]): LeaseArrays {
  return {
    sequences: plainArray(leases.map((lease) => lease.sequence)),
    generations: plainArray(leases.map((lease) => lease.generation)),
    owner: leases[0]?.owner ?? '',
  }
}

/** A unique key for a lease. */
export function leaseKey({ sequence, generation, owner }: Lease): string {
  return `${sequence}:${generation}:${owner}`
}

/**
 * Groups items by the owner of their lease, since each statement takes one owner. The items of one processor
 * all have the same owner.
 */
export function byOwner<T>(items: readonly T[], leaseOf: (item: T) => Lease): readonly (readonly T[])[] {
  return [...Map.groupBy(items, (item) => leaseOf(item).owner).values()]
}

/**
 * Whether a completion has a value to store. We call such a value an ending. It is either the result of a job, or `movedTo`: the id of the new message, if this message
 * was forwarded to another group.
 */
export function hasEnding({ result, movedTo }: CompletedLease): boolean {
  return (result ?? movedTo) !== undefined
}

/** The total length of the results in one statement, well below the 256 MiB that a `jsonb` value can have. */
const lengthPerPortion = 16 * 2 ** 20

/** Divides leases so that the results of each part fit into one statement. */
export function inPortions(leases: readonly CompletedLease[]): Iterable<readonly CompletedLease[]> {
  let length = 0
  return Map.groupBy(leases, ({ result = '' }) =>
    Math.floor((length += result.length) / lengthPerPortion),
  ).values()
}

/**
 * Encodes the job results and `movedTo` ids of these leases as a JSON object. By default, its keys are those that
 * {@link recordEndings} reads.
 */
export function endingsOf(
  leases: readonly CompletedLease[],
  keyOf = ({ sequence }: Lease): string => sequence,
): string {
  const endings = leases
    .filter(hasEnding)
    .map(({ result, resultVersion, movedTo, ...lease }) => [keyOf(lease), { result, resultVersion, movedTo }])
  return JSON.stringify(Object.fromEntries(endings))
}

/**
 * Returns the statement that stores job results and `movedTo` ids in the rows of the completed messages. It
 * has to follow the completion in the same transaction. `endings` is an SQL expression for the text from
 * {@link endingsOf}.
 */
export function recordEndings({ done }: AxisNames, endings: string): string {
  return `with e as materialized (select ${endings}::jsonb as by_seq)
    update ${done} d set (result, moved_to, result_version) = (
      select by_seq -> d.seq::text ->> 'result', (by_seq -> d.seq::text ->> 'movedTo')::uuid,
        (by_seq -> d.seq::text ->> 'resultVersion')::integer from e)
    where d.seq = any (array(select jsonb_object_keys(by_seq)::bigint from e))`
}

/** Formats how long the handler of each lease has run as an array literal, which needs no escaping. */
export function runTimesOf(leases: readonly CompletedLease[]): string {
  return `{${leases.map(({ runMs }) => runMs ?? 'null').join(',')}}`
}
