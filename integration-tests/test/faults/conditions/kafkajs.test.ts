import { kafkaTransport } from '@litebus/transport-kafka'
import { securedKafka } from '../../../support/conditions/secured-kafka.ts'
import { testConditions } from '../../../support/conditions/table.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

await describeWithServices('on Kafka with KafkaJS,', ['postgres', 'startKafkaCluster'], ({ postgres }) => {
  const start = securedKafka(({ brokers, sasl, ca, logger }) =>
    kafkaTransport({ brokers, clientOptions: { sasl, ssl: { ca } }, logger }),
  )
  testConditions(postgres, start, {
    outage: /ECONNREFUSED/u,
    credentials: /invalid credentials/u,
    rotation: /invalid credentials/u,
    read: /Topic authorization failed/u,
    write: /KAFKA_ACCESS_REFUSED/u,
    all: /denies access/u,
    certificate: /self-signed certificate/u,
  })
})
