/* Requeues and purges the messages that an operator selects. */
import type { MessageFilter } from '@litebus/core'
import type { MessageAdministration } from '@litebus/core/adapter'
import { leaseExpired, readPurge, readRequeue, selectionOfFilter } from '@litebus/core/internal'
import { awaitingReplica } from '../database/await-replica.ts'
import type { Context } from '../database/context.ts'
import { expiryOf, isDeadLetter, type QueueRow } from '../database/queue-row.ts'
import { Unit } from '../database/unit.ts'
import { Line, State } from '../schema/tables.ts'
import { literal } from '../sql/literals.ts'
import { forget } from './forget.ts'
import { keepFailure } from './past-failures.ts'
import { conditionOf, sourceOf, stateName } from '../database/selection-sql.ts'

export function createChanges(context: Context): Pick<MessageAdministration, 'requeue' | 'purge'> {
  const { axis, t, maintenance: database } = context
  const select = (filter: MessageFilter, condition: string, limit: number): string =>
    `SELECT seq FROM ${sourceOf(t, selectionOfFilter(filter))} WHERE ${condition} AND ${conditionOf(selectionOfFilter(filter))} ORDER BY seq LIMIT ${literal(limit)}`
  return {
    async requeue(given, options) {
      const { filter, limit } = readRequeue(given, options)
      return Unit.run(context, { doing: `requeue messages of the ${axis}`, database }, async (unit) => {
        const found = await unit.lockFound(
          select({ states: ['parked'], ...filter }, conditionOf({ states: ['parked'] }), limit),
        )
        const rows = found.filter((row) => isDeadLetter(row) && row.line !== Line.ended)
        for (const row of rows) await requeue(unit, row)
        if (rows.length === 0) awaitingReplica(t).forEach(unit.own.defer)
        return { requested: found.length, requeued: rows.length }
      })
    },
    async purge(given, options) {
      const { filter, limit } = readPurge(given, options)
      return Unit.run(context, { doing: `purge messages of the ${axis}`, database }, async (unit) => {
        const found = await unit.lockFound(select(filter, `${stateName} <> 'leased'`, limit))
        const rows = found.filter((row) => row.state !== State.leased || expiryOf(row) <= unit.now)
        if (rows.length === 0) awaitingReplica(t).forEach(unit.own.defer)
        return (await forget(unit, rows)).length
      })
    },
  }
}

/** Returns a locked dead letter to the line. */
export async function requeue(unit: Unit, row: QueueRow): Promise<void> {
  keepFailure(unit, row)
  await unit.context.rules?.requeued(unit, row)
  row.state = State.waiting
  row.attempts = 0
  row.endedAt = null
  row.dueAt = unit.now
  // A message that has crashed its process runs alone again.
  row.losses = row.failureCode === leaseExpired.code ? 2 : 0
  row.job.extra = row.job.aborted = undefined
  unit.awake(row, unit.now)
}
