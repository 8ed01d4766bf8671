import { InvalidOperationError } from '../errors/errors.ts'
import { isLiteBusError } from '../errors/litebus-error.ts'

const name = 'TransactionEndedError'

/**
 * A write came too late: the caller's transaction, or the savepoint in which the call was made, was rolled back before
 * it. Nothing was written.
 */
export class TransactionEndedError extends InvalidOperationError {
  /** Builds the error with code `INVALID_OPERATION`. */
  constructor() {
    super(
      'expected the transaction of this write to be open until the write has been answered, found it rolled back before; await the write first. Nothing was written',
    )
    this.name = name
  }
}

const byHandler = 'TransactionEndedByHandlerError'

/**
 * A transactional handler has ended its transaction itself: what it wrote may be lost or stored, and would be there twice
 * after another attempt. Its message is parked.
 */
export class TransactionEndedByHandlerError extends InvalidOperationError {
  /** Builds the error with code `INVALID_OPERATION`. */
  constructor() {
    super(
      'expected a handler to leave the end of its transaction to the library, found it ended: what it wrote may be lost or there twice; use savepoints, or a handler that is not transactional',
    )
    this.name = byHandler
  }
}

/** Recognizes this error, from any copy of this package. */
export function isTransactionEndedByHandler(error: unknown): boolean {
  return isLiteBusError(error, 'INVALID_OPERATION') && error.name === byHandler
}

/** Tells a `TransactionEndedError` from others, from whichever copy of this package. */
export function isTransactionEnded(error: unknown): boolean {
  return isLiteBusError(error, 'INVALID_OPERATION') && error.name === name
}
