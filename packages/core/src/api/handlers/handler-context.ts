import type { TraceContext } from '../messages/trace-context.ts'

/**
 * Identifies a handler together with the message that it is handling. The ids of the messages that the handler sends
 * are derived from these values.
 */
export interface HandlerIdentity {
  /** Id of the message that is handled. */
  readonly messageId: string
  /** The id under which the sender knows the handled message, if the inbox stores it under another id. */
  readonly sourceId?: string | undefined
  /** Name of the handler, unique within its service. */
  readonly handler: string
  /**
   * Counts how often the handler has sent each payload, by a hash of the payload. The count goes into the id of each
   * sent message, so two messages with equal payloads get different ids. Each attempt gets a new map. It belongs to
   * LiteBus: do not change it.
   */
  readonly sent: Map<string, number>
  /** The tenant of the handled message. The messages that the handler sends inherit it. */
  readonly tenantId?: string
  /**
   * The correlation id of the handled message. The messages that the handler sends inherit it. If the handled
   * message has no correlation id, they get the id of the handled message as their correlation id.
   */
  readonly correlationId?: string
  /** The trace context of the handled message. The messages that the handler sends inherit it. */
  readonly trace?: TraceContext
}

/** What a handler knows about the message it handles. */
export interface HandlerContext<TTransaction = unknown> extends HandlerIdentity {
  /** Contract of the message as stored. */
  readonly contract: { readonly name: string; readonly version: number }
  /** 1-based number of this attempt. */
  readonly attempt: number
  /**
   * Aborts when the lease is lost, the timeout of the attempt has passed, or the grace period of a stop ends.
   */
  readonly signal: AbortSignal
  /** Aborts as soon as a stop is requested: finish the current work, and start nothing long-running. */
  readonly stopping: AbortSignal
  /** The transaction that completes the message, for transactional handlers. */
  readonly transaction?: TTransaction
  /** Ordering key. */
  readonly orderingKey?: string
  /** The id of the message whose handler has sent this message. */
  readonly causationId?: string
  /**
   * Present if a replay has delivered the message. Such a message may be older than messages of its ordering
   * key that were already handled.
   */
  readonly replayId?: string
  /** Present if the message has succeeded before, and an operator runs it again. */
  readonly rerunId?: string
  /**
   * In a rerun: the sequence number that the original message had in its inbox. A message that was stored
   * later has a greater number.
   */
  readonly rerunPosition?: number
  /** Application headers. */
  readonly headers: Readonly<Record<string, string>>
  /**
   * In an inbox: when the message was stored. In a consumer, which has no inbox: when the message was published, if
   * the broker carries that time.
   */
  readonly createdAt?: Date
}

/** The part of every handler's context that tells the time. */
export interface ClockContext {
  /** The current time by the `clock` option. Unlike `Date.now()`, it follows `advance` of a test bus. */
  readonly now: () => Date
}
