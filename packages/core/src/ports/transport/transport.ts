import type { ServiceDescription, ServiceTopology } from './service-topology.ts'
import type { Failure } from '../../policies/failure.ts'
import type { Delivery } from './delivery.ts'
import type { OutboundMessage } from './transport-message.ts'
import type { Logger } from '../runtime/logger.ts'

/** The capabilities of a destination. Tests, documentation and validation rely on this data alone. */
export interface TransportCapabilities {
  /** Deliveries of one key or partition come in order. */
  readonly orderedStream: boolean
  /** A part of the stream can be paused without requeuing deliveries. */
  readonly pausable: boolean
  /** A publish can be delayed by the broker. */
  readonly delayedDelivery: boolean
  /** Longest delay of one publish in milliseconds; 0 without `delayedDelivery`. */
  readonly maxDelayMs: number
  /** `discard` moves the message to a dead-letter queue of the broker. */
  readonly nativeDeadLetter: boolean
  /** Deliveries are settled one by one. */
  readonly perMessageAck: boolean
  /** Deliveries carry a trustworthy count. */
  readonly deliveryCount: boolean
  /**
   * Redeliveries after which the broker discards a message by itself, from its declaration; absent where there is no
   * limit, or where it is not known.
   */
  readonly deliveryLimit?: number
  /**
   * Redeliveries after which the broker may drop a message although no limit was declared here. Depends on the server
   * version, and is a guess for an undeclared source. Options are never rejected because of it.
   */
  readonly undeclaredDeliveryLimit?: number
  /**
   * The broker dead-letters messages that exceed `deliveryLimit`, even if `discard` does not dead-letter.
   * @defaultValue nativeDeadLetter
   */
  readonly parksBeyondLimit?: boolean
  /**
   * The source declares a dead-letter target, but the transport cannot verify that it keeps every message, so
   * `nativeDeadLetter` is false. @defaultValue false
   */
  readonly unverifiedDeadLetter?: boolean
  /** Age in milliseconds at which the broker deletes a message. Absent if unlimited or unknown. */
  readonly retentionMs?: number
  /** Browsing may skip messages, as on a partitioned Service Bus entity. @defaultValue false */
  readonly browseMaySkip?: boolean
  /** Nothing can be published to it, as with a topic's subscription. @defaultValue false */
  readonly receiveOnly?: boolean
  /**
   * A publish to it may be confirmed but not routed to any queue, as with a topic without subscriptions.
   * @defaultValue false
   */
  readonly mayDropUnrouted?: boolean
  /**
   * How long a delivery may be held before it should be requeued, in milliseconds; below the broker's own limit.
   * `Infinity` if holding never causes a redelivery. Absent if unknown.
   */
  readonly maxHoldMs?: number
  /** Most messages of one ordering key that the broker hands out before those of other keys. @defaultValue 1 */
  readonly keyRunLength?: number
  /** Several messages travel in one request. */
  readonly batchPublish: boolean
  /** Maximum number of messages per request. */
  readonly maxBatchMessages: number
  /** Maximum size of a request in bytes. */
  readonly maxBatchBytes: number
  /** Maximum size of a message in bytes, including headers. */
  readonly maxMessageBytes: number
  /** Bodies travel as bytes, not as text. */
  readonly binaryBody: boolean
  /** The destination drops a second publish with the same deduplication id. */
  readonly deduplication: boolean
  /** Ordering keys map to sessions or groups that are handled by one receiver at a time. */
  readonly sessions: boolean
}

/** The capabilities of an ordered source whose acks take a round trip. */
export interface PipelinedCapabilities extends TransportCapabilities {
  /**
   * True if the broker redelivers the later messages of a key after a message that is requeued, or whose ack is lost.
   * The next message of the key can then start without waiting for the response to an ack.
   * @defaultValue false
   */
  readonly pipelinedAcks?: boolean
}

/**
 * The outcome of one publish. `rejected`: the broker has not taken it, and trying again without a change may fail
 * again. `ambiguous`: it may or may not have been taken. An unavailable broker is `unavailable`: nothing was sent.
 */
export type PublishOutcome =
  | {
      readonly status: 'confirmed'
      /** The broker reports that the stream of this event has no subscriber. */
      readonly unrouted?: true
    }
  | { readonly status: 'rejected'; readonly failure: Failure }
  | { readonly status: 'ambiguous'; readonly failure: Failure }
  | {
      readonly status: 'unavailable'
      readonly failure: Failure
      /** The broker is not at fault, and the message should wait this many milliseconds. */
      readonly retryAfterMs?: number
    }

/** Publishes with confirmation. */
export interface TransportPublisher {
  /**
   * Publishes in the given order and returns one outcome per message; broker failures never cause a rejection. If the
   * signal aborts, pending messages are reported as `ambiguous` (sent) or `unavailable` (not sent).
   */
  publish(
    messages: readonly OutboundMessage[],
    options?: { readonly signal?: AbortSignal },
  ): Promise<readonly PublishOutcome[]>
}

/** Marks at the broker that outlast a crash. A consumer marks a message at its delivery limit while its handler runs. */
export interface RunMarks {
  /** Sets a mark. `found`: it was set already. `refused`: the broker does not allow marks. Rejects during an outage. */
  set(name: string): Promise<'set' | 'found' | 'refused'>
  /** Removes a mark, if it exists. */
  clear(name: string): Promise<void>
}

/** Options of a subscription. */
export interface SubscribeOptions {
  /** Queue, topic or subscription. */
  readonly source: string
  /** Maximum number of deliveries handed out and not yet settled; enforced by the library. */
  readonly maxInFlight: number
  /**
   * Replaces `maxInFlight` and `prefetch` while the unsettled bodies take less than 32 MiB. A transport may ignore it.
   * @defaultValue the limits do not depend on the bodies
   */
  readonly maxInFlightIfSmall?: number | undefined
  /** Deliveries that the broker may push ahead. @defaultValue maxInFlight, up to the broker's limit */
  readonly prefetch?: number
  /**
   * Returns the key within which a message is ordered, or undefined if it is unordered. On an ordered source, a
   * requeued message then blocks only messages with the same key.
   * @defaultValue everything keeps the order of the source
   */
  readonly orderOf?: ((delivery: Pick<Delivery, 'message'>) => string | undefined) | undefined
  /**
   * The subscriber records a span for each delivery, so the client's own instrumentation should not.
   * @defaultValue false
   */
  readonly recorded?: boolean
  /**
   * The subscriber holds up to `maxInFlight` deliveries for a long time, as a redrive does. After handing out a
   * message, the transport should keep only what it needs to settle it. @defaultValue false
   */
  readonly holdsMany?: boolean
  /** Called when the subscription has failed permanently, not when it is stopped; the error says what to do. */
  readonly onFailure?: (error: unknown) => void
  /**
   * Called when the unsettled deliveries are revoked, including by a stop: they can no longer be settled, and the
   * broker redelivers them.
   */
  readonly onRevoked?: () => void
  /** Called for every change of the connection behind the subscription. */
  readonly onStateChange?: (state: SubscriptionState) => void
}

/** State of a subscription: consuming, between two connections, paused, or ended. */
export type SubscriptionState = 'consuming' | 'recovering' | 'paused' | 'stopped' | 'failed'

/** What was left when a subscription stopped. */
export interface StopReport {
  /** Deliveries that were handed out and not settled within the budget; the broker will deliver them again. */
  readonly unsettled: number
}

/** A running subscription. */
export interface Subscription {
  /** Current state. */
  readonly state: SubscriptionState
  /** Why it is recovering, if that is known. The text has no credentials. */
  readonly reason?: string | undefined
  /** Stops handing out deliveries; those in flight can still be settled. Resolves once no more will come. */
  pause(): Promise<void>
  /** Resumes handing out deliveries. */
  resume(): Promise<void>
  /**
   * Stops intake, waits up to `budgetMs` for the deliveries handed out to be settled on the same channel or
   * generation, then revokes the rest and closes. Stopping again returns the same report, and may shorten the deadline
   * but never extend it. A received message that the broker would not deliver again may still be handed out.
   */
  stop(options: { readonly budgetMs: number }): Promise<StopReport>
}

/** Consumes with settlement. */
export interface TransportConsumer {
  /**
   * Subscribes and resolves once the broker has agreed. `onDelivery` is called for each delivery, at most
   * `maxInFlight` at a time without settlement, and must not throw.
   *
   * @throws TopologyMismatchError when the source is missing or differs from what was declared.
   * @throws TransportUnavailableError when the broker cannot be reached.
   */
  subscribe(options: SubscribeOptions, onDelivery: (delivery: Delivery) => void): Promise<Subscription>
}

/** Reads messages without consuming them, for redrive. */
export interface TransportBrowser {
  /**
   * Returns up to `limit` messages of a source; fewer if their bodies exceed `maxBytes`. A browser may instead stream
   * them to `onDelivery`; it then keeps none and returns none. Without `maxBytes` there is no size limit.
   */
  browse(
    source: string,
    limit: number,
    options?: { readonly maxBytes?: number; readonly onDelivery?: (delivery: Delivery) => void },
  ): Promise<readonly Delivery[]>
}

/** One broker. */
export interface Transport extends AsyncDisposable {
  /** `messaging.system` of the semantic conventions: `rabbitmq`, `kafka`, `aws_sqs`, `servicebus`, `inmemory`. */
  readonly system: string
  /** Whether it sends the `typedHeaders` of a message. @defaultValue false */
  readonly keepsHeaderTypes?: boolean
  /** What a destination can do. */
  capabilitiesOf(destination: string): TransportCapabilities
  /**
   * Identifies the reader of a source: for example a virtual host and its queue, or a consumer group and its topic.
   * Readers that each receive all messages have different names. All instances of one reader have the same name, also
   * across restarts. @defaultValue the source is its only reader
   */
  readerOf?(source: string): string
  /**
   * Derives the topology of a service, without connecting. From then on the transport knows its sources and routes.
   *
   * @throws OptionsError for a name that the broker cannot carry.
   */
  topologyOf?(service: ServiceDescription): ServiceTopology
  /**
   * Loads a client library that is an optional dependency, without connecting. A bus calls it at start.
   *
   * @throws OptionsError if it is not installed.
   */
  loadClient?(): Promise<void>
  /**
   * Receives the logger of the bus when the bus is created, unless that is the default logger. A transport that has no logger
   * of its own should use it from then on. `adoptableLogger` and `adoptLogger` of `@litebus/core/adapter` implement this.
   */
  adoptLogger?(logger: Logger): void
  /** Publishes with confirmation. */
  readonly publisher: TransportPublisher
  /** Consumes with settlement. */
  readonly consumer: TransportConsumer
  /** Reads messages without consuming them, if the broker supports it. */
  readonly browser?: TransportBrowser
  /**
   * For redrive: a consumer that does not retain messages after handing them out. Available only if the next
   * subscription redelivers unacked messages before newer ones of the same queue or partition.
   */
  readonly scanner?: TransportConsumer
  /**
   * For a source that counts deliveries against messages that the subscriber has never seen, such as prefetched ones.
   * @defaultValue the delivery count of a message is its own
   */
  runMarksOf?(source: string): RunMarks | undefined
  /** For redrive, on a broker with consumer groups: later subscriptions to `source` join this group instead of the configured one. */
  useGroup?(source: string, group: string): void
  /**
   * For redrive: the numbers of undelivered messages and of consumers of a queue. Resolves to undefined if the broker
   * does not report them, for example for a name that is not a queue. Never rejects.
   */
  depthOf?(queue: string): Promise<{ readonly ready: number; readonly consumers: number } | undefined>
  /** For redrive, without `depthOf`: the approximate number of unacked messages. Undefined if unknown; never rejects. */
  estimateDepth?(source: string): Promise<number | undefined>
  /** Attributes that replace or extend those of the span of a send. */
  sendAttributesOf?(destination: string, message?: OutboundMessage): Readonly<Record<string, string | number>>
  /** Attributes that the semantic conventions of this broker add to the span of a delivery. */
  spanAttributesOf?(source: string, delivery: Delivery): Readonly<Record<string, string | number>>
  /**
   * Resolves when the broker (and the destination, if one is named) can be used; throws otherwise. With `delayMs`, it
   * also checks where messages published with that delay wait. With `onlyConsumes`, blocked publishing need not fail
   * the probe.
   */
  probe(
    destination?: string,
    options?: { readonly delayMs?: number; readonly onlyConsumes?: boolean },
  ): Promise<void>
  /** Closes all connections; subscriptions are stopped without waiting for unsettled deliveries. Idempotent. */
  close(): Promise<void>
}
