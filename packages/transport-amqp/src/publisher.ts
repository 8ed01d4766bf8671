import { AsyncLocalStorage } from 'node:async_hooks'
import type { Failure } from '@litebus/core'
import {
  createPublishCall,
  publishFailures,
  publishInKeyOrder,
  publishRefusal,
  type OutboundMessage,
  type PublishOutcome,
  type TransportPublisher,
} from '@litebus/core/adapter'
import type { AmqpConnection } from './connection.ts'
import { carriedBytes } from './headers.ts'
import { createKnownExchanges } from './known-exchanges.ts'
import type { ResolvedAmqpOptions } from './options.ts'
import { createPermissionDeniedCache } from './permission-denied-cache.ts'
import { OutstandingPublish } from './publish-channel.ts'
import { createPublishQueue, unavailability } from './publish-queue.ts'
import { accessRefused } from './publish-window.ts'
import { waitingPlace } from './topology/delay-queues.ts'
import type { TopologyState } from './topology/topology-state.ts'

/** A publisher that its transport can wait for. */
export interface AmqpPublisher extends TransportPublisher {
  /** Resolves when nothing is waiting and nothing is unconfirmed. */
  idle(): Promise<void>
}

/** Publishes with `mandatory`, pipelined over one confirm channel; `topology` reports refused declarations. */
export function createAmqpPublisher(
  options: ResolvedAmqpOptions,
  connection: AmqpConnection,
  topology: Pick<TopologyState, 'hasProblems' | 'problemOf' | 'askSoon'>,
): AmqpPublisher {
  const exchanges = createKnownExchanges(connection)
  const refused = createPermissionDeniedCache(options.clock)
  const queue = createPublishQueue(options, connection, (close) => {
    refused.closed(close)
    if (close.exchange !== undefined) exchanges.forget(close.exchange)
  })

  // The topology decides which delays are supported.
  const limits = { maxMessageBytes: options.maxMessageBytes, maxDelayMs: Infinity }

  /** The outcome for a message that cannot be sent to `target`; undefined if it can. */
  const refusal = (message: OutboundMessage, target: string | undefined): PublishOutcome | undefined => {
    const failure = publishRefusal(message, limits, carriedBytes)
    if (failure !== undefined) return rejected(failure)
    if (target === undefined) return rejected(publishFailures.delayUnsupported)
    if (!topology.hasProblems) return undefined
    const names = [message.destination, target]
    if (topology.problemOf(names) === undefined) return undefined
    topology.askSoon(connection.current?.driver, names)
    return unavailable(publishFailures.topologyMismatch)
  }

  /** Enqueues a publish, synchronously if its exchange is known to exist. */
  const enqueue = (publish: OutstandingPublish): void => {
    exchanges.ask(publish.exchange, (found) => {
      if (publish.state === 'done') return
      if (refused.covers(publish)) publish.settle(rejected(accessRefused))
      else if (found === 'exists') queue.add(publish)
      else if (found === 'missing') publish.settle(rejected(publishFailures.destinationMissing))
      else publish.settle(unavailable(unavailability(found.error)))
    })
  }

  return {
    idle: () => queue.idle(),
    async publish(messages, { signal } = {}) {
      const within = AsyncLocalStorage.snapshot()
      using call = createPublishCall<OutstandingPublish>({
        clock: options.clock,
        timeoutMs: options.publishTimeoutMs,
        signal,
        isBlocked: () => connection.blocked,
        onEnd(abandoned) {
          for (const publish of abandoned) queue.abandon(publish)
        },
      })
      return await publishInKeyOrder(messages, (message, answer) => {
        const target = waitingPlace(options.topology, message)
        const refused = refusal(message, target)
        if (refused !== undefined) answer(refused)
        else {
          const isEvent =
            message.routingKey !== undefined && options.services.streams.has(message.destination)
          const publish = new OutstandingPublish(message, isEvent ? allowingUnrouted(answer) : answer, {
            target: target ?? message.destination,
            within,
          })
          if (call.admit(publish)) enqueue(publish)
        }
      })
    },
  }
}

/** An event may have no subscribers. */
function allowingUnrouted(answer: (outcome: PublishOutcome) => void): typeof answer {
  return (outcome) => {
    const isReturned = outcome.status === 'rejected' && outcome.failure === publishFailures.unroutable
    answer(isReturned ? { status: 'confirmed', unrouted: true } : outcome)
  }
}

function rejected(failure: Failure): PublishOutcome {
  return { status: 'rejected', failure }
}

function unavailable(failure: Failure): PublishOutcome {
  return { status: 'unavailable', failure }
}
