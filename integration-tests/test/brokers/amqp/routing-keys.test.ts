import { expect, it } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineContract, defineHandler, retry, silentLogger as logger } from '@litebus/core'
import { amqpTransport } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/eventually.ts'

await describeWithServices('the routing key that a reader sees', ['rabbitmq'], ({ rabbitmq }) => {
  it.each(['a delayed retry', 'a dead letter of the broker'])(
    'stays that of the producer after %s',
    async (path) => {
      await using vhost = await rabbitmq.createVhost()
      const [users, work, dead, expiring] = ['users', 'work', 'dead', 'expiring'].map(
        (name) => vhost.prefix + name,
      ) as [string, string, string, string]
      await using transport = amqpTransport({
        url: vhost.url,
        topology: { queues: [{ name: work, delays: [100] }, { name: dead }] },
      })
      const keys: (string | undefined)[] = []
      const contract = defineContract({ name: 'user', version: 1 })
      await using consumer = createConsumer({
        ...{ transport, logger, source: work },
        contractOf: ({ routingKey }) => (keys.push(routingKey), { contract }),
        retry: {
          ...({ mode: 'brokerDelayed', ordering: 'allowReorder', maxAttempts: 2 } as const),
          backoff: { initialDelayMs: 100, multiplier: 1, jitter: 'none' },
          deadLetterDestination: dead,
        },
        handlers: [defineHandler({ contract, handle: () => retry({ code: 'LATER' }) })],
      })
      await consumer.start()
      const admin = await connect(vhost.url)
      const channel = await admin.createChannel()
      await channel.assertExchange(users, 'topic')
      await channel.assertQueue(expiring, {
        messageTtl: 0,
        deadLetterExchange: '',
        deadLetterRoutingKey: work,
      })
      await channel.bindQueue(path === 'a delayed retry' ? work : expiring, users, 'user.*')
      // A header that the producer has copied from another message does not count.
      const headers = path === 'a delayed retry' ? { 'msg.routing-key': 'stale' } : {}
      channel.publish(users, 'user.deleted', Buffer.from('{}'), { messageId: 'a', headers })
      await until(async () => (await channel.checkQueue(dead)).messageCount === 1)
      expect([keys.length > 1, new Set(keys)]).toEqual([true, new Set(['user.deleted'])])
      const letter = await channel.get(dead)
      expect(letter && letter.properties.headers).toMatchObject({ 'msg.routing-key': 'user.deleted' })
      await admin.close()
    },
  )
})
