import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { silentLogger, systemClock, type Transport } from '@litebus/core'
import { amqpTransport } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { eventually, type ServiceNode } from '../../../../integration-tests/support/services/index.ts'
import {
  receiveMessages,
  subscriber,
  topologyOf,
} from '../../../../integration-tests/support/transports/service-topology.ts'

const publish = (transport: Transport, messageId: string, stream = 'orders') =>
  transport.publisher.publish([
    {
      ...topologyOf(transport, {}).eventRoute(stream, 'placed'),
      messageId,
      body: Buffer.from('{}'),
      headers: {},
    },
  ])

await describeWithServices(
  'the topology of a service on RabbitMQ',
  ['startRabbitNode'],
  ({ startRabbitNode }) => {
    let node: ServiceNode
    beforeAll(async () => {
      node = await startRabbitNode()
    }, 120_000)
    afterAll(async () => node[Symbol.asyncDispose](), 60_000)

    test('counts a reader although its quorum queue reports no consumer, as a stalled one does', async () => {
      await using reading = amqpTransport({ url: node.url })
      await using asking = amqpTransport({ url: node.url })
      const description = { service: 'counted', receivesCommands: true }
      const [reader, newcomer] = [topologyOf(reading, description), topologyOf(asking, description)]
      const { commandSource: source = '' } = reader
      await reader.apply()
      expect(await newcomer.countReaders?.(source)).toBe(0)
      await reader.countReaders?.(source, new AbortController().signal)
      expect(await newcomer.countReaders?.(source)).toBe(1)
    })

    test('names the missing configure permission, and works without it once it exists', async () => {
      await node.ctl(['add_user', 'app', 'app'])
      await node.ctl(['set_permissions', 'app', '^$', '.*', '.*'])
      await using owner = amqpTransport({ url: node.url })
      await using app = amqpTransport({
        url: Object.assign(new URL(node.url), { username: 'app', password: 'app' }).href,
      })
      const topology = topologyOf(app, subscriber)
      await expect(topology.apply()).rejects.toThrow(
        /configure.*orders.events.*bus.topology.*'verify'.*'assume'/u,
      )
      await topologyOf(owner, subscriber).apply()
      await topology.verify()
      expect(await topology.mark?.('orders')).toBe(false)
      await publish(app, 'discarded')
      await app.consumer.subscribe(
        { source: 'billing.from.orders', maxInFlight: 1 },
        (delivery) => void delivery.discard({ reason: 'UNREADABLE' }),
      )
      expect(await receiveMessages(app, 'billing.from.orders.dead', 1)).toMatchObject([
        { messageId: 'discarded' },
      ])
    }, 90_000)

    test('needs no configure permission on the objects of other services, once they exist', async () => {
      await node.ctl(['add_user', 'mail', 'mail'])
      await node.ctl(['set_permissions', 'mail', '^mail', '.*', '.*'])
      const errors: string[] = []
      await using owner = amqpTransport({ url: node.url })
      await using app = amqpTransport({
        url: Object.assign(new URL(node.url), { username: 'mail', password: 'mail' }).href,
        logger: { ...silentLogger, error: (text) => errors.push(text) },
      })
      const topology = topologyOf(app, {
        service: 'mail',
        subscribes: [{ stream: 'users', contracts: ['placed'] }],
        sendsTo: ['accounts'],
      })
      await expect(topology.apply()).rejects.toThrow(/configure.*users.events/u)
      await topologyOf(owner, { service: 'crm', publishes: ['users'] }).apply()
      await expect(topology.apply()).rejects.toThrow(/configure.*accounts.commands/u)
      await topologyOf(owner, { service: 'accounts', receivesCommands: true }).apply()
      await topology.apply()

      // A new connection repeats the declarations.
      const connection = topology.connection?.()
      await node.ctl(['close_all_user_connections', 'mail', 'test'])
      await eventually(
        async () => {
          await app.probe()
          expect(topology.connection?.()).not.toBe(connection)
        },
        { expectation: 'a new connection' },
      )
      await publish(owner, 'signed-up', 'users')
      expect(await receiveMessages(app, 'mail.from.users', 1)).toMatchObject([{ messageId: 'signed-up' }])
      expect(errors).toEqual([])
    }, 90_000)

    test('reports its dead letters, and commands that have had no reader for 15 minutes', async () => {
      let skippedMs = 0
      const clock = { ...systemClock, monotonic: () => systemClock.monotonic() + skippedMs }
      await using transport = amqpTransport({ url: node.url, clock })
      const topology = topologyOf(transport, { service: 'shop', receivesCommands: true, sendsTo: ['gone'] })
      await topology.apply()
      for (const destination of ['gone.commands', 'shop.commands.dead'])
        await transport.publisher.publish([
          { destination, messageId: 'm', body: Buffer.from('{}'), headers: {} },
        ])
      const problems = async () => {
        await topology.verify()
        return topology.findings?.().map(({ problem }) => problem)
      }
      const dead = expect.stringMatching(/shop.commands.dead has dead letters.*: 1/u)
      expect(await problems()).toEqual([dead])
      skippedMs = 900_000
      expect(await problems()).toEqual([
        dead,
        expect.stringContaining('gone.commands has messages but no reader'),
      ])
    }, 90_000)

    test('is restored with its binding when the queue is deleted', async () => {
      await using transport = amqpTransport({ url: node.url, logger: silentLogger })
      await topologyOf(transport, { ...subscriber, service: 'mail' }).apply()
      const received: unknown[] = []
      await transport.consumer.subscribe(
        { source: 'mail.from.orders', maxInFlight: 1 },
        ({ message }) => void received.push(message.messageId),
      )
      const connection = await connect(node.url)
      await (await connection.createChannel()).deleteQueue('mail.from.orders')
      await connection.close()
      await eventually(
        async () => {
          await publish(transport, 'later')
          expect(received).toEqual(['later'])
        },
        { expectation: 'an event through the new queue' },
      )
    }, 60_000)

    test('reports an unrouted event, and restores a deleted binding', async () => {
      await using transport = amqpTransport({ url: node.url, logger: silentLogger })
      const topology = topologyOf(transport, { subscribes: [{ stream: 'stock', contracts: [] }] })
      await topology.apply()
      const connection = await connect(node.url)
      await (await connection.createChannel()).unbindQueue('billing.from.stock', 'stock.events', '#')
      await connection.close()
      expect(await publish(transport, 'a', 'stock')).toEqual([{ status: 'confirmed', unrouted: true }])
      await topology.rebind?.()
      expect(await publish(transport, 'b', 'stock')).toEqual([{ status: 'confirmed' }])
    }, 60_000)

    test('refuses a conflicting queue of its own, and a reserved name', async () => {
      await using other = amqpTransport({
        url: node.url,
        topology: { queues: [{ name: 'billing.commands' }] },
      })
      await other.probe()
      await using transport = amqpTransport({ url: node.url })
      await expect(topologyOf(transport, { receivesCommands: true }).apply()).rejects.toThrow(
        'expected queue billing.commands to have',
      )
      await topologyOf(transport, { service: 'orders', sendsTo: ['billing'] }).apply()
      expect(() => topologyOf(transport, { publishes: ['amq'] })).toThrow('rename it')
    }, 60_000)
  },
)
