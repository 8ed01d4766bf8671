import type { LeaseRequest } from '@litebus/core/adapter'
import type { DecodedLease } from './decode-leased.ts'
import { callLease, filterArguments, groupArguments, type LeaseContext } from './lease-context.ts'
import type { ScanState } from './scan-state.ts'

/** Rows that idle scans may rescan before one of them spends a transaction id on advancing the position. */
const idleLead = 1000

/** When a lease call also checks for rows with an ordering key: never, only if its batch is not full, or always. */
export type LaneLook = 'never' | 'withRoom' | 'always'

/** What was leased, and whether others are left. */
export interface LeasedReady extends DecodedLease {
  readonly more: boolean
}

/** Leases rows without ordering key. */
export async function leaseReady(
  context: LeaseContext,
  state: ScanState,
  request: LeaseRequest & { readonly lanes: LaneLook },
): Promise<LeasedReady> {
  const tickets = state.begin(request.limit)
  // A scan that leases gets a transaction id anyway; an idle one takes an id only when there are many rows to skip.
  const marks = (tickets.ready.candidate ?? 0) - tickets.ready.start > idleLead
  const values = [
    tickets.ready.start,
    Math.floor(tickets.due.start),
    tickets.dueLimit,
    tickets.limit,
    request.owner,
    request.leaseMs,
    request.maxAttempts,
    marks,
    request.lanes !== 'never',
    request.lanes === 'always',
    ...filterArguments(request),
    request.maxBytes ?? null,
    ...groupArguments(request),
  ]
  const leased = await callLease(context, { name: 'lease_ready', values, request, suspect: false })
  if (!state.learn(tickets, leased)) context.distrust()
  const { header, envelopes } = leased
  // Due rows have their own limit. If the scan tried and leased nothing, other transactions hold the remaining ones.
  const leavesDue = header.dueTo != null && (envelopes.length > 0 || tickets.dueLimit === 0)
  return { ...leased, more: header.full === true || leavesDue }
}
