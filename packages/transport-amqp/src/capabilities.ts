import type { TransportCapabilities } from '@litebus/core/adapter'
import type { ResolvedAmqpOptions } from './options.ts'
import type { DeadLetters } from './topology/dead-letters.ts'
import type { DefaultLimit } from './topology/default-limit.ts'
import { queueDefaults, keepsItsOrder, type AmqpQueue } from './topology/topology.ts'

/** Facts that capabilities depend on, besides the queue's declaration. */
export interface LimitFacts {
  /** Whether discarded messages have a dead-letter target. */
  readonly deadLetters: Pick<DeadLetters, 'areKept' | 'areUnverified'>
  /** The server's default delivery limit. */
  readonly defaultLimit: DefaultLimit
}

/** What a destination can do, from its declaration; one that is not declared counts as a plain classic queue. */
export function amqpCapabilities(
  options: ResolvedAmqpOptions,
  destination: string,
  { deadLetters, defaultLimit }: LimitFacts,
): TransportCapabilities {
  const queue =
    options.topology.queues?.find(({ name }) => name === destination) ??
    options.services.queues.get(destination)
  const delays = queue?.delays ?? []
  const kind = queue === undefined ? 'classic' : (queue.kind ?? queueDefaults.kind)
  const isKept = deadLetters.areKept(queue)
  // A default limit without a dead-letter target only causes a warning: whether a subscription is refused must not
  // depend on whether the server version is known yet.
  // So does a limit in `arguments`, since a policy may supply the target.
  const ownLimit = options.limitsInArguments.has(destination) ? undefined : queue?.deliveryLimit
  const deliveryLimit = isKept ? (queue?.deliveryLimit ?? defaultLimit.of(queue)) : ownLimit
  const atWorst = queue?.deliveryLimit ?? defaultLimit.atWorst(queue ?? { name: destination })
  return {
    orderedStream: queue !== undefined && keepsItsOrder(queue),
    // RabbitMQ cannot pause part of a queue or hold a requeued message for a delay, and prefetched messages overtake a
    // requeued one.
    pausable: false,
    delayedDelivery: delays.length > 0,
    maxDelayMs: Math.max(0, ...delays),
    nativeDeadLetter: isKept,
    ...(deadLetters.areUnverified(queue) ? { unverifiedDeadLetter: true } : {}),
    perMessageAck: true,
    deliveryCount: kind === 'quorum',
    ...(deliveryLimit === undefined ? {} : { deliveryLimit }),
    ...(deliveryLimit !== undefined || atWorst === undefined ? {} : { undeclaredDeliveryLimit: atWorst }),
    maxHoldMs: maxHoldMs(queue),
    batchPublish: true,
    maxBatchMessages: options.publishWindow,
    maxBatchBytes: options.publishWindowBytes,
    maxMessageBytes: options.maxMessageBytes,
    binaryBody: true,
    deduplication: false,
    sessions: false,
  }
}

/** Below the server's default consumer timeout of 30 minutes, which closes the channel and requeues its deliveries. */
const defaultHoldMs = 20 * 60_000

/** How long a delivery of a queue may stay unsettled. */
export function maxHoldMs(queue: AmqpQueue | undefined): number {
  return Math.min(defaultHoldMs, declaredHoldMs(queue))
}

/** Two thirds of the consumer timeout that a queue declares; unlimited if it declares none. */
export function declaredHoldMs(queue: AmqpQueue | undefined): number {
  const timeoutMs = queue?.arguments?.['x-consumer-timeout']
  return typeof timeoutMs === 'number' && timeoutMs > 0
    ? Math.ceil((timeoutMs * 2) / 3)
    : Number.POSITIVE_INFINITY
}
