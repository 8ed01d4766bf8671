import type { SagaRecord } from '../features/saga-store.ts'
import type { ActionNote } from './work-changes.ts'

/** Selects the content to erase. All given fields must match. */
export interface ErasureSelection {
  /** The tenant; the empty string selects content without one. */
  readonly tenant?: string | undefined
  /** The ordering key of messages and timers, and the business key of sagas. */
  readonly orderingKey?: string | undefined
  /** The correlation id. A message without one matches by the id that its sender gave it. */
  readonly correlationId?: string | undefined
  /** Any of these message ids or senders' ids, at most 1000. */
  readonly ids?: readonly string[] | undefined
  /** The encryption key that the content needs. It can be combined only with `tenant`. */
  readonly encryptionKey?: string | undefined
}

/** Numbers of rows with content. A kind without rows is absent. */
export interface ErasureCounts {
  /** Succeeded messages and cancelled jobs. */
  readonly finishedMessages?: number
  /** Dead letters of inbox and outbox. */
  readonly deadLetters?: number
  /** Instances that have ended, and wait for no job. */
  readonly finishedSagas?: number
  /** What is left of deleted payloads, such as digests. These rows have no key or correlation id, so they match any. */
  readonly remnants?: number
  /** Waiting, retrying and running messages. */
  readonly unfinishedMessages?: number
  /** Pending and recurring timers. The timeouts of sagas count only for an encryption key. */
  readonly timers?: number
  /** Instances that run, wait for a job, or keep messages until their start. */
  readonly unfinishedSagas?: number
  /** The results and error texts of selected child jobs in the steps of parents that are not selected. */
  readonly copiedResults?: number
}

/** What to erase. */
export interface Erasure extends ErasureSelection {
  /** Whether unfinished messages, timers and sagas are cancelled and erased too. @defaultValue false */
  readonly cancelUnfinished?: boolean | undefined
  /** Whether the copies and follow-ups of the selected messages, and the timers with the key, are erased too. @defaultValue false */
  readonly followUps?: boolean | undefined
}

/** Where the messages of a selection lead. */
export interface ErasureTrail {
  /** The UUIDs under which they, their copies and their follow-ups are known, including those that are erased already. */
  readonly ids: ReadonlySet<string>
  /** The outbox messages among them, except those with the selected key or correlation id. */
  readonly published: readonly string[]
}

/** An erasure as a store gets it. */
export interface TracedErasure extends Erasure {
  /** The `ids` of its trail, which `followUps` selects. A store records them before it erases. */
  readonly trail?: ReadonlySet<string> | undefined
  /** Child jobs that are selected with their parents. */
  readonly children?: ReadonlySet<string> | undefined
}

/** Finds and erases the content of a tenant, key or correlation id. */
export interface WorkErasure {
  /** Counts the selected rows that have content. */
  countErasable(selection: TracedErasure): Promise<ErasureCounts>
  /**
   * Follows a selection within its tenant, starting also from what its earlier erasures have recorded. Undefined beyond
   * `maxIds`.
   *
   * With `from`, which only a partition gets, it starts from those ids instead: the trail of another partition has led to them.
   */
  trailOf(
    selection: ErasureSelection,
    maxIds: number,
    from?: readonly string[],
  ): Promise<ErasureTrail | undefined>
  /** The instances with a state that have one of these messages among their recorded steps. */
  sagasChangedBy(
    ids: ReadonlySet<string>,
  ): AsyncIterable<Omit<SagaRecord, 'body'>> | Iterable<Omit<SagaRecord, 'body'>>
  /** The columns with content of which the server keeps samples that an erasure cannot remove. @defaultValue none */
  sampledColumns?(): Promise<readonly string[]>
  /** Audits an erasure, then removes content in audited batches. Messages keep their identities, with an empty digest. */
  erase(erasure: TracedErasure, note: ActionNote): Promise<ErasureCounts>
}
