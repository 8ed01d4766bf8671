import { TopologyMismatchError, type Transport } from '@litebus/core'
import {
  createTransport,
  createSubscription,
  plainQueue,
  publishFailures,
  type DeliveryFacts,
  type SendResult,
  type Subscribe,
} from '@litebus/core/adapter'
import type { ToyBroker, ToyConsumer, ToyMessage } from './toy-broker.ts'

const limit = 2 ** 20 + 2 ** 16
const capabilities = { ...plainQueue, deliveryCount: true, maxBatchBytes: limit, maxMessageBytes: limit }

/** A transport for the toy broker. */
export function toyTransport(broker: ToyBroker): Transport {
  return createTransport({
    system: 'toy',
    capabilitiesOf: () => capabilities,
    // Its protocol has header names of at most 255 characters.
    carriedBytes: ({ headers, body }) =>
      Object.keys(headers).some((name) => name.length > 255) ? undefined : body.byteLength,
    send({ destination, messageId: id, body, headers, contentType = 'application/json' }) {
      const sent = { id, body: Uint8Array.from(body), headers: { ...headers }, contentType, deliveries: 0 }
      return broker.send(destination, sent) === 'taken'
        ? { status: 'confirmed' }
        : { status: 'rejected', failure: publishFailures.unroutable }
    },
    subscribe: subscribeTo(broker),
    probe(destination) {
      if (destination !== undefined && !broker.has(destination)) throw missing(destination)
    },
  })
}

function missing(name: string): TopologyMismatchError {
  return new TopologyMismatchError(`expected a queue named ${name}, found none; declare it first`)
}

/** A delivery belongs to the consumer that got it: after a reconnect there is another one. */
interface Ref {
  readonly consumer: ToyConsumer
  readonly message: ToyMessage
}

/** What is the same for every broker is in the subscription: its state, pauses, recovery, the stop and its report. */
const subscribeTo =
  (broker: ToyBroker): Subscribe =>
  async (request, onDelivery) => {
    const { source } = request
    let consumer: ToyConsumer | undefined
    const connect = (): ToyConsumer => {
      const opened: ToyConsumer = {
        queue: source,
        credit: request.prefetch,
        onMessage: (message) => {
          subscription.add({ consumer: opened, message }, factsOf(source, message))
        },
        onEnd: (why) => {
          if (why === 'cancelled') subscription.cancelled()
          else {
            consumer = undefined
            subscription.lost()
          }
        },
      }
      return opened
    }
    const settle = (ref: Ref, how: 'done' | 'back'): Promise<SendResult> => {
      broker.settle(ref.consumer, ref.message, how)
      return Promise.resolve('settled')
    }
    const subscription = createSubscription<Ref>({
      request,
      onDelivery,
      driver: {
        attach() {
          if (!broker.has(source)) throw missing(source)
          broker.consume((consumer ??= connect()))
        },
        detach() {
          if (consumer !== undefined) broker.stopConsumer(consumer)
        },
        close() {
          if (consumer !== undefined) broker.endConsumer(consumer)
        },
        giveBack(refs) {
          for (const ref of refs.toReversed()) void settle(ref, 'back')
        },
        accept: (ref) => settle(ref, 'done'),
        returnToQueue: (ref) => settle(ref, 'back'),
        discard: (ref) => settle(ref, 'done'),
      },
    })
    await subscription.start()
    return subscription
  }

function factsOf(source: string, { id, body, headers, contentType, deliveries }: ToyMessage): DeliveryFacts {
  return {
    message: { destination: source, messageId: id, body, headers, contentType },
    deliveryId: id,
    redelivered: deliveries > 1,
    deliveryCount: deliveries,
  }
}
