import type { LeasedEnvelope, LeaseRequest, SeparateLease } from '@litebus/core/adapter'
import type { LeaseContext } from './lease-context.ts'
import { leaseLanes, type LeasedLanes } from './lease-lanes.ts'
import { leaseReady, type LaneLook } from './lease-ready.ts'
import { leaseFairly } from './lease-shares.ts'
import { takeSuspect } from './lease-suspect.ts'
import { orNothing } from './or-nothing.ts'
import { remainingRequest } from './remaining-request.ts'
import type { ScanState, ScanStates } from './scan-state.ts'
import { sweepIntervalMs, sweepWhenDue } from './sweep.ts'

/** After finding no lanes, skip the check for this long while rows without a key fill the batch. */
const emptyLanesRestMs = 20

/** After an empty lane walk, rows without a key go first for this multiple of the walk's duration. */
const vainLookRest = 3

/** The leasing state of one group. */
export interface Leasing {
  readonly context: LeaseContext
  readonly states: ScanStates
  turn: number
  lanesSeenMs: number
  lanesExist: boolean
}

/** Leases due messages that are not suspects. */
export async function leaseOrdinary(leasing: Leasing, request: LeaseRequest): Promise<SeparateLease> {
  return withParked(leasing, request, () => takeOrdinary(leasing, request))
}

/** Leases at most one suspect. */
export async function leaseSuspect(leasing: Leasing, request: LeaseRequest): Promise<SeparateLease> {
  return withParked(leasing, request, async () => {
    const { envelopes, more } = await takeSuspect(leasing.context, leasing.states.of(request), request)
    return { batch: { envelopes, parked: 0, more: false }, suspectsWaiting: more }
  })
}

/** Adds the messages parked during leasing to the result, including those of an earlier call that failed. */
async function withParked(
  { context }: Leasing,
  request: LeaseRequest,
  take: () => Promise<SeparateLease>,
): Promise<SeparateLease> {
  await context.unheard.giveBack(context, request.owner)
  const leased = await take()
  const parked = context.parked.take(request.owner)
  if (parked === undefined) return leased
  const { batch } = leased
  return {
    ...leased,
    batch: { ...batch, parked: batch.parked + parked.uncounted, parkedMessages: parked.messages },
  }
}

async function takeOrdinary(leasing: Leasing, request: LeaseRequest): Promise<SeparateLease> {
  const { context } = leasing
  const state = leasing.states.of(request)
  const { reached } = state.passed.ready
  const wasPaused = context.monotonic() - (state.leasedAtMs ?? Infinity) >= sweepIntervalMs(request)
  await sweepWhenDue(context, state, request)
  const leased = await (request.fairTenants === true
    ? leaseFairly(context, state, { request, takeOthers: (rest) => takeDue(leasing, state, rest) })
    : takeDue(leasing, state, request))
  state.leasedAtMs = context.monotonic()
  if (!wasPaused || state.passed.ready.reached === reached) return leased
  // The sweep did not reach what others have leased during the pause, and an empty batch would end a drain.
  state.nextSweepMs = 0
  const { envelopes, parked } = leased.batch
  return envelopes.length === 0 && parked === 0 ? takeOrdinary(leasing, request) : leased
}

async function takeDue(leasing: Leasing, state: ScanState, request: LeaseRequest): Promise<SeparateLease> {
  const { context } = leasing
  leasing.turn += 1
  const lanesFirst =
    leasing.lanesExist && leasing.turn % 2 === 0 && context.monotonic() >= state.walk.restUntilMs
  const first = lanesFirst ? await takeLanes(leasing, request, []) : undefined
  const look = first === undefined && !leasing.lanesExist ? laneLook(leasing) : 'never'
  const fromLanes = first?.envelopes ?? []
  const ready =
    (await orNothing(takeReady(context, { state, request, look }, fromLanes), fromLanes.length > 0)) ?? none
  if (ready.lanes !== undefined) sawLanes(leasing, ready.lanes)
  const fromReady = ready.envelopes
  const lanes =
    first ??
    (ready.lanes === false
      ? none
      : ((await orNothing(takeLanes(leasing, request, fromReady), fromReady.length > 0)) ?? none))
  const envelopes =
    lanes.envelopes.length === 0
      ? ready.envelopes
      : ready.envelopes.length === 0
        ? lanes.envelopes
        : [...ready.envelopes, ...lanes.envelopes]
  const waits = [ready.nextDueInMs, lanes.nextDueInMs].filter((wait) => wait !== undefined)
  return {
    suspectsWaiting: ready.suspects || state.walk.hasSuspects,
    batch: {
      envelopes,
      parked: ready.parked + lanes.parked,
      more: ready.more || lanes.more || remainingRequest(request, envelopes) === undefined,
      ...(waits.length === 0 ? {} : { nextDueInMs: Math.max(0, Math.min(...waits)) }),
    },
  }
}

interface Taken {
  /** Whether there are rows with an ordering key; undefined if not checked. */
  readonly lanes: boolean | undefined
  readonly envelopes: readonly LeasedEnvelope[]
  readonly parked: number
  readonly nextDueInMs: number | undefined
  readonly suspects: boolean
  /** Whether others may be left. */
  readonly more: boolean
}

const none: Taken & LeasedLanes = {
  envelopes: [],
  parked: 0,
  nextDueInMs: undefined,
  suspects: false,
  lanes: undefined,
  more: false,
  any: true,
}

/** While rows without a key fill the batch, lanes are checked only once per `emptyLanesRestMs`. */
function laneLook({ context, lanesSeenMs }: Leasing): LaneLook {
  return context.monotonic() - lanesSeenMs < emptyLanesRestMs ? 'withRoom' : 'always'
}

function sawLanes(leasing: Leasing, exist: boolean): void {
  leasing.lanesExist = exist
  leasing.lanesSeenMs = leasing.context.monotonic()
}

async function takeReady(
  context: LeaseContext,
  {
    state,
    request,
    look,
  }: { readonly state: ScanState; readonly request: LeaseRequest; readonly look: LaneLook },
  taken: readonly LeasedEnvelope[],
): Promise<Taken> {
  const remaining = remainingRequest(request, taken)
  if (remaining === undefined) return none
  const { envelopes, header, more } = await leaseReady(context, state, { ...remaining, lanes: look })
  return {
    envelopes,
    lanes: header.lanes ?? undefined,
    parked: header.parked ?? 0,
    suspects: header.suspect != null,
    more,
    nextDueInMs: header.nextDue == null ? undefined : (header.nextDue - (header.now ?? 0)) / 1000,
  }
}

async function takeLanes(
  leasing: Leasing,
  request: LeaseRequest,
  taken: readonly LeasedEnvelope[],
): Promise<LeasedLanes> {
  const remaining = remainingRequest(request, taken)
  if (remaining === undefined) return none
  const { context } = leasing
  const { walk } = leasing.states.of(request)
  const startedMs = context.monotonic()
  const lanes = await leaseLanes(context, walk, {
    request: remaining,
    isBrief: taken.length > 0,
  })
  sawLanes(leasing, lanes.any)
  const endedMs = context.monotonic()
  walk.restUntilMs = lanes.envelopes.length > 0 ? endedMs : endedMs + vainLookRest * (endedMs - startedMs)
  return lanes
}
