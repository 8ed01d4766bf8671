import type { ActionNote } from './work-changes.ts'
import type { WorkCount, WorkFilter } from './work-lists.ts'

/** What decides whether a succeeded message can run again. */
export interface RerunCandidate {
  /** Its id. */
  readonly id: string
  /**
   * - `handled`: its handler has run, so it can run again.
   * - `rerun`: it was handled, and an earlier rerun has already made a copy of it.
   * - `copy`: it is such a copy.
   * - `unhandled`: it was cancelled or forwarded, or came from a timer so long ago that the store has forgotten whether that
   *   timer was cancelled.
   * - `expired`: its payload is deleted.
   */
  readonly kind: 'handled' | 'rerun' | 'copy' | 'unhandled' | 'expired'
  /** The newest later message of its group and ordering key, other than a copy. */
  readonly lastOfKey?: string | undefined
  /** The `messageId` that its handler has seen. @defaultValue `id` */
  readonly messageId?: string | undefined
  /** Whether its handler has stored steps. */
  readonly hasSteps?: boolean | undefined
  /** For `rerun`, its latest copy. */
  readonly copyId?: string | undefined
}

/** One request to run messages again. */
export interface Rerun {
  /** A UUID. */
  readonly rerunId: string
  /** Whether handlers see a new `messageId`. */
  readonly asNew: boolean
  /** Whether it includes the messages that have a copy. */
  readonly again: boolean
  /** The only contracts that handlers may send. With it, a job keeps its result. */
  readonly sends?: readonly string[] | undefined
}

/** What applies to the copy of a rerun with `sends`. It follows a copy that is forwarded. */
export interface RerunTerms {
  /** The row that was copied, or its latest copy that has succeeded. */
  readonly originalId: string
  /** The only contracts that its handler may send. */
  readonly sends: readonly string[]
  /** The numbers of its other sends, by the handler or step that made them. */
  readonly withheld: Readonly<Record<string, readonly WorkCount[]>>
}

/** The terms of the copies in an inbox. */
export interface RerunCopies {
  /** Reads those of the rows that have any. */
  read(ids: readonly string[]): Promise<ReadonlyMap<string, RerunTerms>>
  /** Replaces the counts of the given handlers and steps, so that a retry does not count twice. */
  setWithheld(id: string, withheld: RerunTerms['withheld']): Promise<void>
}

/** Queues succeeded messages of an inbox again, as copies at the end of their ordering keys. */
export interface RerunStore {
  /** Examines the succeeded ones among up to 1000 messages. The results are in the order of their sequence. */
  examine(ids: readonly string[]): Promise<readonly RerunCandidate[]>
  /** The number of selected messages without a payload. */
  countExpired(filter: WorkFilter): Promise<number>
  /** The retained messages and pending timers that have one of these causation ids, by contract. */
  countSent(messageIds: readonly string[]): Promise<readonly WorkCount[]>
  /** How many of these dead letters are copies that no longer block their key, which has a later message. */
  countOvertakenCopies(ids: readonly string[]): Promise<number>
  /** Atomically copies and audits those that can still run, and returns their number. */
  queue(ids: readonly string[], rerun: Rerun, note: ActionNote): Promise<number>
}
