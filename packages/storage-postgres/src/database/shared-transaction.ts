import { TransactionEndedByHandlerError } from '@litebus/core'
import { statement } from '../sql/statement.ts'
import type { LentTransaction } from './lent-transaction.ts'

/**
 * Well below the default `deadlock_timeout`. Handlers that see one message each cannot order their locks, so their shared
 * transaction gives way before the server would choose a request as the victim.
 */
const lockTimeoutMs = 100

/** Keeps the messages that are handled one after another in a transaction from harming each other, or other transactions. */
export class SharedTransaction {
  readonly #lent: LentTransaction
  #hasLockTimeout = false

  /** Sends nothing. */
  constructor(lent: LentTransaction) {
    this.#lent = lent
  }

  /** Prepares for a further message. The first may wait for locks, since it holds only those that it would hold alone. */
  readonly beforeNext = async (): Promise<void> => {
    if (this.#lent.hasEnded()) throw new TransactionEndedByHandlerError()
    this.check()
    if (this.#hasLockTimeout) return
    this.#hasLockTimeout = true
    await statement(this.#lent.client, `set local lock_timeout = ${String(lockTimeoutMs)}`)
  }

  /** Throws an error that a handler has caught, and that it would not have met alone. */
  check(): void {
    // A message that starts in an aborted transaction can recover only by undoing the writes of an earlier one.
    const error = this.#lent.refusal() ?? (this.#hasLockTimeout ? this.#lent.lockConflict() : undefined)
    if (error !== undefined) throw error
  }

  /** Statements to send ahead of the completion, which has to outwait a renewal of its leases. */
  get resetSql(): string {
    return this.#hasLockTimeout ? 'set local lock_timeout to default; ' : ''
  }
}
