import type { FailureRecord } from '../queue/lease.ts'
import type { MessageRecord } from './message-query.ts'

/** What the dead letters of one group have in common. */
export interface DeadLetterCause {
  /** Name of their contract. */
  readonly contractName: string
  /** Their handler group, or `default`. */
  readonly group: string
  /** Category of their last failure. */
  readonly category: FailureRecord['category']
  /** Code of their last failure. */
  readonly code: string
}

/** Selects the dead letters of a store. All given fields must match. A value that cannot be stored matches nothing. */
export interface DeadLetterSearch {
  /** Any of these ids, in lower case. */
  readonly ids?: readonly string[] | undefined
  /** Any of these senders' ids. A message without `sourceId` matches by its own id. */
  readonly sourceIds?: readonly string[] | undefined
  /** Any of these contract names. */
  readonly contracts?: readonly string[] | undefined
  /** Any of these tenants; the empty string stands for no tenant. */
  readonly tenants?: readonly string[] | undefined
  /** Any of these handler groups. */
  readonly groups?: readonly string[] | undefined
  /** Any of these ordering keys. */
  readonly orderingKeys?: readonly string[] | undefined
  /** Any of these causes. */
  readonly causes?: readonly DeadLetterCause[] | undefined
  /**
   * One of these is the code of the last failure, or a part of its text or of that text after `normalizeError`. An empty text matches
   * nothing.
   */
  readonly errors?: readonly string[] | undefined
  /** Dead-lettered at or after this time. */
  readonly from?: Date | undefined
  /** Dead-lettered before this time. */
  readonly before?: Date | undefined
}

/** The error texts of a group that are equal after `normalizeError`. */
export interface ErrorCount {
  /** The normalized text. */
  readonly text: string
  /** The original text of the first message. */
  readonly sample: string
  /** Number of dead letters. */
  readonly count: number
}

/** The dead letters of one cause. */
export interface DeadLetterCount extends DeadLetterCause {
  /** Their exact number. */
  readonly count: number
  /** Their highest attempt count. */
  readonly attempts: number
  /** When the oldest was dead-lettered. */
  readonly oldest: Date
  /** When the newest was dead-lettered. */
  readonly newest: Date
  /** Their most frequent errors, by descending count, then in the order of their first messages. */
  readonly errors: readonly ErrorCount[]
}

/** A dead letter whose `message.body` is left empty. */
export interface DeadLetterRecord extends MessageRecord {
  /** In a view of several partitions, the one that has it. */
  readonly partition?: string
  /** Size of the stored body. */
  readonly bytes: number
}

/** Searches the dead letters of a store without loading their bodies. */
export interface DeadLetterReader {
  /** Counts all matches by cause, in any order, each with at most `maxErrors` errors. */
  count(
    search: DeadLetterSearch,
    options: { readonly maxErrors: number },
  ): Promise<readonly DeadLetterCount[]>
  /** Reads the first `limit` matches in the order of their sequence. Without `history`, each has only its last failure. */
  read(
    search: DeadLetterSearch,
    options: { readonly limit: number; readonly history: boolean },
  ): AsyncIterable<DeadLetterRecord>
}
