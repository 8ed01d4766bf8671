import type { Failure } from '@litebus/core'
import {
  publishFailures,
  publishInKeyOrder,
  publishRefusal,
  type TransportPublisher,
} from '@litebus/core/adapter'
import { publishLimits } from './capabilities.ts'
import type { ServiceBusConnection } from './connection.ts'
import { carriedBytes } from './headers.ts'
import type { ResolvedServiceBusOptions } from './options.ts'
import { createSendLane, type OutstandingPublish, type SendLane } from './send-lane.ts'

/**
 * Caps the senders: a connection has a link limit, and a service with a reply queue per caller has many destinations.
 */
const mostSenders = 1000

/** Publishes in batches, one batch at a time per entity. */
export function createServiceBusPublisher(
  options: ResolvedServiceBusOptions,
  connection: ServiceBusConnection,
): TransportPublisher {
  /** Ordered by when each lane last became active. */
  const lanes = new Map<string, SendLane>()
  const laneOf = (path: string): SendLane => {
    const known = lanes.get(path)
    if (known?.isIdle() === false) return known
    lanes.delete(path)
    makeRoom()
    const lane = known ?? createSendLane(path, options, connection)
    lanes.set(path, lane)
    return lane
  }
  const makeRoom = (): void => {
    for (const [path, lane] of lanes) {
      if (lanes.size < mostSenders) return
      if (!lane.isIdle()) continue
      lanes.delete(path)
      lane.closeSender()
    }
  }
  const limits = publishLimits(options)

  return {
    async publish(messages, { signal } = {}) {
      const outstanding: OutstandingPublish[] = []
      let ended: Failure | undefined
      /** A publish that was sent is ambiguous; an unsent one is unavailable. */
      const end = (failure: Failure): void => {
        ended ??= failure
        for (const publish of outstanding)
          publish.settle({ status: publish.state === 'sent' ? 'ambiguous' : 'unavailable', failure })
      }
      const cancel = (): void => {
        end(publishFailures.cancelled)
      }
      const timer = options.clock.schedule(options.publishTimeoutMs, () => {
        end(publishFailures.timeout)
      })
      if (signal?.aborted === true) cancel()
      signal?.addEventListener('abort', cancel, { once: true })
      try {
        return await publishInKeyOrder(messages, (message, answer) => {
          const failure = publishRefusal(message, limits, carriedBytes)
          if (failure !== undefined) answer({ status: 'rejected', failure })
          else if (ended !== undefined) answer({ status: 'unavailable', failure: ended })
          else {
            const publish: OutstandingPublish = {
              message,
              state: 'waiting',
              settle(outcome) {
                if (publish.state === 'done') return
                publish.state = 'done'
                answer(outcome)
              },
            }
            outstanding.push(publish)
            laneOf(message.destination).add(publish)
          }
        })
      } finally {
        timer.cancel()
        signal?.removeEventListener('abort', cancel)
      }
    },
  }
}
