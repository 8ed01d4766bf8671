import { maxTimerMs, type TransportCapabilities } from '@litebus/core/adapter'
import { isDeadLetterPath, isReadOnlyPath } from './entity-path.ts'
import { entityOf, type ResolvedServiceBusOptions } from './options.ts'

/** `maxDeliveryCount` of an entity that was made without one. */
const defaultMaxDeliveryCount = 10
/** The most that the SDK puts into a batch. */
export const maxBatchBytes = 1_048_576

/** What may be published, which is the same for every entity. */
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
  // A dead letter stays one: its queue neither counts nor parks.
  const counts = !isDeadLetterPath(path)
  const parks = counts && entity?.nativeDeadLetter !== false
  const deliveryLimit = (entity?.maxDeliveryCount ?? defaultMaxDeliveryCount) - 1
  return {
    orderedStream: sessions,
    // What was pushed ahead of a session is handed out behind what went back.
    pausable: false,
    delayedDelivery: true,
    nativeDeadLetter: parks,
    perMessageAck: true,
    deliveryCount: true,
    ...(counts ? { deliveryLimit } : {}),
    // The service parks what is over the limit, also where consumers make copies.
    ...(counts && !parks ? { parksBeyondLimit: true } : {}),
    ...(isReadOnlyPath(path) ? { receiveOnly: true } : {}),
    // Without the right to manage, neither the kind of an entity nor the subscriptions of a topic can be read.
    ...(isReadOnlyPath(path) || entity?.queue === true ? {} : { mayDropUnrouted: true }),
    maxHoldMs: Number.POSITIVE_INFINITY,
    batchPublish: true,
    maxBatchMessages: 4500,
    maxBatchBytes: Math.max(maxBatchBytes, options.maxMessageBytes),
    ...publishLimits(options),
    binaryBody: true,
    deduplication: entity?.deduplicates === true,
    sessions,
  }
}
