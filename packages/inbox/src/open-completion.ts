import { InvalidOperationError, isLiteBusError, type MessageStore } from '@litebus/core'
import type { Lease, OpenCompletion, Completion } from '@litebus/core/adapter'
import type { DispatchContext, DispatchOutcome } from '@litebus/processing'
import { classifyHandlerFailure, toCaller } from '@litebus/processing/internal'

/** What a handler needs to complete its message itself. */
export interface CompletionTerms<TTransaction> {
  /** The store that holds the message. */
  readonly store: Pick<MessageStore<TTransaction>, 'completeIn'>
  /** Lease of the message. */
  readonly lease: Lease
  /** Runs the `afterDispatch` hook. */
  readonly dispatch: DispatchContext
}

/** The completion of one message in a transaction that its handler has opened. */
export class HandlerCompletion<TTransaction> {
  readonly #terms: CompletionTerms<TTransaction>
  #completion: Promise<OpenCompletion | undefined> | undefined
  #refusal: DispatchOutcome | undefined

  /** Does not call the store until {@link completeIn} is called. */
  constructor(terms: CompletionTerms<TTransaction>) {
    this.#terms = terms
  }

  /** Completes the message; a throw tells the handler to roll back. */
  completeIn(transaction: TTransaction, completion: Completion): Promise<void> {
    const answer = toCaller(this.#complete(transaction, completion))
    // A call that arrives after the commit was not awaited: `outcome` reports it, so avoid an unhandled rejection.
    this.#completion?.catch((error: unknown) => {
      if (isLiteBusError(error, 'INVALID_OPERATION')) answer.catch(() => undefined)
    })
    return answer
  }

  /** Nothing is awaited before the first statement. */
  async #complete(transaction: TTransaction, completion: Completion): Promise<void> {
    const { store, lease, dispatch } = this.#terms
    if (this.#completion !== undefined) {
      throw new InvalidOperationError('expected one call of completeIn per message, found a second one')
    }
    this.#completion = store.completeIn(lease, transaction, completion)
    if ((await this.#completion) === undefined) {
      this.#refusal = { kind: 'leaseLost' }
      throw new InvalidOperationError(
        'This worker has lost the lease of the message. Roll the transaction back, since another worker handles the message',
      )
    }
    const hooked = await dispatch.completing?.()
    if (hooked === undefined || hooked.kind === 'succeeded') return
    this.#refusal = hooked
    throw new InvalidOperationError(
      hooked.kind === 'unavailable'
        ? 'The previous message of the ordering key is unfinished. Roll the transaction back; this message runs again without using an attempt'
        : 'The afterDispatch hook has failed. Roll the transaction back',
    )
  }

  /**
   * The outcome of the message, as determined by the transaction, whatever the handler returned or threw afterwards.
   * Undefined if the handler completed nothing, so that its own result counts.
   */
  async outcome(
    handler: 'succeeded' | 'failed',
    onUnnoticed?: (error: unknown) => void,
  ): Promise<DispatchOutcome | undefined> {
    const [called] = await Promise.allSettled([this.#completion])
    if (called.status === 'rejected') {
      // `completeIn` failed, so the message is not completed, even if the handler swallowed the error.
      const error: unknown = called.reason
      if (handler === 'failed') return undefined
      onUnnoticed?.(error)
      return { kind: 'failed', failure: classifyHandlerFailure(error), error }
    }
    const completion = called.value
    if (completion === undefined) return this.#refusal
    const became = await completion.outcome().catch((error: unknown) => {
      if (isLiteBusError(error, 'STORE_UNAVAILABLE')) return 'unknown'
      throw error
    })
    if (became === 'committed') return { kind: 'settled' }
    if (became === 'unknown') return { kind: 'persistFailed' }
    if (this.#refusal !== undefined || handler === 'failed') return this.#refusal
    return { kind: 'failed', failure: { category: 'UNKNOWN', code: 'TRANSACTION_ROLLED_BACK' } }
  }
}
