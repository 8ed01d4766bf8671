/* Requeues and purges the messages that an operator selects. */
import type { MessageFilter } from '@litebus/core'
import { leaseExpired, readPurge, readRequeue, type MessageAdministration } from '@litebus/core/adapter'
import type { Context } from '../database/context.ts'
import { expiryOf, isDeadLetter, type QueueRow } from '../database/queue-row.ts'
import { Unit } from '../database/unit.ts'
import { Line, State } from '../schema/tables.ts'
import { literal } from '../sql/literals.ts'
import { forget } from './forget.ts'
import { conditionOf, joined, stateName } from './selection-sql.ts'

export function createChanges(context: Context): Pick<MessageAdministration, 'requeue' | 'purge'> {
  const { axis, t, logger, maintenance: database } = context
  const select = (filter: MessageFilter, condition: string, limit: number): string =>
    `SELECT seq FROM ${joined(t)} WHERE ${condition} AND ${conditionOf(filter)} ORDER BY seq LIMIT ${literal(limit)}`
  return {
    async requeue(given, options) {
      const { filter, limit } = readRequeue(given, options, logger)
      return Unit.run(context, { doing: `requeue messages of the ${axis}`, database }, async (unit) => {
        const found = await unit.lockFound(select(filter, conditionOf({ states: ['parked'] }), limit))
        const rows = found.filter((row) => isDeadLetter(row) && row.line !== Line.ended)
        for (const row of rows) await requeue(unit, row)
        return { requested: found.length, requeued: rows.length }
      })
    },
    async purge(given, options) {
      const { filter, limit } = readPurge(given, options, logger)
      return Unit.run(context, { doing: `purge messages of the ${axis}`, database }, async (unit) => {
        const found = await unit.lockFound(select(filter, `${stateName} <> 'leased'`, limit))
        return forget(
          unit,
          found.filter((row) => row.state !== State.leased || expiryOf(row) <= unit.now),
        )
      })
    },
  }
}

async function requeue(unit: Unit, row: QueueRow): Promise<void> {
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
