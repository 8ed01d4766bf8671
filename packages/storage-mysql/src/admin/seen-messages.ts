/* Reads messages for operators. It takes no lock, and loads only the beginning of each body. */
import type { MessageRecord } from '@litebus/core'
import {
  failurePrefix,
  keyIdOf,
  keyIdsOf,
  outcomeOf,
  sagaPrefix,
  summaryOf,
  type MessageSummary,
  type RowSelection,
} from '@litebus/core/adapter'
import { readerOf, type Context } from '../database/context.ts'
import { endingIn, queueRowOf, type QueueRow } from '../database/queue-row.ts'
import { homeOf } from '../jobs/job-rows.ts'
import { State } from '../schema/tables.ts'
import { allOf, binary, inChunks, isAmong, literal, now } from '../sql/literals.ts'
import { integer, textOrNull, uuid, type Read } from '../sql/rows.ts'
import { recordOf } from './query.ts'
import { conditionOf, joined, stateName } from './selection-sql.ts'

/** A message as it was read. */
export interface SeenMessage {
  readonly row: Readonly<QueueRow>
  /** Its body ends after the header of an encrypted payload. */
  readonly record: MessageRecord
  /** Present if its payload is deleted. */
  readonly digest: string | undefined
  readonly seenAt: number
}

/** Which messages a scan reads. */
export interface Scan {
  readonly selection: RowSelection
  /** A further condition on the tables of `joined`. */
  readonly where?: string | undefined
  readonly isNewestFirst?: boolean
  /** The sequence after which it begins. */
  readonly after?: number | undefined
  /** @defaultValue 500 */
  readonly pageSize?: number
}

/** The condition for a message whose body is a line of JSON, followed by the body of the message that it reports on. */
export const isReport: string = `(${[failurePrefix, sagaPrefix].map((prefix) => `LOCATE(${literal(prefix)}, contract) = 1`).join(' OR ')})`

/** More than the header of an encrypted payload. */
export const headBytes = 256

/** Reads with the limits for administrative statements. */
export function operatorsReader(context: Context): Read {
  return readerOf(context, `read the ${context.axis}`, context.maintenance)
}

/** Reads the messages that exist, in the given order. */
export async function readMessages(context: Context, seqs: readonly number[]): Promise<SeenMessage[]> {
  const found = new Map<number, SeenMessage>()
  for (const some of inChunks([...new Set(seqs)]))
    for (const row of await operatorsReader(context)(
      `SELECT q.*, renewed_until, job, created_at, metadata, digest, ${stateName} AS named, ${now} AS now,
        LEFT(body, IF(${isReport}, LOCATE(X'0a', body), 0) + ${literal(headBytes)}) AS body
      FROM ${joined(context.t, 'PRIMARY')} WHERE ${isAmong('seq', some, literal)}`,
    ))
      found.set(integer(row.seq), {
        row: queueRowOf(row),
        record: recordOf(row),
        digest: textOrNull(row.digest) ?? undefined,
        seenAt: integer(row.now),
      })
  return seqs.flatMap((seq) => found.get(seq) ?? [])
}

/** Reads the messages whose `seq` a query returns, in its order. */
export async function readFound(context: Context, sql: string): Promise<SeenMessage[]> {
  const rows = await operatorsReader(context)(sql)
  return readMessages(
    context,
    rows.map(({ seq }) => integer(seq)),
  )
}

/**
 * The FROM clause for a selection. The optimizer would read a whole table in the order of its primary key, to avoid
 * sorting the few rows among it that have not succeeded.
 */
export function sourceOf({ t }: Context, { ids, orderingKeys, states }: RowSelection): string {
  if (ids !== undefined) return joined(t, 'id')
  return joined(t, orderingKeys === undefined && states?.includes('succeeded') === false ? 'line' : undefined)
}

/** Reads the messages of a scan page by page, in the order of their sequence. */
export async function* scanMessages(context: Context, scan: Scan): AsyncGenerator<readonly SeenMessage[]> {
  const { selection, where, isNewestFirst = false, pageSize = 500 } = scan
  const [order, direction] = isNewestFirst ? ['<', 'DESC'] : ['>', 'ASC']
  for (let { after } = scan, isFull = true; isFull;) {
    const rest = after !== undefined && `seq ${order} ${literal(after)}`
    const rows = await operatorsReader(context)(`SELECT seq FROM ${sourceOf(context, selection)}
      WHERE ${allOf([conditionOf(selection), where, rest])} ORDER BY seq ${direction} LIMIT ${literal(pageSize)}`)
    const seqs = rows.map(({ seq }) => integer(seq))
    const { encryptionKey } = selection
    const page = await readMessages(context, seqs)
    if (encryptionKey === undefined) yield page
    else {
      const keysOf = await readKeyIds(context, page)
      yield page.filter((seen) => keysOf(seen).includes(encryptionKey))
    }
    after = seqs.at(-1)
    isFull = seqs.length === pageSize
  }
}

/** Reads the first `limit` messages of a scan. */
export async function firstMessages(context: Context, scan: Scan, limit: number): Promise<SeenMessage[]> {
  const found: SeenMessage[] = []
  const pageSize = scan.selection.encryptionKey === undefined ? Math.max(1, Math.min(limit, 5000)) : 500
  for await (const page of scanMessages(context, { ...scan, pageSize }))
    if (found.push(...page) >= limit) break
  return found.slice(0, limit)
}

/** Returns the encryption keys of each message. Until it has succeeded, they include those of its steps and signals. */
export async function readKeyIds(
  context: Context,
  page: readonly SeenMessage[],
): Promise<(seen: SeenMessage) => readonly (string | undefined)[]> {
  const { axis, t } = context
  const unfinished = page.filter(({ row }) => row.state !== State.done)
  const ofHome = new Map<string, Set<string | undefined>>()
  // A job without steps can have signals.
  for (const table of axis === 'inbox' ? [t.step, t.signal] : [])
    for (const some of inChunks(unfinished.map(({ row }) => homeOf(row))))
      for (const { home, head } of await operatorsReader(context)(
        `SELECT home, ${headOfMember('doc', 'value')} AS head FROM ${table} WHERE ${isAmong('home', some, binary)}`,
      ))
        ofHome.set(uuid(home), (ofHome.get(uuid(home)) ?? new Set()).add(keyIdOf(head ?? '')))
  return ({ row, record }) => [
    ...keyIdsOf(record.message),
    ...(row.state === State.done
      ? []
      : [...(ofHome.get(homeOf(row)) ?? []), keyIdOf(row.job.workflow?.accepted?.value ?? '')]),
  ]
}

/** The beginning of a text in a JSON document, still escaped. `NULL` if there is no such member. */
export function headOfMember(column: string, name: string): string {
  const start = `"${name}":"`
  return `SUBSTRING(${column}, NULLIF(LOCATE(${literal(start)}, ${column}), 0) + ${literal(start.length)}, ${literal(headBytes)})`
}

/** The summary of a message, without its step and outcome. */
export function bareSummaryOf({ axis }: Context, { row, record }: SeenMessage): MessageSummary {
  return summaryOf(axis, record, row.size)
}

/** Adds the current step of a message to its summary. */
export function withStep(message: MessageSummary, { row }: SeenMessage): MessageSummary {
  const { current } = row.job
  if (current === undefined || row.state === State.done) return message
  const { until, ...step } = current
  return { ...message, step: { ...step, ...(until !== undefined && { until: new Date(until) }) } }
}

/** Adds the outcome of a message to its summary. */
export function withOutcome(message: MessageSummary, { row }: SeenMessage): MessageSummary {
  const outcome = outcomeOf(message, {
    isCancelled: endingIn(row).isCancelled === true,
    hasCancellation: row.job.workflow?.cancelledAt !== undefined,
  })
  return outcome === undefined ? message : { ...message, outcome }
}
