/* Reads jobs with their steps and signals, without locks. Steps and signals belong to the home of a job. */
import type { MessageState, SignalRecord, StepRecord } from '@litebus/core/adapter'
import { stateName } from './selection-sql.ts'
import { queueRowOf, type QueueRow } from './queue-row.ts'
import { binary, inChunks, isAmong, literal, nameOf } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { parsed, text, type Read } from '../sql/rows.ts'

/** A row as it was read. */
export interface SeenRow extends Readonly<QueueRow> {
  readonly stateName: MessageState
}

/** The id under which the steps and signals of a job are stored. It stays the same when the job moves to another row. */
export function homeOf({ job, id }: QueueRow): string {
  return job.home ?? id
}

/** The name of the cell that the senders of signals to a job lock. */
export function mailboxOf(row: QueueRow): string {
  return nameOf('mailbox', homeOf(row))
}

/** The rows that exist among these ids. */
export async function readRows(read: Read, t: Tables, ids: readonly string[]): Promise<SeenRow[]> {
  const rows: SeenRow[] = []
  for (const some of inChunks([...new Set(ids)]))
    for (const row of await read(`SELECT q.*, renewed_until, job, ${stateName} AS named
      FROM ${t.queue} q FORCE INDEX (id) LEFT JOIN ${t.side} s USING (seq) WHERE ${isAmong('id', some, binary)} LIMIT 500`))
      rows.push({ ...queueRowOf(row), stateName: text(row.named) as MessageState })
  return rows
}

/** The steps of a row, by position. */
export async function readSteps(read: Read, t: Tables, row: QueueRow | undefined): Promise<StepRecord[]> {
  if (row === undefined || row.job.hasMoved === true) return []
  const found = await read(`SELECT doc FROM ${t.step} WHERE home = ${binary(homeOf(row))}`)
  return found.map(({ doc }) => parsed(doc) as StepRecord).sort((a, b) => a.position - b.position)
}

/** The signals of a row that none of these steps has received, the oldest first. */
export async function readUnreceived(
  read: Read,
  t: Tables,
  row: QueueRow,
  steps: readonly StepRecord[],
): Promise<StoredSignal[]> {
  if (row.job.hasMoved === true) return []
  const received = steps.flatMap((step) => step.received ?? [])
  const found = await read(`SELECT doc FROM ${t.signal}
    WHERE home = ${binary(homeOf(row))} AND NOT (${isAmong('position', received, literal)}) ORDER BY position`)
  return found.map(({ doc }) => parsed(doc) as StoredSignal)
}

/** The document of a signal. */
export interface StoredSignal extends SignalRecord {
  readonly isOptional?: true
}
