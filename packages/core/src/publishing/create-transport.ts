import { createTransportConsumer, type Subscribe } from '../deliveries/transport-consumer.ts'
import { transportClosed } from '../errors/transport-errors.ts'
import type { OutboundMessage } from '../ports/transport-message.ts'
import type { PublishOutcome, Transport, TransportCapabilities } from '../ports/transport.ts'
import { publishFailures } from './publish-failures.ts'
import { publishInKeyOrder } from './publish-in-key-order.ts'
import { publishRefusal } from './publish-refusal.ts'

/** What an adapter implements for a broker that accepts one message per request. */
export interface SimpleBroker {
  /** `messaging.system` of the semantic conventions. */
  readonly system: string
  /** What a destination can do. */
  capabilitiesOf(destination: string): TransportCapabilities
  /** Bytes that a message takes on the wire; undefined where the protocol cannot carry one of its headers or its id. */
  carriedBytes(message: OutboundMessage): number | undefined
  /** Sends one message that has passed validation; never rejects. */
  send(message: OutboundMessage, signal: AbortSignal | undefined): Promise<PublishOutcome> | PublishOutcome
  /** Subscribes, with `createSubscription`. */
  readonly subscribe: Subscribe
  /** Throws where a destination, or the broker, cannot be used. */
  probe(destination: string | undefined): Promise<void> | void
  /** Closes its connections, after all subscriptions have ended. */
  close?(): Promise<void> | void
}

/** Builds a transport whose publishes keep the order of keys, and which refuses everything once it is closed. */
export function createTransport(broker: SimpleBroker): Transport {
  const consumer = createTransportConsumer(broker.system, broker.subscribe)
  let closing: Promise<void> | undefined
  const publish = (
    message: OutboundMessage,
    signal: AbortSignal | undefined,
  ): Promise<PublishOutcome> | PublishOutcome => {
    const refusal = publishRefusal(message, broker.capabilitiesOf(message.destination), (valid) =>
      broker.carriedBytes(valid),
    )
    if (refusal !== undefined) return { status: 'rejected', failure: refusal }
    if (consumer.closed) return { status: 'unavailable', failure: publishFailures.closed }
    if (signal?.aborted === true) return { status: 'unavailable', failure: publishFailures.cancelled }
    return broker.send(message, signal)
  }
  const shut = async (): Promise<void> => {
    await consumer.close()
    await broker.close?.()
  }
  const close = (): Promise<void> => (closing ??= shut())
  return {
    system: broker.system,
    capabilitiesOf: (destination) => broker.capabilitiesOf(destination),
    publisher: {
      publish: (messages, { signal } = {}) =>
        publishInKeyOrder(messages, (message, answer) => {
          const outcome = publish(message, signal)
          if (!(outcome instanceof Promise)) answer(outcome)
          else {
            outcome.then(answer, () => {
              answer({ status: 'ambiguous', failure: publishFailures.connectionLost })
            })
          }
        }),
    },
    consumer,
    async probe(destination) {
      if (consumer.closed) throw transportClosed(broker.system)
      await broker.probe(destination)
    },
    close,
    [Symbol.asyncDispose]: close,
  }
}
