import { leaseRequestDefaults, type LeasedEnvelope, type LeaseRequest } from '@litebus/core/adapter'
import { compareLanes, laneIdOf, lanesOfTenant, type LaneRange } from '../database/lane-id.ts'
import type { DecodedLease } from './decode-leased.ts'
import type { LaneWalk } from './lane-walk.ts'
import { orNothing } from './or-nothing.ts'
import { callLease, filterArguments, groupArguments, type LeaseContext } from './lease-context.ts'
import { remainingRequest } from './remaining-request.ts'

/** Limits of one call, in batches of lanes and in time; it then returns what it has leased. */
const maxRounds = 8
const maxWalkMs = 100
/** The next call resumes an unfinished scan only if it starts within this time. */
const resumedWithinMs = 50

/** The result of a walk over lanes. */
export interface LeasedLanes {
  readonly envelopes: readonly LeasedEnvelope[]
  readonly parked: number
  /** True if there may be more: the limit was reached, or the walk has not covered all lanes yet. */
  readonly more: boolean
  /** True if any rows with an ordering key are waiting or leased. */
  readonly any: boolean
  readonly nextDueInMs: number | undefined
}

/**
 * Leases rows that have an ordering key. The walk resumes after the last lane examined, not the last one leased;
 * otherwise it could get stuck on keys that only retry. With `isBrief` it examines one batch of lanes, because other
 * rows are already leased and waiting to be returned.
 */
export async function leaseLanes(
  context: LeaseContext,
  walk: LaneWalk,
  { request, isBrief }: { readonly request: LeaseRequest; readonly isBrief: boolean },
): Promise<LeasedLanes> {
  const startedMs = context.monotonic()
  // Copy the search state, since several processors may walk. A stale search is dropped: it would miss rows behind its
  // cursor.
  const resumed = walk.search !== undefined && startedMs - walk.search.seenMs < resumedWithinMs
  const before = resumed ? walk.search : undefined
  let { start, cursor, rounds, wrapped } = before ?? {
    start: walk.cursor,
    cursor: walk.cursor,
    rounds: 0,
    wrapped: false,
  }
  const envelopes: LeasedEnvelope[] = []
  const suspects: string[] = []
  let parked = 0
  let any = false
  let cameAround = false
  let nextDueInMs: number | undefined
  let wanted = request
  let byContract = false
  let remainingLanes: readonly string[] = []
  for (let round = 0; round < (isBrief ? 1 : maxRounds); round += 1) {
    if (round > 0 && context.monotonic() - startedMs > maxWalkMs) break
    const lanes = walk.lanesFor(wanted.limit, rounds)
    const { toMark } = walk
    const range = walk.route.enter(request, cursor)
    // Only a lap that skips no lane shows that nothing is due.
    if (range.isResumed) [start, wrapped] = [range.after, false]
    const portion: LanesPortion = { request: wanted, range, toMark, lanes, byContract }
    const part = await orNothing(leasePortion(context, portion), envelopes.length > 0)
    if (part === undefined) break
    const { header } = part
    rounds += 1
    // The contract index has no positions to skip dead entries, so it is used only among lanes of other contracts.
    byContract ||= request.contracts !== undefined && header.foreign === true
    any ||= (header.heads ?? 0) > 0
    parked += header.parked ?? 0
    suspects.push(...(header.suspects ?? []))
    nextDueInMs = header.nextDue == null ? undefined : (header.nextDue - (header.now ?? 0)) / 1000
    walk.learn(rowsByLane(part.envelopes), { asked: toMark, nowMs: context.monotonic() })
    envelopes.push(...part.envelopes)
    const remaining = remainingRequest(wanted, part.envelopes)
    const isFull = remaining === undefined
    const { filledBy } = header
    const sawAll = (header.walked ?? 0) < lanes
    const isExhausted = !isFull && filledBy == null && sawAll
    const ended = isExhausted && range.next === ''
    if (ended) walk.cameAround()
    cursor = isFull
      ? laneOf(part.envelopes.at(-1))
      : isExhausted
        ? range.next
        : (filledBy ?? header.last ?? '')
    walk.cursor = cursor
    const { open, last } = header
    remainingLanes = [
      ...(open?.slice(open.indexOf(cursor) + 1) ?? []),
      ...(sawAll || last == null ? [] : [last]),
    ]
    if (isFull) break
    wanted = remaining
    cameAround = (wrapped && (ended || compareLanes(cursor, start) >= 0)) || (ended && start === '')
    wrapped ||= ended
    if (cameAround) break
  }
  if (request.fairTenants === true) endTurn(walk, envelopes.at(-1), remainingLanes)
  walk.sawSuspects(suspects)
  const goesOn = !cameAround && !isBrief && envelopes.length === 0
  walk.search = goesOn ? { start, cursor, rounds, wrapped, seenMs: context.monotonic() } : undefined
  return { envelopes, parked, more: !cameAround, any, nextDueInMs }
}

/** Moves the walk on to the next tenant if the tenant of the last leased row may have more lanes. */
function endTurn(walk: LaneWalk, last: LeasedEnvelope | undefined, remainingLanes: readonly string[]): void {
  if (last === undefined) return
  const tenant = lanesOfTenant(last.message.group, last.message.tenantId)
  const isOwn = (lane: string): boolean => lane.startsWith(tenant.after)
  if (isOwn(walk.cursor) && remainingLanes.some(isOwn))
    walk.cursor = walk.route.interrupt(tenant, walk.cursor)
}

/** The arguments for scanning one batch of lanes. */
interface LanesPortion {
  readonly request: LeaseRequest
  readonly range: LaneRange
  readonly byContract: boolean
  readonly toMark: readonly string[]
  readonly lanes: number
}

/** A call that ended lost leases returns no rows; a second call finds those messages available. */
async function leasePortion(context: LeaseContext, portion: LanesPortion): Promise<DecodedLease> {
  const part = await callLanes(context, portion)
  const { ended = 0, parked = 0 } = part.header
  if (ended === 0) return part
  const next = await callLanes(context, portion)
  return { ...next, header: { ...next.header, parked: parked + (next.header.parked ?? 0) } }
}

function callLanes(
  context: LeaseContext,
  { request, range, toMark, lanes, byContract }: LanesPortion,
): Promise<DecodedLease> {
  const values = [
    range.after,
    lanes,
    request.maxPerKey ?? leaseRequestDefaults.maxPerKey,
    request.limit,
    request.owner,
    request.leaseMs,
    request.maxAttempts,
    request.onKeyDeadLetter ?? leaseRequestDefaults.onKeyDeadLetter,
    toMark,
    ...filterArguments(request),
    request.maxBytes ?? null,
    ...groupArguments(request),
    range.until,
    byContract,
  ]
  return callLease(context, { name: 'lease_lanes', values, request, suspect: false })
}

function rowsByLane(envelopes: readonly LeasedEnvelope[]): ReadonlyMap<string, number> {
  const rows = new Map<string, number>()
  for (const envelope of envelopes) {
    const lane = laneOf(envelope)
    rows.set(lane, (rows.get(lane) ?? 0) + 1)
  }
  return rows
}

/** The lane of a message; empty if it has no ordering key. */
export function laneOf(envelope: LeasedEnvelope | undefined): string {
  const { tenantId, orderingKey, group } = envelope?.message ?? {}
  return orderingKey === undefined ? '' : laneIdOf(tenantId, orderingKey, group)
}
