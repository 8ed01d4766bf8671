import type { Transport } from '@litebus/core'
import type { Delivery, PublishOutcome, ServiceTopology } from '@litebus/core/adapter'
import { overriding } from '@litebus/operations/internal'

/** Sees what the buses do with a transport. */
interface TransportObserver {
  /** Returns the members that the bus gets instead of those of the topology. */
  onTopology(service: string, topology: ServiceTopology): Partial<ServiceTopology>
  onConfirmed(count: number): void
  /** Whether to requeue a delivery instead of passing it to the bus. */
  requeues(delivery: Delivery): boolean
  /** A publish or subscription has failed. If `isFinal`, waiting will not help. */
  onProblem(error: unknown, isFinal: boolean): void
}

/** A view of a transport for several buses: stopping one of them does not close it. */
export function sharedTransport(transport: Transport, observer: TransportObserver): Transport {
  const close = (): Promise<void> => Promise.resolve()
  const topologyOf = transport.topologyOf?.bind(transport)
  return overriding(transport, {
    close,
    [Symbol.asyncDispose]: close,
    ...(topologyOf && {
      topologyOf(description) {
        const topology = topologyOf(description)
        return overriding(topology, observer.onTopology(description.service, topology))
      },
    }),
    publisher: {
      async publish(messages, options) {
        const outcomes = await transport.publisher.publish(messages, options)
        observer.onConfirmed(outcomes.filter(({ status }) => status === 'confirmed').length)
        // The later messages of a key fail only because of the first.
        const index = outcomes.findIndex(({ status }) => status !== 'confirmed')
        const [outcome, message] = [outcomes[index], messages[index]]
        if (message && outcome && outcome.status !== 'confirmed')
          observer.onProblem(...publishProblem(transport.system, message.destination, outcome))
        return outcomes
      },
    },
    consumer: {
      subscribe(options, onDelivery) {
        const onFailure = (error: unknown): void => {
          observer.onProblem(error, true)
          options.onFailure?.(error)
        }
        const onStateChange: typeof options.onStateChange = (state) => {
          if (state === 'recovering')
            observer.onProblem(receiveProblem(transport.system, options.source), false)
          options.onStateChange?.(state)
        }
        return transport.consumer
          .subscribe({ ...options, onFailure, onStateChange }, (delivery) => {
            if (observer.requeues(delivery)) void delivery.returnToQueue()
            else onDelivery(delivery)
          })
          .catch((error: unknown) => {
            observer.onProblem(error, false)
            throw error
          })
      },
    },
  })
}

const permissions: Readonly<Record<string, { readonly publish: string; readonly receive: string }>> = {
  rabbitmq: { publish: 'write (for a command, on amq.default)', receive: 'read' },
  kafka: { publish: 'Write', receive: 'Read on the topic and its group' },
  aws_sqs: { publish: 'sns:Publish or sqs:SendMessage', receive: 'sqs:ReceiveMessage' },
  servicebus: { publish: 'Send', receive: 'Listen' },
}

function receiveProblem(system: string, source: string): Error {
  const permission = permissions[system]?.receive ?? 'to receive'
  return new Error(
    `the subscription to ${source} was interrupted; check the log of the transport, and the permission ${permission}`,
  )
}

function publishProblem(
  system: string,
  destination: string,
  { failure: { category, code } }: Exclude<PublishOutcome, { status: 'confirmed' }>,
): [error: Error, isFinal: boolean] {
  if (category === 'AUTHORIZATION') {
    const permission = permissions[system]?.publish ?? 'to publish'
    return [
      new Error(`expected the permission ${permission} for ${destination}, found ${code}; grant it`),
      true,
    ]
  }
  const isTooLarge = code.endsWith('TOO_LARGE')
  const remedy = isTooLarge
    ? "; set maxMessageBytes of the transport, or --max-message-bytes, to the broker's limit"
    : ''
  return [new Error(`expected ${destination} to take a message, found ${code}${remedy}`), isTooLarge]
}
