import type { LeaseBatch } from '@litebus/core/adapter'
import { maxPerKeyOf } from '@litebus/core/internal'
import type { DecodedLease } from './decode-leased.ts'
import { findTenants } from './find-tenants.ts'
import {
  callLease,
  filterArguments,
  lineArguments,
  type LeaseContext,
  type LineRequest,
} from './lease-context.ts'
import type { ScanState } from './scan-state.ts'
import { sweepWhenDue } from './sweep.ts'
import type { Turn } from './tenant-rotation.ts'

/** Limit on the statements for one line, while they only end lost leases or put rows to sleep. */
const maxStatements = 4

/** The rows of one line, and what is left in it. */
export type LineLease = DecodedLease & Pick<LeaseBatch, 'more' | 'hasLimitedTenants' | 'nextDueInMs'>

/** Leases the due messages of one line that are not suspects. */
export async function leaseLine(
  context: LeaseContext,
  state: ScanState,
  request: LineRequest,
): Promise<LineLease> {
  const hasLimits = request.tenantLimits !== undefined
  await sweepWhenDue(context, state, request)
  for (let statements = 1; ; statements += 1) {
    const leased = await (hasLimits ? visitTenants : scan)(context, state, request)
    const { parked, suspects } = leased.header
    // A visit that passes suspects does not report them.
    state.suspects = suspects ?? (hasLimits && request.passesSuspects === true ? state.suspects : [])
    if (leased.envelopes.length + parked > 0 || !leased.more || statements === maxStatements) return leased
  }
}

async function visitTenants(
  context: LeaseContext,
  state: ScanState,
  request: LineRequest,
): Promise<LineLease> {
  const { rotation } = state.passed
  await findTenants(context, state.passed, request)
  const turns = rotation.next(request.limit, context.monotonic(), request.ahead)
  const leased = await scan(context, state, request, { turns })
  return leased.header.hasPriorities
    ? leased
    : { ...leased, ...rotation.learn(turns, leased, context.monotonic(), request.ahead) }
}

/** Runs one lease statement: on the front of the line, or else on some suspects or tenants. */
export async function scan(
  context: LeaseContext,
  state: ScanState,
  request: LineRequest,
  { suspects, turns }: { readonly suspects?: readonly string[]; readonly turns?: readonly Turn[] } = {},
): Promise<LineLease> {
  const tickets = state.begin()
  const [priority, limits] = lineArguments(request)
  const values = [
    ...filterArguments(request),
    request.owner,
    request.leaseMs,
    request.maxAttempts,
    request.limit,
    maxPerKeyOf(request),
    request.maxBytes ?? null,
    tickets.line.start,
    // The position must pass the rows of limited tenants, although nothing is leased.
    tickets.needsXid || limits !== null,
    suspects ?? null,
    request.fairTenants === true ? state.lastTenant : null,
    tickets.unscoped.start,
    request.priority === undefined ? null : priority,
    limits,
    turns?.map(({ tenant }) => tenant) ?? null,
    turns?.map(({ start }) => start) ?? null,
    request.runsPerTurn ?? 1,
    request.passesSuspects === true,
  ]
  const leased = await callLease(context, { values, request, suspect: suspects !== undefined })
  if (!state.learn(tickets, leased)) context.distrust()
  return { ...leased, more: leased.header.more }
}
