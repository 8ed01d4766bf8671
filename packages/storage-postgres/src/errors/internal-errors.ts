/* The errors that several folders throw or catch by class. */
import { StoreUnavailableError } from '@litebus/core'

/**
 * A sequence is behind its table. This happens after a switch-over by logical replication, which copies tables but not
 * sequences.
 */
export class SequenceBehindError extends StoreUnavailableError {
  /** `fault` says which sequence is behind. */
  constructor(fault: string, options?: { readonly cause?: unknown }) {
    super(`${fault}. Run schema.migrate(), which advances the sequence`, options)
  }
}

/** The likely cause, appended to such a fault. */
export const asAfterSwitchOver = 'as after a switch-over by logical replication, which copies no sequences'

const overMessage = 'the library refuses a statement in this transaction'

/** The library no longer accepts statements in this transaction, or does not yet. Internal only. */
export class LibraryTransactionOver extends Error {
  /** Wraps the library's error. */
  constructor(cause: unknown) {
    super(overMessage, { cause })
  }

  /** Also recognizes the error of another copy of this package. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof Error && value.message === overMessage
  }
}
