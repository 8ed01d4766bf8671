import type { Failure } from '@litebus/core'
import type {
  LeaseBatch,
  LeasedEnvelope,
  LeaseRequest,
  ParkedMessage,
  SeparateLease,
} from '@litebus/core/adapter'
import {
  assertLeaseRequest,
  keyParked,
  leaseExpired,
  leaseRequestDefaults,
  allowedCount,
  isLimitedRequest,
  keyOwnerOf,
  limitedBatch,
  matchesFilter,
  maxPerKeyOf,
  type Allowance,
} from '@litebus/core/internal'
import { recordFailure, type AxisState } from './axis-state.ts'
import { DueHeap } from './due-heap.ts'
import type { GroupQueue } from './group-queue.ts'
import type { Lane } from './lane.ts'
import { dueAtOf, isDue, isExhausted, isHeld, isSuspect, priorityOf, turnOf, type Row } from './row.ts'
import { leasedLike, wait } from './settle.ts'

interface Pass {
  readonly state: AxisState
  readonly queue: GroupQueue
  readonly request: LeaseRequest
  readonly now: number
  readonly taken: LeasedEnvelope[]
  /** Size of the bodies taken. */
  bytes: number
  readonly parked: ParkedMessage[]
}

/** Leases due messages that are not suspects. */
export function leaseOrdinary(
  state: AxisState,
  request: LeaseRequest & { readonly passesSuspects?: boolean },
  now: number,
): SeparateLease {
  const pass = startPass(state, request, now)
  const suspect = findSuspect(pass)
  if (request.woken !== undefined) {
    takeWoken(pass, request.woken)
    return { batch: batchOf(pass, pass.taken, false), suspectsWaiting: suspect !== undefined }
  }
  takeFromLine(pass, request.passesSuspects === true ? undefined : suspect)
  const batch = batchOf(pass, pass.taken, isFull(pass))
  pass.queue.priorities.record(request, batch)
  return { batch, suspectsWaiting: suspect !== undefined }
}

/** Leases exactly one suspect, when there is one. */
export function leaseSuspect(state: AxisState, request: LeaseRequest, now: number): SeparateLease {
  const pass = startPass(state, request, now)
  const row = isFull(pass) ? undefined : findSuspect(pass)
  const envelopes = row === undefined ? [] : [take(pass, row)]
  return {
    batch: batchOf(pass, envelopes, row === undefined),
    suspectsWaiting: findSuspect(pass) !== undefined,
  }
}

/** The result of a request if the limits of its group allow no lease now. */
export function batchAtLimit(state: AxisState, request: LeaseRequest, now: number): LeaseBatch | undefined {
  if (!isLimitedRequest(request)) return undefined
  assertLeaseRequest(request)
  request.signal?.throwIfAborted()
  const allowance = allowanceOf(state.queueOf(request), request, now)
  if (allowedCount(request, allowance) > 0) return undefined
  const pass = startPass(state, request, now)
  const batch = limitedBatch(request, allowance, hasDue(pass) || findSuspect(pass) !== undefined)
  return { ...batch, parked: pass.parked.length, parkedMessages: pass.parked }
}

function allowanceOf({ limits, tickets }: GroupQueue, request: LeaseRequest, now: number): Allowance {
  if (!isLimitedRequest(request)) return { slots: Infinity, tokens: Infinity, heldForMs: 0 }
  const { globalConcurrency: concurrency, rateLimit } = request
  return limits.allowance({ concurrency, rateLimit }, tickets.share(now), now)
}

/** Ends lost leases, and reduces the request to what the limits of its group allow. */
function startPass(state: AxisState, request: LeaseRequest, now: number): Pass {
  const queue = state.queueOf(request)
  const limit = allowedCount(request, allowanceOf(queue, request, now))
  const pass: Pass = { state, queue, request: { ...request, limit }, now, taken: [], bytes: 0, parked: [] }
  queue.tenants.deleteIdle(now)
  endLostLeases(pass)
  parkExhausted(pass)
  return pass
}

function take({ state, queue, request, now }: Pass, row: Row): LeasedEnvelope {
  const suspect = isSuspect(row, request.maxAttempts)
  const generation = state.nextGeneration()
  row.lease = { owner: request.owner, generation, expiresAt: now + request.leaseMs }
  row.lostLease = undefined
  row.attempts += 1
  queue.limits.charge({ concurrency: request.globalConcurrency, rateLimit: request.rateLimit }, row, now)
  queue.tenants.charge(request, row, now)
  queue.lost.delete(row)
  leasedLike(state, row).add(row)
  return {
    lease: { id: row.message.id, sequence: String(row.sequence), owner: request.owner, generation },
    message: { ...row.message, body: Uint8Array.from(row.message.body) },
    attempt: row.attempts,
    ...(row.losses > 0 && { lostLeases: row.losses }),
    ...(row.refundedRuns?.aborted !== undefined && { abortedRuns: row.refundedRuns.aborted }),
    ...((row.hasWriter === true || row.workflow !== undefined) && { hasSteps: true }),
    suspect,
    ...(row.firstFailureAt === undefined ? {} : { firstFailureAt: new Date(row.firstFailureAt) }),
  }
}

/**
 * Requeues rows whose lease has expired. A row of an ordering key that runs again must be followed by all later rows of
 * its run, so these are fenced from the last one backwards, up to the first that its owner has renewed.
 */
function endLostLeases({ state, queue, now }: Pass): void {
  for (const row of queue.leased) {
    if (isHeld(row, now)) continue
    row.lostLease = row.lease
    queue.lost.add(row)
    endLease(state, row, now)
  }
  for (const lane of queue.lanes.values()) {
    for (const row of [...lane.leased].reverse()) {
      if (isHeld(row, now)) break
      endLease(state, row, now)
    }
  }
}

function endLease(state: AxisState, row: Row, now: number): void {
  recordFailure(row, leaseExpired, now)
  row.losses += 1
  row.dueAt = dueAtOf(row)
  row.lease = undefined
  leasedLike(state, row).delete(row)
  if (row.isStopping === true) wait(state, row, now)
}

function isFull({ taken, bytes, request }: Pass): boolean {
  return taken.length >= request.limit || bytes >= (request.maxBytes ?? Infinity)
}

function select(pass: Pass, row: Row): void {
  pass.taken.push(take(pass, row))
  pass.bytes += row.message.body.byteLength
}

/** Takes the jobs of woken tickets from anywhere in the line. */
function takeWoken(pass: Pass, sequences: readonly string[]): void {
  const { state, queue } = pass
  const tickets = sequences.flatMap((sequence) =>
    [...state.groups.values()].flatMap((group) => [...group.tickets.of(Number(sequence)).values()]),
  )
  for (const row of new Set(tickets.map(({ job }) => job))) {
    if (
      isFull(pass) ||
      state.queueOf(row.message) !== queue ||
      row.lease !== undefined ||
      !isReady(pass, row) ||
      !isAdmitted(pass, row)
    )
      continue
    const lane = state.laneOf(row)
    if (lane === undefined) queue.due.remove([row])
    else if (lane.rows[0] !== row || !isOpen(pass, lane)) continue
    select(pass, row)
  }
}

/** Takes runs from the front of the line. */
function takeFromLine(pass: Pass, suspect: Row | undefined): void {
  if (isFull(pass)) return
  const { state } = pass
  for (const run of runsByPriority(pass, suspect)) {
    let next: Row | undefined
    for (const [index, row] of run.entries()) {
      select(pass, row)
      next = state.laneOf(row)?.rows[index + 1]
      if (isFull(pass)) break
    }
    if (next !== undefined && run[0] !== undefined) placeNext(pass, run[0], next)
    if (isFull(pass)) return
  }
}

/** The row after a run takes the place of its key until the turn is over. Then it goes to the back, so that busy keys take turns. */
function placeNext(pass: Pass, first: Row, next: Row): void {
  const mayFollow = isReady(pass, next) && priorityOf(next) === priorityOf(first)
  next.turnRuns = mayFollow ? ((first.turnRuns ?? 0) + 1) % (pass.request.runsPerTurn ?? 1) : 0
  if (next.turnRuns === 0) pass.state.sendToBack(next, pass.now)
  else Object.assign(next, { queuedAt: first.queuedAt, ticket: first.ticket })
}

/** Each priority has a line of its own. A key stands in that of its first row. */
function* runsByPriority(pass: Pass, suspect: Row | undefined): Generator<Row[]> {
  const { queue, request } = pass
  // Other rows of its tenant would take every token from a suspect.
  const reserved = request.tenantLimits && suspect && turnOf(suspect)
  const lines = Map.groupBy(
    readyHeads(pass).filter((row) => turnOf(row) !== reserved),
    priorityOf,
  )
  for (const priority of queue.priorities.order(request)) {
    const heads = lines.get(priority) ?? []
    yield* request.fairTenants === true || request.tenantLimits !== undefined
      ? queue.turns[priority].interleave(heads, (own) => runsFrom(pass, own))
      : runsFrom(pass, heads)
  }
}

function isAdmitted({ queue, request, now }: Pass, row: Row): boolean {
  return queue.tenants.waitMs(request, row, now) === 0
}

/** How long each due head waits for the limit of its tenant. */
function tenantWaits(pass: Pass): number[] {
  const { queue, request, now } = pass
  if (request.tenantLimits === undefined) return []
  return allHeads(pass)
    .filter((row) => isDue(row, now) && matchesFilter(request, row.message))
    .map((row) => queue.tenants.waitMs(request, row, now))
    .filter((waitMs) => waitMs > 0)
}

/** The rows at which a run can start now. A head of `due` stands for the rows after it. */
function readyHeads(pass: Pass): Row[] {
  return allHeads(pass).filter((row) => isReady(pass, row) && isAdmitted(pass, row))
}

function allHeads(pass: Pass): Row[] {
  const { due, lost } = pass.queue
  return [...due.heads, ...lost, ...openHeads(pass)]
}

function openHeads(pass: Pass): Row[] {
  return [...pass.queue.lanes.values()]
    .filter((lane) => isOpen(pass, lane))
    .flatMap(({ rows }) => rows[0] ?? [])
}

function isReady({ request, now }: Pass, row: Row): boolean {
  return isDue(row, now) && !isSuspect(row, request.maxAttempts) && matchesFilter(request, row.message)
}

/** Yields the runs from some heads on, in the order of the line. */
function* runsFrom(pass: Pass, heads: readonly Row[]): Generator<Row[]> {
  const { state, queue, request } = pass
  const line = new DueHeap()
  for (const head of heads) line.push(head)
  for (let head = line.pop(); head !== undefined; head = line.pop()) {
    if (!isAdmitted(pass, head)) continue
    const priority = priorityOf(head)
    const lane = state.laneOf(head)
    const next = lane !== undefined || queue.lost.has(head) ? undefined : queue.due.shift(head)
    if (next !== undefined && isReady(pass, next)) line.push(next)
    const rows = lane?.rows.slice(0, maxPerKeyOf(request)) ?? [head]
    const end = rows.findIndex((row) => !isReady(pass, row) || priorityOf(row) !== priority)
    yield end < 0 ? rows : rows.slice(0, end)
  }
}

/** Whether a lane may be leased from: no run in flight, and nothing parked that stops it. */
function isOpen(pass: Pass, lane: Lane): boolean {
  if ([...lane.leased].some((row) => isHeld(row, pass.now))) return false
  if (lane.letters.size === 0) return true
  const policy = pass.request.onKeyDeadLetter ?? leaseRequestDefaults.onKeyDeadLetter
  if (policy === 'skip') return true
  for (const letter of lane.letters) passToSuccessor(pass, lane, letter)
  if (lane.letters.size === 0) return true
  if (policy === 'park')
    parkBehindLetter(
      pass,
      lane.rows.filter((row) => matchesFilter(pass.request, row.message)),
    )
  return false
}

/** A dead letter does not block a later saga instance of its key. What its own instance has queued behind it must still not run. */
function passToSuccessor(pass: Pass, lane: Lane, letter: Row): void {
  const sender = keyOwnerOf(letter.message)
  if (sender === undefined) return
  const isOfSuccessor = ({ message }: Row): boolean => {
    const other = keyOwnerOf(message)
    return other?.saga === sender.saga && other.id > sender.id
  }
  if (!lane.rows.some(isOfSuccessor)) return
  parkBehindLetter(
    pass,
    lane.rows.filter(({ message }) => keyOwnerOf(message)?.id === sender.id),
  )
  pass.state.skip(letter)
}

function parkBehindLetter(pass: Pass, rows: readonly Row[]): void {
  for (const row of rows) {
    pass.state.park(row, keyParked, pass.now)
    pass.parked.push(parkedMessage(row, keyParked))
  }
}

function parkExhausted(pass: Pass): void {
  const { queue, request, now } = pass
  for (const row of [...queue.lost, ...openHeads(pass)]) {
    if (!isExhausted(row, request.maxAttempts) || !matchesFilter(request, row.message)) continue
    pass.state.bury(row, now)
    pass.parked.push(parkedMessage(row, leaseExpired))
  }
}

function findSuspect(pass: Pass): Row | undefined {
  const { queue, request, now } = pass
  const waits = (row: Row): boolean =>
    isDue(row, now) &&
    isSuspect(row, request.maxAttempts) &&
    matchesFilter(request, row.message) &&
    isAdmitted(pass, row)
  for (const row of queue.lost) if (waits(row)) return row
  for (const lane of queue.lanes.values()) {
    const head = lane.rows[0]
    if (head !== undefined && waits(head) && isOpen(pass, lane)) return head
  }
  return undefined
}

function parkedMessage({ message }: Row, failure: Failure): ParkedMessage {
  return { id: message.id, contractName: message.contractName, ...failure }
}

function batchOf(pass: Pass, envelopes: readonly LeasedEnvelope[], full: boolean): LeaseBatch {
  const { queue, now, parked } = pass
  const more = full && hasDue(pass)
  const limited = tenantWaits(pass)
  const firstOfKeys =
    queue.lanes.size > 1000 ? [] : [...queue.lanes.values()].flatMap(({ rows }) => rows[0] ?? [])
  const nextDueInMs = [
    ...limited,
    ...[...queue.due.heads, ...firstOfKeys].map(({ dueAt }) => dueAt - now),
  ].reduce((least, waitMs) => (waitMs > 0 ? Math.min(least, waitMs) : least), Infinity)
  return {
    envelopes,
    parked: parked.length,
    ...(parked.length === 0 ? {} : { parkedMessages: parked }),
    more,
    ...(envelopes.length > 0 && {
      keysAreCaughtUp: [...queue.lanes.values()].every(({ rows, leased }) => rows.length <= leased.size),
    }),
    ...(limited.length === 0 ? {} : { hasLimitedTenants: true }),
    ...(Number.isFinite(nextDueInMs) ? { nextDueInMs } : {}),
  }
}

function hasDue(pass: Pass): boolean {
  return readyHeads(pass).length > 0
}
