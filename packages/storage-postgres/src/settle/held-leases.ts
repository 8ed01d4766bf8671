/* The statements on leases that record no outcome: renew, check, release, and count a run that uses no attempt. */
import type { Lease, RefundedRun, RenewResult, LeaseState } from '@litebus/core/adapter'
import { boundedDelayMs } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import type { Lifeline } from '../database/lifeline.ts'
import { isStopping } from '../schema/current/lifetime-parts.ts'
import type { AxisNames } from '../sql/names.ts'
import { byOwner, leaseArrays, leaseKey } from './lease-arguments.ts'

const letters: Readonly<Record<string, RenewResult>> = { r: 'renewed', s: 'skipped', l: 'lost' }

/** Extends leases, in one statement per owner. */
export async function renew(
  { lifeline, axis }: { readonly lifeline: Lifeline; readonly axis: AxisNames },
  leases: readonly Lease[],
  leaseMs: number,
): Promise<readonly RenewResult[]> {
  const results = new Map<string, RenewResult>()
  for (const group of byOwner(leases, (lease) => lease)) {
    const { sequences, generations, owner } = leaseArrays(group)
    const [row] = await lifeline.within(leaseMs)(
      'renew leases',
      `select ${axis.fn('renew')}($1, $2, $3, $4)`,
      [sequences, generations, owner, leaseMs],
    )
    const [answer = '', ...stopping] = (row?.[0] ?? '').split(' ')
    group.forEach((lease, index) => {
      const result = answer === '*' ? 'renewed' : (letters[answer.charAt(index)] ?? 'lost')
      results.set(
        leaseKey(lease),
        result === 'renewed' && stopping.includes(lease.sequence) ? 'stopping' : result,
      )
    })
  }
  return leases.map((lease) => results.get(leaseKey(lease)) ?? 'lost')
}

/** Reads whether leases are still held. */
export async function checkLeases(
  { database, axis }: { readonly database: Database; readonly axis: AxisNames },
  leases: readonly Lease[],
): Promise<readonly LeaseState[]> {
  const rows = await database.read(
    'check leases',
    `select concat_ws(':', seq, generation, owner), ${axis.axis === 'inbox' ? isStopping : 'false'}::text from ${axis.queue} q where seq = any ($1::bigint[])`,
    [leases.map(({ sequence }) => sequence)],
  )
  const held = new Map(rows.map(([key, stops]) => [key, stops === 'true' ? 'stopping' : 'held'] as const))
  return leases.map((lease) => held.get(leaseKey(lease)) ?? 'lost')
}

/** Releases leases and refunds their attempts, in one statement per owner. */
export async function release(
  { database, axis }: { readonly database: Database; readonly axis: AxisNames },
  leases: readonly Lease[],
  delayMs?: number,
): Promise<void> {
  for (const group of byOwner(leases, (lease) => lease)) {
    const { sequences, generations, owner } = leaseArrays(group)
    await database.run('release leases', `select ${axis.fn('release')}($1, $2, $3, $4)::text`, [
      sequences,
      generations,
      owner,
      delayMs === undefined ? null : boundedDelayMs(delayMs),
    ])
  }
}

const refundColumns: Readonly<Record<RefundedRun, string>> = { extra: 'extra_runs', aborted: 'aborted_runs' }

/** Counts a run that uses no attempt, in one statement per owner. Returns the totals; 0 for a lost lease. */
export async function countRefundedRuns(
  { database, axis }: { readonly database: Database; readonly axis: AxisNames },
  leases: readonly Lease[],
  kind: RefundedRun,
): Promise<readonly number[]> {
  const column = refundColumns[kind]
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
