import type { LeaseRequest } from '@litebus/core/adapter'
import { filterArguments, lineArguments, type LeaseContext, type LineRequest } from './lease-context.ts'
import { callArguments, readSnapshot, snapshotColumn } from './positions.ts'
import type { ScanState } from './scan-state.ts'

/**
 * A process spends at most this fraction of its time on sweeps. The limit applies separately to each combination of
 * group, priority and filter (the contracts and tenants that a lease call asks for).
 */
const maxShare = 0.05

/**
 * Every fifth sweep includes a repair pass. That pass looks for ordering keys whose first row is hidden from
 * scans by mistake, and makes the row visible again. If it has found such a row, the very next sweep includes
 * another pass.
 */
const sweepsPerRepair = 5

interface SweepHeader {
  readonly low: number
  readonly repair: { readonly woken: number; readonly repaired: number; readonly cursor: string } | null
  readonly full: boolean
  readonly hasEndedLeases: boolean
  readonly xid: string
}

/** The normal interval between sweeps. `sweepWhenDue` lengthens it if sweeps take long. */
function sweepIntervalMs({ leaseMs }: LeaseRequest): number {
  return Math.min(Math.max(leaseMs / 10, 50), 2000)
}

/**
 * Whether this process can skip its sweep because another process, the leader, is serving the group. The leader
 * leases the same tenants and contracts, and finds every row by its own scans and sweeps.
 *
 * The sweep is never skipped in two cases:
 * - The request has `except`. Such a request searches for rows that no instance has a handler for, and the
 *   leader's ordinary sweeps do not cover those rows.
 * - There are tenant limits. Each process then needs its own sweeps to keep its list of tenants with due rows
 *   complete.
 */
function isLeftToLeader(context: LeaseContext, { group, except, tenantLimits }: LeaseRequest): boolean {
  return except === undefined && tenantLimits === undefined && context.standsBy(group)
}

/**
 * Runs a sweep if one is due. A sweep recovers rows in the part of the index that ordinary scans have passed
 * and no longer read: rows whose lease has expired or whose owner is dead, and rows that were committed only
 * after the scans had passed them.
 *
 * A sweep is due every tenth of `leaseMs`, but that interval is at least 50 ms and at most 2 s. If sweeps are
 * slow, the interval grows to 20 times their duration. If a sweep has hit its row limit, the next one is due
 * at once.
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
  // Uses the shorter of the last two sweeps. A single slow sweep may only have waited for a connection or a
  // lock, and must not put off the next sweep by minutes.
  const costMs = Math.min(tookMs, state.sweptInMs)
  state.sweptInMs = tookMs
  // The sweep has hit its row limit, so more rows are waiting.
  if (header.full) state.nextSweepMs = startedMs
  else state.nextSweepMs = Math.max(state.nextSweepMs, startedMs + costMs / maxShare)
}
