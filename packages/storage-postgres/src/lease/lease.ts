import type { LeaseBatch, LeasedEnvelope, LeaseRequest, SeparateLease } from '@litebus/core/adapter'
import { priorities, type PriorityTurns } from '@litebus/core/internal'
import type { LeaseContext, LineRequest } from './lease-context.ts'
import { leaseLine, scan, type LineLease } from './lease-line.ts'
import type { ScanStates } from './scan-state.ts'
import type { TenantRotation } from './tenant-rotation.ts'

/** How long a group reads all its lines before it checks again whether any row has a priority. */
const priorityMemoryMs = 10_000

/** How long rows are taken to wait for their keys after a lease has met one. Later leases pass them unseen. */
const waitingMemoryMs = 1000

/** The leasing state of one group. */
export interface Leasing {
  readonly context: LeaseContext
  readonly states: ScanStates
  readonly priorities: PriorityTurns
  /** Whether rows with an ordering key have been leased, so that the end of a lease may make another row ready. */
  usesKeys: boolean
  /** Whether a transaction, perhaps that of a handler, has written a delayed row. Such a row notifies nobody. */
  usesDelays?: boolean
  hasWaitingUntilMs: number
  usesPrioritiesUntilMs: number
}

/** Whether a recent lease of the group has met a row that waits for its ordering key. */
export function hasWaitingRows({ usesKeys, hasWaitingUntilMs, context }: Leasing): boolean {
  return usesKeys && context.monotonic() < hasWaitingUntilMs
}

/** Leases due messages that are not suspects. */
export async function leaseOrdinary(leasing: Leasing, request: LineRequest): Promise<SeparateLease> {
  const { context, states } = leasing
  await context.lostResponses.release(context, request.owner)
  if (context.monotonic() >= leasing.usesPrioritiesUntilMs) {
    const state = states.of(request)
    const leased = await leaseLine(context, state, request)
    if (!leased.header.hasPriorities)
      return { batch: batchOf(leasing, request, [leased]), suspectsWaiting: state.suspects.length > 0 }
    leasing.usesPrioritiesUntilMs = context.monotonic() + priorityMemoryMs
  }
  const batch = await leaseByPriority(leasing, request)
  leasing.priorities.record(request, batch)
  return { batch, suspectsWaiting: lineWithSuspects(leasing, request) !== undefined }
}

/** Fills a batch from one line after another. */
async function leaseByPriority(leasing: Leasing, request: LeaseRequest): Promise<LeaseBatch> {
  const lines: LineLease[] = []
  const ahead: TenantRotation[] = []
  let { limit, maxBytes } = request
  for (const priority of leasing.priorities.order(request)) {
    const rest = { ...request, priority, ahead, limit, ...(maxBytes !== undefined && { maxBytes }) }
    try {
      const state = leasing.states.of(rest)
      const leased = await leaseLine(leasing.context, state, rest)
      ahead.push(state.passed.rotation)
      lines.push(leased)
      if (leased.header.isFull || (leased.more && leased.envelopes.length > 0)) break
      limit -= leased.envelopes.length
      maxBytes &&= leased.header.bytesLeft
    } catch (error) {
      if (lines.every(({ envelopes, header }) => envelopes.length + header.parked === 0)) throw error
      // The caller must get what is leased already. A lasting fault fails its next call.
      return { ...batchOf(leasing, request, lines), more: true }
    }
  }
  return batchOf(leasing, request, lines)
}

/** Leases at most one of the suspects that the last ordinary lease has passed. */
export async function leaseSuspect(leasing: Leasing, request: LeaseRequest): Promise<SeparateLease> {
  const { context } = leasing
  const line = lineWithSuspects(leasing, request) ?? request
  const state = leasing.states.of(line)
  await context.lostResponses.release(context, request.owner)
  const { suspects } = state
  const leased = await scan(context, state, { ...line, limit: 1 }, { suspects })
  const taken = leased.envelopes[0]?.lease.sequence
  const untried = taken === undefined ? [] : suspects.slice(suspects.indexOf(taken) + 1)
  state.suspects = [...(leased.header.suspects ?? []), ...untried]
  return {
    batch: batchOf(leasing, request, [leased]),
    suspectsWaiting: lineWithSuspects(leasing, request) !== undefined,
  }
}

function lineWithSuspects({ states }: Leasing, request: LeaseRequest): LineRequest | undefined {
  return priorities
    .map((priority) => ({ ...request, priority }))
    .find((line) => states.of(line).suspects.length > 0)
}

/** Includes the messages parked by an earlier call that failed. */
function batchOf(leasing: Leasing, request: LeaseRequest, lines: readonly LineLease[]): LeaseBatch {
  // `flatMap` copies element by element, which is slow.
  const envelopes = new Array<LeasedEnvelope>().concat(...lines.map((line) => line.envelopes))
  if (lines.some(({ header }) => header.hasWaiting))
    leasing.hasWaitingUntilMs = leasing.context.monotonic() + waitingMemoryMs
  const parked = leasing.context.parked.take(request.owner)
  const nextDueInMs = Math.min(
    ...lines.map(({ header }) => ((header.nextDue ?? Infinity) - header.now) / 1000),
    ...lines.map((line) => line.nextDueInMs ?? Infinity),
  )
  return {
    envelopes,
    parked: lines.reduce((sum, { header }) => sum + header.parked, parked?.uncounted ?? 0),
    more: lines.some(({ more }) => more),
    ...(parked === undefined ? {} : { parkedMessages: parked.messages }),
    ...(lines.some((line) => line.hasLimitedTenants === true) && { hasLimitedTenants: true }),
    ...(nextDueInMs < Infinity && { nextDueInMs }),
  }
}
