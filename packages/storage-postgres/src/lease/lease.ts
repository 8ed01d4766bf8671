import { leaseRequestDefaults, type LeaseRequest, type SeparateLease } from '@litebus/core/adapter'
import type { DecodedLease } from './decode-leased.ts'
import { callLease, filterArguments, type LeaseContext } from './lease-context.ts'
import type { ScanState, ScanStates } from './scan-state.ts'
import { sweepWhenDue } from './sweep.ts'

/** Limit on the statements of one call, while they only end lost leases or put rows to sleep. */
const maxStatements = 4

/** The leasing state of one group. */
export interface Leasing {
  readonly context: LeaseContext
  readonly states: ScanStates
  /** Whether rows with an ordering key have been leased, so that the end of a lease may make another row ready. */
  usesKeys: boolean
}

/** Leases due messages that are not suspects. */
export async function leaseOrdinary(leasing: Leasing, request: LeaseRequest): Promise<SeparateLease> {
  const { context } = leasing
  const state = leasing.states.of(request)
  await context.lostResponses.release(context, request.owner)
  await sweepWhenDue(context, state, request)
  for (let statements = 1; ; statements += 1) {
    const leased = await scan(context, state, request)
    const { more, parked, suspects } = leased.header
    state.suspects = suspects ?? []
    if (leased.envelopes.length + parked > 0 || !more || statements === maxStatements)
      return resultOf(leasing, request, leased)
  }
}

/** Leases at most one of the suspects that the last ordinary lease has passed. */
export async function leaseSuspect(leasing: Leasing, request: LeaseRequest): Promise<SeparateLease> {
  const { context } = leasing
  const state = leasing.states.of(request)
  await context.lostResponses.release(context, request.owner)
  const { suspects } = state
  const leased = await scan(context, state, { ...request, limit: 1 }, suspects)
  const taken = leased.envelopes[0]?.lease.sequence
  const untried = taken === undefined ? [] : suspects.slice(suspects.indexOf(taken) + 1)
  state.suspects = [...(leased.header.suspects ?? []), ...untried]
  return resultOf(leasing, request, leased)
}

async function scan(
  context: LeaseContext,
  state: ScanState,
  request: LeaseRequest,
  suspects?: readonly string[],
): Promise<DecodedLease> {
  const tickets = state.begin()
  const values = [
    ...filterArguments(request),
    request.owner,
    request.leaseMs,
    request.maxAttempts,
    request.limit,
    request.maxPerKey ?? leaseRequestDefaults.maxPerKey,
    request.maxBytes ?? null,
    tickets.line.start,
    tickets.needsXid,
    suspects ?? null,
    request.fairTenants === true ? state.lastTenant : null,
    tickets.unscoped.start,
  ]
  const leased = await callLease(context, { values, request, suspect: suspects !== undefined })
  if (!state.learn(tickets, leased)) context.distrust()
  return leased
}

/** Includes the messages parked by an earlier call that failed. */
function resultOf(
  leasing: Leasing,
  request: LeaseRequest,
  { envelopes, header }: DecodedLease,
): SeparateLease {
  leasing.usesKeys ||= envelopes.some(({ message }) => message.orderingKey !== undefined)
  const parked = leasing.context.parked.take(request.owner)
  return {
    suspectsWaiting: leasing.states.of(request).suspects.length > 0,
    batch: {
      envelopes,
      parked: header.parked + (parked?.uncounted ?? 0),
      more: header.more,
      ...(parked === undefined ? {} : { parkedMessages: parked.messages }),
      ...(header.nextDue === null ? {} : { nextDueInMs: (header.nextDue - header.now) / 1000 }),
    },
  }
}
