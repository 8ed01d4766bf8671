import { ServiceBusClient } from '@azure/service-bus'
import { expect } from '@jest/globals'
import type { ManualClock } from '@litebus/conformance'
import type { Transport } from '@litebus/core'
import type { Delivery, OutboundMessage, SubscribeOptions, Subscription } from '@litebus/core/adapter'
import {
  azureServiceBusTransport,
  type AzureServiceBusTransportOptions,
} from '@litebus/transport-azure-service-bus'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { passTimeUntilClosed } from '../../../../integration-tests/support/services/servicebus/pass-time.ts'
import {
  startServiceBus,
  type ServiceBusServer,
} from '../../../../integration-tests/support/services/servicebus/start-service-bus.ts'

/** A server, a transport and a plain client for one test, which end with it. */
export interface Arrangement extends AsyncDisposable {
  readonly server: ServiceBusServer
  readonly transport: Transport
  readonly client: ServiceBusClient
  readonly warnings: string[]
  /** Subscribes and keeps what comes. */
  receive(
    source: string,
    options?: Partial<SubscribeOptions>,
    handle?: (delivery: Delivery) => void,
  ): Promise<{ readonly deliveries: Delivery[]; readonly subscription: Subscription }>
}

type Declared = Parameters<ServiceBusServer['createQueue']>[1]

/** With one queue `q`. The server shares the clock of the transport. */
export async function arrange(
  queue: Declared = {},
  options: Partial<AzureServiceBusTransportOptions> & { readonly clock?: ManualClock } = {},
): Promise<Arrangement> {
  const server = await startServiceBus(options.clock === undefined ? {} : { clock: options.clock })
  server.createQueue('q', queue)
  const warnings: string[] = []
  const note = (text: string): void => {
    warnings.push(text)
  }
  const transport = azureServiceBusTransport({
    connectionString: server.connectionString(),
    reconnect: { initialDelayMs: 10, maxDelayMs: 200 },
    missingSourceGraceMs: 300,
    logger: { debug: note, info: note, warn: note, error: note },
    ...options,
  })
  const client = new ServiceBusClient(server.connectionString())
  return {
    server,
    transport,
    client,
    warnings,
    async receive(source, request = {}, handle) {
      const deliveries: Delivery[] = []
      const subscription = await transport.consumer.subscribe(
        { source, maxInFlight: 10, ...request },
        (delivery) => {
          deliveries.push(delivery)
          handle?.(delivery)
        },
      )
      return { deliveries, subscription }
    },
    async [Symbol.asyncDispose]() {
      const closing = Promise.all([transport.close(), client.close()])
      await (options.clock === undefined ? closing : passTimeUntilClosed(options.clock, closing))
      await server[Symbol.asyncDispose]()
    },
  }
}

export function outbound(messageId: string, overrides: Partial<OutboundMessage> = {}): OutboundMessage {
  return { destination: 'q', messageId, body: Buffer.from(messageId), headers: {}, ...overrides }
}

/** Waits until so many deliveries have come. */
export async function untilDelivered(deliveries: readonly Delivery[], count: number): Promise<void> {
  await eventually(
    () => {
      expect(deliveries).toHaveLength(count)
    },
    { expectation: `${String(count)} deliveries`, intervalMs: 5 },
  )
}
