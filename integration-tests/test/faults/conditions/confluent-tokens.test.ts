import { confluentClient, kafkaTransport } from '@litebus/transport-kafka'
import { securedKafka } from '../../../support/conditions/secured-kafka.ts'
import { testConditions } from '../../../support/conditions/table.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

await describeWithServices(
  "on Kafka with Confluent's client and OAUTHBEARER,",
  ['postgres', 'startKafkaCluster', 'confluentPackage'],
  ({ postgres, confluentPackage: { KafkaJS } }) => {
    const start = securedKafka(({ brokers, sasl, ca, logger }) => {
      const kafka = new KafkaJS.Kafka({ 'ssl.ca.pem': ca, kafkaJS: { brokers, sasl, ssl: true } })
      // `joinTimeoutMs` limits the wait for a token.
      return kafkaTransport({ client: confluentClient(kafka), joinTimeoutMs: 15_000, logger })
    }, 'token')
    testConditions(postgres, start, {
      expiry: /^/u,
      outage: /Connection refused/u,
      failingIssuer: /the identity provider is down/u,
      silentIssuer: /No token has arrived/u,
    })
  },
)
