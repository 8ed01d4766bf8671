import { randomBytes } from 'node:crypto'
import { isLiteBusError, wireHeaders, type Transport } from '@litebus/core'
import type {
  OutboundMessage,
  ServiceDescription,
  ServiceRoute,
  ServiceTopology,
  TopologyResource,
} from '@litebus/core/adapter'
import type { Scope } from '../../frame/scope.ts'
import type { TransportFixture } from '../fixture.ts'
import { eventually } from './eventually.ts'
import { bytes } from './messages.ts'

/** The contract of every event and command of the topology cases. */
export const contractName = 'order.placed'

/** A service with a transport of its own. */
export interface TestService {
  readonly transport: Transport
  readonly topology: ServiceTopology
}

/** Opens the services of one case. */
export interface TestServices {
  /** Makes the name of a service or stream unique, since fixtures can share a broker. */
  readonly named: (name: string) => string
  /** Derives the topology of a service, and creates nothing. */
  readonly open: (service: string, needs: Partial<ServiceDescription>) => TestService
  /** Like `open`, and creates the objects. */
  readonly start: (service: string, needs: Partial<ServiceDescription>) => Promise<TestService>
}

/** The scope closes the services, and then removes their objects if the transport can. */
export function testServices(fixture: TransportFixture, scope: Scope): TestServices {
  const prefix = `conformance-${randomBytes(4).toString('hex')}`
  const descriptions = new Map<string, ServiceDescription>()
  const named = (name: string): string => `${prefix}-${name}`
  scope.defer(async () => {
    const removed = new Set<string>()
    for (const description of [...descriptions.values()].reverse()) {
      await using transport = fixture.connect()
      const topology = topologyOf(transport, description)
      for (const resource of topology.resources.toReversed()) {
        const key = `${resource.kind} ${resource.name}`
        // An object without the prefix may belong to other services too.
        if (resource.name.includes(prefix) && !removed.has(key)) await remove(topology, resource)
        removed.add(key)
      }
    }
  })
  const open: TestServices['open'] = (service, needs) => {
    const nothing = { publishes: [], subscribes: [], sendsTo: [], receivesCommands: false }
    const description = { ...nothing, ...needs, service: named(service) }
    const transport = scope.use(fixture.connect())
    const topology = topologyOf(transport, description)
    descriptions.set(JSON.stringify(description), description)
    return { transport, topology }
  }
  return {
    named,
    open,
    async start(service, needs) {
      const opened = open(service, needs)
      await opened.topology.apply()
      return opened
    },
  }
}

/** Removes an object if the transport can. Waits while the broker is not ready, as when Kafka loads the coordinator of a group. */
export async function remove(topology: ServiceTopology, resource: TopologyResource): Promise<void> {
  const attempt = async (): Promise<Error | undefined> => {
    try {
      await topology.remove?.(resource)
      return undefined
    } catch (error) {
      if (isLiteBusError(error, 'TRANSPORT_UNAVAILABLE')) return error
      throw error
    }
  }
  await eventually(`the removal of ${resource.name}`, attempt, { until: (error) => error === undefined })
}

function topologyOf(transport: Transport, description: ServiceDescription): ServiceTopology {
  if (transport.topologyOf === undefined)
    throw new Error('expected the member topologyOf, found none: add it, or remove topology from the profile')
  return transport.topologyOf(description)
}

/** The part of a description that subscribes to streams. */
export function subscriberOf(...streams: readonly string[]): Pick<ServiceDescription, 'subscribes'> {
  return { subscribes: streams.map((stream) => ({ stream, contracts: [contractName] })) }
}

/** Builds messages of one ordering key for a route. Each id is also the body. */
export function routed(route: ServiceRoute, ...ids: readonly string[]): OutboundMessage[] {
  return ids.map((messageId) => ({
    ...route,
    messageId,
    body: bytes(messageId),
    headers: { [wireHeaders.contractName]: contractName },
    orderingKey: 'key',
  }))
}
