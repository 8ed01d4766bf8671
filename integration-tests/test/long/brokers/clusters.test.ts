import { expect, test } from '@jest/globals'
import { amqpTransport } from '@litebus/transport-amqp'
import { kafkaTransport } from '@litebus/transport-kafka'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { brokersOf, withKafkaAdmin } from '../../../support/services/kafka/kafka-client.ts'
import { eventually, type ServiceNode } from '../../../support/services/index.ts'
import { startRabbitCluster } from '../../../support/services/rabbitmq/start-rabbit-node.ts'
import { startEventLoad } from '../../../support/transports/event-load.ts'

const services = { stream: 'orders', subscribers: ['billing', 'mail'] }

async function expectToSurviveKills(
  nodes: readonly ServiceNode[],
  load: Awaited<ReturnType<typeof startEventLoad>>,
  expectReplicas: (node: ServiceNode) => Promise<unknown>,
): Promise<void> {
  for (const node of nodes) {
    await eventually(() => expectReplicas(node), {
      expectation: 'all replicas',
      timeoutMs: 120_000,
      intervalMs: 1000,
    })
    await load.expectFlow()
    await node.kill()
    await load.expectFlow()
    await node.start()
  }
  await load.end()
  await load.expectHandled(0, load.published())
  expect(load.errors.filter((text) => /has lost|has changed|another database/u.test(text))).toEqual([])
}

await describeWithServices(
  'default buses on three nodes of Kafka',
  ['postgres', 'startKafkaCluster'],
  ({ postgres, startKafkaCluster }) => {
    test('lose nothing, keep key order and keep flowing while each broker is killed in turn', async () => {
      await using database = await postgres.createDatabase()
      const settings = { 'default.replication.factor': '1' }
      await using cluster = await startKafkaCluster({ nodes: 3, settings })
      await using load = await startEventLoad({
        ...services,
        connection: database.url,
        connect: (logger) => kafkaTransport({ brokers: brokersOf(cluster.url), logger }),
      })
      await expectToSurviveKills(cluster.nodes, load, async () => {
        const { topics } = await withKafkaAdmin(cluster.url, (admin) => admin.fetchTopicMetadata())
        for (const { isr } of topics.flatMap(({ partitions }) => partitions)) expect(isr).toHaveLength(3)
      })
    }, 900_000)
  },
)

await describeWithServices(
  'default buses on three nodes of RabbitMQ',
  ['postgres', 'startRabbitNode'],
  ({ postgres }) => {
    test('lose nothing, keep key order and keep flowing while each node is killed in turn', async () => {
      await using database = await postgres.createDatabase()
      await using cluster = await startRabbitCluster(3)
      let turn = 0
      // Round robin, in place of a load balancer.
      const next = () => connect((cluster.nodes[turn++ % 3] as ServiceNode).url)
      await using load = await startEventLoad({
        ...services,
        connection: database.url,
        connect: (logger) => amqpTransport({ connect: next, logger }),
      })
      await expectToSurviveKills(cluster.nodes, load, async (node) => {
        await expect(node.ctl(['await_online_nodes', '3'])).resolves.toBeDefined()
      })
    }, 900_000)
  },
)
