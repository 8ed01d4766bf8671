import { silentLogger, type Clock, type Transport } from '@litebus/core'
import { memoryBroker, memoryTransport, type MemoryBroker } from '@litebus/transport-memory'
import type { Command, History, Outage } from './history.ts'
import type { SimulatedProcess } from './process.ts'

/** What carries messages between the services of a history. */
export interface Broker extends AsyncDisposable {
  readonly connect: (service: string, process?: SimulatedProcess) => Transport | undefined
  inflict(fault: Extract<Command, { broker: unknown }>['broker']): Promise<void> | void
  setOutage(outage: Outage, isOn: boolean): Promise<void> | void
  /** Those of the queues that have unacked messages. */
  withMessages(queues: readonly string[]): Promise<string[]> | string[]
}

export function brokerInMemory(kind: History['broker'], clock: Clock): Broker {
  const broker = memoryBroker({ clock })
  const redeliveries = recordPublishes(broker)
  const { publishFaults } = broker.internals
  const nextFault = publishFaults.next.bind(publishFaults)
  return {
    setOutage(outage, isOn) {
      if (outage === 'refusing') publishFaults.next = isOn ? () => ({ status: 'rejected' }) : nextFault
      else {
        broker.faults.setReachable(!isOn)
        if (isOn) broker.faults.dropConnections()
      }
    },
    connect: (service) => connect(kind, broker, service),
    inflict(fault) {
      if (fault === 'loseAck') broker.faults.failNextSettlement({ result: 'unknown' })
      else if (fault === 'loseConfirm') broker.faults.failNextPublish({ status: 'ambiguous', stored: true })
      else if (fault === 'disconnect') broker.faults.dropConnections()
      else if (fault === 'forgetBindings')
        broker.declareExchange({ name: 'orders.events', bindings: [], dropUnrouted: true })
      else for (const redeliver of redeliveries) redeliver()
    },
    withMessages: (queues) =>
      queues.filter(
        (queue) => broker.internals.knows(queue) && Object.values(broker.count(queue)).some(Boolean),
      ),
    [Symbol.asyncDispose]() {
      broker[Symbol.dispose]()
      return Promise.resolve()
    },
  }
}

function connect(kind: History['broker'], broker: MemoryBroker, service: string): Transport | undefined {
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
function recordPublishes({ internals }: MemoryBroker): (() => void)[] {
  const store = internals.store.bind(internals)
  const again: (() => void)[] = []
  internals.store = (...values) => {
    again.push(store.bind(undefined, ...values))
    store(...values)
  }
  return again
}
