import { createTransportConsumer, type Subscribe } from '../deliveries/transport-consumer.ts'
import { transportClosed } from '../../api/errors/transport-errors.ts'
import type { Clock } from '../../ports/runtime/clock.ts'
import type { OutboundMessage } from '../../ports/transport/transport-message.ts'
import type { PublishOutcome, Transport, TransportCapabilities } from '../../ports/transport/transport.ts'
import { sleep, untilAborted } from '../../util/time/waits.ts'
import { systemClock } from '../../util/time/system-clock.ts'
import { createPublishCall, PendingPublish } from './publish-call.ts'
import { publishFailures } from './publish-failures.ts'
import { publishInKeyOrder } from './publish-in-key-order.ts'
import { publishRefusal } from './publish-refusal.ts'

/** What an adapter implements for a broker that accepts one message per request. */
export interface SimpleBroker {
  /** `messaging.system` of the semantic conventions. */
  readonly system: string
  /** How long a publish may take, in milliseconds; a message without a response is then `ambiguous`. @defaultValue 30 000 */
  readonly publishTimeoutMs?: number
  /** Time source. @defaultValue the system clock */
  readonly clock?: Clock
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

/**
 * Builds a transport whose publishes keep the order of keys, and which refuses everything once it is closed. The result is
 * a plain object, so add optional members with a spread: `{ ...createTransport(broker), topologyOf }`.
 */
export function createTransport(broker: SimpleBroker): Transport {
  const consumer = createTransportConsumer(broker.system, broker.subscribe)
  let closing: Promise<void> | undefined
  const { clock = systemClock, publishTimeoutMs: timeoutMs = 30_000 } = broker
  const send = async (
    pending: PendingPublish<OutboundMessage>,
    signal: AbortSignal | undefined,
  ): Promise<void> => {
    pending.state = 'sent'
    try {
      const outcome = broker.send(pending.message, signal)
      pending.settle('then' in outcome ? await outcome : outcome)
    } catch {
      pending.abandon(publishFailures.connectionLost)
    }
  }
  const publish: Transport['publisher']['publish'] = async (messages, { signal } = {}) => {
    using call = createPublishCall({ clock, timeoutMs })
    const outcomes = publishInKeyOrder(messages, (message, answer) => {
      const pending = new PendingPublish(message, answer)
      const failure = publishRefusal(message, broker.capabilitiesOf(message.destination), (valid) =>
        broker.carriedBytes(valid),
      )
      if (failure !== undefined) answer({ status: 'rejected', failure })
      else if (consumer.closed) pending.abandon(publishFailures.closed)
      else if (signal?.aborted === true) pending.abandon(publishFailures.cancelled)
      else if (call.admit(pending)) void send(pending, signal)
    })
    await untilAborted(outcomes, signal).catch(async () => {
      // `send` may react to the signal first: only it knows whether its message has left the process.
      await sleep(systemClock, 0)
      call.end(publishFailures.cancelled)
    })
    return await outcomes
  }
  const shut = async (): Promise<void> => {
    await consumer.close()
    await broker.close?.()
  }
  const close = (): Promise<void> => (closing ??= shut())
  return {
    system: broker.system,
    capabilitiesOf: (destination) => broker.capabilitiesOf(destination),
    publisher: { publish },
    consumer,
    async probe(destination) {
      if (consumer.closed) throw transportClosed(broker.system)
      await broker.probe(destination)
    },
    close,
    [Symbol.asyncDispose]: close,
  }
}
