import type { Lease, RefundedRun } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { AxisNames } from '../sql/names.ts'
import { byOwner, leaseArrays, leaseKey } from './lease-arrays.ts'

const columns: Readonly<Record<RefundedRun, string>> = { extra: 'extra_runs', aborted: 'aborted_runs' }

/** Counts a run that uses no attempt, in one statement per owner. Returns the totals; 0 for a lost lease. */
export async function countRefundedRuns(
  { database, axis }: { readonly database: Database; readonly axis: AxisNames },
  leases: readonly Lease[],
  kind: RefundedRun,
): Promise<readonly number[]> {
  const column = columns[kind]
  const totals = new Map<unknown, number>()
  for (const group of byOwner(leases, (lease) => lease)) {
    const { sequences, generations, owner } = leaseArrays(group)
    const rows = await database.run(
      'count runs',
      `update ${axis.queue} q set ${column} = coalesce(q.${column}, 0) + 1
      where q.seq = any (array(
        select l.seq from ${axis.queue} l
        where l.seq = any ($1::bigint[])
          and (l.owner = $3::text and (l.seq, l.generation) in (select * from unnest($1::bigint[], $2::bigint[]))) is true
        order by l.seq for update))
      returning concat_ws(':', q.seq, q.generation, q.owner), q.${column}::text`,
      [sequences, generations, owner],
    )
    for (const [key, total] of rows) totals.set(key, Number(total))
  }
  return leases.map((lease) => totals.get(leaseKey(lease)) ?? 0)
}
