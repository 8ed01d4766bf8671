import {
  createPublishCall,
  PendingPublish,
  publishInKeyOrder,
  publishRefusal,
  type TransportPublisher,
} from '@litebus/core/adapter'
import { publishLimits } from './capabilities.ts'
import type { ServiceBusConnection } from './connection.ts'
import { carriedBytes } from './headers.ts'
import type { ResolvedServiceBusOptions } from './options.ts'
import { createPublishBatcher, type PublishBatcher } from './publish-batcher.ts'

/**
 * Caps the senders: a connection has a link limit, and a service with a reply queue per caller has many destinations.
 */
const mostSenders = 1000

/** Publishes in batches, one batch at a time per entity. */
export function createServiceBusPublisher(
  options: ResolvedServiceBusOptions,
  connection: ServiceBusConnection,
): TransportPublisher {
  /** Ordered by when each batcher last became active. */
  const batchers = new Map<string, PublishBatcher>()
  const batcherOf = (path: string): PublishBatcher => {
    const known = batchers.get(path)
    if (known?.isIdle() === false) return known
    batchers.delete(path)
    makeRoom()
    const batcher = known ?? createPublishBatcher(path, options, connection)
    batchers.set(path, batcher)
    return batcher
  }
  const makeRoom = (): void => {
    for (const [path, batcher] of batchers) {
      if (batchers.size < mostSenders) return
      if (!batcher.isIdle()) continue
      batchers.delete(path)
      batcher.closeSender()
    }
  }
  const limits = publishLimits(options)

  return {
    async publish(messages, { signal } = {}) {
      using call = createPublishCall({ clock: options.clock, timeoutMs: options.publishTimeoutMs, signal })
      return await publishInKeyOrder(messages, (message, answer) => {
        const publish = new PendingPublish(message, answer)
        const failure = publishRefusal(message, limits, carriedBytes)
        if (failure !== undefined) answer({ status: 'rejected', failure })
        else if (call.admit(publish)) batcherOf(message.destination).add(publish)
      })
    },
  }
}
