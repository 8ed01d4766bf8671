import type { Lease, RenewResult } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { Lifeline } from '../database/lifeline.ts'
import type { AxisNames } from '../sql/names.ts'
import { byOwner, leaseArrays, leaseKey } from './lease-arrays.ts'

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
    const answer = row?.[0] ?? ''
    group.forEach((lease, index) => {
      results.set(leaseKey(lease), answer === '*' ? 'renewed' : (letters[answer.charAt(index)] ?? 'lost'))
    })
  }
  return leases.map((lease) => results.get(leaseKey(lease)) ?? 'lost')
}

/** Reads whether leases are still held. */
export async function checkLeases(
  { database, axis }: { readonly database: Database; readonly axis: AxisNames },
  leases: readonly Lease[],
): Promise<readonly boolean[]> {
  const rows = await database.read(
    'check leases',
    `select concat_ws(':', seq, generation, owner) from ${axis.queue} where seq = any ($1::bigint[])`,
    [leases.map(({ sequence }) => sequence)],
  )
  const held = new Set(rows.map(([key]) => key))
  return leases.map((lease) => held.has(leaseKey(lease)))
}
