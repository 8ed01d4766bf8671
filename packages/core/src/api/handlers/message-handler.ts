import type { MessageContract } from '../contracts/message-contract.ts'
import type { BackoffOptions } from '../../policies/backoff.ts'
import type { NamedErrors } from '../../policies/final-errors.ts'
import type { HandlerContext } from './handler-context.ts'
import type { HandlerResult } from './handler-result.ts'

/** What a handler function returns: a result or nothing, directly or as a promise. */
export type HandlerReturn = Promise<HandlerResult> | Promise<void> | HandlerResult | void

/** Handles messages of one contract. */
export interface MessageHandler<T, TTransaction = unknown> {
  /** Contract in the version that the handler knows; older stored versions are upcast to it. */
  readonly contract: MessageContract<T>
  /**
   * The name of the handler, unique within the service. The ids of the messages that the handler sends depend on this
   * name.
   * @defaultValue the contract name
   */
  readonly name?: string
  /**
   * Handler group. Each group gets its own copy of a message, with its own retries, dead letter and key order. A group
   * has at most one handler per contract and version.
   * @defaultValue 'default'
   */
  readonly group?: string
  /**
   * Attempts before a message is dead-lettered, including the first. The limit also holds during an outage. With 1,
   * the handler runs at most once, even after a stop. Inbox only.
   * @defaultValue the processor's
   */
  readonly maxAttempts?: number
  /** Delay between attempts; each member overrides the processor's. Inbox only. */
  readonly backoff?: BackoffOptions
  /**
   * The errors that a retry cannot change, as in `{ CardDeclined, paid: (error) => … }`. Each entry is a class, or a function that
   * tests the error. A matching error makes a dead letter at once, whose code is the entry's key in capital
   * letters. The entries add to the processor's.
   * @defaultValue none
   */
  readonly finalErrors?: NamedErrors
  /** Milliseconds until an attempt's signal is aborted. Inbox only. @defaultValue the processor's `executionBudgetMs` */
  readonly timeoutMs?: number
  /** True: the handler runs in the transaction that completes its message. @defaultValue false */
  readonly transactional?: boolean
  /**
   * For a transactional handler: up to this many waiting messages, at most 1000, run one after another in one
   * transaction. They share the transaction's locks, its `SET LOCAL` values, and one `timeoutMs`. Inbox only.
   * @defaultValue 1
   */
  readonly maxPerCommit?: number
  /**
   * Whether this handler may run a message for which a workflow has already stored steps. Such messages exist, for
   * example, after a release has replaced a workflow with an ordinary handler.
   * - With `false`, the message waits for an instance that has the workflow.
   * - With `true`, this handler runs the message.
   *
   * An ordinary handler ignores the stored steps, and so repeats their effects. `defineWorkflow` sets this option.
   * Inbox only.
   * @defaultValue false
   */
  readonly acceptsSteps?: boolean
  /** Set by `defineWorkflow` from `keys`, `cancelOn` and `signalOn`. A copy of the handler has to keep it. */
  readonly keyRules?: unknown
  /**
   * Set by `defineBatchHandler`. If this is set, `handle` is called only for a message that runs outside a
   * batch.
   */
  readonly batch?: HandlerBatching<TTransaction>
  /** Handles the message. Returns nothing, `retry(...)`, `postpone(...)` or `reject(...)`; a throw is a failure. */
  readonly handle: (message: T, context: HandlerContext<TTransaction>) => HandlerReturn
}

/** How a transactional handler takes several messages at once. */
export interface HandlerBatching<TTransaction = unknown> {
  /**
   * The `handle` function that the handler had when it was defined. The batch function is used only while the handler
   * still has this same `handle`. If `handle` was replaced, for example by a wrapper, each message runs alone, so
   * that the replacement is not bypassed.
   */
  readonly insteadOf: unknown
  /** Maximum number of messages per call. */
  readonly maxMessages: number
  /** Whether the handler runs without middleware. */
  readonly skipMiddleware: boolean
  /** Handles messages of the handler's contract, whose contexts share one transaction. */
  readonly handle: (
    items: readonly { readonly message: unknown; readonly context: HandlerContext<TTransaction> }[],
  ) => HandlerReturn
}

/** A handler of any contract: the element type of handler lists. */
export interface AnyMessageHandler<TTransaction = unknown> extends Omit<
  MessageHandler<unknown, TTransaction>,
  'handle'
> {
  /**
   * Handles a message of the handler's contract. The parameter is declared as `never` so that a handler of any
   * message type is assignable to this interface.
   */
  readonly handle: (message: never, context: HandlerContext<TTransaction>) => HandlerReturn
}

/** The context of a handler that opens its own transactions. */
export interface HandlingContext<TTransaction = unknown> extends HandlerContext<TTransaction> {
  /**
   * Completes the message in the handler's own transaction, so that the handler's effects happen once. A commit stores
   * both the effects and the completion, and a rollback stores neither.
   *
   * Call this function last, await it, and roll the transaction back if the call throws. The handler of a job
   * passes its result as the second argument. Only available in an inbox.
   */
  readonly completeIn: (transaction: TTransaction, result?: unknown) => Promise<void>
}

/**
 * The context of a handler that runs in the transaction that completes its message. The handler's writes in that
 * transaction happen once.
 */
export interface TransactionalContext<TTransaction> extends HandlerContext<TTransaction> {
  /** The open transaction. It is committed by the library, after the handler. */
  readonly transaction: TTransaction
}
