/*
 * Counts what has happened in each minute. No handler writes a counter, since all would wait for its lock. Instead,
 * `record` counts the rows that have ended before a mark, and moves that mark. Readers add the rows after the mark.
 */
import type { Axis, WorkStore } from '@litebus/core/adapter'
import { cancelledByOperator, historyRetentionMs } from '@litebus/core/internal'
import { groupsOf } from '../admin/groups.ts'
import { operatorsReader } from '../admin/seen-messages.ts'
import { isCancelled, isDead, isDone } from '../database/selection-sql.ts'
import { lockCell, saveCell } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import { looseEnds } from '../lease/tidy.ts'
import { Line } from '../schema/tables.ts'
import { allOf, binary, deleteFrom, literal, micros, nameOf, now, unionOf } from '../sql/literals.ts'
import { dateOf, integer, rowsOf, text, type Read, type Row } from '../sql/rows.ts'
import { pruneActions } from './actions.ts'
import { readLoads } from './browse.ts'

export type History = Pick<WorkStore, 'record' | 'history' | 'throughput' | 'timings'>

const minute = micros(60_000)
/** The mark stays this far behind the clock, so that the transactions of the counted rows have committed. */
const lag = minute
/** One call of `record` counts at most this long a period. */
const longestPeriod = 60 * minute

/** The columns that count the rows which have ended in a minute. */
const counters = [
  'succeeded',
  'dead_lettered',
  'cancelled',
  'timed',
  'wait_ms',
  'run_ms',
  'attempts',
  'max_run_ms',
]

const markOf = ({ axis }: Context): string => nameOf('history', axis)
const minuteOf = (time: string): string => `${time} DIV ${literal(minute)} * ${literal(minute)}`

/** The condition for the rows that have ended in a period. It names each group, so that the index finds just those rows. */
export async function endedIn(read: Read, { t }: Context, from: string, until: string): Promise<string> {
  const ranges = [`${looseEnds} AND ended_at >= ${from} AND ended_at < ${until}`]
  // A row can move on to a later line before the condition is used, so each line also gets the groups of the earlier ones.
  const groups = new Set<string>()
  for (const line of [Line.ended, Line.handover, Line.dead, Line.done, Line.stripped]) {
    for await (const group of groupsOf(read, t, line)) groups.add(group)
    for (const group of line >= Line.dead ? groups : [])
      ranges.push(
        `line = ${literal(line)} AND grp = ${literal(group)} AND place >= ${from} AND place < ${until}
          AND COALESCE(ended_at, place) >= ${from}`,
      )
  }
  return `(${ranges.join(' OR ')})`
}

/** The queries for the counters of each minute and group in a period. A redrive moves a dead letter from one to the other. */
async function countsIn(read: Read, context: Context, from: number, until: number): Promise<string[]> {
  const { queue, failure } = context.t
  const [start, end] = [literal(from), literal(until)]
  const isTimed = 'run_ms IS NOT NULL'
  return [
    `SELECT ${minuteOf('ended_at')} AS at, grp, SUM(${isDone} AND NOT ${isCancelled}) AS succeeded,
      SUM(${isDead} AND NOT ${isCancelled}) AS dead_lettered, SUM(${isCancelled}) AS cancelled, SUM(${isTimed}) AS timed,
      COALESCE(SUM(wait_ms), 0) AS wait_ms, COALESCE(SUM(run_ms), 0) AS run_ms, SUM(IF(${isTimed}, attempts, 0)) AS attempts,
      COALESCE(MAX(run_ms), 0) AS max_run_ms, 0 AS backlog, 0 AS oldest_age_ms
    FROM ${queue} FORCE INDEX (line) WHERE ${await endedIn(read, context, start, end)} GROUP BY 1, 2`,
    `SELECT ${minuteOf('at')}, grp, 0, COUNT(*), 0, 0, 0, 0, 0, 0, 0, 0 FROM ${failure}
    WHERE at >= ${start} AND at < ${end} AND code <> ${literal(cancelledByOperator.code)} GROUP BY 1, 2`,
  ]
}

/** Runs a query on the table `minutes`, which has the minutes since a time, whether they are recorded or not. */
async function readMinutes(
  context: Context,
  since: (time: number) => number,
  query: (minutes: string, time: number) => string,
): Promise<readonly Row[]> {
  const { axis, t } = context
  const read = operatorsReader(context)
  const [state] = await read(
    `SELECT ${now} AS now, (SELECT doc FROM ${t.cell} WHERE name = ${binary(markOf(context))}) AS mark`,
  )
  const [time, mark] = [integer(state?.now), integer(state?.mark)]
  const from = since(time)
  // The mark may move before the query runs, so the query ignores the counters that are recorded after it.
  const columns = counters.map((name) => `IF(at < ${literal(mark)}, ${name}, 0)`)
  const minutes = unionOf([
    ...(await countsIn(read, context, Math.max(from, mark), time + longestPeriod)),
    `SELECT at, grp, ${columns.join()}, backlog, oldest_age_ms FROM ${t.history} WHERE axis = ${literal(axis)} AND at >= ${literal(from)}`,
  ])
  return read(query(`(${minutes}) minutes`, time))
}

export function createHistory(axes: Readonly<Record<Axis, Context>>): History {
  const startOfMinute = (time: number): number => time - (time % minute)
  return {
    async record(axis) {
      const context = axes[axis]
      await sampleBacklog(context)
      const results = [
        await moveMark(context),
        await prune(context),
        axis === 'inbox' && (await pruneActions(context)),
      ]
      return results.includes(true)
    },
    async history(axis, { from, stepMs, group }) {
      const step = literal(micros(stepMs))
      const rows = await readMinutes(
        axes[axis],
        () => micros(from.getTime()),
        (
          minutes,
        ) => `SELECT at DIV ${step} * ${step} AS start, SUM(succeeded) AS succeeded, SUM(dead) AS dead,
            SUM(cancelled) AS cancelled, MAX(backlog) AS backlog, MAX(age) AS age
          FROM (SELECT at, SUM(succeeded) AS succeeded, SUM(dead_lettered) AS dead, SUM(cancelled) AS cancelled,
              SUM(backlog) AS backlog, MAX(oldest_age_ms) AS age
            FROM ${minutes} WHERE ${allOf([group !== undefined && `grp = ${literal(group)}`])} GROUP BY at) sums
          GROUP BY 1 ORDER BY 1`,
      )
      return rows.map(({ start, succeeded, dead, cancelled, backlog, age }) => ({
        at: dateOf(integer(start)),
        succeeded: integer(succeeded),
        deadLettered: integer(dead),
        ...(integer(cancelled) > 0 && { cancelled: integer(cancelled) }),
        backlog: integer(backlog),
        oldestAgeMs: integer(age),
      }))
    },
    async throughput(axis) {
      const rows = await readMinutes(
        axes[axis],
        (time) => startOfMinute(time) - 5 * minute,
        (minutes, time) =>
          `SELECT grp, SUM(succeeded) AS count FROM ${minutes} WHERE at < ${literal(startOfMinute(time))} GROUP BY grp`,
      )
      return rows.map(({ grp, count }) => ({ name: text(grp), count: integer(count) / 5 }))
    },
    async timings(axis, windowMs = 3_600_000) {
      const rows = await readMinutes(
        axes[axis],
        (time) => time - micros(windowMs),
        (
          minutes,
        ) => `SELECT grp, SUM(timed) AS count, SUM(wait_ms) AS waits, SUM(run_ms) AS runs, SUM(attempts) AS tries,
          MAX(max_run_ms) AS longest FROM ${minutes} GROUP BY grp HAVING SUM(timed) > 0`,
      )
      return rows.map(({ grp, count, waits, runs, tries, longest }) => ({
        name: text(grp),
        count: integer(count),
        waitMs: integer(waits),
        runMs: integer(runs),
        attempts: integer(tries),
        maxRunMs: integer(longest),
      }))
    },
  }
}

async function sampleBacklog(context: Context): Promise<void> {
  const { axis, t, maintenance } = context
  const samples = (await readLoads(context)).flatMap(({ load, backlog }) =>
    backlog === 0
      ? []
      : `(${literal(axis)}, ${minuteOf(now)}, ${literal(load.group)}, ${literal(backlog)}, ${literal(Math.round(load.oldestAgeMs))})`,
  )
  if (samples.length > 0)
    await maintenance.write(
      'record the backlog',
      `INSERT INTO ${t.history} (axis, at, grp, backlog, oldest_age_ms) VALUES ${samples.join()}
      ON DUPLICATE KEY UPDATE backlog = VALUES(backlog), oldest_age_ms = VALUES(oldest_age_ms)`,
    )
}

/** Returns whether the mark is still behind. */
function moveMark(context: Context): Promise<boolean> {
  const { axis, t, maintenance } = context
  return maintenance.transaction('record the history', async ({ run, defer }) => {
    const read = rowsOf(run)
    const cell = await lockCell(run, t, markOf(context))
    const target = cell.now - lag - (cell.now % minute)
    const from = Math.max(
      (cell.doc as number | undefined) ?? target - longestPeriod,
      target - micros(historyRetentionMs),
    )
    const until = Math.min(target, from + longestPeriod)
    if (until <= from) return false
    const counts = await read(unionOf(await countsIn(read, context, from, until)))
    for (const row of counts) {
      const values = counters.map((name) => literal(integer(row[name])))
      const sums = counters.map((name) => `${name} = ${name} + VALUES(${name})`)
      defer(`INSERT INTO ${t.history} (axis, at, grp, ${counters.join()})
        VALUES (${literal(axis)}, ${literal(integer(row.at))}, ${literal(row.grp)}, ${values.join()})
        ON DUPLICATE KEY UPDATE ${sums.join()}`)
    }
    defer(saveCell(t, markOf(context), until))
    return until < target
  })
}

/** Deletes some of what has expired. Returns whether more is left. */
async function prune(context: Context): Promise<boolean> {
  const { axis, t, maintenance } = context
  const doing = 'delete old history'
  const isOld = `at < ${now} - ${literal(micros(historyRetentionMs))}`
  const limit = 500
  const { affected } = await maintenance.write(
    doing,
    `DELETE FROM ${t.history} WHERE axis = ${literal(axis)} AND ${isOld} ORDER BY at, grp LIMIT ${literal(limit)}`,
  )
  const old = await operatorsReader(context)(
    `SELECT n FROM ${t.failure} WHERE ${isOld} LIMIT ${literal(limit)}`,
  )
  if (old.length > 0)
    await maintenance.write(
      doing,
      deleteFrom(
        t.failure,
        'n',
        old.map(({ n }) => literal(integer(n))),
      ),
    )
  return affected === limit || old.length === limit
}
