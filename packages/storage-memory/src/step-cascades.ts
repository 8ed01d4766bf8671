/* What the fate of a message means for its steps and child jobs. */
import type { StepRecord } from '@litebus/core/adapter'
import { cancelledByOperator, onCancelOfChildren } from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'
import { cleansUp, isCancelledByOperator, type Row } from './row.ts'
import { succeed, wait } from './settle.ts'
import { unreceivedSignals } from './wake-ups.ts'

/** Passes a move, a cancellation or a purge on, after a row has ended. */
export function cascadeEnd(state: AxisState, row: Row, now: number): void {
  if ((row.steps ?? row.signals ?? row.workflow ?? row.output) === undefined) return
  const byOperator = isCancelledByOperator(row)
  if (byOperator || row.isCancelled === true || row.place === 'gone')
    cancelChildren(state, row, row.steps?.values(), now, { byOperator })
  if (row.place === 'done' && unreceivedSignals(row).length > 0) state.wake(row)
  const successor = state.byId.get(row.movedTo ?? '')
  if (successor?.payload !== 'stored' || successor.steps !== undefined) return
  const { steps, hasWriter, signals, workflow, parentOnCancel, output } = row
  Object.assign(successor, { steps, hasWriter, signals, workflow, parentOnCancel, output })
  if (row.isKeyReleased === true) state.releaseKey(successor)
  if (workflow?.cancelledAt !== undefined) state.wake(successor, true)
  row.steps = undefined
  row.signals = undefined
  row.output = undefined
  row.workflow = undefined
}

/** Stores the cancellation of an unfinished job that cleans up. Returns false for any other row. */
export function storeCancellation(state: AxisState, row: Row, now: number): boolean {
  const { workflow, steps } = row
  if (workflow === undefined || !cleansUp(row)) return false
  if (workflow.cancelledAt !== undefined) return true
  workflow.cancelledAt = state.cancellationInstant(now)
  cancelChildren(
    state,
    row,
    [...(steps?.values() ?? [])].filter(({ mustFinish }) => mustFinish !== true),
    now,
    { waits: true },
  )
  state.wake(row, true)
  return true
}

/** Ends a waiting or leased row as cancelled. */
export function endAsCancelled(state: AxisState, row: Row, now: number): void {
  state.queueOf(row.message).due.remove([row])
  row.isCancelled = true
  succeed(state, row, now, {})
}

/** Makes a corrected row start afresh, unless it is a workflow. */
export function resetSteps(state: AxisState, row: Row, now: number): void {
  row.lostLease = undefined
  if (row.workflow !== undefined) {
    Object.assign(row.workflow, {
      isRepaired: true,
      accepted: row.workflow.accepted && { ...row.workflow.accepted, version: 0 },
    })
    return
  }
  const steps = [...(row.steps?.values() ?? [])]
  cancelChildren(state, row, steps, now)
  if (steps.some(({ children, endedAt }) => children && endedAt === undefined)) state.wake(row, true)
  row.hasWriter = undefined
  const position = (row.steps?.get('')?.position ?? 0) + 1
  row.steps = new Map([['', { name: '', kind: 'correction', position, startedAt: now }]])
}

/** A rerun starts afresh, but the ids of its steps and sends depend on the number of corrections. */
export function copyCorrections(state: AxisState, { steps, movedTo = '' }: Row): void {
  const [correction, copy] = [steps?.get(''), state.byId.get(movedTo)]
  if (correction && copy) copy.steps = new Map([['', { ...correction, rewind: undefined }]])
}

interface Cancelling {
  /** Whether an operator has set the parent aside. Its children are set aside too. */
  readonly byOperator?: boolean
  /** Whether the parent waits for running attempts. Its children are left stopping. */
  readonly waits?: boolean
}

/** Cancels the unfinished children of some steps. */
export function cancelChildren(
  state: AxisState,
  parent: Row,
  steps: Iterable<StepRecord> | undefined,
  now: number,
  { byOperator = false, waits = false }: Cancelling = {},
): void {
  const skipsCleanup = byOperator && parent.skipsCleanup === true
  const ids = new Set([...(steps ?? [])].flatMap(({ children = [] }) => children))
  const rows: Row[] = []
  for (const id of ids) {
    const row = state.byId.get(id)
    if (row?.movedTo !== undefined) ids.add(row.movedTo)
    if (row?.place === 'queue') row.parentOnCancel = onCancelOfChildren(parent)
    if (row?.place === 'queue' && waits) {
      row.parent = parent
      if (!cleansUp(row) && (row.lease ?? row.steps) !== undefined) beginToStop(state, row, now)
    }
    if (row !== undefined && !skipsCleanup && (row.isStopping ?? storeCancellation(state, row, now))) continue
    if (row?.place === 'queue' && row.completing === undefined) rows.push(row)
    else if (row && !byOperator && isCancelledByOperator(row)) state.cancel(row, now)
  }
  for (const [{ due }, ofGroup] of Map.groupBy(rows, (row) => state.queueOf(row.message))) due.remove(ofGroup)
  for (const row of rows) {
    row[byOperator ? 'isSetAside' : 'isCancelled'] = true
    row.skipsCleanup = skipsCleanup
    if (byOperator) state.park(row, cancelledByOperator, now)
    else succeed(state, row, now, {})
  }
}

function beginToStop(state: AxisState, row: Row, now: number): void {
  if (row.isStopping === true) return
  row.isStopping = true
  cancelChildren(state, row, row.steps?.values(), now, { waits: true })
  if (row.lease !== undefined) return
  state.queueOf(row.message).due.remove([row])
  wait(state, row, now)
}

/** Makes the steps due that wait for their next attempt. */
export function endBackoffs({ steps }: Row): void {
  for (const [name, step] of steps ?? [])
    if (step.kind === 'step' && step.endedAt === undefined && step.dueAt !== undefined)
      steps?.set(name, { ...step, dueAt: step.startedAt })
}

/** Before a redrive. The children of a cancelled row were cancelled with it, so that time does not count towards their timeout. */
export function extendChildTimeouts(row: Row, now: number): void {
  if (!isCancelledByOperator(row)) return
  const { steps, endedAt = now } = row
  for (const [name, step] of steps ?? [])
    if (step.kind === 'children' && step.endedAt === undefined && step.dueAt !== undefined)
      steps?.set(name, { ...step, dueAt: step.dueAt + now - endedAt })
}
