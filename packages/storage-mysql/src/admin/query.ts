/* Reads messages and counts them. */
import type { MessageFilter, MessageRecord, QueueStatistics, StatusCounts } from '@litebus/core'
import type { CountOptions, MessageAdministration, MessageState } from '@litebus/core/adapter'
import { readMessageFilter, readMessageQuery, selectionOfFilter, statisticsOf } from '@litebus/core/internal'
import { readerOf, type Context } from '../database/context.ts'
import { failuresOf, messageOf, queueRowOf } from '../database/queue-row.ts'
import { Line, State } from '../schema/tables.ts'
import { literal, now } from '../sql/literals.ts'
import { dateOf, integer, integerOrNull, text, type Row } from '../sql/rows.ts'
import {
  conditionOf,
  hasJson,
  isSetAside,
  isWaitingWorkflow,
  joined,
  sourceOf,
  stateName,
} from '../database/selection-sql.ts'
import { weightedQueue, weightOf, wholeQueue } from './weighted-queue.ts'

export type Queries = Pick<MessageAdministration, 'get' | 'query' | 'statusCounts'>

export function createQueries(context: Context): Queries {
  const { axis, t, maintenance } = context
  const read = (doing: string, sql: string): Promise<readonly Row[]> =>
    readerOf(context, doing, maintenance)(sql)
  const page = (
    filter: MessageFilter,
    after: string,
    limit: number,
    skipBodies = false,
  ): Promise<readonly Row[]> =>
    read(
      `read the ${axis}`,
      // The inner query sorts only the keys of the rows, and not their bodies.
      `SELECT q.*, renewed_until, job, created_at, metadata, digest, ${skipBodies ? 'NULL' : 'body'} AS body, ${stateName} AS named
      FROM ${joined(t)} JOIN (SELECT seq FROM ${sourceOf(t, selectionOfFilter(filter))} WHERE seq > ${String(BigInt(after))} AND ${conditionOf(selectionOfFilter(filter))}
        ORDER BY seq LIMIT ${literal(limit)}) page USING (seq)`,
    ).then((rows) => rows.toSorted((a, b) => integer(a.seq) - integer(b.seq)))

  return {
    get: async (id) => (await page(readMessageFilter({ ids: [id] }), '0', 1)).map(recordOf)[0],
    async query(query, { skipBodies } = {}) {
      const { filter, after, limit } = readMessageQuery(query)
      const rows = await page(filter, after, limit + 1, skipBodies)
      return {
        records: rows.slice(0, limit).map(recordOf),
        ...(rows.length > limit && { next: text(rows[limit - 1]?.seq) }),
      }
    },
    async statusCounts(options): Promise<StatusCounts> {
      const { rows, isEstimate } = await countRows(context, options)
      const cancelled = sumOf(rows, 'parked', 'cancelled')
      return {
        awaiting: sumOf(rows, 'awaiting'),
        leased: sumOf(rows, 'leased'),
        retryScheduled: sumOf(rows, 'retryScheduled'),
        parked: sumOf(rows, 'parked'),
        keysBlocked: sumOf(rows, 'parked', 'blocked'),
        ...(cancelled > 0 && { cancelled }),
        ...ageOf(rows),
        ...(isEstimate && { isEstimate }),
      }
    },
  }
}

/** Counts by group for gauges, in bounded time however long the queue is. */
export async function queueStatistics(context: Context, includeBlocked: boolean): Promise<QueueStatistics> {
  const { rows } = await countRows(context, { includeBlocked, mayEstimate: true })
  const groups = [...Map.groupBy(rows, ({ grp }) => text(grp))].map(([group, own]) => ({
    group,
    awaiting: sumOf(own, 'awaiting') - sumOf(own, 'awaiting', 'later'),
    delayed: sumOf(own, 'awaiting', 'later'),
    leased: sumOf(own, 'leased'),
    retryScheduled: sumOf(own, 'retryScheduled'),
    parked: sumOf(own, 'parked') - sumOf(own, 'parked', 'cancelled'),
    ...ageOf(own),
  }))
  return statisticsOf(groups, sumOf(rows, 'parked', 'blocked'))
}

/** Returns a row for each group and state. */
async function countRows(
  context: Context,
  { includeBlocked = false, mayEstimate = false }: CountOptions = {},
): Promise<{ readonly rows: readonly Row[]; readonly isEstimate: boolean }> {
  const { axis, t, maintenance } = context
  const read = readerOf(context, `count the messages of the ${axis}`, maintenance)
  const { from, estimated } = mayEstimate ? await weightedQueue(read, t, Line.dead) : wholeQueue(t)
  const dueAt = `IF(state = ${literal(State.leased)}, COALESCE(renewed_until, place), due_at)`
  const isBlocked = `EXISTS (SELECT 1 FROM ${t.queue} o FORCE INDEX (lane) WHERE o.lane = q.lane AND o.turn = ${literal(State.dead)})`
  const held = `SELECT DISTINCT lane AS held FROM ${from}
    WHERE line <= ${literal(Line.low)} AND place > ${now} AND lane IS NOT NULL AND ${hasJson('job', '"onWait":"holdKey"')} AND ${isWaitingWorkflow}`
  const isDue = `held IS NULL AND line <= ${literal(Line.leased)} AND ${dueAt} <= ${now}${includeBlocked ? '' : ` AND (lane IS NULL OR NOT ${isBlocked})`}`
  const rows = await read(
    `SELECT grp, ${stateName} AS named, ${weightOf()} AS count, ${now} - MIN(IF(${isDue}, ${dueAt}, NULL)) AS age,
      COUNT(DISTINCT IF(state = ${literal(State.dead)}, lane, NULL)) AS blocked,
      ${weightOf(isSetAside)} AS cancelled, ${weightOf(`due_at > ${now}`)} AS later
    FROM ${from} LEFT JOIN (${held}) h ON held = q.lane
    WHERE line <= ${literal(Line.dead)} AND state <> ${literal(State.done)} GROUP BY grp, named`,
  )
  return { rows, isEstimate: estimated.size > 0 }
}

function sumOf(rows: readonly Row[], state: MessageState, column = 'count'): number {
  return rows.reduce((sum, row) => sum + (text(row.named) === state ? integer(row[column]) : 0), 0)
}

function ageOf(rows: readonly Row[]): Pick<StatusCounts, 'oldestDueAgeMs'> {
  const ages = rows.flatMap(({ age }) => integerOrNull(age) ?? [])
  return ages.length > 0 ? { oldestDueAgeMs: Math.max(...ages) / 1000 } : {}
}

/** Reads the columns of all three tables of a message, and its `stateName` as `named`. */
export function recordOf(found: Row): MessageRecord {
  const row = queueRowOf(found)
  const state = text(found.named) as MessageState
  const { endedAt, firstFailureAt } = row
  return {
    message: messageOf(found),
    payload: found.digest === null ? 'stored' : 'deleted',
    state,
    attempts: state === 'succeeded' ? 0 : row.attempts,
    failures: failuresOf(row),
    ...(endedAt === null && state !== 'leased' && { dueAt: dateOf(row.dueAt) }),
    ...(endedAt !== null && { endedAt: dateOf(endedAt) }),
    ...(firstFailureAt !== null && { firstFailureAt: dateOf(firstFailureAt) }),
  }
}
