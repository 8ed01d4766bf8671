import type { Lease, SettleResult } from '@litebus/core/adapter'
import { completeWith, type CompletedWork } from '../database/complete-with.ts'
import { isMarked, type Database, type Run } from '../database/database.ts'
import type { AxisNames } from '../schema/names.ts'
import { leaseArrays } from './lease-arrays.ts'

/** Runs work and the completion of its messages in one transaction. */
export function completeInTransaction(
  { database, axis }: { readonly database: Database; readonly axis: AxisNames },
  leases: readonly Lease[],
  work: Pick<CompletedWork, 'work' | 'signal' | 'group'>,
): Promise<SettleResult> {
  const complete = (run: Run): Promise<'applied' | 'lost' | 'ended'> =>
    completeLease(run, { database, axis }, leases)
  return completeWith(database, { ...work, doing: 'complete a message', complete })
}

async function completeLease(
  run: Run,
  { database, axis }: { readonly database: Database; readonly axis: AxisNames },
  leases: readonly Lease[],
): Promise<'applied' | 'lost' | 'ended'> {
  const { sequences, generations, owner } = leaseArrays(leases)
  const [row] = await run(
    `select case when ${isMarked} then ${axis.fn('settle_succeeded')}($1, $2, $3) else '!' end, ${database.endsWhenIdle}`,
    [sequences, generations, owner],
  )
  if (row?.[0] === '!') return 'ended'
  return row?.[0] === '*' ? 'applied' : 'lost'
}
