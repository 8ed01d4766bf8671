import { maxTimerMs, type TransportCapabilities } from '@litebus/core/adapter'
import { isDeadLetterPath, isReadOnlyPath, rootOf } from './entity-path.ts'
import { entityDefaults, entityOf, type ResolvedServiceBusOptions } from './options.ts'

/** Maximum number of messages in a batch. */
export const maxBatchMessages = 4500

/** Maximum batch size, even if the entity accepts larger messages. */
export const maxBatchBytes = 1_048_576

/** Publish limits, the same for every entity. */
export function publishLimits({
  maxMessageBytes,
}: ResolvedServiceBusOptions): Pick<TransportCapabilities, 'maxMessageBytes' | 'maxDelayMs'> {
  return { maxMessageBytes, maxDelayMs: maxTimerMs }
}

/** What an entity can do, from its declaration; one that is not declared counts as a plain queue. */
export function serviceBusCapabilities(
  options: ResolvedServiceBusOptions,
  path: string,
): TransportCapabilities {
  const entity = entityOf(options, path)
  const sessions = entity?.sessions === true
  // A dead-letter queue has no delivery limit and cannot dead-letter again.
  const counts = !isDeadLetterPath(path)
  const parks = counts && (entity?.nativeDeadLetter ?? entityDefaults.nativeDeadLetter)
  const deliveryLimit = (entity?.maxDeliveryCount ?? entityDefaults.maxDeliveryCount) - 1
  return {
    orderedStream: sessions,
    // Prefetched messages of a session overtake a requeued one.
    pausable: false,
    delayedDelivery: true,
    nativeDeadLetter: parks,
    perMessageAck: true,
    deliveryCount: true,
    ...(counts ? { deliveryLimit } : {}),
    // The service dead-letters messages over the limit, even if consumers publish their own dead-letter copies.
    ...(counts && !parks ? { parksBeyondLimit: true } : {}),
    ...(isReadOnlyPath(path) ? { receiveOnly: true } : {}),
    // Without the Manage right, neither an entity's kind nor a topic's subscriptions can be read.
    ...(isReadOnlyPath(path) || entity?.queue === true ? {} : { mayDropUnrouted: true }),
    ...(isPartitioned(options, path) ? { browseMaySkip: true } : {}),
    maxHoldMs: Number.POSITIVE_INFINITY,
    batchPublish: true,
    maxBatchMessages,
    maxBatchBytes: Math.max(maxBatchBytes, options.maxMessageBytes),
    ...publishLimits(options),
    binaryBody: true,
    deduplication: entity?.deduplicates === true,
    sessions,
  }
}

/** Subscriptions and dead-letter sub-queues are partitioned if their parent is. */
function isPartitioned({ entities }: ResolvedServiceBusOptions, path: string): boolean {
  return entities.some(({ name, partitioned }) => partitioned === true && rootOf(name) === rootOf(path))
}
