import { AsyncLocalStorage } from 'node:async_hooks'
import { expect, it } from '@jest/globals'
import { amqpTransport } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'

await describeWithServices('instrumentations of amqplib', ['rabbitmq'], ({ rabbitmq }) => {
  it('see each publish in the async context of its caller, even after it waited for the publish window', async () => {
    await using vhost = await rabbitmq.createVhost()
    const callers = new AsyncLocalStorage<string>()
    const seen: (string | undefined)[] = []
    await using transport = amqpTransport({
      async connect() {
        const connection = await connect(vhost.url)
        const createConfirmChannel = connection.createConfirmChannel.bind(connection)
        connection.createConfirmChannel = async () => {
          const channel = await createConfirmChannel()
          const publish = channel.publish.bind(channel)
          channel.publish = (...given) => {
            seen.push(callers.getStore())
            return publish(...given)
          }
          return channel
        }
        return connection
      },
      topology: { queues: [{ name: `${vhost.prefix}jobs` }] },
      publishWindow: 1,
    })
    await transport.probe()
    const send = (caller: string): Promise<unknown> =>
      callers.run(caller, () =>
        transport.publisher.publish(
          [1, 2, 3].map((id) => ({
            destination: `${vhost.prefix}jobs`,
            messageId: `${caller} ${String(id)}`,
            body: Buffer.from(''),
            headers: {},
          })),
        ),
      )
    await Promise.all([send('relay'), send('request')])
    expect(seen).toEqual(['relay', 'relay', 'relay', 'request', 'request', 'request'])
  })
})
