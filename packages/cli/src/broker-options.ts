import type { Command } from 'commander'
import { defaultSchemas } from './database-url.ts'
import { atLeast } from './option-parsers.ts'

/** The options that select a broker, for error messages. */
export const brokerFlags =
  '--amqp, --kafka, --sqs, --servicebus or --transport-database, or --transport MODULE'

/** Adds the options that locate the PostgreSQL transport. */
export function withTransportOptions(command: Command): Command {
  return command
    .option('--transport <module>', 'use the transport that it exports (LITEBUS_TRANSPORT_MODULE)')
    .option(
      '--transport-database <url>',
      'database of the PostgreSQL transport (LITEBUS_TRANSPORT_DATABASE_URL)',
    )
    .option(
      '--transport-schema <name>',
      `its schema, "${defaultSchemas.transport}" by default (LITEBUS_TRANSPORT_SCHEMA)`,
    )
}

/** Adds the options that locate any broker. */
export function withBrokerOptions(command: Command): Command {
  return withTransportOptions(command)
    .option('--amqp <url>', 'RabbitMQ (LITEBUS_AMQP_URL)')
    .option('--kafka <brokers>', 'Kafka, comma-separated host:port (LITEBUS_KAFKA_BROKERS)')
    .option('--sqs <url>', 'Amazon SQS (LITEBUS_SQS_URL)')
    .option(
      '--servicebus <connection>',
      'Azure Service Bus, connection string or namespace host (LITEBUS_SERVICEBUS_CONNECTION_STRING)',
    )
    .addOption(
      atLeast(1, '--max-message-bytes <n>', 'largest message that RabbitMQ, Kafka or Service Bus accepts'),
    )
}
