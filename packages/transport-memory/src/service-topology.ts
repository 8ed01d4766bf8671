import {
  missingResource,
  serviceLayout,
  serviceNames,
  type ServiceDescription,
  type ServiceTopology,
} from '@litebus/core/adapter'
import type { MemoryBroker } from './broker/memory-broker.ts'
import type { MemoryQueueOptions } from './broker/topology.ts'

/** An exchange per stream, and an ordered queue with a dead-letter queue per source. `probe` throws during an outage. */
export function memoryServiceTopology(
  description: ServiceDescription,
  broker: MemoryBroker,
  probe: () => Promise<void>,
): ServiceTopology {
  const { internals } = broker
  const { streams, subscriptions, commandQueues, paths } = serviceLayout(description)
  const queues = [...paths.eventSources, ...commandQueues].flatMap((name): MemoryQueueOptions[] => [
    { name: `${name}.dead` },
    { name, ordered: true, deadLetter: `${name}.dead` },
  ])
  const bindingsOf = (exchange: string) =>
    subscriptions
      .filter(({ stream }) => stream === exchange)
      .map(({ name }) => ({ routingKey: '#', queue: name }))
  const existingBindings = (exchange: string) => internals.exchange?.(exchange)?.bindings ?? []
  const missingBindings = (exchange: string) =>
    bindingsOf(exchange).filter(
      ({ queue }) => !existingBindings(exchange).some((found) => found.queue === queue),
    )
  const resources = [
    ...queues.map(({ name, ...settings }) => ({ kind: 'queue', name, settings })),
    ...streams.map((name) => ({
      kind: 'exchange',
      name,
      settings: { bindings: bindingsOf(name), dropUnrouted: true },
    })),
  ]
  return {
    ...paths,
    resources,
    eventRoute: (stream, routingKey) => ({ destination: serviceNames.stream(stream), routingKey }),
    async inspect(stream) {
      await probe()
      const queues = internals.route({ destination: serviceNames.stream(stream), routingKey: '#' })
      return { exists: queues !== undefined, subscribers: queues?.length ?? 0 }
    },
    countReaders: (source) => Promise.resolve(internals.queue(source)?.countReaders?.()),
    async apply() {
      if (resources.length > 0) await probe()
      for (const queue of queues) broker.declareQueue(queue)
      for (const name of streams)
        broker.declareExchange({
          name,
          bindings: [...existingBindings(name), ...missingBindings(name)],
          dropUnrouted: true,
        })
    },
    async remove({ kind, name }) {
      await probe()
      if (kind === 'queue') broker.deleteQueue(name)
      else internals.deleteExchange?.(name)
    },
    async verify() {
      if (resources.length > 0) await probe()
      for (const resource of resources) if (!internals.knows(resource.name)) throw missingResource(resource)
      const [unbound] = streams.flatMap(missingBindings)
      if (unbound !== undefined) throw missingResource({ kind: 'binding of', name: unbound.queue })
    },
  }
}
