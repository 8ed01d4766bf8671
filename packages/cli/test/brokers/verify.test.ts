import { SNS } from '@aws-sdk/client-sns'
import { ListQueuesCommand } from '@aws-sdk/client-sqs'
import { describe, expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { confluentClient, kafkaTransport } from '@litebus/transport-kafka'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { confluentPackage } from '../../../../integration-tests/support/services/kafka/confluent-package.ts'
import {
  brokersOf,
  withKafkaAdmin,
} from '../../../../integration-tests/support/services/kafka/kafka-client.ts'
import { startRabbitNode } from '../../../../integration-tests/support/services/rabbitmq/start-rabbit-node.ts'
import { startServiceBus } from '../../../../integration-tests/support/services/servicebus/start-service-bus.ts'
import { sqsSettings, withSqs } from '../../../../integration-tests/support/services/sqs/sqs-client.ts'
import { startSqsProxy } from '../../../../integration-tests/support/services/sqs/sqs-proxy.ts'
import { startFauxqs } from '../../../../integration-tests/support/services/sqs/start-fauxqs.ts'
import { describeServiceBrokers } from '../../../../integration-tests/support/transports/service-brokers.ts'
import { connectTo } from '../../../../integration-tests/support/transports/service-transport.ts'
import { litebus } from '../run-litebus.ts'
import { verified, withModule } from '../transport-module.ts'

const command = ['verify', '--json']
const limitMs = 240_000

await describeServiceBrokers(
  'litebus verify',
  [],
  (open) => {
    it(
      'passes with the longest prefix, and removes its objects',
      async () => {
        await using broker = await open()
        if (broker.address?.system === 'postgresql')
          await withModule(await broker.connect(silentLogger), ['transport', 'migrate'])
        const args = [...command, '--prefix', 'p'.repeat(20)]
        const { code, failed, left, resources } = verified(
          await withModule(await broker.connect(silentLogger), args),
        )
        expect([code, failed, left]).toEqual([0, {}, []])
        await using transport = await broker.connect(silentLogger)
        for (const { name } of resources)
          await expect(transport.probe(name)).rejects.toMatchObject({ code: 'TOPOLOGY_MISMATCH' })
      },
      limitMs,
    )
  },
  ['memory', 'SNS with SQS', 'Service Bus', 'PostgreSQL queues'],
)

await describeWithServices('litebus verify on Kafka', ['kafka'], ({ kafka }) => {
  const viaConfluent = async (brokers: readonly string[], args: readonly string[]) => {
    const { KafkaJS } = await confluentPackage()
    const client = confluentClient(new KafkaJS.Kafka({ kafkaJS: { brokers } }))
    return withModule(kafkaTransport({ client, logger: silentLogger }), args)
  }
  it.each(['kafkajs', 'confluent'])(
    'passes with %s, and leaves no topic or group',
    async (driver) => {
      const [brokers, prefix] = [brokersOf(kafka.url), `verify-${driver}`]
      const args = [...command, '--prefix', prefix]
      const { code, failed, left } = verified(
        await (driver === 'kafkajs'
          ? litebus([...args, '--kafka', brokers.join()])
          : viaConfluent(brokers, args)),
      )
      expect([code, failed, left]).toEqual([0, {}, []])
      const all = await withKafkaAdmin(kafka.url, async (admin) => [
        await admin.listTopics(),
        await admin.listGroups(),
      ])
      expect(JSON.stringify(all)).not.toContain(prefix)
      // The first run builds Confluent's client.
    },
    900_000,
  )
})

await describeWithServices('litebus verify on RabbitMQ', ['rabbitmq'], () => {
  it(
    'needs access only to its own names, leaves nothing, and names what is refused',
    async () => {
      await using node = await startRabbitNode()
      const user = decodeURIComponent(new URL(node.url).username)
      const verify = async (url: string, ...args: string[]) =>
        verified(await litebus([...command, '--amqp', url, ...args]))
      const own = '^litebus-verify-'
      await node.ctl(['set_permissions', user, own, `${own}|^amq\\.default$`, own])
      const { code, failed } = await verify(node.url)
      expect([code, failed]).toEqual([0, {}])
      expect((await node.ctl(['list_queues'])) + (await node.ctl(['list_exchanges']))).not.toContain(
        'litebus-verify',
      )

      expect((await verify(node.url, '--prefix', 'other')).failed['topology']).toMatch(
        /permission configure.*grant it$/u,
      )
      const refused = await verify(Object.assign(new URL(node.url), { password: 'wrong-secret' }).href)
      expect(refused.failed).toEqual({ connection: expect.stringMatching(/ACCESS.REFUSED/u) })
      expect(refused.out + refused.err).not.toContain('wrong-secret')
    },
    limitMs,
  )
})

describe('litebus verify names a missing permission', () => {
  it.each([
    ['CreateQueue', 'topology', /sqs:CreateQueue/u, 0],
    ['SendMessageBatch', 'commands', /sqs:SendMessage/u, 0],
    ['ReceiveMessage', 'start|events', /ReceiveMessage/u, 0],
    ['DeleteQueue', 'cleanup', /sqs:DeleteQueue/u, 4],
  ])(
    'for %s on AWS',
    async (action, check, permission, queues) => {
      await using server = await startFauxqs()
      await using proxy = await startSqsProxy(server.url)
      proxy.always(action, { kind: 'refuse', status: 403, code: 'AccessDenied' })
      const transport = await connectTo({ system: 'aws_sqs', url: proxy.url }, silentLogger)
      const { out, failed, left } = verified(
        await withModule(transport, [...command, '--timeout', action === 'ReceiveMessage' ? '15' : '60']),
      )
      expect([Object.keys(failed), out]).toEqual([
        [expect.stringMatching(check)],
        expect.stringMatching(permission),
      ])
      const { QueueUrls = [] } = await withSqs(server.url, (sqs) => sqs.send(new ListQueuesCommand()))
      const sns = new SNS(sqsSettings(server.url) as object)
      const { Topics = [] } = await sns.listTopics().finally(() => {
        sns.destroy()
      })
      expect([QueueUrls.length, left.length, Topics]).toEqual([queues, queues, []])
    },
    limitMs,
  )

  it('on Service Bus', async () => {
    await using server = await startServiceBus({ keys: { app: ['Send', 'Listen'] } })
    const transport = await connectTo(
      { system: 'servicebus', url: server.connectionString('app') },
      silentLogger,
    )
    expect(verified(await withModule(transport, command)).failed['topology']).toContain('permission Manage')
  })
})
