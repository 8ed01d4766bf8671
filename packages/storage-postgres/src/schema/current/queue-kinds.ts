/*
 * The index `queue_kind` has the rows of a queue by their kind: their group and contract. Only operators and statistics
 * read it. Neither column changes when a row is leased, so leases stay HOT updates.
 *
 * A row without an ordering key that was stored before version 9 has an empty `contract`, and may be of any contract.
 */
import type { AxisNames } from '../../sql/names.ts'

/** True for every row `q`. A statement can use the index only if it has this condition, so no plan of a lease changes. */
const usesKinds = `q.contract || '' is not null`

/** The order of the rows `q` of one kind. The expression keeps the planner from taking the primary key instead. */
export const orderInKind = 'q.seq + 0'

/** The definition of the index. */
export const kindIndex: string = `(group_name, contract, (${orderInKind})) where ${usesKinds}`.replaceAll(
  'q.',
  '',
)

/** The indexed part of a contract name, which keeps the entries short. */
export function contractPrefix(contract: string): string {
  return `left(${contract}, 100)`
}

/** A recursive query `k` for each `group_name` and `contract` in the queue, with one index probe per kind. */
export function kindsInQueue({ queue }: AxisNames): string {
  const next = (condition: string): string =>
    `(select q.group_name, q.contract from ${queue} q where ${usesKinds} and ${condition} order by q.group_name, q.contract limit 1)`
  return `k as (${next('true')} union all select n.* from k, lateral ${next('(q.group_name, q.contract) > (k.group_name, k.contract)')} n)`
}

/** True for the rows `q` of the kind `k`. */
export const isOfKind: string = `${usesKinds} and q.group_name = k.group_name and q.contract = k.contract`
