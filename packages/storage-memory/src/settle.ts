import type {
  Lease,
  RefundedRun,
  RenewResult,
  SettleOutcome,
  SettleResult,
  Completion,
  LeaseState,
} from '@litebus/core/adapter'
import { boundedDelayMs, failureCode, stoppingRestMs } from '@litebus/core/internal'
import { recordFailure, type AxisState } from './axis-state.ts'
import { stepsOf, type Row } from './row.ts'

/** The row of a lease, when owner and generation still match. */
export function fenced(state: AxisState, lease: Lease): Row | undefined {
  const row = state.byId.get(lease.id)
  const held = row?.lease ?? row?.lostLease
  if (held === undefined || String(row?.sequence) !== lease.sequence) return undefined
  return held.owner === lease.owner && held.generation === lease.generation ? row : undefined
}

/** The same for the calls of a run. A stopping row refuses them. */
export function fencedForSteps(state: AxisState, lease: Lease): Row | undefined {
  const row = fenced(state, lease)
  return row?.isStopping === true ? undefined : row
}

/** Whether a lease is still held. Like a renewal, it tells the holder if the job is being stopped. */
export function checkLease(state: AxisState, lease: Lease): LeaseState {
  const row = fenced(state, lease)
  if (row?.lease === undefined) return 'lost'
  return row.isStopping === true ? 'stopping' : 'held'
}

/** Records one outcome. */
export function settle(state: AxisState, outcome: SettleOutcome, now: number): SettleResult {
  const row = fenced(state, outcome.lease)
  if (row === undefined) return 'leaseLost'
  if (outcome.kind === 'succeeded') succeed(state, row, now, outcome.completion ?? {})
  else if (row.isStopping === true) wait(state, row, now)
  else {
    const failure = { ...outcome, code: failureCode(outcome.code) }
    if (outcome.kind === 'deadLettered') state.park(row, failure, now)
    else {
      recordFailure(row, failure, now)
      row.losses = 0
      wait(state, row, now, outcome.delayMs)
    }
  }
  return 'applied'
}

/** Records success. */
export function succeed(
  state: AxisState,
  row: Row,
  now: number,
  { result, resultVersion, movedTo, runMs }: Completion,
): void {
  if (runMs !== undefined)
    row.timing = {
      waitMs: Math.max(0, now - Math.max(row.dueAt, row.createdAt) - runMs),
      runMs,
      attempts: row.attempts,
    }
  state.dequeue(row, 'done')
  row.result = result
  row.resultVersion = resultVersion
  row.movedTo = movedTo
  row.endedAt = now
  row.leftAt = state.instant(now)
  if (row.isCancelled !== true) state.history.countsAt(now, row.message.group).succeeded += 1
  state.onSuccess?.(row, now)
}

/** Extends a lease. A lost lease is restored if the row has not been leased since. */
export function renew(state: AxisState, lease: Lease, expiresAt: number): RenewResult {
  const row = fenced(state, lease)
  if (row === undefined) return 'lost'
  if (row.lostLease !== undefined) {
    row.lease = row.lostLease
    row.lostLease = undefined
    row.losses -= 1
    state.queueOf(row.message).lost.delete(row)
    leasedLike(state, row).add(row)
  }
  if (row.lease !== undefined) row.lease.expiresAt = expiresAt
  return row.isStopping === true ? 'stopping' : 'renewed'
}

/** Releases a lease and refunds its attempt. A suspect stays a suspect, since it has not run to completion. */
export function release(state: AxisState, lease: Lease, now: number, delayMs?: number): void {
  const row = fenced(state, lease)
  if (row === undefined) return
  row.attempts = Math.max(0, row.attempts - 1)
  row.wasReleased = true
  wait(state, row, now, delayMs)
}

/** Counts a run that uses no attempt, and returns the total; 0 if the lease is lost. */
export function countRefundedRun(state: AxisState, lease: Lease, kind: RefundedRun): number {
  const row = fenced(state, lease)
  if (row === undefined) return 0
  const runs = (row.refundedRuns?.[kind] ?? 0) + 1
  row.refundedRuns = { ...row.refundedRuns, [kind]: runs }
  return runs
}

/** Returns a row to the line; with a delay, to its back. A stopping row ends instead, unless it has an unfinished child. */
export function wait(state: AxisState, row: Row, now: number, delayMs?: number): void {
  if (row.isStopping !== true) lineUp(state, row, now, delayMs)
  else if (hasUnfinishedChild(state, row)) {
    row.losses = 0
    lineUp(state, row, now, stoppingRestMs)
  } else {
    row.isCancelled = true
    succeed(state, row, now, {})
  }
}

function hasUnfinishedChild(state: AxisState, row: Row): boolean {
  return stepsOf(row).some(
    ({ children = [], endedAt }) =>
      endedAt === undefined && children.some((id) => state.byId.get(id)?.place === 'queue'),
  )
}

function lineUp(state: AxisState, row: Row, now: number, delayMs: number | undefined): void {
  row.lease = undefined
  row.lostLease = undefined
  row.dueAt = now + boundedDelayMs(delayMs ?? 0)
  if (delayMs !== undefined) state.sendToBack(row, now)
  leasedLike(state, row).delete(row)
  if (state.laneOf(row) !== undefined) return
  state.queueOf(row.message).lost.delete(row)
  if (row.losses > 0) state.queueOf(row.message).lost.add(row)
  else state.queueOf(row.message).due.push(row)
}

/** The set that holds this row while it is leased: its lane's, or the one for rows without an ordering key. */
export function leasedLike(state: AxisState, row: Row): Set<Row> {
  return state.laneOf(row)?.leased ?? state.queueOf(row.message).leased
}
