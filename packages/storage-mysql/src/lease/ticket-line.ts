/* Reads the tickets of a group without locks, for `LimitStore.read`. */
import type { Priority } from '@litebus/core'
import type { Ticket, TicketLine, TicketQuery } from '@litebus/core/adapter'
import { maxWokenTickets, priorities } from '@litebus/core/internal'
import { readerOf, type Context } from '../database/context.ts'
import { Line } from '../schema/tables.ts'
import { TicketState } from '../schema/third-version.ts'
import { binary, isAmong, literal, micros, nameOf, now, unionOf } from '../sql/literals.ts'
import { integer, integerOrNull, parsed, text, type Read, type Row } from '../sql/rows.ts'
import { counterOf, readUsage, type TicketDocument } from './limit-usage.ts'

/** The cell with the `version` of a group's line. */
export function wakeCellOf(group: string): string {
  return nameOf('calls', group)
}

/** The rows that one statement of a walk reads. It then skips to the next key, however many tickets the last one has. */
const pageSize = 64

const columns = `SELECT seq, limit_key, position, job_grp, reserved_until - ${now} AS reserved_for, doc`

export async function readTicketLine(context: Context, query: TicketQuery): Promise<TicketLine> {
  const { ticket, cell } = context.t
  const { group, keys, sequences } = query
  const read = readerOf(context, 'read tickets')
  const from = (index: string): string =>
    `FROM ${ticket} FORCE INDEX (${index}) WHERE grp = ${literal(group)}`
  const inLine = (priority: Priority): string => `${from('line')} AND state = ${literal(Line[priority])}`
  // The version comes first, so that it is out of date if a wake commits during the later statements.
  const [head] =
    await read(`SELECT (SELECT doc FROM ${cell} WHERE name = ${binary(wakeCellOf(group))}) AS version,
    ${priorities.map((priority) => `EXISTS (SELECT 1 ${inLine(priority)}) AS has_${priority}`).join()}`)
  const queries = [
    `${columns} ${from('PRIMARY')} AND ${isAmong('seq', sequences.map(Number), literal)} AND state <> ${literal(TicketState.running)}`,
    `${columns} ${from('called')} AND reserved_until > ${now} - ${literal(micros(query.lapsedMs))}
    ORDER BY reserved_until DESC LIMIT ${literal(maxWokenTickets)}`,
  ]
  const rows: Row[] = []
  const cutAt: Record<string, string> = {}
  for (const priority of priorities.filter((one) => integer(head?.[`has_${one}`]) === 1)) {
    const select = (condition: string, limit: number): string =>
      `${columns} ${inLine(priority)} AND ${condition} ORDER BY limit_key, seq, position LIMIT ${literal(limit)}`
    const { fronts, isCut } = await walk(read, select, query.after[priority], query)
    rows.push(...[...fronts.values()].flat())
    if (!isCut) continue
    cutAt[priority] = [...fronts.keys()].at(-1) ?? ''
    queries.push(...keys.map((key) => select(`limit_key = ${literal(key)}`, query.maxPerKey)))
  }
  rows.push(...(await read(unionOf(queries))))
  const tickets = [...new Map(rows.map(ticketOf).map((one) => [`${one.sequence} ${one.step}`, one])).values()]
  const named = [...keys, ...tickets.map(({ key }) => key)]
  const usage = await readUsage(context, read, group, { keys: named })
  return {
    version: Number(parsed(head?.version) ?? 0),
    cutAt,
    tickets,
    counter: counterOf(usage, null),
    counters: new Map(named.map((key) => [key, counterOf(usage, key)])),
  }
}

/** Reads the first tickets of the keys after `last`, and then of the others. */
async function walk(
  read: Read,
  select: (condition: string, limit: number) => string,
  last: string,
  { maxKeys, maxPerKey }: TicketQuery,
): Promise<{ readonly fronts: ReadonlyMap<string, readonly Row[]>; readonly isCut: boolean }> {
  const fronts = new Map<string, readonly Row[]>()
  const limit = Math.max(pageSize, 2 * maxPerKey)
  for (const range of [`limit_key > ${literal(last)}`, `limit_key <= ${literal(last)}`])
    for (let after = 'TRUE', isFull = true; isFull;) {
      const page = await read(select(`${range} AND ${after}`, limit))
      isFull = page.length === limit
      for (const [key, own] of Map.groupBy(page, (row) => text(row.limit_key))) {
        // The page may have cut the last key short. The next one then begins with it.
        if (isFull && own.length < maxPerKey && own.at(-1) === page.at(-1)) break
        if (fronts.size === maxKeys) return { fronts, isCut: true }
        fronts.set(key, own.slice(0, maxPerKey))
        after = `limit_key > ${literal(key)}`
      }
    }
  return { fronts, isCut: false }
}

function ticketOf(row: Row): Ticket {
  const { step, cost, priority } = parsed(row.doc) as TicketDocument
  const reservedFor = integerOrNull(row.reserved_for)
  return {
    ...{ sequence: text(row.seq), step, key: text(row.limit_key), cost, priority },
    jobGroup: text(row.job_grp),
    position: integer(row.position),
    ...(reservedFor !== null && { reservedForMs: reservedFor / 1000 }),
  }
}
