import type { ResolvedKafkaOptions } from '../options.ts'
import { partitionOfMessage } from './write-attempts.ts'

/** Options of this client, in the form in which it takes them. */
export type ClientSettings = Record<string, unknown>

/** A short patience: whoever calls knows better than the client whether trying again is worth it. */
const retry = { initialRetryTime: 100, maxRetryTime: 1000 }

/** Beside the largest record batch a fetch has to have room for those before it that compaction has emptied. */
const slackBytes = 64 * 1024

/**
 * KafkaJS decodes what a fetch brings in one turn of the event loop, in which nothing else happens: with its own 10 MiB
 * that is tens of thousands of records. But a record batch has to fit in, or KafkaJS may never come past what precedes it.
 */
function fetchLimits({ maxMessageBytes }: ResolvedKafkaOptions): ClientSettings {
  const bytes = Math.max(maxMessageBytes, 1024 * 1024) + slackBytes
  return { maxBytesPerPartition: bytes, maxBytes: bytes }
}

/** New partitions of a topic are read after this time; clients look every five minutes by default. */
export const consumerMetadataMaxAgeMs = 10_000

/** A client that opens its connections by this factory and waits so long for an answer. */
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

/** A producer that repeats a request only under the same sequence number, and writes where it is told. */
export function producerSettings({ producerOptions }: ResolvedKafkaOptions): ClientSettings {
  return {
    ...producerOptions,
    allowAutoTopicCreation: false,
    retry: { ...retry, retries: 2, ...partOf(producerOptions, 'retry') },
    idempotent: true,
    createPartitioner: () => partitionOfMessage,
  }
}

/** A consumer that never restarts by itself: it would be a second member, whose records nobody takes. */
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

/** An administrator. */
export function adminSettings(): ClientSettings {
  return { retry: { ...retry, retries: 1 } }
}

function partOf(options: Readonly<Record<string, unknown>>, name: string): ClientSettings {
  return (options[name] ?? {}) as ClientSettings
}
