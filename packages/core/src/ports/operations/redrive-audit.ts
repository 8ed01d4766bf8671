/**
 * The progress of one dead letter in a redrive.
 *
 * - `intended`: it is about to be published. If no entry follows, the outcome is unknown.
 * - `published`: its copy was confirmed; the dead letter is still in its dead-letter queue.
 * - `settled`: it was removed from its dead-letter queue, or counts as removed if the broker is a log that retains it.
 * - `kept`: it stays where it is; the outcome says why.
 */
export type RedriveStep = 'intended' | 'published' | 'settled' | 'kept'

/**
 * One entry of the redrive audit log: who, why, from where, to where, with what outcome. Never contains payload data.
 */
export interface RedriveRecord {
  /** Id of the redrive. */
  readonly redriveId: string
  /** When the entry was written, by the writer's clock. */
  readonly at: Date
  /** Who approved it. */
  readonly approver: string
  /** Reason for the redrive. */
  readonly reason: string
  /** The dead-letter queue or store that held it. */
  readonly place: string
  /** Identifies the dead letter within its dead-letter queue. */
  readonly letterId: string
  /** Id of its message. */
  readonly messageId: string
  /** Group that it belonged to. */
  readonly groupId: string
  /** Set if it was not selected, and has moved with a parent or child that was. */
  readonly isRelative?: true
  /** Where it was sent; absent if it was purged. */
  readonly target?: string
  /** The step that it reached. */
  readonly step: RedriveStep
  /**
   * For `kept`, the code of the reason. For `settled`: `COMPLETED` or `FAILED_AGAIN` if the redrive saw that, `ABSORBED`
   * if the receiver had already handled the message, or `INFERRED` if a resumed redrive found it removed.
   */
  readonly outcome?: string
}

/** Selects audit entries. */
export interface RedriveAuditFilter {
  /** Only entries of this redrive. @defaultValue all */
  readonly redriveId?: string
  /** Only entries of this dead-letter queue or store. @defaultValue all */
  readonly place?: string
  /** Only entries of these messages. @defaultValue all */
  readonly messageIds?: readonly string[]
}

/** Records the progress of redrives, so that an interrupted one can be resumed. */
export interface RedriveAudit {
  /** Resolves when all entries are durable. */
  append(records: readonly RedriveRecord[]): Promise<void>
  /** Sets the outcome of the matching `settled` entries that have none. */
  setOutcome(filter: Required<RedriveAuditFilter>, outcome: string): Promise<void>
  /** Entries in the order in which they were written. */
  read(filter: RedriveAuditFilter): AsyncIterable<RedriveRecord>
  /** For each group, the number of redrives that settled its dead letters in `place`. A missing group means 0. */
  countRedrives(place: string, groupIds: readonly string[]): Promise<ReadonlyMap<string, number>>
  /** Deletes entries written before a time, and returns their number. */
  forget(before: Date): Promise<number>
}
