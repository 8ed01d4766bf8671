import { confluentClient, kafkaTransport } from '@litebus/transport-kafka'
import { securedKafka } from '../../../support/conditions/secured-kafka.ts'
import { testConditions } from '../../../support/conditions/table.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

await describeWithServices(
  "on Kafka with Confluent's client,",
  ['postgres', 'startKafkaCluster', 'confluentPackage'],
  ({ postgres, confluentPackage: { KafkaJS } }) => {
    const start = securedKafka(({ brokers, sasl, ca, logger }) => {
      const kafka = new KafkaJS.Kafka({ 'ssl.ca.pem': ca, kafkaJS: { brokers, sasl, ssl: true } })
      return kafkaTransport({ client: confluentClient(kafka), logger })
    })
    testConditions(postgres, start, {
      outage: /Connection refused/u,
      credentials: /invalid credentials/u,
      rotation: /invalid credentials/u,
      read: /Topic authorization failed/u,
      write: /KAFKA_ACCESS_REFUSED/u,
      all: /denies access/u,
      certificate: /certificate verify failed/u,
    })
  },
)
