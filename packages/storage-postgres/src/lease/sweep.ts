import type { LeaseRequest } from '@litebus/core/adapter'
import { filterArguments, lineArguments, type LeaseContext, type LineRequest } from './lease-context.ts'
import { callArguments, readSnapshot, snapshotColumn } from './positions.ts'
import type { ScanState } from './scan-state.ts'

/** Share of the time that sweeps may take. */
const maxShare = 0.05

/** Sweeps per repair pass, while it finds nothing. */
const sweepsPerRepair = 5

interface SweepHeader {
  readonly low: number
  readonly repair: { readonly woken: number; readonly repaired: number; readonly cursor: string } | null
  readonly full: boolean
  readonly hasEndedLeases: boolean
  readonly xid: string
}

/** The interval between sweeps, unless they are slow. */
function sweepIntervalMs({ leaseMs }: LeaseRequest): number {
  return Math.min(Math.max(leaseMs / 10, 50), 2000)
}

/** A leader reaches every row of its filter, by its scans or its sweeps. A rotation of tenants relies on its own process's sweeps. */
function isLeftToLeader(context: LeaseContext, { group, except, tenantLimits }: LeaseRequest): boolean {
  return except === undefined && tenantLimits === undefined && context.standsBy(group)
}

/**
 * Recovers messages that lease scans have already passed: expired leases, dead owners and late commits. Due every tenth
 * of `leaseMs` (50 ms to 2 s); less often if sweeps are slow, and again at once after a full batch.
 */
export async function sweepWhenDue(
  context: LeaseContext,
  state: ScanState,
  request: LineRequest,
): Promise<void> {
  const startedMs = context.monotonic()
  if (startedMs < state.nextSweepMs || isLeftToLeader(context, request)) return
  state.nextSweepMs = startedMs + sweepIntervalMs(request)
  const { passed } = state
  const ticket = passed.low.begin()
  const { list, values } = callArguments([
    ...filterArguments(request),
    ticket,
    passed.line.begin(),
    startedMs < state.nextRepairMs ? null : state.repairCursor,
    ...lineArguments(request),
  ])
  const [[answer, snapshot] = []] = await context.database.run(
    'recover expired leases',
    `select ${context.axis.fn('sweep_line')}(${list}), ${snapshotColumn}`,
    values,
  )
  const header = JSON.parse(answer ?? '{}') as SweepHeader
  if (header.hasEndedLeases) context.staleTransactions.end('all')
  passed.low.end(ticket, {
    value: header.low,
    leased: 0,
    xid: Number(header.xid),
    snapshot: readSnapshot(snapshot),
  })
  passed.isSwept = true
  const { repair } = header
  if (repair !== null) {
    state.repairCursor = repair.cursor
    state.nextRepairMs = startedMs + (repair.woken > 0 ? 0 : sweepsPerRepair * sweepIntervalMs(request))
    if (repair.repaired > 0) context.onRepaired(repair.repaired)
  }
  const tookMs = context.monotonic() - startedMs
  // One slow sweep may have waited for a connection or a lock, and must not put off the next one by minutes.
  const costMs = Math.min(tookMs, state.sweptInMs)
  state.sweptInMs = tookMs
  // A full batch means that more work is waiting.
  if (header.full) state.nextSweepMs = startedMs
  else state.nextSweepMs = Math.max(state.nextSweepMs, startedMs + costMs / maxShare)
}
