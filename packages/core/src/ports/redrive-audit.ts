/**
 * How far a dead letter has come in a redrive.
 *
 * - `intended`: it is about to be published. If no entry follows, the outcome is unknown.
 * - `published`: its copy was confirmed; the dead letter is still in its place.
 * - `settled`: it has left its place, or counts as gone where a log keeps it.
 * - `kept`: it stays where it is; the outcome says why.
 */
export type RedriveStep = 'intended' | 'published' | 'settled' | 'kept'

/** One line of the audit of redrives: who, why, from where, to where, with what outcome. Never a part of a payload. */
export interface RedriveRecord {
  /** The redrive. */
  readonly redriveId: string
  /** When the entry was written, by the writer's clock. */
  readonly at: Date
  /** Who approved it. */
  readonly approver: string
  /** Why. */
  readonly reason: string
  /** Where the dead letter lay. */
  readonly place: string
  /** Identifies the dead letter within its dead-letter queue. */
  readonly letterId: string
  /** Id of its message. */
  readonly messageId: string
  /** Group that it belonged to. */
  readonly groupId: string
  /** Where it went; absent where it was purged. */
  readonly target?: string
  /** How far it has come. */
  readonly step: RedriveStep
  /** Code of what came in between, for `kept`. */
  readonly outcome?: string
}

/** Which lines are read. */
export interface RedriveAuditFilter {
  /** Of this redrive. @defaultValue all */
  readonly redriveId?: string
  /** Of this place. @defaultValue all */
  readonly place?: string
  /** Of these messages. @defaultValue all */
  readonly messageIds?: readonly string[]
}

/** Keeps what redrives have done, so that one that was killed can be resumed. */
export interface RedriveAudit {
  /** Resolves when all lines are durable. */
  append(records: readonly RedriveRecord[]): Promise<void>
  /** Lines in the order in which they were written. */
  read(filter: RedriveAuditFilter): AsyncIterable<RedriveRecord>
  /** How many redrives have settled letters of a place, for each of these groups; 0 where a group is not in the answer. */
  countRedrives(place: string, groupIds: readonly string[]): Promise<ReadonlyMap<string, number>>
  /** Deletes lines that were written before a time, and answers how many. */
  forget(before: Date): Promise<number>
}
