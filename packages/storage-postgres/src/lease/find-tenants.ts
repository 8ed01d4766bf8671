import { filterArguments, lineArguments, type LeaseContext, type LineRequest } from './lease-context.ts'
import type { PassedRows } from './scan-state.ts'

interface FoundTenants {
  readonly tenants: [tenant: string, place: number][]
  readonly now: number
  readonly xmin: number
  readonly xid: number
}

/** Adds the tenants of the rows that have joined the line to its rotation. After a sweep, it looks for all late commits too. */
export async function findTenants(
  { database, axis }: LeaseContext,
  passed: PassedRows,
  request: LineRequest,
): Promise<void> {
  const { arrivals, rotation, progress } = passed
  const ticket = { ...arrivals.begin(), ...(passed.isSwept && { start: arrivals.safe }) }
  passed.isSwept = false
  const [priority] = lineArguments(request)
  const [row] = await database.run(
    'find tenants with due messages',
    `select ${axis.fn('find_tenants')}($1, $2, $3, $4, $5, $6, $7)`,
    [...filterArguments(request).slice(0, -1), priority, ticket.start],
  )
  const { tenants, now, xmin, xid } = JSON.parse(row?.[0] ?? '{}') as FoundTenants
  for (const [tenant, place] of tenants.sort((a, b) => a[1] - b[1])) rotation.add(tenant, place)
  arrivals.end(ticket, { value: now, xid, xmin, leased: progress.sequence - passed.arrivedSequence })
  passed.arrivedSequence = progress.sequence
}
