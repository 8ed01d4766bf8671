/* Reads and writes the table `timer`, and the cells that remember calls, reserved ids and ended jobs. */
import type { JobRecord, UnstartedRow } from '@litebus/core/adapter'
import { isUniqueJob, timerLimits, uniqueSendPrefix } from '@litebus/core/internal'
import { assertFits } from '../append/write-batch.ts'
import { rowsNamed } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import { Line } from '../schema/tables.ts'
import {
  binary,
  bySize,
  inChunks,
  isAmong,
  jsonLiteral,
  literal,
  micros,
  nameOf,
  now,
} from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, nameOrNull, parsed, text, uuid, type Read, type Row, type Run } from '../sql/rows.ts'
import { rowIdsOf, type IsQueued, type Timer, type TimerDocument } from './timer-document.ts'

/** Documents by the names of their timers. */
export type Documents = Map<string, TimerDocument>

/** The shares whose timers fire in one order. Each contract and priority of unique sends has a share of its own. */
export const orderedShares = { plain: 'plain', series: 'series', job: 'job' } as const

export function isUniqueSend({ key }: Timer): boolean {
  return key.startsWith(uniqueSendPrefix)
}

/** The index `due` lists the pending timers by share. The other rows have the empty share, and the time when they expire. */
function shareOf(timer: Timer | undefined): string {
  if (timer?.message === undefined) return ''
  const { priority = 'normal', contractName } = timer.message
  if (isUniqueSend(timer)) return `${isUniqueJob(timer) ? 'sent job' : 'sent'} ${priority} ${contractName}`
  return timer.series === undefined
    ? isUniqueJob(timer)
      ? orderedShares.job
      : orderedShares.plain
    : orderedShares.series
}

/** The literal for the column `key_start`, by which operators find and sort timers. */
export function keyStartOf(key: string | undefined): string {
  return literal(key === undefined ? undefined : Buffer.from(key).subarray(0, 200))
}

export function documentsOf(rows: readonly Row[]): Documents {
  return new Map(
    rows.map(({ name, doc }) => [nameOrNull(name) ?? '', (parsed(doc) ?? { firings: [] }) as TimerDocument]),
  )
}

/** Reads the documents that exist. `locking` ends the query. */
export async function readDocuments(
  read: Read,
  t: Tables,
  names: readonly string[],
  locking = '',
): Promise<Documents> {
  const rows: Row[] = []
  for (const some of inChunks(names))
    rows.push(
      ...(await read(
        `SELECT name, doc FROM ${t.timer} FORCE INDEX (PRIMARY) WHERE ${isAmong('name', some, binary)} LIMIT 500 ${locking}`,
      )),
    )
  return documentsOf(rows)
}

/** Creates the rows of timers that have none, and locks all. It inserts first, since locking a missing row would lock a gap. */
export async function lockDocuments(run: Run, t: Tables, names: readonly string[]): Promise<Documents> {
  await run(
    `INSERT INTO ${t.timer} (name) VALUES ${names.map((name) => `(${binary(name)})`).join()} ON DUPLICATE KEY UPDATE name = name`,
    rowsNamed(t.timer, names),
  )
  return readDocuments(async (sql) => (await run(sql)).rows, t, names, 'FOR UPDATE')
}

/** The statements that write locked documents. */
export async function savingOf(
  { t, ready }: Context,
  documents: Iterable<readonly [string, TimerDocument]>,
): Promise<string[]> {
  const { packetBytes } = await ready()
  const rows = [...documents].map(([name, doc]) => {
    const { key, message, at = 0, setAt = 0 } = doc.timer ?? {}
    const dueAt =
      message === undefined ? `${now} + ${literal(micros(timerLimits.firedMs))}` : literal(micros(at))
    const content = jsonLiteral(doc)
    assertFits('a timer', content, packetBytes)
    return `(${binary(name)}, ${literal(shareOf(doc.timer))}, ${dueAt}, ${literal(micros(setAt))}, ${binary(message?.id)}, ${literal(message?.contractName)}, ${keyStartOf(key)}, ${content})`
  })
  const columns = ['share', 'due_at', 'set_at', 'id', 'contract', 'key_start', 'doc']
  return [...bySize(rows, ({ length }) => length, 256 * 1024)].map(
    (some) => `INSERT INTO ${t.timer} (name, ${columns.join()}) VALUES ${some.join()}
      ON DUPLICATE KEY UPDATE ${columns.map((column) => `${column} = VALUES(${column})`).join()}`,
  )
}

/** What is known of the inbox rows that some documents name. */
export interface RowStates {
  readonly isQueued: IsQueued
  /** Whether a handler may still start for a row, or for the row that replaces it. A dead letter can be redriven. */
  readonly mayRun: (rowId: string) => boolean
  /** See `TimerStore.findUnstarted`. */
  readonly findUnstarted: (rowIds: readonly string[]) => UnstartedRow[]
}

export function readRowStates(read: Read, t: Tables, documents: Iterable<TimerDocument>): Promise<RowStates> {
  return readStatesOf(read, t, [...documents].flatMap(rowIdsOf))
}

export async function readStatesOf(read: Read, t: Tables, rowIds: readonly string[]): Promise<RowStates> {
  const [queued, open] = [new Set<string>(), new Set<string>()]
  const unstarted = new Map<string, UnstartedRow>()
  for (const some of inChunks(rowIds))
    for (const row of await read(`SELECT id, grp, generation, line <= ${literal(Line.leased)} AS is_queued FROM ${t.queue} FORCE INDEX (id)
      WHERE ${isAmong('id', some, binary)} AND (line <= ${literal(Line.dead)} OR LOCATE('"movedTo"', ending) > 0 AND line = ${literal(Line.done)}) LIMIT 500`)) {
      const id = uuid(row.id)
      open.add(id)
      if (integer(row.is_queued) !== 1) continue
      queued.add(id)
      if (integer(row.generation) === 0) unstarted.set(id, { id, group: text(row.grp) })
    }
  return {
    isQueued: (id) => queued.has(id),
    mayRun: (id) => open.has(id),
    findUnstarted: (ids) => ids.flatMap((id) => unstarted.get(id) ?? []),
  }
}

/** The server's time in milliseconds. */
export async function readTime(read: Read): Promise<number> {
  return integer((await read(`SELECT ${now} AS now LIMIT 1`))[0]?.now) / 1000
}

/** The names of the cells of timers. */
export const cellOf = {
  /** The answer to a call, by its `callId` or by the id of a `rerunMark`. */
  call: (id: string): string => nameOf('call', id),
  /** Exists while a message id is reserved. */
  reservation: (id: string): string => nameOf('reservation', id),
  /** The record of a job that has joined another, or was cancelled before it fired. */
  endedJob: (id: string): string => nameOf('job', id),
} as const

/** The statement that creates or replaces a cell, which is kept for as long as a call is remembered after the time `from`. */
export function remembering(t: Tables, name: string, doc: unknown, from = 0): string {
  return `INSERT INTO ${t.cell} VALUES (${binary(name)}, ${jsonLiteral(doc)},
    GREATEST(${now}, ${literal(micros(from))}) + ${literal(micros(timerLimits.callMs))})
    ON DUPLICATE KEY UPDATE doc = VALUES(doc), expires_at = VALUES(expires_at)`
}

/** The statement that empties a cell. Unlike a DELETE, it locks no gap if the cell is missing. */
export function forgetting(t: Tables, name: string): string {
  return `INSERT INTO ${t.cell} VALUES (${binary(name)}, NULL, 0) ON DUPLICATE KEY UPDATE doc = NULL, expires_at = 0`
}

/** The statement that records what has become of a job that never enters the inbox. */
export function endingJob(t: Tables, record: JobRecord): string {
  return remembering(t, cellOf.endedJob(record.id), record)
}
