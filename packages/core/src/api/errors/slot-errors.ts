import { keepName, LiteBusError, type LiteBusErrorOptions } from './litebus-error.ts'

/** A message of a batch that could not be written. */
export interface ConflictingSlot {
  /** 0-based index in the batch; 0 for a single message. */
  readonly index: number
  /** The id of the message. */
  readonly id: string
  /** What conflicts: the idempotency key or the id. */
  readonly on: 'key' | 'id'
}

/**
 * An idempotency key or a message id is already in use.
 *
 * In the mode `strict`, any stored message with that key or id is a conflict. In the mode `returnExisting`, only a
 * different message is: for example, one with the same id or key and another body, or a key and an id that belong to two
 * stored messages.
 *
 * Nothing of the batch was written, and the caller's transaction can still be used.
 */
export class IdempotencyConflictError extends LiteBusError {
  static {
    keepName(this, 'IdempotencyConflictError')
  }

  /** The messages of the batch that conflict. */
  readonly slots: readonly ConflictingSlot[]

  /** Builds the error with code `IDEMPOTENCY_CONFLICT`. */
  constructor(message: string, slots: readonly ConflictingSlot[], options?: LiteBusErrorOptions) {
    super('IDEMPOTENCY_CONFLICT', message, options)
    this.slots = slots
  }
}

/**
 * Another transaction is writing the same key or id, and has not committed or rolled back yet. Nothing of the batch was
 * written, and the caller's transaction can still be used. Retry after the other transaction has ended.
 */
export class DuplicateInFlightError extends LiteBusError {
  static {
    keepName(this, 'DuplicateInFlightError')
  }

  /** The messages of the batch whose keys or ids the other transaction is writing. */
  readonly slots: readonly ConflictingSlot[]

  /** Builds the error with code `DUPLICATE_IN_FLIGHT`. */
  constructor(message: string, slots: readonly ConflictingSlot[], options?: LiteBusErrorOptions) {
    super('DUPLICATE_IN_FLIGHT', message, options)
    this.slots = slots
  }
}
