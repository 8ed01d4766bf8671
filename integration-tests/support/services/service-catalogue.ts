import { kafkaDefinition } from './kafka/kafka-definition.ts'
import { mariadbDefinition, mysqlDefinition } from './mysql/mysql-definitions.ts'
import { otherPostgresDefinitions, postgresDefinition } from './postgres/postgres-definition.ts'
import { rabbitmqDefinition } from './rabbitmq/rabbitmq-definition.ts'
import { sqsDefinition } from './sqs/sqs-definition.ts'
import type { ServiceDefinition } from './service-definition.ts'

/** Every service that tests may ask for. `docs/contributing/packages.md` lists what a new broker needs. */
export const serviceCatalogue: readonly ServiceDefinition[] = [
  postgresDefinition,
  ...otherPostgresDefinitions,
  mysqlDefinition,
  mariadbDefinition,
  rabbitmqDefinition,
  kafkaDefinition,
  sqsDefinition,
]
