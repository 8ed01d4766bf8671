/* What a list shows besides its rows. The cost of these statements does not grow with the tables. */
import type { Axis, WorkStore } from '@litebus/core/adapter'
import { isLookup, isUuid, selectionOfWork } from '@litebus/core/internal'
import { currentStepOf, selectionSql, tablesOf } from '../admin/selection-sql.ts'
import { isHeld } from '../sql/message-state.ts'
import { lineOrder } from '../schema/current/line.ts'
import type { Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { eachPriority, storedGroup } from '../sql/stored-message.ts'

/** The rows of each line among which a lease is looked for. */
const front = '10000'

/** Creates the bounded counts and the starts of payloads. `read` has to prefer indexes to scans and hash joins. */
export function createListDetails(read: Run, names: Names): Pick<WorkStore, 'countAmong' | 'bodyStarts'> {
  return {
    async countAmong(axis, { activity, ...filter }, maxRows) {
      const selection = selectionOfWork(filter)
      const isIndexed = isLookup(selection)
      const isRetrying = `q.seq is not null and not ${isHeld} and ${currentStepOf(names[axis], 'm.step_activity')} = 'retry'`
      const total = { count: 0, isExact: true }
      for (const states of isIndexed ? [selection.states] : tablesOf(selection.states)) {
        const sql = selectionSql(names[axis], { ...selection, ...(states && { states }) })
        const condition = `${sql.condition} and ${activity === undefined ? 'true' : isRetrying}`
        // Running and retrying rows are at the head of the queue. Of the rows that have ended, the latest matter most.
        const direction = states?.some((state) => state === 'succeeded' || state === 'parked')
          ? 'desc'
          : 'asc'
        const [[examined, count] = []] = await read(
          `select count(*)::text, count(*) filter (where r.is_selected)::text from (
            select ${condition} as is_selected from ${sql.joins}
            ${isIndexed ? `where ${condition}` : `order by ${sql.seq} ${direction}`} limit ${sql.bind(maxRows, 'integer')}) r`,
          sql.values,
        )
        total.count += Number(count)
        total.isExact &&= Number(examined) < maxRows
      }
      return total
    },
    async bodyStarts(axis, ids, maxBytes) {
      const rows = await read(
        `select m.id::text, encode(substring(m.body for $2::integer), 'base64') from ${names[axis].message} m
        where m.id = any ($1::uuid[]) and m.body is not null`,
        [ids.filter(isUuid), maxBytes],
      )
      return rows.map(([id, body]) => ({ id: String(id), body: Buffer.from(String(body), 'base64') }))
    },
  }
}

/** Whether a processor waits for the messages of a group, or holds one at the front of its lines. */
export async function hasProcessor(read: Run, names: Names, axis: Axis, group: string): Promise<boolean> {
  const [[found] = []] = await read(
    `select (exists (select from ${names.sleeper} s where s.axis = $1::text and s.group_name = $2::text and s.expires_at > now())
      or exists (select from ${eachPriority}, lateral (select q.lease_expires_at from ${names[axis].queue} q
        where q.group_name = $2::text and q.priority = p_priority and not q.is_asleep order by ${lineOrder} limit ${front}) q
        where ${isHeld}))::text`,
    [axis, storedGroup(group)],
  )
  return found === 'true'
}
