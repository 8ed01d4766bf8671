import { ListQueuesCommand } from '@aws-sdk/client-sqs'
import { describe, expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { confluentClient, kafkaTransport } from '@litebus/transport-kafka'
import { sqsTransport } from '@litebus/transport-sqs'
import kafkajs, { type AclEntry } from 'kafkajs'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { freePort } from '../../../support/services/free-port.ts'
import { confluentPackage } from '../../../support/services/kafka/confluent-package.ts'
import { withKafkaAdmin } from '../../../support/services/kafka/kafka-client.ts'
import { startKafkaNode } from '../../../support/services/kafka/start-kafka-cluster.ts'
import { startRabbitNode } from '../../../support/services/rabbitmq/start-rabbit-node.ts'
import { startServiceBus } from '../../../support/services/servicebus/start-service-bus.ts'
import { askSns } from '../../../support/services/sqs/sns-rules.ts'
import { withSqs } from '../../../support/services/sqs/sqs-client.ts'
import { startSqsProxy } from '../../../support/services/sqs/sqs-proxy.ts'
import { startFauxqs } from '../../../support/services/sqs/start-fauxqs.ts'
import { describeServiceBrokers } from '../../../support/transports/service-brokers.ts'
import { connectTo } from '../../../support/transports/service-transport.ts'
import { sqsOptionsOf } from '../../../../packages/cli/src/connections.ts'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'
import { verified, withModule } from '../../../../packages/cli/test/transport-module.ts'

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

await describeWithServices('litebus verify on Kafka', ['kafka'], () => {
  const { AclOperationTypes: operations, AclResourceTypes: types } = kafkajs
  const allow = (resourceName: string, granted: readonly AclEntry['operation'][]): AclEntry[] =>
    [types.TOPIC, types.GROUP].flatMap((resourceType) =>
      granted.map((operation) => ({
        operation,
        resourceType,
        resourceName,
        resourcePatternType: kafkajs.ResourcePatternTypes.PREFIXED,
        permissionType: kafkajs.AclPermissionTypes.ALLOW,
        principal: 'User:app',
        host: '*',
      })),
    )

  it('passes with both drivers and a limited user, leaves nothing, and names what is refused', async () => {
    const { KafkaJS } = await confluentPackage()
    const port = await freePort()
    await using node = await startKafkaNode({
      proxied: { port, advertised: port },
      settings: {
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,PROXIED:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN',
        'listener.name.proxied.plain.sasl.jaas.config':
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_app="secret";',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
      },
    })
    const { CREATE, READ, WRITE, DELETE } = operations
    const acl = [...allow('granted', [CREATE, READ, WRITE, DELETE]), ...allow('limited', [CREATE, READ])]
    await withKafkaAdmin(node.url, (admin) => admin.createAcls({ acl }))
    const address = `127.0.0.1:${String(port)}`
    const kafkaJS = { brokers: [address], sasl: { mechanism: 'plain', username: 'app', password: 'secret' } }
    const drivers = [
      (args: string[]) => litebus([...args, '--kafka', `kafka://app:secret@${address}?mechanism=plain`]),
      (args: string[]) =>
        withModule(
          kafkaTransport({ client: confluentClient(new KafkaJS.Kafka({ kafkaJS })), logger: silentLogger }),
          args,
        ),
    ]
    for (const run of drivers) {
      const { code, failed, left } = verified(await run([...command, '--prefix', 'granted']))
      expect([code, failed, left]).toEqual([0, {}, []])
      const limited = verified(await run([...command, '--prefix', 'limited']))
      expect(limited.failed).toMatchObject({ events: expect.stringContaining('permission Write') })
      expect(limited.left.map(({ reason }) => reason)).toEqual(
        Array(4).fill(expect.stringContaining('permission Delete')),
      )
    }
    const all = await withKafkaAdmin(node.url, async (admin) => [
      await admin.listTopics(),
      await admin.listGroups(),
    ])
    expect(JSON.stringify(all)).not.toContain('granted')
    // The first run builds Confluent's client.
  }, 900_000)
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

await describeWithServices('litebus verify on PostgreSQL', ['postgres'], ({ postgres }) => {
  it(
    'leaves no acked message, and names the schema that is denied',
    async () => {
      await using database = await postgres.createDatabase()
      await using scope = new AsyncDisposableStack()
      const pool = scope.adopt(new pg.Pool({ connectionString: database.url }), (one) => one.end())
      const run = (args: string[], url = database.url) => litebus([...args, '--transport-database', url])
      await run(['transport', 'migrate'])
      const { code } = await run(command)
      const { rowCount } = await pool.query('select from "litebus-transport".transport_outbox_message')

      const username = new URL(database.url).pathname.slice(1)
      await pool.query(`create role "${username}" login password 'test'`)
      const denied = await run(
        command,
        Object.assign(new URL(database.url), { username, password: 'test' }).href,
      )
      await pool.query(`drop role "${username}"`)
      expect([code, rowCount, verified(denied).failed]).toEqual([
        0,
        0,
        { connection: expect.stringMatching(/schema "litebus-transport".*grant that role/u) },
      ])
    },
    limitMs,
  )
})

it(
  'litebus verify passes with the options of --sqs where SNS has its own host, and objects appear late',
  async () => {
    await using server = await startFauxqs()
    await using proxy = await startSqsProxy(server.url, { lateMs: 1000 })
    const url = proxy.hosts.sqs.replace('//', '//test:test@')
    const options = sqsOptionsOf(url, { AWS_ENDPOINT_URL_SNS: proxy.hosts.sns })
    const transport = sqsTransport({ ...options, receiveWaitMs: 2000, logger: silentLogger })
    const { code, failed, left } = verified(await withModule(transport, command))
    expect([code, failed, left]).toEqual([0, {}, []])
  },
  limitMs,
)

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
      const transport = await connectTo(
        { system: 'aws_sqs', url: proxy.hosts.sqs, snsUrl: proxy.hosts.sns },
        silentLogger,
      )
      const { out, failed, left } = verified(
        await withModule(transport, [...command, '--timeout', action === 'ReceiveMessage' ? '15' : '60']),
      )
      expect([Object.keys(failed), out]).toEqual([
        [expect.stringMatching(check)],
        expect.stringMatching(permission),
      ])
      const { QueueUrls = [] } = await withSqs(server.url, (sqs) => sqs.send(new ListQueuesCommand()))
      expect([QueueUrls.length, left.length]).toEqual([queues, queues])
      const topics = JSON.stringify(await askSns(server.url, new URLSearchParams({ Action: 'ListTopics' })))
      expect(topics).toContain('ListTopicsResult')
      expect(topics).not.toContain('litebus-verify')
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
