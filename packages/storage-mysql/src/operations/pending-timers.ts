/* Lists and changes timers and schedules for operators. The lists do not merge triggers, so they need no right to write. */
import type {
  Listed,
  ListPosition,
  ListRange,
  NewMessage,
  PendingTimer,
  ScheduleRow,
} from '@litebus/core/adapter'
import { keyIdOf } from '@litebus/core/internal'
import { operatorsReader } from '../admin/seen-messages.ts'
import type { Context } from '../database/context.ts'
import type { OwnTransaction } from '../database/database.ts'
import { allOf, binary, jsonLiteral, literal, nameOf, now } from '../sql/literals.ts'
import { integer, nameOrNull, parsed, rowsOf, text } from '../sql/rows.ts'
import { decoded, type Timer, type TimerDocument } from '../timers/timer-document.ts'
import { keyStartOf, lockDocuments, savingOf } from '../timers/timer-table.ts'
import { freeing, lockMerged } from '../timers/triggers.ts'

/** A timer that has not fired, or a trigger that is going to become one. */
export interface SeenTimer {
  readonly name: string
  readonly timer: Timer
  readonly message: NewMessage
  readonly position: ListPosition
}

const pageSize = 200

const hasKey = (key: string | undefined): string | undefined =>
  key === undefined ? undefined : `key_start = ${keyStartOf(key)}`

/** Reads the pending timers, earliest first. A name occurs once for its timer, and once for each of its triggers. */
export async function* scanTimers(
  context: Context,
  { key, after }: { readonly key?: string | undefined; readonly after?: ListPosition | undefined } = {},
): AsyncGenerator<SeenTimer> {
  const { timer, trigger } = context.t
  for (let last = after, isFull = true; isFull;) {
    const rest =
      last &&
      `(due_at, key_start, name) > (${literal(Number(last[0]))}, ${literal(Buffer.from(last[1] ?? '', 'hex'))}, ${binary(last[2])})`
    const first = `ORDER BY due_at, key_start, name LIMIT ${literal(pageSize)}`
    // The inner query sorts only the keys of the timers, and not their documents.
    const rows = await operatorsReader(
      context,
    )(`(SELECT name, due_at, key_start, doc, FALSE AS is_trigger FROM ${timer}
        JOIN (SELECT name FROM ${timer} WHERE ${allOf([`share > ''`, hasKey(key), rest])} ${first}) page USING (name))
      UNION ALL (SELECT name, due_at, key_start, doc, TRUE FROM ${trigger} WHERE ${allOf([hasKey(key), rest])} ${first})`)
    const page = rows
      .map((row) => ({
        row,
        name: nameOrNull(row.name) ?? '',
        start: nameOrNull(row.key_start) ?? '',
        dueAt: integer(row.due_at),
      }))
      .sort((a, b) => a.dueAt - b.dueAt || (`${a.start} ${a.name}` < `${b.start} ${b.name}` ? -1 : 1))
      .slice(0, pageSize)
    for (const { row, name, start, dueAt } of page) {
      const doc = parsed(row.doc)
      const found = text(row.is_trigger) === '1' ? (doc as Timer) : (doc as TimerDocument).timer
      last = [String(dueAt), start, name]
      if (found?.message !== undefined && found.key === (key ?? found.key))
        yield { name, timer: found, message: decoded(found.message), position: last }
    }
    isFull = page.length === pageSize
  }
}

/** See `OperationsStore.timers`. */
export async function listTimers(
  context: Context,
  key: string | undefined,
  { limit, after }: ListRange,
  withVersions = false,
  messagesOf?: readonly string[],
): Promise<Listed<PendingTimer>[]> {
  const listed = new Map<string, Listed<PendingTimer>>()
  for await (const { name, timer, message, position } of scanTimers(context, { key, after })) {
    if (listed.size >= limit) break
    const { contractName, contractVersion, tenantId = '' } = message
    if (messagesOf?.includes(contractName) === false) continue
    const encryptionKey = keyIdOf(message.body)
    const item = {
      ...{ contractName, key: timer.key, dueAt: new Date(timer.at) },
      ...(withVersions && { contractVersion }),
      ...(messagesOf && { message: { id: message.id, body: message.body } }),
      ...(tenantId !== '' && { tenantId }),
      ...(timer.series && { recurrence: timer.series.recurrence }),
      ...(encryptionKey !== undefined && { encryptionKey }),
    }
    if (!listed.has(name)) listed.set(name, { item, position })
  }
  return [...listed.values()]
}

/** See `WorkStore.firedTimers`. */
export async function firedTimers(context: Context, key: string): Promise<string[]> {
  const rows = await operatorsReader(context)(
    `SELECT doc FROM ${context.t.timer} WHERE share = '' AND ${allOf([hasKey(key)])} ORDER BY due_at DESC LIMIT 200`,
  )
  return rows
    .flatMap(({ doc }) => (parsed(doc) as TimerDocument).timer ?? [])
    .filter((timer) => timer.key === key)
    .sort((a, b) => b.at - a.at)
    .flatMap(({ firedMessageId }) => firedMessageId ?? [])
    .slice(0, 100)
}

/**
 * Replaces a pending timer by what `rule` returns. Undefined deletes it. Returns the id of its message, or undefined if
 * no timer is pending or `rule` has returned it unchanged.
 */
export async function changeTimer(
  context: Context,
  own: OwnTransaction,
  name: string,
  rule: (timer: Timer, message: NewMessage) => Timer | undefined,
): Promise<string | undefined> {
  const { t } = context
  await lockDocuments(own.run, t, [name])
  const documents = await lockMerged(own, t, [name], 'NOWAIT')
  const doc = documents.get(name) ?? { firings: [] }
  const { timer } = doc
  if (timer?.message !== undefined) doc.timer = rule(timer, decoded(timer.message))
  if (doc.timer === undefined) freeing(t, timer).forEach(own.defer)
  ;(await savingOf(context, documents)).forEach(own.defer)
  return doc.timer === timer ? undefined : timer?.message?.id
}

/** The condition for the row of a schedule. */
export function isSchedule({ name, expression }: Pick<ScheduleRow, 'name' | 'expression'>): string {
  return `id = ${binary(nameOf(name, expression))}`
}

/** Requests a run of a schedule, and returns whether it exists. The caller must have locked the cell for firing. */
export async function requestRun(
  { t }: Context,
  { run, defer }: OwnTransaction,
  isOwn: string,
): Promise<boolean> {
  const [row] = await rowsOf(run)(`SELECT doc, ${now} AS now FROM ${t.schedule} WHERE ${isOwn}`)
  if (row === undefined) return false
  const schedule = parsed(row.doc) as ScheduleRow
  const requestedAt = Math.max(Math.floor(integer(row.now) / 1000), (schedule.requestedAt ?? 0) + 1)
  defer(`UPDATE ${t.schedule} SET doc = ${jsonLiteral({ ...schedule, requestedAt })} WHERE ${isOwn}`)
  return true
}
