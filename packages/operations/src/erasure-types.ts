import type { ActionNote, Erasure, ErasureCounts, ErasureSelection } from '@litebus/core/adapter'
import type { Given } from './selection/criteria.ts'

/** An erasure. A field of its selection that is `undefined` is refused. */
export type ErasureRequest = Given<ErasureSelection> & Omit<Erasure, keyof ErasureSelection>

/** The outcome of an erasure, or of its dry run. */
export interface ErasureResult {
  /** The rows whose content is removed. */
  readonly erased: ErasureCounts
  /** The rows that still have content: follow-ups, unfinished work, and what was written meanwhile. */
  readonly remaining: ErasureCounts
  /** Whether nothing remains. False also if the trail was too long to search. */
  readonly isComplete: boolean
  /** The part of `remaining` that only the option `followUps` selects; absent if there is none. */
  readonly followUps?: ErasureCounts
  /** Outbox messages on the trail that the same selection may not find at their receivers. Erase them there by `ids`. */
  readonly published?: readonly string[]
  /** The child jobs that are cancelled with their parents, but not erased; absent if there are none. */
  readonly relatives?: number
  /**
   * The ids of up to 1000 unfinished workflows of the selection that have not been cancelled. An erasure runs no cleanup, so
   * cancel these first, and read the plan again when they have ended. The list is empty while all that were
   * examined clean up, and absent if none is unfinished.
   */
  readonly workflowsToCancel?: readonly string[]
  /** In a dry run: why `erase` would refuse it. */
  readonly refusal?: string
  /** Where content may remain without being counted, which steps nothing will undo, and what follows for parents and child jobs. */
  readonly warnings?: readonly string[]
}

/** Removes personal data. */
export interface ErasureOperations {
  /** The dry run of `erase`. It needs read permission only. */
  previewErasure(erasure: ErasureRequest): Promise<ErasureResult>
  /**
   * Removes the selected content from all tables, and keeps ids and idempotency keys. It commits in batches: after an
   * error, call it again. A user interface must require the permission `purge`.
   *
   * @throws InvalidOperationError if the storage connects as the application's user, or `cancelUnfinished` would end a workflow
   * without its cleanup.
   */
  erase(erasure: ErasureRequest, approval: Pick<ActionNote, 'actor' | 'reason'>): Promise<ErasureResult>
}
