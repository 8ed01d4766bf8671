/* What a list shows besides its rows. The cost of these statements does not grow with the tables. */
import { isUuid, selectionOfWork, type Axis, type RowSelection, type WorkStore } from '@litebus/core/adapter'
import { Paths, type Path } from '../admin/access-paths.ts'
import { operatorsReader } from '../admin/seen-messages.ts'
import type { Context } from '../database/context.ts'
import { conditionOf, hasJson, joined, linesOf, stateName } from '../database/selection-sql.ts'
import { Line } from '../schema/tables.ts'
import { allOf, binary, isAmong, literal } from '../sql/literals.ts'
import { integer, uuid } from '../sql/rows.ts'

const isRetryingStep = `${stateName} IN ('awaiting', 'retryScheduled') AND ${hasJson('job', '"activity":"retry"')}`

/** Creates the bounded counts and the starts of payloads. */
export function createListDetails(
  axes: Readonly<Record<Axis, Context>>,
): Required<Pick<WorkStore, 'countAmong' | 'bodyStarts'>> {
  return {
    async countAmong(axis, { activity, ...filter }, maxRows) {
      const context = axes[axis]
      const selection = selectionOfWork(filter)
      const condition = allOf([conditionOf(selection), activity && isRetryingStep])
      const total = { count: 0, isExact: true }
      for (const { from, where } of pathsOf(context, selection)) {
        const [row] = await operatorsReader(
          context,
        )(`SELECT COUNT(*) AS examined, SUM(is_selected) AS count FROM (
          SELECT ${condition} AS is_selected FROM ${from} WHERE ${where} LIMIT ${literal(maxRows)}) examined`)
        total.count += integer(row?.count)
        total.isExact &&= integer(row?.examined) < maxRows
      }
      return total
    },
    async bodyStarts(axis, ids, maxBytes) {
      const context = axes[axis]
      const rows = await operatorsReader(context)(`SELECT id, LEFT(body, ${literal(maxBytes)}) AS body
        FROM ${context.t.message} WHERE ${isAmong('id', ids.filter(isUuid), binary)} AND body IS NOT NULL`)
      return rows.map(({ id, body }) => ({ id: uuid(id), body: new Uint8Array(body ?? []) }))
    },
  }
}

/** Ranges of indexes that together have each selected row once. */
function pathsOf(context: Context, { ids, orderingKeys, states, outcome }: RowSelection): Path[] {
  const paths = new Paths(context.t, operatorsReader(context))
  if (ids !== undefined) return [paths.ofIds(ids)]
  if (orderingKeys !== undefined) return [paths.named('ordering_key', orderingKeys)]
  const inLines = (lines: readonly number[]): Path => paths.inLines(isAmong('line', lines, literal))
  if (outcome === 'cancelled') {
    const parked = inLines(linesOf.parked)
    return [
      { from: joined(context.t, 'kind'), where: 'is_cancelled = 1' },
      { ...parked, where: `${parked.where} AND NOT is_cancelled` },
    ]
  }
  const lines = [...new Set(states?.flatMap((state) => linesOf[state]))]
  // In the index, a backlog comes before the leased rows, and would hide them.
  const parts = [lines.filter((line) => line !== Line.leased), lines.filter((line) => line === Line.leased)]
  return parts.filter(({ length }) => length > 0).map(inLines)
}
