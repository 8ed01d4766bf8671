/* Reads messages for operators. It takes no lock, and loads only the beginning of each body. */
import type { MessageRecord } from '@litebus/core'
import type { MessageSummary } from '@litebus/core/adapter'
import {
  failurePrefix,
  keyIdOf,
  keyIdsOf,
  outcomeOf,
  sagaPrefix,
  summaryOf,
  type RowSelection,
} from '@litebus/core/internal'
import { readerOf, type Context } from '../database/context.ts'
import { endingIn, queueRowOf, type QueueRow } from '../database/queue-row.ts'
import { homeOf } from '../database/job-rows.ts'
import { State } from '../schema/tables.ts'
import { allOf, binary, bySize, inChunks, isAmong, literal, now, unionOf } from '../sql/literals.ts'
import { integer, textOrNull, uuid, type Read } from '../sql/rows.ts'
import { Paths, type Path } from './access-paths.ts'
import { recordOf } from './query.ts'
import { conditionOf, joined, stateName } from '../database/selection-sql.ts'

/** A message as it was read. */
export interface SeenMessage {
  readonly row: Readonly<QueueRow>
  /** Its body ends after the header of an encrypted payload. */
  readonly record: MessageRecord
  /** Present if its payload is deleted. */
  readonly digest: string | undefined
  /** When it was stored, and when it was read, in microseconds. */
  readonly storedAt: number
  readonly seenAt: number
}

/** Which messages a scan reads. */
export interface Scan {
  readonly selection: RowSelection
  /** A further condition on the tables of `joined`. */
  readonly where?: string | undefined
  /** Paths that together have every row that matches. @defaultValue those of the selection */
  readonly paths?: (paths: Paths) => Promise<readonly Path[]>
  readonly isNewestFirst?: boolean
  /** The sequence after which it begins. */
  readonly after?: number | undefined
  /** @defaultValue 500 */
  readonly pageSize?: number
}

/** How the contracts of reports begin. A report's body is a line of JSON, followed by the body of the message that it reports on. */
export const reportPrefixes: readonly string[] = [failurePrefix, sagaPrefix]

export const isReport: string = `(${reportPrefixes.map((prefix) => `LOCATE(${literal(prefix)}, contract) = 1`).join(' OR ')})`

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
        storedAt: integer(row.created_at),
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

/** A larger page asks for all matches. The attempt to fill it from the next rows would read most of the history. */
const largestNearPage = 1000

/**
 * Returns the function that finds the sequences of the next page. It first tries the next few thousand rows of the queue,
 * which fill a page if many rows match. Otherwise the matches are rare, and it finds them by their indexes.
 */
function pagerOf(
  context: Context,
  scan: Scan,
  pageSize: number,
): (after: number | undefined) => Promise<number[]> {
  const { selection, isNewestFirst = false, paths: choose = (all: Paths) => all.of(selection) } = scan
  const read = operatorsReader(context)
  const paths = new Paths(context.t, read)
  const [beyond, direction] = isNewestFirst ? ['<', 'DESC'] : ['>', 'ASC']
  const sign = isNewestFirst ? -1 : 1
  async function readPage(some: readonly Path[], rest: string | undefined): Promise<number[]> {
    const queries = some.map(
      ({
        from,
        where,
      }) => `SELECT seq FROM ${from} WHERE ${allOf([where, conditionOf(selection), scan.where, rest])}
        ORDER BY seq ${direction} LIMIT ${literal(pageSize)}`,
    )
    const seqs = new Set<number>()
    for (const chunk of bySize(queries, ({ length }) => length, 256 * 1024))
      for (const { seq } of await read(unionOf(chunk))) seqs.add(integer(seq))
    return [...seqs].sort((a, b) => sign * (a - b)).slice(0, pageSize)
  }
  return async (after) => {
    const rest = after === undefined ? undefined : `seq ${beyond} ${literal(after)}`
    if (selection.ids !== undefined || pageSize > largestNearPage) return readPage(await choose(paths), rest)
    const [next] = await read(
      `SELECT ${isNewestFirst ? 'MAX' : 'MIN'}(seq) AS seq FROM ${context.t.queue} WHERE ${allOf([rest])}`,
    )
    const bounds = [integer(next?.seq), integer(next?.seq) + sign * (1000 + 10 * pageSize)].sort(
      (a, b) => a - b,
    )
    const near = await readPage(
      [{ ...paths.all(), where: `seq BETWEEN ${bounds.map(literal).join(' AND ')}` }],
      rest,
    )
    return near.length === pageSize ? near : readPage(await choose(paths), rest)
  }
}

/** Finds the sequences of a scan page by page, in order. It ignores the encryption key of the selection. */
export async function* scanSequences(context: Context, scan: Scan): AsyncGenerator<readonly number[]> {
  const { pageSize = 500 } = scan
  const pageAfter = pagerOf(context, scan, pageSize)
  for (let { after } = scan, isFull = true; isFull;) {
    const seqs = await pageAfter(after)
    yield seqs
    after = seqs.at(-1)
    isFull = seqs.length === pageSize
  }
}

/** Reads the messages of a scan page by page, in the order of their sequence. */
export async function* scanMessages(context: Context, scan: Scan): AsyncGenerator<readonly SeenMessage[]> {
  const { encryptionKey } = scan.selection
  for await (const seqs of scanSequences(context, scan)) {
    const page = await readMessages(context, seqs)
    if (encryptionKey === undefined) yield page
    else {
      const keysOf = await readKeyIds(context, page)
      yield page.filter((seen) => keysOf(seen).includes(encryptionKey))
    }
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
