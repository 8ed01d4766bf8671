import { OptionsError, type BackoffOptions, type Clock, type Logger, type Telemetry } from '@litebus/core'
import {
  backoffRule,
  adoptableLogger,
  isolateTelemetry,
  optional,
  reconnectDefaults,
  resolveOptions,
  resolveReconnect,
  type OptionShape,
} from '@litebus/core/adapter'
import { readBrokerAddresses } from './broker-addresses.ts'
import { isConfluentClient, type ConfluentClient } from './confluent/confluent-client.ts'
import type { KafkaJsClient } from './kafkajs/client-shape.ts'
import { kafkaJsFaults } from './kafkajs/option-faults.ts'

/** Options of {@link kafkaTransport}. Exactly one of `brokers` and `client` is required. */
export interface KafkaTransportOptions {
  /** Bootstrap brokers: `['host:9092', …]`, or one comma-separated string. A scheme such as `SASL_SSL://` enables TLS. */
  readonly brokers?: readonly string[] | string | undefined
  /** Client options of KafkaJS, passed through: `clientId`, `ssl`, `sasl`, `socketFactory` … @defaultValue none */
  readonly clientOptions?: Readonly<Record<string, unknown>>
  /** Your own client, instead of `brokers`: a KafkaJS client, or a Confluent client wrapped with `confluentClient`. */
  readonly client?: KafkaJsClient | ConfluentClient
  /**
   * Consumer group, the same for every instance of a service. Members of a group consume the same topic: a transport
   * that consumes several topics needs a function of the topic. Required to subscribe, except to the topics of a
   * service, which have their own groups.
   */
  readonly groupId?: string | ((source: string) => string)
  /**
   * What to do if the group's committed offset is no longer in the log. `fail` ends the subscription with an error;
   * `earliest` logs an error and continues at the oldest remaining record.
   * @defaultValue 'fail'
   */
  readonly onOffsetOutOfRange?: 'fail' | 'earliest'
  /** Minimum interval between commits, in milliseconds. @defaultValue 50 */
  readonly commitIntervalMs?: number
  /** Number of settled records that triggers a commit before `commitIntervalMs` has passed. @defaultValue 500 */
  readonly commitCount?: number
  /** How long the broker waits for records before it answers a fetch, in milliseconds. @defaultValue 250 */
  readonly fetchMaxWaitMs?: number
  /** Time without a heartbeat after which the group reassigns a member's partitions. @defaultValue 30 000 */
  readonly sessionTimeoutMs?: number
  /** Interval between heartbeats, regardless of how long handlers run. @defaultValue 3000 */
  readonly heartbeatIntervalMs?: number
  /**
   * Further options of the consumer, passed through to the client: `partitionAssigners`, `rackId` …
   * @defaultValue none
   */
  readonly consumerOptions?: Readonly<Record<string, unknown>>
  /** Further options of the producer, passed through to the client. @defaultValue none */
  readonly producerOptions?: Readonly<Record<string, unknown>>
  /** Number of the compression codec, as in `CompressionTypes` of KafkaJS. @defaultValue no compression */
  readonly compression?: number
  /**
   * Maximum size in bytes of one message with its headers, and of one request's batch for a partition. Set it slightly
   * below the topics' `max.message.bytes`. Larger messages are rejected without being sent.
   * @defaultValue 1 000 000
   */
  readonly maxMessageBytes?: number
  /** Maximum number of messages per request. @defaultValue 10 000 */
  readonly maxBatchMessages?: number
  /**
   * How long a publish may take, including the wait for a connection and for earlier publishes.
   * @defaultValue 30 000
   */
  readonly publishTimeoutMs?: number
  /** How long a topic's partitions and leaders are cached, in milliseconds. @defaultValue 60 000 */
  readonly metadataMaxAgeMs?: number
  /** Timeout for each connection attempt. @defaultValue 10 000 */
  readonly connectTimeoutMs?: number
  /**
   * Timeout for joining a group, up to the first assignment, for each commit or other request of a consumer, and for
   * each call of an OAUTHBEARER token provider. A join gets at least 15 seconds more than `sessionTimeoutMs`, because
   * the broker first waits for lost members.
   * @defaultValue 60 000
   */
  readonly joinTimeoutMs?: number
  /**
   * Backoff between attempts to rejoin the group. The consumer retries indefinitely.
   * @defaultValue `{ initialDelayMs: 100, multiplier: 2, maxDelayMs: 30_000, jitter: 'full' }`
   */
  readonly reconnect?: BackoffOptions
  /** How long a consumer waits for a missing topic to reappear before it fails. @defaultValue 30 000 */
  readonly missingSourceGraceMs?: number
  /** Timeout for a graceful close. @defaultValue 5000 */
  readonly closeTimeoutMs?: number
  /** Where log lines go. @defaultValue the logger of the bus, or else the console */
  readonly logger?: Logger
  /** Receives metrics and spans. @defaultValue none */
  readonly telemetry?: Telemetry
  /** Time source. @defaultValue the system clock */
  readonly clock?: Clock
  /** Random number source for jitter, uniform in [0, 1). @defaultValue Math.random */
  readonly random?: () => number
}

type Optional = 'client' | 'groupId' | 'compression' | 'brokers'

/** Options with their defaults filled in. */
export type ResolvedKafkaOptions = Required<Omit<KafkaTransportOptions, Optional>> &
  Pick<KafkaTransportOptions, Exclude<Optional, 'brokers'>> & {
    /** Broker addresses; empty if `client` is given. */
    readonly brokers: readonly string[]
    /** The reconnect backoff with its defaults. */
    readonly reconnect: typeof reconnectDefaults
  }

const kafkaShape: OptionShape<KafkaTransportOptions> = {
  brokers: optional.any(undefined),
  clientOptions: optional.kind('object?', Object.freeze({})),
  client: 'object?',
  groupId: optional.that(
    optional.any(undefined),
    (groupId: unknown) =>
      typeof groupId === 'function' || (typeof groupId === 'string' && groupId.trim() !== ''),
    'to be a text that is not blank, or a function of the topic',
  ),
  onOffsetOutOfRange: optional.oneOf('fail', ['fail', 'earliest']),
  commitIntervalMs: optional.duration(50),
  commitCount: optional.integer(500, { min: 1 }),
  fetchMaxWaitMs: optional.duration(250, { min: 1 }),
  sessionTimeoutMs: optional.duration(30_000, { min: 1 }),
  heartbeatIntervalMs: optional.duration(3000, { min: 1 }),
  consumerOptions: optional.kind('object?', Object.freeze({})),
  producerOptions: optional.kind('object?', Object.freeze({})),
  compression: optional.nullable(optional.any(undefined)),
  maxMessageBytes: optional.integer(1_000_000, { min: 1 }),
  maxBatchMessages: optional.integer(10_000, { min: 1 }),
  publishTimeoutMs: optional.duration(30_000, { min: 1 }),
  metadataMaxAgeMs: optional.duration(60_000),
  connectTimeoutMs: optional.duration(10_000, { min: 1 }),
  joinTimeoutMs: optional.duration(60_000, { min: 1 }),
  reconnect: backoffRule(reconnectDefaults),
  missingSourceGraceMs: optional.duration(30_000),
  closeTimeoutMs: optional.duration(5000, { min: 1 }),
  logger: optional.logger,
  telemetry: optional.telemetry,
  clock: optional.clock,
  random: optional.random,
}

/** Fills in the defaults and reports every fault at once; no fault quotes client options. */
export function resolveKafkaOptions(options: KafkaTransportOptions): ResolvedKafkaOptions {
  const { options: given, checks } = resolveOptions<KafkaTransportOptions, Optional>(
    'kafkaTransport',
    options,
    { shape: kafkaShape },
  )
  const { faults: addressFaults, ...addresses } = readBrokerAddresses(given.brokers, given.clientOptions)
  const resolved: ResolvedKafkaOptions = {
    ...given,
    ...addresses,
    reconnect: resolveReconnect(given.reconnect),
  }
  const ways = [given.brokers, given.client].filter((way) => way !== undefined)
  checks.that(ways.length === 1, `expected exactly one of brokers and client, found ${String(ways.length)}`)
  checks.that(
    resolved.heartbeatIntervalMs * 2 <= resolved.sessionTimeoutMs,
    'expected heartbeatIntervalMs to be at most half of sessionTimeoutMs',
  )
  const isKafkaJs = resolved.client === undefined || !isConfluentClient(resolved.client)
  const faults = [...addressFaults, ...checks.faults, ...(isKafkaJs ? kafkaJsFaults(resolved) : [])]
  if (faults.length > 0) throw new OptionsError('kafkaTransport', faults)
  return {
    ...resolved,
    logger: adoptableLogger(options.logger),
    telemetry: isolateTelemetry(resolved.telemetry),
  }
}
