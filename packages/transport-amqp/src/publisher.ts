import { AsyncLocalStorage } from 'node:async_hooks'
import type { Failure } from '@litebus/core'
import {
  hasMessageShape,
  publishFailures,
  publishInKeyOrder,
  type OutboundMessage,
  type PublishOutcome,
  type TransportPublisher,
} from '@litebus/core/adapter'
import type { AmqpConnection } from './connection.ts'
import { carriedBytes } from './headers.ts'
import { createKnownExchanges } from './known-exchanges.ts'
import type { ResolvedAmqpOptions } from './options.ts'
import type { OutstandingPublish } from './publish-channel.ts'
import { createPublishQueue, unavailability } from './publish-queue.ts'
import { accessRefused } from './publish-window.ts'
import { createRefusedPlaces } from './refused-places.ts'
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
  const refused = createRefusedPlaces(options.clock)
  const queue = createPublishQueue(options, connection, (close) => {
    refused.closed(close)
    if (close.exchange !== undefined) exchanges.forget(close.exchange)
  })

  const delayed = (message: OutboundMessage): string | undefined => waitingPlace(options.topology, message)

  /** The outcome for a message that cannot be sent to `target`; undefined if it can. */
  const refusal = (message: OutboundMessage, target: string | undefined): PublishOutcome | undefined => {
    if (!hasMessageShape(message)) return rejected(publishFailures.messageInvalid)
    const bytes = carriedBytes(message)
    if (bytes === undefined) return rejected(publishFailures.headerInvalid)
    if (bytes > options.maxMessageBytes) return rejected(publishFailures.messageTooLarge)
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
      const outstanding: OutstandingPublish[] = []
      const within = AsyncLocalStorage.snapshot()
      let ended: Failure | undefined
      const end = (failure: Failure): void => {
        ended = failure
        for (const publish of outstanding) {
          if (publish.state === 'done') continue
          publish.settle(unanswered(publish, failure))
          queue.abandon(publish)
        }
      }
      const cancel = (): void => {
        end(publishFailures.cancelled)
      }
      const timer = options.clock.schedule(options.publishTimeoutMs, () => {
        end(connection.blocked ? publishFailures.connectionBlocked : publishFailures.timeout)
      })
      signal?.addEventListener('abort', cancel, { once: true })
      if (signal?.aborted === true) cancel()
      try {
        return await publishInKeyOrder(messages, (message, answer) => {
          const target = delayed(message)
          const refused = refusal(message, target)
          if (refused !== undefined) answer(refused)
          else if (ended !== undefined) answer(unavailable(ended))
          else {
            const publish = new Outstanding(message, target ?? message.destination, { answer, within })
            outstanding.push(publish)
            enqueue(publish)
          }
        })
      } finally {
        timer.cancel()
        signal?.removeEventListener('abort', cancel)
      }
    },
  }
}

/** A class, because one is allocated per message. */
class Outstanding implements OutstandingPublish {
  readonly message: OutboundMessage
  readonly exchange: string
  readonly routingKey: string
  state: OutstandingPublish['state'] = 'waiting'
  readonly within: OutstandingPublish['within']
  readonly #answer: (outcome: PublishOutcome) => void

  constructor(
    message: OutboundMessage,
    target: string,
    caller: {
      readonly answer: (outcome: PublishOutcome) => void
      readonly within: OutstandingPublish['within']
    },
  ) {
    this.message = message
    this.within = caller.within
    // Without a routing key the destination is a queue, which the default exchange reaches by its name.
    this.exchange = message.routingKey === undefined ? '' : target
    this.routingKey = message.routingKey ?? target
    this.#answer = caller.answer
  }

  get messageId(): string {
    return this.message.messageId
  }

  get headers(): OutstandingPublish['headers'] {
    return { ...this.message.headers, ...this.message.typedHeaders }
  }

  get body(): Uint8Array {
    return this.message.body
  }

  settle(outcome: PublishOutcome): void {
    if (this.state === 'done') return
    this.state = 'done'
    this.#answer(outcome)
  }
}

function rejected(failure: Failure): PublishOutcome {
  return { status: 'rejected', failure }
}

function unavailable(failure: Failure): PublishOutcome {
  return { status: 'unavailable', failure }
}

/** A publish that was sent is ambiguous; an unsent one is unavailable. */
function unanswered({ state }: OutstandingPublish, failure: Failure): PublishOutcome {
  return { status: state === 'sent' ? 'ambiguous' : 'unavailable', failure }
}
