/* The rules that only the inbox has. A unit calls them for its rows; on PostgreSQL, triggers do this work. */
import { reopenedStep } from '@litebus/core/internal'
import type { Rules } from '../database/context.ts'
import { endingIn, isCancelledByOperator, isDeadLetter, type QueueRow } from '../database/queue-row.ts'
import type { Unit } from '../database/unit.ts'
import { passDeadLetters } from '../sagas/successors.ts'
import { State } from '../schema/tables.ts'
import { binary, deleteFrom, inChunks, isAmong, literal } from '../sql/literals.ts'
import { integer, parsed } from '../sql/rows.ts'
import { announceFailure, reportEnd } from './caused-messages.ts'
import {
  afterStep,
  applyWakeUp,
  cancelChildren,
  rewriteStep,
  setChildrenAside,
  stepsOf,
  stopOrRest,
  type SavedStep,
} from './families.ts'
import { buryLostSignals, lostSignalsOf } from './lost-signals.ts'
import { copyOutput } from './output-store.ts'
import { homeOf, mailboxOf } from '../database/job-rows.ts'

export const inboxRules: Rules = {
  async left(unit, row) {
    const { job } = row
    const { movedTo, isCancelled = false, isReported = false } = endingIn(row)
    if (job.parent !== undefined) unit.note(job.parent)
    if (job.hasTickets === true) unit.own.defer(deleteFrom(unit.t.ticket, 'seq', [literal(row.seq)]))
    job.parent = job.progress = job.isStopping = job.hasTickets = undefined
    if (job.saga !== undefined && movedTo === undefined) {
      if (!isReported) await reportEnd(unit, row, job.saga)
      job.saga = undefined
    }
    if ((job.workflow ?? job.wasWoken) !== undefined && (await lostSignalsOf(unit, row)).length > 0)
      unit.note(row.seq)
    if (row.isPurged === true || isCancelled) {
      if (job.hasSteps === true) await cancelChildren(unit, row, await stepsOf(unit, row))
    } else if (isDeadLetter(row)) {
      if (job.hasSteps === true && isCancelledByOperator(row)) await setChildrenAside(unit, row)
      await announceFailure(unit, row)
    } else if (movedTo !== undefined) await passOn(unit, row, movedTo)
  },

  stopping: stopOrRest,

  async applyNotes(unit, rows) {
    const { note } = unit.t
    const notes = await unit.read(`SELECT n, seq, step, forced FROM ${note} FORCE INDEX (seq)
      WHERE ${isAmong('seq', rows, ({ seq }) => literal(seq))} LIMIT 5000`)
    const used: number[] = []
    const notesOf = Map.groupBy(notes, ({ seq }) => integer(seq))
    for (const row of rows) {
      const own = notesOf.get(row.seq) ?? []
      const saved = own.filter(({ step }) => step !== null)
      const steps = saved.map(({ step }) => parsed(step) as SavedStep)
      for (const step of steps.sort((a, b) => a.position - b.position)) await afterStep(unit, row, step)
      // A job with a lease keeps its wake-ups, since its run may already have looked.
      if (row.owner === null && own.length > 0) {
        if (row.state === State.done) await buryLostSignals(unit, row)
        else if (row.job.workflow === undefined) row.job.wasWoken = true
        await applyWakeUp(
          unit,
          row,
          own.some(({ forced }) => integer(forced) === 1),
        )
      }
      used.push(...(row.owner === null ? own : saved).map(({ n }) => integer(n)))
    }
    for (const some of inChunks(used)) unit.own.defer(deleteFrom(note, 'n', some.map(literal)))
  },

  async requeued(unit, row) {
    if (row.job.parent !== undefined) unit.note(row.job.parent)
    row.job.parent = undefined
    // The children of a cancelled row were cancelled with it, so that time does not count towards their timeout.
    const pauseMs = isCancelledByOperator(row) ? (unit.now - (row.endedAt ?? unit.now)) / 1000 : 0
    for (const step of row.job.hasSteps === true ? await stepsOf(unit, row) : []) {
      const { kind, endedAt, dueAt } = step
      const isTimed = kind === 'children' && endedAt === undefined && dueAt !== undefined && pauseMs > 0
      const extended = isTimed ? { ...step, dueAt: dueAt + Math.round(pauseMs) } : undefined
      const changed = reopenedStep(extended ?? step) ?? extended
      if (changed !== undefined) rewriteStep(unit, row, changed)
    }
  },

  stripped(unit, rows) {
    const { step, signal, child, cell, output } = unit.t
    const withOutput = rows.filter(({ job }) => job.hasOutput === true || job.hasMoved === true)
    if (withOutput.length > 0)
      unit.own.defer(
        deleteFrom(
          output,
          'id',
          withOutput.map(({ id }) => binary(id)),
        ),
      )
    const homes = rows.filter(({ job }) => job.hasMoved !== true)
    const ids = homes.map((row) => binary(homeOf(row)))
    for (const table of [step, signal]) unit.own.defer(deleteFrom(table, 'home', ids))
    unit.own.defer(deleteFrom(child, 'home', ids, 'home'))
    unit.own.defer(
      deleteFrom(
        cell,
        'name',
        homes.map((row) => binary(mailboxOf(row))),
      ),
    )
  },

  passDeadLetters,
}

/** Hands the steps, the signals, the output and the saga of a job to the row that replaces it. */
async function passOn(unit: Unit, row: QueueRow, movedTo: string): Promise<void> {
  const [successor] = await unit.lockIds([movedTo])
  if (successor === undefined || successor.job.hasSteps === true) return
  copyOutput(unit, row, successor)
  if (row.job.hasOutput === true) unit.own.defer(deleteFrom(unit.t.output, 'id', [binary(row.id)]))
  const { hasSteps, hasWriter, workflow, parentOnCancel, wasWoken, saga, isKeyReleased } = row.job
  Object.assign(successor.job, {
    hasSteps,
    hasWriter,
    workflow,
    parentOnCancel,
    wasWoken,
    saga,
    isKeyReleased,
    home: homeOf(row),
  })
  row.job = { hasMoved: true, rerunTerms: row.job.rerunTerms }
  if (isKeyReleased === true) await unit.releaseKey(successor)
  if (workflow?.cancelledAt !== undefined && successor.state === State.waiting)
    unit.note(successor.seq, { isForced: true })
}
