import type { Logger, Transport } from '@litebus/core'
import { amqpTransport } from '@litebus/transport-amqp'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'
import { postgresTransport } from '@litebus/transport-postgres'
import { sqsTransport, type SqsTransportOptions } from '@litebus/transport-sqs'
import type { Pool } from 'pg'
import type { ServiceConfig } from './config.ts'

/** Creates the transport that the environment selects. No other code depends on the broker. */
export function openTransport(
  { amqpUrl, sqsUrl, serviceBus }: ServiceConfig,
  pool: Pool,
  logger: Logger,
): Transport {
  if (serviceBus !== undefined) return azureServiceBusTransport({ connectionString: serviceBus, logger })
  if (sqsUrl !== undefined) return sqsTransport({ clientOptions: awsOptions(new URL(sqsUrl)), logger })
  if (amqpUrl !== undefined) return amqpTransport({ url: amqpUrl, logger })
  return postgresTransport({ pool, logger })
}

/** On AWS, the region determines the endpoints of SQS and SNS. A local server provides both at one address. */
function awsOptions({
  origin,
  hostname,
  username,
  password,
}: URL): NonNullable<SqsTransportOptions['clientOptions']> {
  const region = /^sqs\.([a-z0-9-]+)\.amazonaws\.com$/u.exec(hostname)?.[1]
  return {
    ...(region === undefined ? { endpoint: origin, region: 'us-east-1' } : { region }),
    ...(username === '' ? {} : { credentials: { accessKeyId: username, secretAccessKey: password } }),
  }
}
