/* The holds and tickets of the inbox. A step starts under the lock of the cell that the lease calls of its group take too. */
import type { Lease, LimitStore, TicketId, TicketRequest } from '@litebus/core/adapter'
import { allowsStart, priorities, unpaidTokens } from '@litebus/core/internal'
import { lockCell, saveCell } from '../database/cells.ts'
import { readerOf, type Context } from '../database/context.ts'
import { Unit } from '../database/unit.ts'
import { Line, State } from '../schema/tables.ts'
import { TicketState } from '../schema/third-version.ts'
import { binary, inChunks, isAmong, jsonLiteral, literal, micros, nameOf, unionOf } from '../sql/literals.ts'
import { integer, nameOrNull, text } from '../sql/rows.ts'
import { createHolds } from './holds.ts'
import { limitCellOf } from './limit-cells.ts'
import {
  addRunning,
  counterOf,
  readUsage,
  saveUsage,
  takeTokens,
  type TicketDocument,
} from './limit-usage.ts'
import { wakeCellOf, readTicketLine } from './ticket-line.ts'

export function createLimitStore(context: Context): LimitStore {
  const { t } = context
  return {
    ...createHolds(context),
    async ticketOf(id, step) {
      const [row] = await readerOf(
        context,
        'read a ticket',
      )(
        `SELECT k.grp, k.limit_key FROM ${t.queue} q FORCE INDEX (id) STRAIGHT_JOIN ${t.ticket} k FORCE INDEX (PRIMARY) ON k.seq = q.seq
        WHERE q.id = ${binary(id)} AND k.name = ${binary(nameOf(step))} AND k.state <> ${literal(TicketState.running)}`,
      )
      return row && { group: text(row.grp), key: text(row.limit_key) }
    },
    async countTickets(group, limit) {
      const [row] = await readerOf(
        context,
        'count tickets',
      )(
        `SELECT COUNT(*) AS count FROM (SELECT 1 FROM ${t.ticket} FORCE INDEX (line)
          WHERE grp = ${literal(group)} AND state < ${literal(TicketState.running)} LIMIT ${literal(limit)}) k`,
      )
      return integer(row?.count)
    },
    async findWaiting(groups) {
      const queries = groups.map(
        (group) =>
          `SELECT grp FROM ${t.ticket} FORCE INDEX (line) WHERE grp = ${literal(group)} AND state < ${literal(TicketState.running)} LIMIT 1`,
      )
      if (queries.length === 0) return []
      return (await readerOf(context, 'look for tickets')(unionOf(queries))).map(({ grp }) => text(grp))
    },
    read: (query) => readTicketLine(context, query),
    take: (lease, group, requests) =>
      Unit.run(context, { doing: 'take tickets' }, (unit) => take(unit, lease, group, requests)),
    wake: (group, tickets, terms) =>
      Unit.run(context, { doing: 'wake tickets' }, (unit) => wake(unit, group, tickets, terms)),
    drop: (lease, step) =>
      Unit.run(context, { doing: 'drop a ticket' }, async (unit) => {
        const job = await unit.lockLeased(lease)
        if (job?.job.hasTickets === true)
          unit.own.defer(`DELETE FROM ${t.ticket} WHERE ${isTicket(job.seq, step)}`)
      }),
  }
}

/** Names one ticket by its whole primary key, so that a locking statement touches no other row. */
function isTicket(seq: number, step: string): string {
  return `seq = ${literal(seq)} AND name = ${binary(nameOf(step))}`
}

async function take(
  unit: Unit,
  lease: Lease,
  group: string,
  requests: readonly TicketRequest[],
): Promise<readonly boolean[] | undefined> {
  const { t, own, context } = unit
  const cell = limitCellOf(context.axis, group)
  const hasStarts = requests.some(({ start }) => start !== undefined)
  if (hasStarts) await lockCell(own.run, t, cell)
  const job = await unit.lockLeased(lease)
  if (job?.state !== State.leased) return undefined
  for (const { lease: ended, step } of requests.flatMap(({ follows }) => follows ?? []))
    own.defer(`DELETE FROM ${t.ticket}
      WHERE ${isTicket(Number(ended.sequence), step)} AND generation = ${literal(Number(ended.generation))}`)
  const usage = hasStarts
    ? await readUsage(context, unit.read, group, { keys: requests.map(({ key }) => key) })
    : undefined
  const priority = priorities.find((one) => Line[one] === job.priority) ?? 'normal'
  const rows: string[] = []
  const started = requests.map(({ step, key, cost, position, start }) => {
    const starts =
      start !== undefined &&
      usage !== undefined &&
      allowsStart(counterOf(usage, null), start.group) &&
      allowsStart(counterOf(usage, key), start.key)
    const hasGroupSlot = starts && start.group.concurrency !== undefined
    const hasKeySlot = starts && start.key.concurrency !== undefined
    const doc: TicketDocument = { step, cost, priority, hasGroupSlot, hasKeySlot }
    if (starts) {
      takeTokens(usage, null, start.group, unpaidTokens(cost, start.group))
      takeTokens(usage, key, start.key, unpaidTokens(cost, start.key))
      addRunning(usage, { ...doc, key })
    }
    const values = [
      group,
      job.group,
      starts ? TicketState.running : job.priority,
      key,
      position,
      null,
      starts ? job.generation : null,
    ]
    if (!starts || hasGroupSlot || hasKeySlot)
      rows.push(
        `(${literal(job.seq)}, ${binary(nameOf(step))}, ${values.map((one) => literal(one)).join()}, ${jsonLiteral(doc)})`,
      )
    else if (job.job.hasTickets === true)
      own.defer(`DELETE FROM ${t.ticket} WHERE ${isTicket(job.seq, step)}`)
    return starts
  })
  const columns = ['grp', 'job_grp', 'state', 'limit_key', 'position', 'reserved_until', 'generation', 'doc']
  for (const some of inChunks(rows))
    own.defer(`INSERT INTO ${t.ticket} (seq, name, ${columns.join()}) VALUES ${some.join()}
      ON DUPLICATE KEY UPDATE ${columns.map((column) => `${column} = VALUES(${column})`).join()}`)
  if (rows.length > 0) job.job.hasTickets = true
  if (usage !== undefined && started.includes(true)) await saveUsage(unit, group, usage)
  return started
}

async function wake(
  unit: Unit,
  group: string,
  tickets: readonly TicketId[],
  { version, reserveMs }: { readonly version: number; readonly reserveMs: number },
): Promise<boolean> {
  const { t, own } = unit
  const cell = await lockCell(own.run, t, wakeCellOf(group))
  if ((cell.doc ?? 0) !== version) return false
  own.defer(saveCell(t, wakeCellOf(group), version + 1))
  const woken = new Set<number>()
  for (const some of inChunks(tickets)) {
    const seqs = some.map(({ sequence }) => Number(sequence))
    const found = await unit.read(`SELECT seq, name FROM ${t.ticket} FORCE INDEX (PRIMARY)
      WHERE (${some.map(({ sequence, step }) => `(${isTicket(Number(sequence), step)})`).join(' OR ')})
        AND grp = ${literal(group)} AND state < ${literal(TicketState.woken)} FOR UPDATE SKIP LOCKED`)
    const queued = await unit.read(`SELECT seq FROM ${t.queue} FORCE INDEX (PRIMARY)
      WHERE ${isAmong('seq', seqs, literal)} AND ${isAmong('state', [State.waiting, State.leased], literal)}`)
    const jobs = new Set(queued.map(({ seq }) => integer(seq)))
    for (const row of found) {
      const seq = integer(row.seq)
      const where = `WHERE seq = ${literal(seq)} AND name = ${binary(nameOrNull(row.name))}`
      // An instance that expects schema version 2 leaves the tickets of a job that it ends.
      if (!jobs.has(seq)) own.defer(`DELETE FROM ${t.ticket} ${where}`)
      else {
        own.defer(`UPDATE ${t.ticket} SET state = ${literal(TicketState.woken)},
          reserved_until = ${literal(cell.now + micros(reserveMs))} ${where}`)
        woken.add(seq)
      }
    }
  }
  for (const seq of woken) unit.note(seq, { isForced: true })
  return true
}
