/* What a list shows besides its rows. The cost of these statements does not grow with the tables. */
import type { Axis, WorkStore } from '@litebus/core/adapter'
import { isUuid, selectionOfWork, type RowSelection } from '@litebus/core/internal'
import { Paths } from '../admin/access-paths.ts'
import { operatorsReader } from '../admin/seen-messages.ts'
import type { Context } from '../database/context.ts'
import { conditionOf, hasJson, joined, linesOf, stateName } from '../database/selection-sql.ts'
import { allOf, binary, isAmong, literal } from '../sql/literals.ts'
import { integer, uuid } from '../sql/rows.ts'

const isRetryingStep = `${stateName} IN ('awaiting', 'retryScheduled') AND ${hasJson('job', '"activity":"retry"')}`

/** Creates the bounded counts and the starts of payloads. */
export function createListDetails(
  axes: Readonly<Record<Axis, Context>>,
): Pick<WorkStore, 'countAmong' | 'bodyStarts'> {
  return {
    async countAmong(axis, { activity, ...filter }, maxRows) {
      const context = axes[axis]
      const selection = selectionOfWork(filter)
      const condition = allOf([conditionOf(selection), activity && isRetryingStep])
      const total = { count: 0, isExact: true }
      const isRetrying = activity !== undefined || filter.state === 'retryScheduled'
      for (const rows of rangesOf(context, selection, isRetrying)) {
        if (total.count >= maxRows) return { ...total, isExact: false }
        const [row] = await operatorsReader(
          context,
        )(`SELECT COUNT(*) AS examined, SUM(is_selected) AS count FROM (
          SELECT ${condition} AS is_selected FROM ${rows} LIMIT ${literal(maxRows)}) examined`)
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

/** Ranges of indexes that together have each selected row once, as the clauses from `FROM` on. */
function rangesOf(context: Context, selection: RowSelection, isRetrying: boolean): string[] {
  const { t } = context
  const { orderingKeys, states = [], outcome, groups, from, before } = selection
  const paths = new Paths(t, operatorsReader(context))
  const named = paths.byAnyId(selection) ?? (orderingKeys && [paths.named('ordering_key', orderingKeys)])
  if (named !== undefined) return named.map((path) => `${path.from} WHERE ${path.where}`)
  // The table of messages has the bodies, so reading it costs far more than the queue.
  const by = (index: string): string =>
    (groups ?? from ?? before) === undefined
      ? `${t.queue} q FORCE INDEX (${index}) LEFT JOIN ${t.side} s USING (seq)`
      : joined(t, index)
  // Each line has a range of its own, so that a backlog does not hide the leased rows. A retry is due last.
  const inLine = (line: number, condition = 'TRUE'): string =>
    `${by('line')} WHERE line = ${literal(line)} AND ${condition} ${isRetrying ? 'ORDER BY grp DESC, place DESC' : ''}`
  if (outcome === 'cancelled')
    return [
      `${by('kind')} WHERE is_cancelled = 1`,
      ...linesOf.parked.map((line) => inLine(line, 'NOT is_cancelled')),
    ]
  return [...new Set(states.flatMap((state) => linesOf[state]))].map((line) => inLine(line))
}
