import type { ResolvedKafkaOptions } from '../options.ts'
import { partitionOfMessage } from './write-attempts.ts'

/** Options of this client, in the form in which it takes them. */
export type ClientSettings = Record<string, unknown>

/** Short retry delays: the caller knows better than the client whether further retries are worthwhile. */
const retry = { initialRetryTime: 100, maxRetryTime: 1000 }

/** Extra fetch space for batches emptied by compaction that precede a record batch of maximum size. */
const slackBytes = 64 * 1024

/**
 * KafkaJS decodes a fetch response synchronously, blocking the event loop; its default of 10 MiB means tens of
 * thousands of records. The limit must still fit a whole record batch, or KafkaJS may never get past the data preceding
 * it.
 */
function fetchLimits({ maxMessageBytes }: ResolvedKafkaOptions): ClientSettings {
  const bytes = Math.max(maxMessageBytes, 1024 * 1024) + slackBytes
  return { maxBytesPerPartition: bytes, maxBytes: bytes }
}

/** New partitions of a topic are read after this time; clients look every five minutes by default. */
export const consumerMetadataMaxAgeMs = 10_000

/** Settings for a client with this socket factory and request timeout. */
export function clientSettings(
  { brokers, connectTimeoutMs, clientOptions }: ResolvedKafkaOptions,
  { socketFactory, requestTimeoutMs }: { readonly socketFactory: unknown; readonly requestTimeoutMs: number },
): ClientSettings {
  return {
    clientId: 'litebus',
    connectionTimeout: connectTimeoutMs,
    requestTimeout: requestTimeoutMs,
    retry: { ...retry, retries: 2 },
    ...clientOptions,
    enforceRequestTimeout: true,
    brokers: [...brokers],
    socketFactory,
  }
}

/** Settings for an idempotent producer: retries reuse the sequence number, and each message names its partition. */
export function producerSettings({ producerOptions }: ResolvedKafkaOptions): ClientSettings {
  return {
    ...producerOptions,
    allowAutoTopicCreation: false,
    retry: { ...retry, retries: 2, ...partOf(producerOptions, 'retry') },
    idempotent: true,
    createPartitioner: () => partitionOfMessage,
  }
}

/** Settings for a consumer that never restarts itself: it would rejoin as a second member whose records go unhandled. */
export function consumerSettings(options: ResolvedKafkaOptions, group: string): ClientSettings {
  const { consumerOptions } = options
  return {
    ...fetchLimits(options),
    metadataMaxAge: consumerMetadataMaxAgeMs,
    ...consumerOptions,
    sessionTimeout: options.sessionTimeoutMs,
    heartbeatInterval: options.heartbeatIntervalMs,
    maxWaitTimeInMs: options.fetchMaxWaitMs,
    allowAutoTopicCreation: false,
    retry: {
      ...retry,
      retries: 5,
      ...partOf(consumerOptions, 'retry'),
      restartOnFailure: () => Promise.resolve(false),
    },
    groupId: group,
  }
}

/** Settings for an admin client. */
export function adminSettings(): ClientSettings {
  return { retry: { ...retry, retries: 1 } }
}

function partOf(options: Readonly<Record<string, unknown>>, name: string): ClientSettings {
  return (options[name] ?? {}) as ClientSettings
}
