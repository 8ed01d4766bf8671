/* What a step, a cancellation or a wake-up means for a job and its children. `WorkflowLifetime` states these rules. */
import type { StepRecord } from '@litebus/core/adapter'
import {
  cancelledByOperator,
  resetsAttempts,
  stoppingRestMs,
  wakeDelayMs,
  onCancelOfChildren,
} from '@litebus/core/internal'
import {
  cleansUp,
  endingIn,
  isCancelledByOperator,
  isDeadLetter,
  isQueued,
  type QueueRow,
} from '../database/queue-row.ts'
import type { Unit } from '../database/unit.ts'
import { State } from '../schema/tables.ts'
import { keepFailure } from '../admin/past-failures.ts'
import { binary, inChunks, jsonLiteral, literal, micros, nameOf } from '../sql/literals.ts'
import { homeOf, readRows, readSteps, readUnreceived } from '../database/job-rows.ts'

/** A step that has been written, without its value. */
export interface SavedStep extends Omit<StepRecord, 'value'> {
  /** Whether this was its first write. */
  readonly isNew: boolean
}

export function stepsOf(unit: Unit, row: QueueRow): Promise<StepRecord[]> {
  return readSteps(unit.read, unit.t, row)
}

/** Adds or replaces a step of a locked row. */
export function rewriteStep(unit: Unit, row: QueueRow, step: StepRecord): void {
  const ended = literal(Number(step.endedAt !== undefined))
  unit.own
    .defer(`INSERT INTO ${unit.t.step} VALUES (${binary(homeOf(row))}, ${binary(nameOf(step.name))}, ${ended}, ${jsonLiteral(step)})
    ON DUPLICATE KEY UPDATE ended = VALUES(ended), doc = VALUES(doc)`)
  row.job.hasSteps = true
}

/** Lets operators find a row as the parent of these jobs. */
export function recordChildren(unit: Unit, row: QueueRow, ids: readonly string[]): void {
  for (const some of inChunks(ids)) {
    const values = some.map((id) => `(${binary(id)}, ${binary(homeOf(row))}, ${binary(nameOf(id))})`)
    unit.own.defer(`INSERT IGNORE INTO ${unit.t.child} VALUES ${values.join()}`)
  }
}

/** Applies a step that has been written to the row of its job. */
export async function afterStep(unit: Unit, row: QueueRow, step: SavedStep): Promise<void> {
  const { job } = row
  const { isNew } = step
  if (step.writer === 'workflow') job.workflow ??= { terms: {} }
  if (row.state === State.leased && resetsAttempts(step, { isNew, isWorkflow: job.workflow !== undefined }))
    Object.assign(row, { attempts: 1, losses: 0 })
  job.hasSteps = true
  job.hasWriter = step.writer !== undefined
  if (step.endedAt !== undefined && job.current?.name === step.name) job.current = undefined
  if (isNew) recordChildren(unit, row, step.children ?? [])
  if (isNew) await watchChildren(unit, row, step.children ?? [])
  // The run may not have seen the cancellation yet.
  if (isNew && job.workflow?.cancelledAt !== undefined && step.mustFinish !== true)
    await cancelChildren(unit, row, [step], { waits: true })
}

/** See `WorkflowStore.watchChildren`. */
export async function watchChildren(unit: Unit, parent: QueueRow, ids: readonly string[]): Promise<boolean> {
  const rows = (await unit.lockIds(ids)).filter(
    (row) => isQueued(row) || (parent.job.workflow !== undefined && isCancelledByOperator(row)),
  )
  for (const { job } of rows)
    Object.assign(job, { parent: parent.seq, parentOnCancel: onCancelOfChildren(parent.job) })
  return rows.length === ids.length
}

/** Ends a row as cancelled, for good. */
export function endAsCancelled(unit: Unit, row: QueueRow): void {
  if (isDeadLetter(row)) keepFailure(unit, row)
  row.ending = JSON.stringify({ isCancelled: true })
  unit.leave(row, State.done)
}

/** Makes a waiting or leased row a dead letter that blocks nothing, as the cancellation by an operator does. */
export function setAside(unit: Unit, row: QueueRow, skipsCleanup: boolean): void {
  row.skipsCleanup = skipsCleanup
  unit.fail(row, cancelledByOperator)
  unit.leave(row, State.aside)
}

/** Sets aside the unfinished children of a row that an operator has set aside. */
export async function setChildrenAside(unit: Unit, parent: QueueRow): Promise<void> {
  const { skipsCleanup = false } = parent
  for await (const row of childrenOf(unit, parent, await stepsOf(unit, parent))) {
    if (!isQueued(row)) continue
    if (skipsCleanup || !(row.job.isStopping === true || (await storeCancellation(unit, row))))
      setAside(unit, row, skipsCleanup)
  }
}

/** Locks the children of some steps, and the rows that have replaced them. The unfinished ones get the parent's `onCancel`. */
async function* childrenOf(
  unit: Unit,
  parent: QueueRow,
  steps: readonly Pick<StepRecord, 'children'>[],
): AsyncGenerator<QueueRow> {
  for (let ids = steps.flatMap(({ children = [] }) => children); ids.length > 0;) {
    const rows = await unit.lockIds(ids)
    ids = rows.flatMap((row) => endingIn(row).movedTo ?? [])
    for (const { job } of rows.filter(isQueued)) job.parentOnCancel = onCancelOfChildren(parent.job)
    yield* rows
  }
}

/** Stores the cancellation of an unfinished job that cleans up. Returns false for any other row. */
export async function storeCancellation(unit: Unit, row: QueueRow): Promise<boolean> {
  const { workflow } = row.job
  if (workflow === undefined || !cleansUp(row)) return false
  if (workflow.cancelledAt !== undefined) return true
  workflow.cancelledAt = unit.now / 1000
  const steps = await stepsOf(unit, row)
  await cancelChildren(
    unit,
    row,
    steps.filter(({ mustFinish }) => mustFinish !== true),
    { waits: true },
  )
  unit.note(row.seq, { isForced: true })
  return true
}

/** Cancels the unfinished children of some steps. If the parent `waits`, a child that runs or has steps is left stopping. */
export async function cancelChildren(
  unit: Unit,
  parent: QueueRow,
  steps: readonly Pick<StepRecord, 'children'>[],
  { waits = false }: { readonly waits?: boolean } = {},
): Promise<void> {
  for await (const row of childrenOf(unit, parent, steps)) {
    if (isCancelledByOperator(row)) endAsCancelled(unit, row)
    if (!isQueued(row)) continue
    if (waits) row.job.parent = parent.seq
    if (row.job.isStopping === true || (await storeCancellation(unit, row))) continue
    if (!waits || (row.state !== State.leased && row.job.hasSteps !== true)) endAsCancelled(unit, row)
    else {
      row.job.isStopping = true
      await cancelChildren(unit, row, await stepsOf(unit, row), { waits })
      if (row.state !== State.leased) unit.lineUp(row)
    }
  }
}

/** A stopping row that has no lease ends, unless it has an unfinished child. */
export async function stopOrRest(unit: Unit, row: QueueRow): Promise<void> {
  const steps = await stepsOf(unit, row)
  const ids = steps.flatMap(({ children = [], endedAt }) => (endedAt === undefined ? children : []))
  const children = (await readRows(unit.read, unit.t, ids)).map((child) => unit.get(child.seq) ?? child)
  if (!children.some(isQueued)) endAsCancelled(unit, row)
  else {
    Object.assign(row, { losses: 0, owner: null, dueAt: unit.now + micros(stoppingRestMs) })
    unit.awake(row, 0)
  }
}

/** Applies a wake-up to a row without a lease: it becomes due if one of its steps can end. */
export async function applyWakeUp(unit: Unit, row: QueueRow, isForced: boolean): Promise<void> {
  const { movedTo } = endingIn(row)
  if (movedTo !== undefined)
    for (const { seq } of await readRows(unit.read, unit.t, [movedTo])) unit.note(seq, { isForced })
  if (row.state !== State.waiting || row.dueAt <= unit.now) return
  const delayMs = isForced ? 0 : await delayOf(unit, row)
  if (row.dueAt > unit.now + delayMs * 1000) unit.lineUp(row, delayMs)
}

async function delayOf(unit: Unit, row: QueueRow): Promise<number> {
  const steps = await stepsOf(unit, row)
  const open = steps.filter(({ endedAt }) => endedAt === undefined)
  const signals = open.some((step) => step.signals !== undefined)
    ? await readUnreceived(unit.read, unit.t, row, steps)
    : []
  const watched = new Set<string>()
  // One unfinished child of a step is enough, so a large family is read from its end, and only as far as needed.
  for (const { children = [] } of open)
    for (let end = children.length, count = 8, isFound = false; end > 0 && !isFound; end -= count, count *= 4)
      for (const child of await readRows(unit.read, unit.t, children.slice(Math.max(0, end - count), end)))
        if (isQueued(child) && child.job.parent === row.seq) isFound = Boolean(watched.add(child.id))
  return wakeDelayMs(open, {
    hasSignal: (names) => signals.some(({ name }) => names.includes(name)),
    isWatched: (id) => watched.has(id),
  })
}
