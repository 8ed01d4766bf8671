import type { InboundMessage, Transport } from '@litebus/core'
import type { ServiceDescription, ServiceTopology } from '@litebus/core/adapter'

/** The service `billing` as a subscriber of the stream `orders`. */
export const subscriber: Partial<ServiceDescription> = {
  subscribes: [{ stream: 'orders', contracts: ['placed'] }],
}

/** The topology of a service, which is `billing` and needs nothing unless the description says so. */
export function topologyOf(transport: Transport, description: Partial<ServiceDescription>): ServiceTopology {
  if (transport.topologyOf === undefined) throw new Error('expected a transport with topologyOf')
  return transport.topologyOf({
    service: 'billing',
    publishes: [],
    subscribes: [],
    sendsTo: [],
    receivesCommands: false,
    ...description,
  })
}

/** Accepts deliveries until the transport closes, and resolves when `count` have been accepted. */
export async function receiveMessages(
  { consumer }: Transport,
  source: string,
  count: number,
): Promise<InboundMessage[]> {
  const messages: InboundMessage[] = []
  const all = Promise.withResolvers<InboundMessage[]>()
  await consumer.subscribe({ source, maxInFlight: 10 }, (delivery) => {
    const isLast = messages.push(delivery.message) === count
    void delivery.accept().then(() => {
      if (isLast) all.resolve(messages)
    })
  })
  return all.promise
}
