import { expect, it } from '@jest/globals'
import { recordService } from '../../../support/telemetry/record-service.ts'
import { describeTransports } from '../../../support/transports/describe-transports.ts'
import { testedTransports, type TestedTransport } from '../../../support/transports/tested-transports.ts'

const service = ['service: POST /orders', 'service: in a callback']

const liteBus = [
  'LiteBus.Transport: POST /orders > send orders',
  'LiteBus.Transport: send orders > process orders',
  'LiteBus.Inbox: send orders > process order-placed',
]

/** The application's own operations, without the polling of processors. */
const statements = [
  'pg: POST /orders > pg-pool.connect',
  'pg: POST /orders > pg.query:BEGIN',
  'pg: POST /orders > pg.query:SELECT',
  'pg: POST /orders > pg.query:COMMIT',
  'pg: process orders > pg-pool.connect',
  'pg: process orders > pg.query:SELECT',
  'pg: process order-placed > pg-pool.connect',
  'pg: process order-placed > pg.query:INSERT',
  'pg: pg-pool.connect',
  'pg: pg.query:DELETE',
]

/** What the instrumentations of the clients record by themselves. */
const ofClients: Readonly<Record<string, readonly string[]>> = {
  rabbitmq: ['amqplib: publish <default>', 'amqplib: publish <default> > orders process'],
  kafka: ['kafkajs: poll orders', 'kafkajs: poll orders > process orders', 'kafkajs: send orders'],
}

const among = (...names: readonly string[]): readonly TestedTransport[] =>
  testedTransports.filter(({ name }) => names.some((start) => name.startsWith(start)))

await describeTransports(
  'openTelemetry() beside all instrumentations with their defaults',
  (transport) => {
    it('records each message and each statement of the application once, and nothing else', async () => {
      const spans = await recordService(transport, { adapted: true, instrumented: true })
      expect(spans).toEqual([...service, ...liteBus, ...statements].toSorted())
    }, 180_000)
  },
  among('RabbitMQ', 'Kafka', 'SQS, FIFO'),
)

await describeTransports(
  'either of the two alone',
  (transport) => {
    it('openTelemetry() records the path of the message', async () => {
      const spans = await recordService(transport, { adapted: true, instrumented: false })
      expect(spans).toEqual([...service, ...liteBus].toSorted())
    }, 180_000)

    it('instrumentations record what their clients do', async () => {
      const spans = await recordService(transport, { adapted: false, instrumented: true })
      expect(spans.filter((span) => /^(?:LiteBus|amqplib|kafkajs)/u.test(span))).toEqual(
        ofClients[transport.address().system],
      )
    }, 180_000)
  },
  among('RabbitMQ', 'Kafka'),
)
