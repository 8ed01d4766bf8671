/** The inbox rows of one contract in one handler group. */
export interface RowKind {
  /** The name of the group, or `default`. */
  readonly group: string
  /** The name of the contract. */
  readonly contractName: string
}

/** What a key means for its row: it names a job, or selects the jobs that an event cancels or signals. */
export type KeyRole = 'job' | 'cancel' | 'signal'

/** One business key of an inbox row. Every text but `role` is a UUID, so a store never sees a key in clear text. */
export interface KeyEntry {
  /** The id of the row. */
  readonly id: string
  /** What the key means for that row. */
  readonly role: KeyRole
  /** The digest of the key. */
  readonly name: string
  /** The digest of the workflow and the tenant. */
  readonly scope: string
  /** The place of the row in the order of the inbox. That is its sequence, or the sequence of the row that it replaces. */
  readonly position: number
  /** The same for all rows that handler groups have got of one message. */
  readonly origin: string
  /** For a job: the row of the first event that has asked for its cancellation. */
  readonly cancelledBy?: string | undefined
}

/** An inbox row, and its place in the order of the inbox. */
export interface SequencedRow {
  /** The id of the row. */
  readonly id: string
  /** Its sequence. */
  readonly sequence: number
}

/** An inbox row, and what the index has about it. */
export interface IndexedRow extends SequencedRow {
  /** Whether it has an entry. */
  readonly isIndexed: boolean
  /** As in {@link KeyEntry}. */
  readonly cancelledBy?: string | undefined
}

/** An event that concerns a job. */
export interface KeyMatch {
  /** The row of the job. */
  readonly jobId: string
  /** The row of the event. */
  readonly eventId: string
  /** The role of the event's entry. */
  readonly role: KeyRole
  /** The position of that entry. */
  readonly position: number
}

/**
 * The index of the business keys of workflows. No write of a message touches it: the processes that have a workflow find the rows
 * without entries, and add those. An erasure deletes the entries of its rows. No call waits for a transaction of the application.
 *
 * A row is _open_ while it waits, runs or is a dead letter.
 */
export interface JobKeyStore {
  /** The first open rows of these kinds that have no entry, and a sequence above `after`, by sequence. */
  listUnindexed(kinds: readonly RowKind[], after: number, limit: number): Promise<readonly SequencedRow[]>
  /**
   * A sequence up to which no transaction can still commit a row of these kinds. `after` is an earlier answer, or 0. A low
   * answer is always correct, but makes `listUnindexed` examine more rows.
   */
  settledSequence(kinds: readonly RowKind[], after: number): Promise<number>
  /** Reads those of the rows that exist. */
  read(ids: readonly string[]): Promise<readonly IndexedRow[]>
  /** Adds, all at once, the entries whose `id`, `role` and `name` are new. */
  add(entries: readonly KeyEntry[]): Promise<void>
  /**
   * The first jobs with the `name` and `scope` of an event, and a position between `after` and that of the event, by position. They
   * are open, or have moved to another group.
   */
  listJobs(
    event: Pick<KeyEntry, 'name' | 'scope' | 'position'>,
    after: number,
    limit: number,
  ): Promise<readonly Pick<KeyEntry, 'id' | 'position'>[]>
  /**
   * For each of these jobs, the open events with its `name` and `scope`, another `origin`, and a greater position of at most `upTo`.
   * It leaves out an event whose delay has not ended, and one that an operator has cancelled.
   */
  listEvents(jobIds: readonly string[], upTo: number): Promise<readonly KeyMatch[]>
  /** Sets `cancelledBy` of the jobs that have none. */
  markCancelled(jobIds: readonly string[], eventId: string): Promise<void>
  /** Deletes the entries of a row. */
  remove(id: string): Promise<void>
  /**
   * Examines about `limit` entries with ids above `after`, and deletes those whose row or payload is gone. Returns the `after` of the
   * next call, or undefined at the end.
   */
  prune(after: string | undefined, limit: number): Promise<string | undefined>
}
