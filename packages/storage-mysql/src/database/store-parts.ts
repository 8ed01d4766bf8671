/* What the parts of one store share. `TUnit` is always `Unit`, which in turn needs these types. */
import type { Logger } from '@litebus/core'
import type { Axis, ParkedMessage } from '@litebus/core/adapter'
import type { Kill } from '../pool/kill.ts'
import type { Schema } from '../schema/schema-manager.ts'
import type { Tables } from '../sql/names.ts'
import type { Database } from './database.ts'
import type { QueueRow } from './queue-row.ts'

/** What the end of a row, and other events, mean for jobs, workflows and sagas. All rows are locked by the unit. */
export interface RulesFor<TUnit> {
  /** After a row has succeeded, has become a dead letter, was cancelled, or is about to be purged. */
  left(unit: TUnit, row: QueueRow): Promise<void>
  /** After a row that is stopping has returned to the line. */
  stopping(unit: TUnit, row: QueueRow): Promise<void>
  /** Acts on the notes for these rows, and deletes those that are used up. */
  applyNotes(unit: TUnit, rows: readonly QueueRow[]): Promise<void>
  /** Before a dead letter returns to the line. */
  requeued(unit: TUnit, row: QueueRow): Promise<void>
  /** Before rows lose their payloads. */
  stripped(unit: TUnit, rows: readonly QueueRow[]): void
  /** Before a dead letter blocks a candidate of its lane. Returns undefined if it does block. */
  passDeadLetters(unit: TUnit, lane: string): Promise<readonly ParkedMessage[] | undefined>
}

/** The tables, connections and rules of the inbox or the outbox. */
export interface ContextFor<TUnit> {
  readonly axis: Axis
  readonly t: Tables
  /** The tables of the inbox, which has the senders of the messages of both stores. */
  readonly inbox: Tables
  readonly database: Database
  /** For administrative statements. It has a longer time limit, and cannot take the last connections. */
  readonly maintenance: Database
  /** For reads beside an open transaction of the store. */
  readonly probes: Database
  readonly kill: Kill
  /** The outbox has none. */
  readonly rules: RulesFor<TUnit> | undefined
  readonly logger: Logger
  /** Every call awaits this before it touches a table. */
  readonly ready: Schema['ready']
  /** Wakes the processors of a group in this process, or those of all groups. */
  readonly wake: (group?: string) => void
  /** Wakes the processors of a group within a fraction of a second, and only once for all calls until then. */
  readonly wakeSoon: (group: string) => void
}
