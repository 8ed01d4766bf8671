import type { Logger } from '@litebus/core'
import type { Axis, ParkedMessage } from '@litebus/core/adapter'
import type { Schema } from '../schema/schema-manager.ts'
import type { Tables } from '../sql/names.ts'
import type { Read } from '../sql/rows.ts'
import type { Database } from './database.ts'
import type { QueueRow } from './queue-row.ts'
import type { Unit } from './unit.ts'

/** What the end of a row, and other events, mean for jobs, workflows and sagas. All rows are locked by the unit. */
export interface Rules {
  /** After a row has succeeded, has become a dead letter, was cancelled, or is about to be purged. */
  left(unit: Unit, row: QueueRow): Promise<void>
  /** After a row that is stopping has returned to the line. */
  stopping(unit: Unit, row: QueueRow): Promise<void>
  /** Acts on the notes for these rows, and deletes those that are used up. */
  applyNotes(unit: Unit, rows: readonly QueueRow[]): Promise<void>
  /** Before a dead letter returns to the line. */
  requeued(unit: Unit, row: QueueRow): Promise<void>
  /** Before rows lose their payloads. */
  stripped(unit: Unit, rows: readonly QueueRow[]): void
  /** Before a dead letter blocks a candidate of its lane. Returns undefined if it does block. */
  passDeadLetters(unit: Unit, lane: string): Promise<readonly ParkedMessage[] | undefined>
}

/** What the parts of one store share. */
export interface Context {
  readonly axis: Axis
  readonly t: Tables
  readonly database: Database
  /** For administrative statements. It has a longer time limit, and cannot take the last connections. */
  readonly maintenance: Database
  /** For reads beside an open transaction of the store. */
  readonly probes: Database
  /** The outbox has none. */
  readonly rules: Rules | undefined
  readonly logger: Logger
  /** Every call awaits this before it touches a table. */
  readonly ready: Schema['ready']
  /** Wakes the processors of a group in this process, or those of all groups. */
  readonly wake: (group?: string) => void
}

/** Reads what is committed, once the schema is known to be there. `doing` completes the words "expected to". */
export function readerOf({ ready, database }: Context, doing: string, on: Database = database): Read {
  return async (sql) => {
    await ready()
    return on.read(doing, sql)
  }
}
