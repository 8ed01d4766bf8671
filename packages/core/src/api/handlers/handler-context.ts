import type { TraceContext } from '../messages/trace-context.ts'

/** Identifies one handler processing one message; the ids of messages that it sends are derived from this. */
export interface HandlerIdentity {
  /** Id of the message that is handled. */
  readonly messageId: string
  /** The sender's id of that message, if it is stored under another one. */
  readonly sourceId?: string | undefined
  /** Name of the handler, unique within its service. */
  readonly handler: string
  /** Counts what the handler sent, by digest; owned by the library, fresh for each attempt. */
  readonly sent: Map<string, number>
  /** Tenant of the message that is handled; what is sent inherits it. */
  readonly tenantId?: string
  /** Correlation id of the message that is handled; what is sent inherits it, or else gets the id of that message. */
  readonly correlationId?: string
  /** Trace context of the message that is handled; what is sent inherits it. */
  readonly trace?: TraceContext
}

/** What a handler knows about the message it handles. */
export interface HandlerContext<TTransaction = unknown> extends HandlerIdentity {
  /** Contract of the message as stored. */
  readonly contract: { readonly name: string; readonly version: number }
  /** 1-based number of this attempt. */
  readonly attempt: number
  /** Aborts when the lease is lost, the execution budget is used up, or the grace period of a stop ends. */
  readonly signal: AbortSignal
  /** Aborts as soon as a stop is requested: finish the current work, and start nothing long-running. */
  readonly stopping: AbortSignal
  /** The transaction that completes the message, for transactional handlers. */
  readonly transaction?: TTransaction
  /** Ordering key. */
  readonly orderingKey?: string
  /** Causation id. */
  readonly causationId?: string
  /** Present if a replay has delivered the message, which may then be older than others of its key that were handled. */
  readonly replayId?: string
  /** Present if the message has succeeded before, and an operator runs it again. */
  readonly rerunId?: string
  /** In a rerun: the original position of the message in its inbox. A later message has a greater one. */
  readonly rerunPosition?: number
  /** Application headers. */
  readonly headers: Readonly<Record<string, string>>
  /** When the message was stored, or published. */
  readonly createdAt?: Date
}

/** The part of every handler's context that tells the time. */
export interface ClockContext {
  /** The current time by the `clock` option. Unlike `Date.now()`, it follows `advance` of a test bus. */
  readonly now: () => Date
}
