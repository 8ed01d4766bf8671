import type { Logger, Transport } from '@litebus/core'

export interface ServiceBrokerAddress {
  readonly system: 'rabbitmq' | 'kafka' | 'aws_sqs' | 'servicebus' | 'postgresql'
  readonly url: string
  /** On AWS, the endpoint of SNS. @defaultValue `url` */
  readonly snsUrl?: string
}

/** The transport line of a service: connection options, and shorter timeouts for the takeover from an ended process. */
export async function connectTo(
  { system, url, snsUrl = url }: ServiceBrokerAddress,
  logger: Logger,
  kafkaSession: object = { sessionTimeoutMs: 10_000, heartbeatIntervalMs: 500 },
): Promise<Transport> {
  switch (system) {
    case 'rabbitmq':
      return (await import('@litebus/transport-amqp')).amqpTransport({ url, logger })
    case 'postgresql':
      return (await import('@litebus/transport-postgres')).postgresTransport({
        connection: url,
        logger,
        leaseMs: 8000,
      })
    case 'kafka': {
      const { kafkaTransport } = await import('@litebus/transport-kafka')
      return kafkaTransport({ brokers: url, logger, ...kafkaSession })
    }
    case 'aws_sqs': {
      const { sqsTransport } = await import('@litebus/transport-sqs')
      const { sqsSettings } = await import('../services/sqs/sqs-client.ts')
      return sqsTransport({
        clientOptions: sqsSettings(url),
        snsClientOptions: { endpoint: snsUrl },
        logger,
        visibilityTimeoutMs: 8000,
        receiveWaitMs: 2000,
      })
    }
    case 'servicebus': {
      const { azureServiceBusTransport } = await import('@litebus/transport-azure-service-bus')
      return azureServiceBusTransport({ connectionString: url, logger })
    }
  }
}
