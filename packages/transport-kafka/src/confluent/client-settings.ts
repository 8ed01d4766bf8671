import type { ResolvedKafkaOptions } from '../options.ts'
import { consumerMetadataMaxAgeMs } from '../kafkajs/client-settings.ts'

/** Options of this client, in the form in which it takes them. */
export type ClientSettings = Record<string, unknown>

/** Codec names, indexed by their number in KafkaJS and the protocol. */
const codecs: readonly string[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd']

/** Allowance for the overhead that the client adds to a record's size. */
const slackBytes = 65_536

/** The client's log level for warnings. */
const warnings = 2

/** Splits `producerOptions` or `consumerOptions` into the client's native options and its `kafkaJS` block. */
function split(given: Readonly<Record<string, unknown>>): {
  readonly own: ClientSettings
  readonly block: ClientSettings
} {
  const { kafkaJS: block, ...own } = given
  return { own, block: (block ?? {}) as ClientSettings }
}

/** Settings shared by all clients. */
function common({ reconnect }: ResolvedKafkaOptions): ClientSettings {
  const { initialDelayMs, maxDelayMs } = reconnect
  return {
    'socket.nagle.disable': true,
    'reconnect.backoff.ms': Math.min(initialDelayMs, maxDelayMs),
    'reconnect.backoff.max.ms': maxDelayMs,
  }
}

/** Settings for an idempotent producer: it retries in order, and fails fatally rather than leave a gap. */
export function producerSettings(options: ResolvedKafkaOptions, logger: object): ClientSettings {
  const { own, block } = split(options.producerOptions)
  const { compression, publishTimeoutMs, maxMessageBytes, maxBatchMessages } = options
  return {
    ...common(options),
    'message.max.bytes': Math.min(maxMessageBytes + slackBytes, 1_000_000_000),
    'batch.size': maxMessageBytes + slackBytes,
    'batch.num.messages': Math.min(maxBatchMessages, 1_000_000),
    'queue.buffering.max.messages': 0,
    'queue.buffering.max.kbytes': 2_097_151,
    'request.timeout.ms': Math.min(publishTimeoutMs, 900_000),
    // Outlasts the publish timeout, so that the client does not drop a queued record and send later ones of its key.
    'message.timeout.ms': Math.min(publishTimeoutMs * 2, 2_147_483_647),
    retries: 2_147_483_647,
    ...(compression === undefined ? {} : { 'compression.codec': codecs[compression] ?? compression }),
    ...own,
    'enable.idempotence': true,
    'enable.gapless.guarantee': true,
    acks: -1,
    kafkaJS: { allowAutoTopicCreation: false, ...commonBlock(logger), ...block },
  }
}

/** Settings for a consumer without auto-commit. */
export function consumerSettings(
  options: ResolvedKafkaOptions,
  group: string,
  logger: object,
): ClientSettings {
  const { own, block } = split(options.consumerOptions)
  const { sessionTimeoutMs, heartbeatIntervalMs, fetchMaxWaitMs } = options
  // With the newer consumer group protocol, the broker sets the session timeout and heartbeat interval.
  const isClassic = (own['group.protocol'] ?? 'classic') === 'classic'
  return {
    ...common(options),
    'js.consumer.max.batch.size': 500,
    'js.consumer.max.cache.size.per.worker.ms': 250,
    'queued.max.messages.kbytes': 8192,
    'fetch.queue.backoff.ms': 20,
    // Lost connections are detected from these statistics.
    'statistics.interval.ms': 500,
    'topic.metadata.refresh.interval.ms': consumerMetadataMaxAgeMs,
    ...own,
    'enable.auto.commit': false,
    'enable.partition.eof': true,
    'auto.offset.reset': 'earliest',
    kafkaJS: {
      allowAutoTopicCreation: false,
      maxWaitTimeInMs: fetchMaxWaitMs,
      ...(isClassic ? { sessionTimeout: sessionTimeoutMs, heartbeatInterval: heartbeatIntervalMs } : {}),
      // librdkafka refuses a session that is longer than the rebalance timeout, whose default is five minutes.
      ...(sessionTimeoutMs > 300_000 && { rebalanceTimeout: sessionTimeoutMs }),
      ...commonBlock(logger),
      ...block,
      groupId: group,
      autoCommit: false,
    },
  }
}

/** Settings for an admin client. */
export function adminSettings(options: ResolvedKafkaOptions, logger: object): ClientSettings {
  return { ...common(options), kafkaJS: commonBlock(logger) }
}

/** The `kafkaJS` block of all clients. With retries, one connect would occupy a thread for over a minute. */
function commonBlock(logger: object): ClientSettings {
  return { logLevel: warnings, logger, retry: { retries: 0 } }
}
