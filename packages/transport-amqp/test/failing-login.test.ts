import { expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { amqpTransport } from '@litebus/transport-amqp'

it('blames no message if the connect function gets no token', async () => {
  const refusal = Object.assign(new Error('invalid_grant'), { code: 406 })
  await using transport = amqpTransport({
    connect: () => Promise.reject(refusal),
    publishTimeoutMs: 50,
    logger: silentLogger,
  })
  const message = { destination: 'jobs', messageId: 'a', body: Buffer.from('a'), headers: {} }
  expect(await transport.publisher.publish([message])).toMatchObject([{ status: 'unavailable' }])
})
