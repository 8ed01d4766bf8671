import type { Clock, MessageStore, Transport } from '@litebus/core'
import { optional, type DefaultedRule, type OptionShape } from '@litebus/core/adapter'
import { portRules } from '@litebus/core/internal'

/** Options of {@link brokerPlace}. */
export interface BrokerPlaceOptions {
  /**
   * The broker, on a dedicated connection. On Kafka it also needs a dedicated consumer group that starts at the oldest
   * record.
   */
  readonly transport: Transport
  /** Queue, topic or sub-queue of dead letters. */
  readonly source: string
  /** Name for operators. @defaultValue the source */
  readonly name?: string
  /** The user that the transport connects as. */
  readonly principal?: string
  /** Inbox of the service that receives the redriven messages; queried for their outcomes. */
  readonly inbox?: Pick<MessageStore<never>, 'query'>
  /** Name of that service. On Kafka, it is needed to find the messages in its inbox. */
  readonly service?: string
  /**
   * Confirms that a RabbitMQ queue keeps messages no matter how often they are read and requeued: it is a classic
   * queue, or has `x-delivery-limit: -1`. By default, quorum queues silently drop a message after 20 deliveries.
   * @defaultValue false
   */
  readonly keepsReturned?: boolean
  /**
   * Maximum total size of the message bodies held in memory, in bytes. If the transport has a `scanner` (RabbitMQ,
   * Kafka), the source is reread for each window of this size; otherwise the remaining bodies go to a temporary file.
   * @defaultValue 64 MiB; 512 MiB for listing a place through the transport's `browser` (Service Bus)
   */
  readonly maxHeldBytes?: number
  /**
   * Maximum size of the temporary file, in bytes. The file is encrypted and unlinked. If it would grow larger, the
   * operation fails and asks for a smaller `limit`. With 0, nothing is written to disk.
   * @defaultValue 4 GiB
   */
  readonly maxSpilledBytes?: number
  /**
   * Idle time after which the source counts as fully read, in milliseconds. The wait is longer if messages arrive
   * slowly, and five times as long before the first message. The broker must then respond to a probe.
   * @defaultValue 1000
   */
  readonly quietMs?: number
  /**
   * How long the broker keeps a message, such as `retention.ms` of a Kafka topic. Plans warn about dead letters in the
   * last tenth of their retention.
   * @defaultValue that of an SQS queue; 7 days for Kafka; otherwise unlimited
   */
  readonly retentionMs?: number
  /** Time source. @defaultValue the system clock */
  readonly clock?: Clock
}

/** The rules of the options. */
export const shape: OptionShape<BrokerPlaceOptions> = {
  transport: portRules.transport,
  source: 'text',
  name: optional.derived(optional.kind('text?', undefined), ({ source }: BrokerPlaceOptions) => source),
  principal: 'text?',
  service: 'text?',
  inbox: { members: ['query'], optional: true },
  keepsReturned: optional.kind('boolean?', false),
  maxHeldBytes: byteLimit(64 * 1024 * 1024),
  maxSpilledBytes: byteLimit(4 * 1024 * 1024 * 1024),
  quietMs: optional.duration(1000),
  retentionMs: optional.where(
    optional.any(7 * 86_400_000),
    (ms: number) => ms > 0,
    'above 0',
    'use Infinity for a topic that keeps everything',
  ),
  clock: optional.clock,
}

/** A browser may return all messages at once, so it gets more room by default. */
export const browsingShape: OptionShape<BrokerPlaceOptions> = {
  ...shape,
  maxHeldBytes: byteLimit(512 * 1024 * 1024),
}

function byteLimit(value: number): DefaultedRule {
  return optional.integer(value, { or: Number.POSITIVE_INFINITY })
}

/** Options without a default. */
export type Optional = 'principal' | 'inbox' | 'service'

/** The options with their defaults. */
export type ResolvedOptions = Required<Omit<BrokerPlaceOptions, Optional>> &
  Pick<BrokerPlaceOptions, Optional>
