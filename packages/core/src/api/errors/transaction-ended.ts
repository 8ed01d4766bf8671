import { InvalidOperationError } from './errors.ts'
import { isLiteBusError, keepName } from './litebus-error.ts'

const name = 'TransactionEndedError'

/**
 * A write came too late: the caller's transaction, or the savepoint in which the call was made, had ended, and there is no
 * proof that it committed. Nothing was written.
 */
export class TransactionEndedError extends InvalidOperationError {
  static {
    keepName(this, name)
  }

  /** Builds the error with code `INVALID_OPERATION`. */
  constructor() {
    super(
      'The transaction of this write was rolled back, or ended without proof of a commit, before the write had completed; await the write first. Nothing was written',
    )
    this.name = name
  }
}

const byHandler = 'TransactionEndedByHandlerError'

/**
 * A transactional handler ended its transaction itself. Its writes may or may not be committed, and another attempt
 * could duplicate them, so its message is dead-lettered.
 */
export class TransactionEndedByHandlerError extends InvalidOperationError {
  static {
    keepName(this, byHandler)
  }

  /** Builds the error with code `INVALID_OPERATION`. */
  constructor() {
    super(
      'The handler has committed or rolled back its transaction itself, so its writes may be lost or duplicated. Leave commit and rollback to the library; use savepoints, or a handler that is not transactional',
    )
    this.name = byHandler
  }
}

/** Recognizes this error, from any copy of this package. */
export function isTransactionEndedByHandler(error: unknown): boolean {
  return isLiteBusError(error, 'INVALID_OPERATION') && error.name === byHandler
}

/** Recognizes a `TransactionEndedError`, from any copy of this package. */
export function isTransactionEnded(error: unknown): boolean {
  return isLiteBusError(error, 'INVALID_OPERATION') && error.name === name
}

const idleCode = 'TRANSACTION_LEFT_IDLE'

/** The error of a handler or step whose transaction the server has ended, because its work did something else for too long. */
export function idleTransactionError(): Error {
  const text =
    'The server has ended the transaction, because it was idle for longer than idle_in_transaction_session_timeout (25P03); move slow calls out of the transaction, or raise that setting'
  return Object.assign(new Error(text), { code: idleCode })
}

/** Whether an error is from {@link idleTransactionError}. */
export function isIdleTransaction(error: unknown): boolean {
  return (Object(error) as { readonly code?: unknown }).code === idleCode
}
