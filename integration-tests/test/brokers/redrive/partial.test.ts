import { expect, it } from '@jest/globals'
import { connect } from 'amqplib'
import { silentLogger, type Transport } from '@litebus/core'
import { brokerPlace, createRedrive, memoryAudit, type Redrive } from '@litebus/redrive'
import { amqpTransport } from '@litebus/transport-amqp'
import { arrangeQueue } from '../../../../packages/transport-sqs/test/support/arrange-queue.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { createSqsQueue } from '../../../support/services/sqs/sqs-client.ts'

/** Parks three dead letters of one key. */
async function withDeadLetters(transport: Transport, source: string): Promise<Redrive> {
  await transport.publisher.publish(
    ['a', 'b', 'c'].map((messageId) => ({
      destination: source,
      messageId,
      orderingKey: 'k',
      body: Buffer.from('{}'),
      headers: {},
    })),
  )
  return createRedrive({
    places: [brokerPlace({ transport, source, name: 'dead', principal: 'operator', keepsReturned: true })],
    audit: memoryAudit(),
    credentials: { application: ['orders'] },
  })
}

await describeWithServices('a redrive on RabbitMQ', ['rabbitmq'], ({ rabbitmq }) => {
  it('stops after the first stage if its target has no consumer', async () => {
    await using vhost = await rabbitmq.createVhost()
    const connection = await connect(vhost.url)
    const channel = await connection.createChannel()
    for (const queue of ['orders', 'dead']) await channel.assertQueue(queue)
    await connection.close()
    await using transport = amqpTransport({ url: vhost.url, logger: silentLogger })
    const redrive = await withDeadLetters(transport, 'dead')
    const approval = {
      approver: 'a',
      reason: 'b',
      scope: ['dead'],
      expiresAt: new Date(Date.now() + 600_000),
    }
    const { groups } = await redrive.execute(await redrive.plan({ target: 'orders' }), {
      approval,
      watchMs: 1,
    })
    expect(groups).toMatchObject([
      { moved: 1, stoppedBecause: expect.stringContaining('orders has no consumer') as unknown },
    ])
    expect(await transport.depthOf?.('orders')).toEqual({ ready: 1, consumers: 0 })
    expect(await transport.depthOf?.('missing')).toBeUndefined()
  })
})

await describeWithServices('a plan for an SQS FIFO queue', ['sqs'], ({ sqs }) => {
  it('is cut off, since only the first message of each group is visible', async () => {
    await using queue = await arrangeQueue(sqs)
    const name = `${queue.name}-dead.fifo`
    await createSqsQueue(queue.client, { name, attributes: { FifoQueue: 'true' } })
    const redrive = await withDeadLetters(queue.transport, name)
    const plan = await redrive.plan({ target: queue.name })
    expect(plan).toMatchObject({ count: 1, cutOff: ['dead'], uncertain: ['dead'] })
    expect(plan.notes.join()).toContain('may have others')
    expect(plan.notes.join()).not.toMatch(/there are more|raise the limit/u)
    expect(await redrive.groups()).toMatchObject({ totals: { dead: 3 }, uncertain: ['dead'] })
  })
})
