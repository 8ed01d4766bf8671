import { systemClock, type Logger, type Transport } from '@litebus/core'
import { absenceOf } from '@litebus/core/adapter'
import { amqpTransport } from '@litebus/transport-amqp'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'
import { declareSqsQueues, sqsTransport, type SqsTransportOptions } from '@litebus/transport-sqs'
import type { ServiceConfig } from './config.ts'

/** The broker between the services, and its queues. */
export interface Broker {
  /** Publishes and consumes. */
  readonly transport: Transport
  /** Makes the queues that are missing; waits for a broker that is not there yet. */
  readonly start: () => Promise<void>
  /** Ends that wait, and closes the transport. */
  readonly stop: () => Promise<void>
}

/** Connects to RabbitMQ, SQS or Azure Service Bus, whichever the environment names; the rest of a service does not know which it is. */
export function openBroker(
  { amqpUrl, sqsUrl, serviceBus }: Pick<ServiceConfig, 'amqpUrl' | 'sqsUrl' | 'serviceBus'>,
  queues: readonly string[],
  logger: Logger,
): Broker {
  if (serviceBus !== undefined) {
    // Queues of Service Bus are made by whoever has the right to.
    const transport = azureServiceBusTransport({ connectionString: serviceBus, logger })
    return { transport, start: () => Promise.resolve(), stop: () => transport.close() }
  }
  if (sqsUrl === undefined) {
    const topology = { queues: queues.map((name) => ({ name, kind: 'quorum' as const })) }
    const transport = amqpTransport({ url: amqpUrl ?? '', topology, logger })
    // RabbitMQ gets its queues with the first connection.
    return { transport, start: () => Promise.resolve(), stop: () => transport.close() }
  }
  const clientOptions = sqsClientOptions(new URL(sqsUrl))
  const transport = sqsTransport({ clientOptions, logger })
  const stopping = new AbortController()
  const declare = (): Promise<void> =>
    declareSqsQueues({ clientOptions, queues: queues.map((name) => ({ name })) })
  return {
    transport,
    start: () =>
      absenceOf(transport, { logger, clock: systemClock }).retry(declare, {
        message: 'the queues cannot be declared yet: trying again',
        signal: stopping.signal,
      }),
    stop() {
      stopping.abort()
      return transport.close()
    },
  }
}

/** The region is part of the address of SQS. Keys in the URL are for local servers; without them the SDK finds its own. */
function sqsClientOptions({
  origin,
  hostname,
  username,
  password,
}: URL): NonNullable<SqsTransportOptions['clientOptions']> {
  const region = /^sqs\.([a-z0-9-]+)\./u.exec(hostname)?.[1] ?? 'us-east-1'
  const credentials = { accessKeyId: username, secretAccessKey: password }
  return { endpoint: origin, region, ...(username === '' ? {} : { credentials }) }
}
