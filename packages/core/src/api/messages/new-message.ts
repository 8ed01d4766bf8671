import type { Priority } from './priority.ts'
import type { TraceContext } from './trace-context.ts'

/** When a message becomes due: at once, at a time, or after a delay counted by the store's clock. */
export type Visibility = { readonly at: Date } | { readonly afterMs: number }

/** What happens if the idempotency key is taken: the stored receipt is returned, or the write fails. */
export type IdempotencyMode = 'returnExisting' | 'strict'

/** Idempotency of one write. Keys are scoped to axis and tenant; messages without a tenant share one scope. */
export interface Idempotency {
  /** 1 to 512 characters. */
  readonly key: string
  /** What happens when the key is taken. @defaultValue 'returnExisting' */
  readonly mode?: IdempotencyMode
}

/** Metadata of a message, written once and never changed. */
export interface MessageMetadata {
  /** Tenant of the message. @defaultValue none */
  readonly tenantId?: string
  /** Messages of one key (within a tenant) are handled one at a time, in the order in which they were written. */
  readonly orderingKey?: string
  /** Ranks the message in the inbox or outbox that stores it. It never passes an earlier one of its key. @defaultValue 'normal' */
  readonly priority?: Priority
  /** Destination of an outbox message, unless a resolver overrides it. */
  readonly topic?: string
  /** Id that all messages of one business conversation share. */
  readonly correlationId?: string
  /** Id of the message that caused this one. */
  readonly causationId?: string
  /** W3C trace context. */
  readonly trace?: TraceContext
  /** Application headers; names of the `litebus-` and `msg.` families are reserved. */
  readonly headers?: Readonly<Record<string, string>>
  /** At ingress: the id under which the source delivered it. */
  readonly sourceId?: string
  /** The replay that has delivered it or, in the outbox, the latest that has queued it. */
  readonly replayId?: string
  /** In the inbox: the rerun that has copied it from a succeeded message. */
  readonly rerunId?: string
  /** With `rerunId`: the position of that message in the inbox. */
  readonly rerunPosition?: number
  /** In the inbox: identifies the firing of a timer that can still be cancelled. All copies of its message share it. */
  readonly timerId?: string
  /** The store may start that timer when it leases the message as the first of its key, and then omit `timerId`. */
  readonly startsWithLease?: true
  /** Its ordering key is the business key in the saga of its group. */
  readonly hasSagaKey?: true
  /** In the outbox: a `sendKey` has determined its id, so a restored sender may repeat it with another body. */
  readonly hasSendKey?: true
  /** For a saga: the ordering key of its sender. */
  readonly sourceKey?: string
  /** In the inbox: the saga instance of its tenant that has sent it, directly or through handlers. */
  readonly sagaInstance?: {
    readonly id: string
    readonly saga: string
    readonly key: string
    /** Begins the entry in `sagaRequests`, if a follow-up leaves the service. */
    readonly step?: string
    /** If a handler has sent it: the id of the step's message from which it follows. */
    readonly via?: string
  }
  /** Set by LiteBus: the messages that sagas have sent through a broker, and from which this one follows. */
  readonly sagaRequests?: string
  /** In the outbox: MIME type of the body, where its contract has a serializer of its own. */
  readonly contentType?: string
  /** In the inbox: the `lineage` of the row's subscription, unless that is the name of its group. */
  readonly lineage?: string
  /** In the inbox, for a row that followed its handler to another group, or that a saga has queued again: its first id, which the handler still sees. */
  readonly originalId?: string
}

/** A message to be stored, already validated and serialized. */
export interface NewMessage extends MessageMetadata {
  /** UUID in lower case. */
  readonly id: string
  /**
   * The id was generated for this write, so the store can skip the check for a duplicate id.
   *
   * @defaultValue false
   */
  readonly idIsNew?: boolean
  /**
   * The id identifies one send of a handler, regardless of its body: a later attempt, even by another version of the
   * handler, keeps the message that was stored first.
   *
   * @defaultValue false
   */
  readonly idNamesSend?: boolean
  /** Stable contract name. */
  readonly contractName: string
  /** Positive contract version. */
  readonly contractVersion: number
  /** Payload bytes; stored and returned unchanged. */
  readonly body: Uint8Array
  /** Handler group: only processors of this group lease the message, and key order holds per group. @defaultValue the default group */
  readonly group?: string
  /** Idempotency of this write; absent: only the id deduplicates. */
  readonly idempotency?: Idempotency
  /** When the message becomes due. @defaultValue at once */
  readonly visibility?: Visibility
}

/** A message as read from a store. */
export interface StoredMessage extends MessageMetadata {
  /** UUID in lower case. */
  readonly id: string
  /** Stable contract name. */
  readonly contractName: string
  /** Positive contract version. */
  readonly contractVersion: number
  /** The payload bytes that were written. */
  readonly body: Uint8Array
  /** The body as text, if the store has already decoded it as UTF-8; saves decoding it again for parsing. */
  readonly text?: string
  /** Time of the write, by the store's clock. */
  readonly createdAt: Date
  /** Handler group; absent for the default group. */
  readonly group?: string
  /** In the outbox: the only service that is to handle the copy of its latest replay. */
  readonly replayTo?: string
  /** Idempotency key of the write. */
  readonly idempotencyKey?: string
}
