import type { ActivityWindow, Cohort } from '@litebus/core/adapter'
import { cancelledByOperator } from '@litebus/core/internal'
import { operatorsReader } from '../admin/seen-messages.ts'
import { weightedQueue, weightOf, wholeQueue } from '../admin/weighted-queue.ts'
import { isCancelled, isDone } from '../database/selection-sql.ts'
import type { Context } from '../database/context.ts'
import { literal, micros } from '../sql/literals.ts'
import { integer } from '../sql/rows.ts'
import { readTime } from '../timers/timer-table.ts'
import { isUnfinished } from './browse.ts'
import { endedIn } from './history.ts'

/** The window is halved until it has at most this many ended messages. */
const mostRows = 50_000

/** See `OperationsStore.activity`. */
export async function readActivity(
  context: Context,
  windowMs: number,
  intervals: number,
): Promise<ActivityWindow> {
  const { queue, message, failure } = context.t
  const read = operatorsReader(context)
  const to = Math.ceil(await readTime(read))
  for (let lengthMs = windowMs; ; lengthMs = Math.ceil(lengthMs / 2)) {
    const [start, end] = [literal(micros(to - lengthMs)), literal(micros(to))]
    const hasEnded = await endedIn(read, context, start, end)
    const excess = await read(
      `SELECT 1 FROM ${queue} FORCE INDEX (line) WHERE ${hasEnded} LIMIT 1 OFFSET ${literal(mostRows)}`,
    )
    if (excess.length > 0 && lengthMs > 1000) continue
    const intervalOf = (time: string): string =>
      `GREATEST(-1, FLOOR((${time} - ${start}) / ${literal(Math.max(1, micros(lengthMs / intervals)))}))`
    const cohortsOf = (from: string, condition: string) =>
      read(`SELECT ${weightOf()} AS count, MIN(created_at) AS created, MAX(ended_at) AS ended,
          ${isDone} AS is_done, ${isCancelled} AS is_cancelled
        FROM ${from} STRAIGHT_JOIN ${message} USING (id) WHERE ${condition}
        GROUP BY is_done, is_cancelled, ${intervalOf('created_at')}, ${intervalOf('ended_at')}`)
    const { from } = await weightedQueue(read, context.t)
    const stored = [
      ...(await cohortsOf(wholeQueue(context.t).from, hasEnded)),
      ...(await cohortsOf(from, `${isUnfinished} AND (attempts > 0 OR due_at <= ${end})`)),
    ]
    const former = await read(`SELECT COUNT(*) AS count, MAX(at) AS created, MAX(at) AS ended FROM ${failure}
      WHERE at >= ${start} AND code <> ${literal(cancelledByOperator.code)} GROUP BY ${intervalOf('at')}`)
    const cohorts = [...stored, ...former].map((row): Cohort => ({
      count: integer(row.count),
      createdAt: integer(row.created) / 1000,
      ...(row.ended !== null && {
        end: {
          at: integer(row.ended) / 1000,
          state: integer(row.is_done) === 1 ? 'succeeded' : 'parked',
          ...(integer(row.is_cancelled) === 1 && { isCancelled: true }),
        },
      }),
    }))
    return { from: to - lengthMs, to, cohorts }
  }
}
