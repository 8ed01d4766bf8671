/*
 * A poll searches the queue for due rows. `pollOrdinary` reads one line per priority, `leaseLine` sweeps and scans a line,
 * and `callLease` runs the SQL function `lease`, which takes the rows and adds 1 to their attempts.
 */
import type { LeaseBatch, LeasedEnvelope, LeaseRequest, SeparateLease } from '@litebus/core/adapter'
import { hasGroupLimit, maxPerKeyOf, priorities } from '@litebus/core/internal'
import { serverStart } from '../schema/current/check-server.ts'
import { literal } from '../sql/names.ts'
import type { DecodedLease } from './decode-leased.ts'
import { NotAdmitted, withinLimits } from './group-limits.ts'
import {
  filterArguments,
  generationOf,
  lineArguments,
  readLeased,
  type LeaseContext,
  type LineRequest,
} from './lease-context.ts'
import { callArguments, lookbacks, readSnapshot, snapshotColumn } from './positions.ts'
import type { Leasing, PassedRows, ScanState } from './scan-state.ts'
import { sweepWhenDue } from './sweep.ts'
import type { TenantRotation, Turn } from './tenant-rotation.ts'

/** How long a group reads all its lines before it checks again whether any row has a priority. */
const priorityMemoryMs = 10_000

/** How long rows are taken to wait for their keys after a lease has met one. Later leases pass them unseen. */
const waitingMemoryMs = 1000

/** Leases due messages that are not suspects. */
export async function pollOrdinary(leasing: Leasing, request: LineRequest): Promise<SeparateLease> {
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
export async function pollSuspect(leasing: Leasing, request: LeaseRequest): Promise<SeparateLease> {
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

/** Limit on the statements for one line, while they only end lost leases or put rows to sleep. */
const maxStatements = 4

/** The rows of one line, and what is left in it. */
type LineLease = DecodedLease & Pick<LeaseBatch, 'more' | 'hasLimitedTenants' | 'nextDueInMs'>

/** Leases the due messages of one line that are not suspects. */
async function leaseLine(context: LeaseContext, state: ScanState, request: LineRequest): Promise<LineLease> {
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
async function scan(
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
    tickets.line,
    // The position must pass the rows of limited tenants, although nothing is leased.
    tickets.needsXid || limits !== null,
    suspects ?? null,
    request.fairTenants === true ? state.lastTenant : null,
    tickets.unscoped,
    request.priority === undefined ? null : priority,
    limits,
    turns?.map(({ tenant }) => tenant) ?? null,
    turns?.map(({ start }) => start) ?? null,
    request.runsPerTurn ?? 1,
    request.passesSuspects === true,
    true,
    tickets.wakeUps,
    request.lookAheadMs ?? null,
  ]
  const leased = await callLease(context, request, values, suspects !== undefined)
  if (!state.learn(tickets, leased)) context.distrust()
  return { ...leased, more: leased.header.more }
}

/** Runs the SQL function `lease` with the `given` arguments. `request` has the row limit of this call. */
async function callLease(
  context: LeaseContext,
  request: LeaseRequest,
  given: readonly unknown[],
  suspect: boolean,
): Promise<DecodedLease> {
  const { database, axis, lostResponses } = context
  const { list, values } = callArguments(given)
  const { owner } = request
  const call = { text: `${axis.fn('lease')}(${list})`, values }
  const isLimited = hasGroupLimit(request)
  const source = isLimited ? withinLimits(axis, request, call) : call
  // A table that has moved away and back is a new one, with rows that were placed by another clock.
  const server = axis.isMovable
    ? `${serverStart} || ':' || ${literal(axis.queue)}::regclass::oid`
    : serverStart
  // The timeout check is on the last row, which has no sequence, so that it runs after all the function's lock waits.
  const text = `select l.*, case when l.o_seq is null then ${server} || ' ' || ${snapshotColumn} end from ${source.text} l where l.o_seq is not null or ${database.isAwaited}`
  const rows = await lostResponses.watch(
    owner,
    () => database.run('lease messages', text, source.values),
    generationOf,
  )
  if (isLimited && rows.length === 0) throw new NotAdmitted()
  return readLeased(context, rows, { owner, suspect })
}

interface FoundTenants {
  readonly tenants: [tenant: string, place: number][]
  readonly now: number
  readonly xid: number
}

/** Adds the tenants of the rows that have joined the line to its rotation. After a sweep, it looks for all late commits too. */
async function findTenants(
  { database, axis }: LeaseContext,
  passed: PassedRows,
  request: LineRequest,
): Promise<void> {
  const { arrivals, rotation, progress } = passed
  const ticket = arrivals.begin(passed.isSwept ? lookbacks.unlimited : undefined)
  passed.isSwept = false
  const [priority] = lineArguments(request)
  const { list, values } = callArguments([...filterArguments(request).slice(0, -1), priority, ticket])
  const [[found, snapshot] = []] = await database.run(
    'find tenants with due messages',
    `select ${axis.fn('find_tenants')}(${list}), ${snapshotColumn}`,
    values,
  )
  const { tenants, now, xid } = JSON.parse(found ?? '{}') as FoundTenants
  for (const [tenant, place] of tenants.sort((a, b) => a[1] - b[1])) rotation.add(tenant, place)
  arrivals.end(ticket, {
    value: now,
    xid,
    snapshot: readSnapshot(snapshot),
    leased: progress.sequence - passed.arrivedSequence,
  })
  passed.arrivedSequence = progress.sequence
}
