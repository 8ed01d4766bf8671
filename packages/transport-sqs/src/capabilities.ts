import type { TransportCapabilities } from '@litebus/core/adapter'
import { maxEntries } from './calls.ts'
import type { ResolvedSqsOptions } from './options.ts'
import { isFifo, type QueueFacts } from './queues.ts'
import { isTopic, topicLimits } from './sns-calls.ts'

/** What a queue can do, from its name and, once it was looked up, from its attributes. */
export function sqsCapabilities(
  { maxMessageBytes, maxBatchBytes, maxTopicBytes = topicLimits.maxBytes }: ResolvedSqsOptions,
  destination: string,
  known: QueueFacts | undefined,
): TransportCapabilities {
  const ordered = isFifo(destination)
  const maxBytes = isTopic(destination) ? (known?.maxMessageBytes ?? maxTopicBytes) : Number.POSITIVE_INFINITY
  return {
    orderedStream: ordered,
    // A requeue cannot carry the attempt count, so the consumer holds a message for an in-order retry while its
    // visibility timeout is extended.
    pausable: false,
    delayedDelivery: !ordered,
    maxDelayMs: ordered ? 0 : 900_000,
    nativeDeadLetter: false,
    perMessageAck: true,
    deliveryCount: true,
    // The queue's redrive policy moves messages over the limit; they are never dropped.
    ...(known?.deliveryLimit === undefined
      ? {}
      : { deliveryLimit: known.deliveryLimit, parksBeyondLimit: true }),
    ...(known?.retentionMs === undefined ? {} : { retentionMs: known.retentionMs }),
    // A message cannot be hidden for more than twelve hours from its receive.
    maxHoldMs: 11 * 3_600_000,
    batchPublish: true,
    maxBatchMessages: maxEntries,
    maxBatchBytes: Math.min(maxBatchBytes, maxBytes),
    maxMessageBytes: known?.maxMessageBytes ?? Math.min(maxMessageBytes, maxBytes),
    binaryBody: false,
    deduplication: ordered,
    sessions: ordered,
    // A receive returns as many messages of one group as it can.
    ...(ordered ? { keyRunLength: 10 } : {}),
  }
}
