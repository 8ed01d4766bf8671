/* Runs, cancels, skips, purges and corrects the messages that an operator selects. */
import type { ActionNote, MessageChange, WorkStore } from '@litebus/core/adapter'
import { auditOfChange, isNewestFirst, selectedIn, selectionOfChange } from '@litebus/core/internal'
import { requeue } from '../admin/change-messages.ts'
import { forget } from '../admin/forget.ts'
import { firstMessages, operatorsReader, scanMessages, type Scan } from '../admin/seen-messages.ts'
import { conditionOf, isDead, joined, stateName, sourceOf } from '../database/selection-sql.ts'
import { assertFits } from '../append/write-batch.ts'
import type { Context } from '../database/context.ts'
import { cleansUp, isQueued, type QueueRow } from '../database/queue-row.ts'
import { Unit } from '../database/unit.ts'
import { cancelChildren, rewriteStep, setAside, stepsOf, storeCancellation } from '../jobs/families.ts'
import { homeOf } from '../database/job-rows.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, deleteFrom, inChunks, isAmong, literal, nameOf, now } from '../sql/literals.ts'
import { integer } from '../sql/rows.ts'
import { audit, readEffects } from './actions.ts'

const isWaiting = `state = ${literal(State.waiting)}`

const appliesTo: Readonly<Record<MessageChange['action'], string>> = {
  runNow: `${isWaiting} AND due_at > ${now}`,
  cancel: isAmong('state', [State.leased, State.waiting], literal),
  skip: `state = ${literal(State.dead)} AND lane IS NOT NULL`,
  retry: `${isDead} AND line <> ${literal(Line.ended)}`,
  purge: `${stateName} <> 'leased'`,
  correct: `(${isDead} OR ${isWaiting})`,
}

/** The rows to which a change applies. */
export function scanOfChange(change: MessageChange): Scan & { readonly where: string } {
  return { selection: selectionOfChange(change), where: appliesTo[change.action] }
}

export async function countChanged(context: Context, change: MessageChange): Promise<number> {
  const scan = scanOfChange(change)
  const { selection, where } = scan
  let count = 0
  if (selection.encryptionKey !== undefined) {
    for await (const page of scanMessages(context, scan)) count += page.length
    return count
  }
  const [row] = await operatorsReader(context)(
    `SELECT COUNT(*) AS count FROM ${sourceOf(context.t, selection)} WHERE ${conditionOf(selection)} AND ${where}`,
  )
  return integer(row?.count)
}

/** Runs the unit of an operator. */
export function operate<T>(context: Context, work: (unit: Unit) => Promise<T>): Promise<T> {
  return Unit.run(
    context,
    { doing: `change messages of the ${context.axis}`, database: context.maintenance },
    work,
  )
}

/** Locks rows, and first applies what the application's transactions have left to be done for them. */
export async function lockTidied(unit: Unit, seqs: readonly number[]): Promise<QueueRow[]> {
  const rows: QueueRow[] = []
  for (const some of inChunks(seqs)) {
    const locked = await unit.lock(some)
    await unit.context.rules?.applyNotes(unit, locked)
    rows.push(...locked)
  }
  for (const row of rows) if (row.line === Line.ended) unit.leave(row, row.state, row.endedAt ?? unit.now)
  await unit.applyRules()
  return rows
}

/** See `WorkStore.changeMessages`. */
export async function changeMessages(
  context: Context,
  change: MessageChange,
  note: ActionNote,
  { limit, after, total }: Parameters<WorkStore['changeMessages']>[2],
): ReturnType<WorkStore['changeMessages']> {
  const { t } = context
  const scan = {
    ...scanOfChange(change),
    isNewestFirst: isNewestFirst(change),
    after: after && Number(after[0]),
  }
  const seqs = (await firstMessages(context, scan, limit)).map(({ row }) => row.seq)
  const next = seqs.length < limit ? undefined : ([String(seqs.at(-1))] as const)
  return operate(context, async (unit) => {
    const room =
      total === undefined || note.actionId === undefined
        ? limit
        : total - (await lockAction(unit, note.actionId))
    if (room <= 0) return { ids: [] }
    const locked = await lockTidied(unit, seqs)
    // The rows may have changed before they were locked.
    const found = await unit.read(`SELECT seq FROM ${joined(t, 'PRIMARY')}
      WHERE ${isAmong('seq', seqs, literal)} AND ${conditionOf(scan.selection)} AND ${scan.where}`)
    const isSelected = new Set(found.map(({ seq }) => integer(seq)))
    const rows = await apply(unit, change, locked.filter(({ seq }) => isSelected.has(seq)).slice(0, room))
    await unit.applyRules()
    const ids = rows.toSorted((a, b) => a.seq - b.seq).map(({ id }) => id)
    const cleaningUp = change.action === 'cancel' ? rows.filter(cleansUp).map(({ id }) => id) : []
    if (ids.length > 0) audit(unit.own, t, { ...note, ...auditOfChange(change, { ids, cleaningUp }) })
    return { ids, next, ...(cleaningUp.length > 0 && { cleaningUp }) }
  })
}

/** Makes the batches of an action take turns, by the mutex of an ordering key with its id. Returns how many selected messages they have changed. */
async function lockAction(unit: Unit, actionId: string): Promise<number> {
  await unit.lockLanes([nameOf(actionId)], 'NOWAIT')
  return selectedIn(await readEffects(unit.read, unit.t, `action_id = ${binary(nameOf(actionId))}`))
}

/** Returns the rows that it has changed. */
async function apply(
  unit: Unit,
  change: MessageChange,
  rows: readonly QueueRow[],
): Promise<readonly QueueRow[]> {
  const { action, skipsCleanup = false } = change
  if (action === 'purge') {
    const purged: QueueRow[] = []
    for (const some of inChunks(rows)) purged.push(...(await forget(unit, some)))
    return purged
  }
  if (action === 'skip') {
    const lanes = await unit.lockLanes(
      rows.flatMap(({ lane }) => lane ?? []),
      'NOWAIT',
    )
    for (const row of rows) row.state = State.aside
    await unit.wakeHeads(lanes)
    return rows
  }
  for (const row of rows) {
    if (change.action === 'correct') await correct(unit, row, change.body)
    else if (action === 'retry') await requeue(unit, row)
    else if (action === 'runNow') await runNow(unit, row)
    // Its parent may have been cancelled first.
    else if (isQueued(row) && (skipsCleanup || !(await storeCancellation(unit, row))))
      setAside(unit, row, skipsCleanup)
  }
  return rows
}

/** Makes a row due, and also those of its steps that wait for their next attempt. */
async function runNow(unit: Unit, row: QueueRow): Promise<void> {
  for (const step of row.job.hasSteps === true ? await stepsOf(unit, row) : [])
    if (step.kind === 'step' && step.endedAt === undefined && step.dueAt !== undefined)
      rewriteStep(unit, row, { ...step, dueAt: step.startedAt })
  unit.lineUp(row, 0)
}

/** Replaces the body of a row. A job then starts afresh, unless it is a workflow. */
async function correct(unit: Unit, row: QueueRow, body: Uint8Array): Promise<void> {
  const { t, own, context } = unit
  const update = `UPDATE ${t.message} SET original = COALESCE(original, body), body = ${literal(body)} WHERE id = ${binary(row.id)}`
  assertFits('a corrected payload', update, (await context.ready()).packetBytes)
  own.defer(update)
  own.defer(`UPDATE ${t.queue} SET size = ${literal(body.byteLength)} WHERE seq = ${literal(row.seq)}`)
  // The owner of a lease that has expired must not settle the corrected row.
  row.owner = null
  const { workflow } = row.job
  if (workflow !== undefined)
    Object.assign(workflow, {
      isRepaired: true,
      accepted: workflow.accepted && { ...workflow.accepted, version: 0 },
    })
  if (workflow !== undefined || context.axis !== 'inbox') return
  const steps = await stepsOf(unit, row)
  await cancelChildren(unit, row, steps)
  if (steps.some(({ children, endedAt }) => children && endedAt === undefined))
    unit.note(row.seq, { isForced: true })
  row.job.hasWriter = undefined
  own.defer(deleteFrom(t.step, 'home', [binary(homeOf(row))]))
  const position = (steps.find(({ kind }) => kind === 'correction')?.position ?? 0) + 1
  rewriteStep(unit, row, { name: '', kind: 'correction', position, startedAt: Math.floor(unit.now / 1000) })
}
