import type { ActionNote, WorkFilter } from './work-store.ts'

/** What decides whether a succeeded message can run again. */
export interface RerunCandidate {
  /** Its id. */
  readonly id: string
  /**
   * `copy`: a rerun has stored it. `rerun`: it has such a copy. `unhandled`: it was cancelled or forwarded, or is of a
   * timer so old that the store has forgotten whether it was cancelled.
   */
  readonly kind: 'handled' | 'rerun' | 'copy' | 'unhandled' | 'expired'
  /** The newest later message of its group and ordering key, other than a copy. */
  readonly lastOfKey?: string | undefined
}

/** One request to run messages again. */
export interface Rerun {
  /** A UUID. */
  readonly rerunId: string
  /** Whether handlers see a new `messageId`. */
  readonly asNew: boolean
  /** Whether it includes the messages that have a copy. */
  readonly again: boolean
}

/** Queues succeeded messages of an inbox again, as copies at the end of their ordering keys. */
export interface RerunStore {
  /** Examines the succeeded ones among up to 1000 messages. The results are in the order of their sequence. */
  examine(ids: readonly string[]): Promise<readonly RerunCandidate[]>
  /** The number of selected messages without a payload. */
  countExpired(filter: WorkFilter): Promise<number>
  /** Atomically copies and audits those that can still run, and returns their number. */
  queue(ids: readonly string[], rerun: Rerun, note: ActionNote): Promise<number>
}
