import { expect, it } from '@jest/globals'
import type { HeaderValue } from '@litebus/core'
import { amqpTransport } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'

await describeWithServices('two publishes under one id and address', ['rabbitmq'], ({ rabbitmq }) => {
  it('are told apart by their typed headers when one is returned', async () => {
    await using vhost = await rabbitmq.createVhost()
    await using stack = new AsyncDisposableStack()
    const connection = stack.adopt(await connect(vhost.url), (open) => open.close())
    const channel = await connection.createChannel()
    const name = `${vhost.prefix}orders`
    await channel.assertExchange(name, 'headers')
    await channel.assertQueue(name)
    await channel.bindQueue(name, name, '', { urgent: true })
    await using transport = amqpTransport({ connect: () => connect(vhost.url) })
    const others = { count: 7, at: new Date(1500), nested: [{ bytes: Buffer.from('a') }] }
    const copy = (urgent: HeaderValue) => ({
      destination: name,
      routingKey: 'placed',
      messageId: 'same',
      body: Buffer.from('{}'),
      headers: { urgent: JSON.stringify(urgent) },
      typedHeaders: { ...others, urgent },
    })
    expect(await transport.publisher.publish([copy(true), copy(false)])).toMatchObject([
      { status: 'confirmed' },
      { status: 'rejected', failure: { code: 'UNROUTABLE' } },
    ])
  })
})
