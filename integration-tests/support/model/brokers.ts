import { silentLogger, type Transport } from '@litebus/core'
import { memoryTransport, type MemoryBroker } from '@litebus/transport-memory'
import type { History } from './history.ts'

export function connect(
  kind: History['broker'],
  broker: MemoryBroker,
  service: string,
): Transport | undefined {
  if (kind === 'none') return undefined
  const transport = memoryTransport({ broker, logger: silentLogger }) as Required<Transport>
  if (kind === 'queues') return transport
  const topic = 'orders.events'
  const queueOf = (source: string): string => (source === topic ? `${service}.from.orders` : source)
  return {
    ...transport,
    topologyOf(description) {
      const topology = transport.topologyOf(description)
      return { ...topology, eventSources: topology.eventSources.map(() => topic) }
    },
    capabilitiesOf: (source) => transport.capabilitiesOf(queueOf(source)),
    estimateDepth: (source) => transport.estimateDepth(queueOf(source)),
    consumer: {
      subscribe: (options, onDelivery) =>
        transport.consumer.subscribe({ ...options, source: queueOf(options.source) }, onDelivery),
    },
  }
}

/** Returns a growing list with one function per published message, which puts it into its queues again. */
export function recordPublishes({ internals }: MemoryBroker): (() => void)[] {
  const store = internals.store.bind(internals)
  const again: (() => void)[] = []
  internals.store = (...values) => {
    again.push(store.bind(undefined, ...values))
    store(...values)
  }
  return again
}
