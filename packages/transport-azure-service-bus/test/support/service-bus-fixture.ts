import { randomUUID } from 'node:crypto'
import { ServiceBusClient, type ServiceBusMessage, type ServiceBusSender } from '@azure/service-bus'
import type { DestinationKind, Scope, TransportFixture, TransportProfile } from '@litebus/conformance'
import {
  azureServiceBusTransport,
  type AzureServiceBusTransportOptions,
  type ServiceBusEntity,
} from '@litebus/transport-azure-service-bus'
import { startServiceBus } from '../../../../integration-tests/support/services/servicebus/start-service-bus.ts'
import type { ServiceBusPlace } from '../../../../integration-tests/support/services/servicebus/service-bus-place.ts'
import { countHeldDeliveries } from '../../../../integration-tests/support/transports/held-deliveries.ts'

/** Where messages are consumed from. */
export type SourceKind = 'queue' | 'subscription' | 'session queue'

const maxMessageBytes = 2 * 1024 * 1024
const limit = 3
const manyDeliveries = 1000

type FixtureOptions = Omit<AzureServiceBusTransportOptions, 'connectionString' | 'namespace' | 'createClient'>

const fixtureOptions: FixtureOptions = {
  maxMessageBytes,
  missingSourceGraceMs: 300,
  reconnect: { initialDelayMs: 10, maxDelayMs: 200 },
  maxConcurrentSessions: 24,
  sessionIdleMs: 50,
}

const hasSessions = (kind: DestinationKind, source: SourceKind): boolean =>
  kind === 'ordered' || source === 'session queue'

const sourceOf = (destination: string, kind: SourceKind): string =>
  kind === 'subscription' ? `${destination}/Subscriptions/consumer` : destination

function declaration(
  kind: DestinationKind,
  name: string,
  source: SourceKind,
  most: number,
): ServiceBusEntity {
  return {
    name,
    queue: source !== 'subscription',
    ...(hasSessions(kind, source) ? { sessions: true } : {}),
    ...(kind === 'deadLetter' || kind === 'limited' ? {} : { nativeDeadLetter: false }),
    maxDeliveryCount: kind === 'limited' ? limit + 1 : most,
  }
}

/** Most bytes that the server of a fixture takes, as the premium tier does. */
export const serverOptions = { maxMessageBytes: 4 * 1024 * 1024 }

/** A fixture's server and its transport options. */
export interface ServiceBusFixtureSetup {
  /** @defaultValue a server of its own, so that faults reach nobody else */
  readonly server?: ServiceBusPlace
  /** @defaultValue none */
  readonly options?: FixtureOptions
  /** The lock duration of a `limited` destination. @defaultValue 12 000 */
  readonly shortLockMs?: number | undefined
  /** Of all other destinations. @defaultValue 1000 */
  readonly maxDeliveryCount?: number
}

/** Its entities are deleted with the scope. */
export async function openServiceBusFixture(
  scope: Scope,
  kind: SourceKind,
  {
    server: shared,
    options: given = {},
    shortLockMs = 12_000,
    maxDeliveryCount = manyDeliveries,
  }: ServiceBusFixtureSetup = {},
): Promise<TransportFixture> {
  const server: ServiceBusPlace = shared ?? scope.use(await startServiceBus(serverOptions))
  /* What was given back or revoked counts as ready again. */
  const held = countHeldDeliveries()
  const prefix = `conformance-${randomUUID().slice(0, 8)}`
  const entities: ServiceBusEntity[] = []
  const senders = new Map<string, ServiceBusSender>()
  let foreign: ServiceBusClient | undefined
  scope.defer(() => foreign?.close())
  return {
    async createDestination(wanted) {
      const destination = `${prefix}-${wanted}-${String(entities.length)}`
      const options = {
        requiresSession: hasSessions(wanted, kind),
        maxDeliveryCount: wanted === 'limited' ? limit + 1 : maxDeliveryCount,
        // Not declared to the transport, which must detect it.
        ...(wanted === 'limited' ? { lockDurationMs: shortLockMs } : {}),
      }
      const source = sourceOf(destination, kind)
      if (kind === 'subscription') await server.createTopic(destination, { consumer: options })
      else await server.createQueue(destination, options)
      scope.defer(() => server.remove(destination))
      entities.push(declaration(wanted, destination, kind, maxDeliveryCount))
      if (source !== destination) entities.push(declaration(wanted, source, kind, maxDeliveryCount))
      return { destination, source, deadLetterSource: `${source}/$DeadLetterQueue` }
    },
    connect() {
      const transport = azureServiceBusTransport({
        connectionString: server.connectionString(),
        ...fixtureOptions,
        ...given,
        entities: [...entities],
      })
      return server.countsHeld === true ? held.watch(transport) : transport
    },
    async count(source) {
      const { ready } = await server.counts(source)
      return ready - held.of(source)
    },
    async deleteSource(source) {
      // A sub-queue can be deleted only with its parent entity.
      await server.remove(source.replace(/\/(Subscriptions|\$DeadLetterQueue).*$/, ''))
    },
    disrupt: {
      refusePublishes({ destination }) {
        server.faults?.fullEntities.add(destination)
        return () => server.faults?.fullEntities.delete(destination)
      },
      cutConnections() {
        server.cutConnections()
        return Promise.resolve()
      },
      async cancelConsumers(source) {
        await server.endReceivers(source)
      },
    },
    async publishForeign({ destination }, { body, headers, messageId }) {
      foreign ??= new ServiceBusClient(server.connectionString())
      const sender = senders.get(destination) ?? foreign.createSender(destination)
      senders.set(destination, sender)
      await sender.sendMessages({
        body: Buffer.from(body),
        applicationProperties: headers as NonNullable<ServiceBusMessage['applicationProperties']>,
        ...(messageId === undefined ? {} : { messageId }),
      })
    },
  }
}

/** What the adapter declares. */
export function serviceBusProfile(
  source: SourceKind,
  options: FixtureOptions = {},
  maxDeliveryCount: number = manyDeliveries,
): TransportProfile {
  const kinds: readonly DestinationKind[] = ['plain', 'ordered', 'deadLetter', 'limited']
  const transport = azureServiceBusTransport({
    connectionString: 'Endpoint=sb://127.0.0.1;SharedAccessKeyName=none;SharedAccessKey=none',
    ...fixtureOptions,
    ...options,
    entities: kinds.map((kind) => declaration(kind, sourceOf(kind, source), source, maxDeliveryCount)),
  })
  return {
    kinds: {
      plain: transport.capabilitiesOf(sourceOf('plain', source)),
      ordered: transport.capabilitiesOf(sourceOf('ordered', source)),
      deadLetter: transport.capabilitiesOf(sourceOf('deadLetter', source)),
      limited: transport.capabilitiesOf(sourceOf('limited', source)),
    },
    refusingDestination: true,
    topology: true,
    // Properties of Service Bus are simple values: `foreign-messages.test.ts` has those that it can carry.
    foreignPublisher: false,
  }
}
