import { kafkaTransport } from '@litebus/transport-kafka'
import { securedKafka } from '../../../support/conditions/secured-kafka.ts'
import { testConditions } from '../../../support/conditions/table.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

await describeWithServices(
  'on Kafka with KafkaJS and OAUTHBEARER,',
  ['postgres', 'startKafkaCluster'],
  ({ postgres }) => {
    const start = securedKafka(
      ({ brokers, sasl, ca, logger }) =>
        // `joinTimeoutMs` limits the wait for a token.
        kafkaTransport({
          brokers,
          clientOptions: { sasl, ssl: { ca } },
          joinTimeoutMs: 15_000,
          sessionTimeoutMs: 7500,
          logger,
        }),
      'token',
    )
    testConditions(postgres, start, {
      expiry: /^/u,
      outage: /ECONNREFUSED/u,
      failingIssuer: /the identity provider is down/u,
      silentIssuer: /No token has arrived/u,
    })
  },
)
